package io.gobridge.mqtt.engine;

import java.time.Duration;

import io.gobridge.mqtt.session.SessionSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * The first connection of a session that has to fail fast did not come up: it took too
 * long, or is known to be impossible.
 */
public final class SessionStartException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final transient SessionSnapshot snapshot;

	SessionStartException(SessionSnapshot snapshot, Duration timeout) {
		super("The session '" + snapshot.name() + "' with " + snapshot.broker() + " was not up within "
				+ timeout.toMillis() + " ms"
				+ ((snapshot.lastError() != null) ? ". Last error: " + snapshot.lastError() : ""));
		this.snapshot = snapshot;
	}

	SessionStartException(SessionSnapshot snapshot, @Nullable Throwable cause) {
		super((cause != null) ? cause.getMessage() : "The session '" + snapshot.name() + "' did not come up", cause);
		this.snapshot = snapshot;
	}

	public SessionSnapshot snapshot() {
		return this.snapshot;
	}

}
