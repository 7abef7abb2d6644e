package io.gobridge.mqtt.publish;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.runtime.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Records whether a durable publish was stored and, if not, whether its caller has seen
 * the failure. This state is separate from the futures that the caller gets, because the
 * caller could complete those futures itself.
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
	 * Records that the caller has received an exception. The failure to store counts as
	 * seen only if it is that exception. Any other exception, such as the caller's own
	 * timeout, is ignored.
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
