package io.gobridge.mqtt.engine.election;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the last error to show for a session that stands by. Such a session does not try
 * to connect, so the failure of its second connection is normally shown instead.
 * <p>
 * For a provided session, the leader may be disconnected for a reason that the second
 * connection does not reveal. The standby then asks the leader for its error, since a
 * customer who asks for the session's status may reach any replica. Thread-safe.
 */
final class StandbyError {

	private static final Logger logger = LoggerFactory.getLogger(StandbyError.class);

	/**
	 * The threads that ask leaders for their errors. All sessions share them, since an
	 * outage may hit all sessions at once. Each session queues at most one request.
	 */
	private static final Executor QUESTIONS = Threads.pool(4, Duration.ofSeconds(1),
			(task) -> Threads.detached("gobridge-mqtt-leader-error", StandbyError.class.getClassLoader(), task));

	private final SessionPort port;

	private final Backoff pauses = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(1));

	/** When the leader may be asked again, or {@code null} if it may be asked at once. */
	private @Nullable Long due;

	private boolean asking;

	private @Nullable String ofLeader;

	/** Whether another replica has connected since this one last led. */
	private boolean superseded;

	StandbyError(SessionPort port) {
		this.port = port;
	}

	/** Called after each event, including each read of the lease. Does not wait. */
	synchronized void update(ElectionFacts facts) {
		boolean watching = facts.has(ElectionFlag.WATCHING_LEASE);
		boolean leaderConnected = watching && facts.lease().leaderIs(Connection.CONNECTED);
		boolean knowsCause = facts.has(ElectionFlag.SESSION_BACKING_OFF)
				|| (facts.failure() != null && !facts.lease().leaderForbidsProbes());
		long now = facts.observed().now();
		if (leaderConnected || facts.observed().connected() || knowsCause) {
			this.ofLeader = null;
			this.due = null;
			this.pauses.reset();
		}
		else if (watching && facts.lease().leaderIs(Connection.DISCONNECTED) && this.port.isProvided() && !this.asking
				&& (this.due == null || now - this.due >= 0)) {
			this.asking = true;
			this.due = now + this.pauses.next().toNanos();
			CompletableFuture.supplyAsync(this.port::askLeaderForError, QUESTIONS).whenComplete(this::answered);
		}
		this.superseded = leaderConnected || (watching && this.superseded);
		this.port.explainStandby((this.ofLeader != null) ? this.ofLeader : facts.failure(), this.superseded);
	}

	private synchronized void answered(@Nullable String error, @Nullable Throwable failure) {
		this.asking = false;
		if (failure != null) {
			logger.debug("The leader has not told its last error", failure);
		}
		else {
			this.ofLeader = error;
		}
	}

}
