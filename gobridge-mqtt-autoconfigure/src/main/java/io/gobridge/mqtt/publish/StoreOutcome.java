package io.gobridge.mqtt.publish;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.runtime.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Whether a durable publish was stored and, if not, whether its caller has seen the
 * failure. Kept apart from the caller's futures, which the caller can complete itself.
 */
final class StoreOutcome {

	/**
	 * Completes when the message is stored. Fails only after the caller's own stages have
	 * received the failure.
	 */
	final CompletableFuture<Void> stored = new CompletableFuture<>();

	private volatile @Nullable MqttPublishException failure;

	private volatile boolean seen;

	/** Records the failure, before the caller's futures get it. */
	void failing(MqttPublishException failure) {
		this.failure = failure;
	}

	/**
	 * Records that the caller has received an exception. Only the failure to store counts
	 * as seen, and not, for example, the caller's own timeout.
	 */
	void received(@Nullable Throwable thrown) {
		if (thrown != null && Futures.unwrap(thrown) == this.failure) {
			this.seen = true;
		}
	}

	/** Takes back {@link #received}: the failure did not reach the caller after all. */
	void missed() {
		this.seen = false;
	}

	boolean isFailureSeen() {
		return this.seen;
	}

}
