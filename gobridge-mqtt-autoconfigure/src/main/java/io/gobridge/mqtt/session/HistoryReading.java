package io.gobridge.mqtt.session;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.SessionLoop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the history of a session before each CONNECT, one reading at a time, and can be
 * cancelled by a stop.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class HistoryReading {

	private static final Logger logger = LoggerFactory.getLogger(HistoryReading.class);

	private final SessionHistory history;

	private final SessionLoop loop;

	/** Compared by identity, so that the late end of a cancelled one is ignored. */
	private @Nullable CompletableFuture<Void> current;

	HistoryReading(SessionHistory history, SessionLoop loop) {
		this.history = history;
		this.loop = loop;
	}

	/**
	 * Reads.
	 * @param then gets the failure or {@code null}, on the session's thread; before this
	 * method returns if there is nothing to wait for
	 */
	void begin(Consumer<@Nullable Throwable> then) {
		CompletableFuture<Void> reading = read();
		this.current = reading;
		reading.whenComplete((done, failure) -> {
			if (this.loop.inLoop()) {
				ended(reading, failure, then);
			}
			else {
				this.loop.execute(() -> ended(reading, failure, then));
			}
		});
	}

	private CompletableFuture<Void> read() {
		try {
			// A copy, since the history may always return the same future.
			return this.history.load().copy();
		}
		catch (RuntimeException | Error ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	private void ended(CompletableFuture<Void> reading, @Nullable Throwable failure,
			Consumer<@Nullable Throwable> then) {
		if (reading == this.current) {
			this.current = null;
			@Nullable Throwable cause = (failure != null) ? failure.getCause() : null;
			try {
				then.accept((cause != null) ? cause : failure);
			}
			catch (RuntimeException | Error ex) {
				// The future would swallow it, and the session would wait forever.
				logger.error("The record of the session was read but could not be used", ex);
				then.accept(ex);
			}
		}
	}

	SessionHistory history() {
		return this.history;
	}

	boolean isRunning() {
		return this.current != null;
	}

	void cancel() {
		this.current = null;
	}

}
