package io.gobridge.mqtt.session;

import java.time.Instant;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * A session at one moment. Holds no secret. That of a provided session names no other
 * session, and no path or database, so it may be shown to the session's user.
 *
 * @param name the name of the session
 * @param state the state
 * @param mode the mode
 * @param clientId the client identifier
 * @param broker the address of the connection, or the one that is dialled next
 * @param since when the state was entered
 * @param epoch the number of the connection, 0 before the first
 * @param connectedAt when the connection came up, or {@code null} without one
 * @param connAck what the broker said, or {@code null} without a connection
 * @param reconnects how many connections came after the first
 * @param sessionsLost how often the broker had lost a session that it should have kept
 * @param takeovers how often another client took the session over
 * @param lastError why the last connection or attempt ended, or {@code null}. On a
 * standby, that may be the second connection or the leader's
 * @param errors why the last connections and attempts ended, the newest first
 * @param migration what an operator has to decide, or {@code null}
 * @param degradations what parts of the session cannot do, whatever the state
 */
public record SessionSnapshot(String name, SessionState state, SessionMode mode, String clientId, String broker,
		Instant since, long epoch, @Nullable Instant connectedAt, @Nullable ConnAck connAck, long reconnects,
		long sessionsLost, long takeovers, @Nullable String lastError, List<SessionError> errors,
		@Nullable MigrationRequired migration, List<Degradation> degradations) {

	/**
	 * Whether this instance has the session, connected or about to connect. At most one
	 * instance has an exclusive session.
	 * @return whether it neither stands by nor is stopped
	 */
	public boolean isLeader() {
		return this.state != SessionState.STANDBY && this.state != SessionState.STOPPED
				&& this.state != SessionState.FAILED;
	}

}
