package io.gobridge.mqtt.engine.election;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.engine.election.SessionFacts.TransportState;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ForwardingListener;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.ReasonCodes;
import org.jspecify.annotations.Nullable;

/**
 * Opens the session's connection and the second connection (for publishing) one after the
 * other. The second connection begins with a {@link ClientIdProbe}, and a broker that
 * ignores client identifiers could close the session's connection for that probe. The
 * session's connection has priority. Thread-safe.
 */
public final class DialSequencer {

	/** How long the session waits for a probe that the broker does not answer. */
	private static final Duration MAX_WAIT_FOR_PROBE = Duration.ofSeconds(1);

	private final BrokerConnector connector;

	private final ElectionCoordinator coordinator;

	private final Runnable connected;

	private volatile @Nullable TrackedConnection session;

	private volatile @Nullable ProbedAttempt second;

	/**
	 * Creates a sequencer that has no connection yet.
	 * @param connected called on the transport's thread whenever the session has
	 * connected
	 */
	DialSequencer(BrokerConnector connector, ElectionCoordinator coordinator, Runnable connected) {
		this.connector = connector;
		this.coordinator = coordinator;
		this.connected = connected;
	}

	/**
	 * Cancels any running attempt to open the second connection. The result completes
	 * when the session may connect.
	 */
	public CompletableFuture<Void> makeWayForSession() {
		// Tell the coordinator before checking for a running attempt. An attempt that
		// begins after the check then sees that it must wait.
		this.coordinator.report(ElectionFacts::sessionDialling);
		ProbedAttempt attempt = this.second;
		if (attempt == null) {
			return CompletableFuture.completedFuture(null);
		}
		attempt.withdraw();
		return attempt.probeEnded()
			.copy()
			.completeOnTimeout(null, MAX_WAIT_FOR_PROBE.toMillis(), TimeUnit.MILLISECONDS);
	}

	/** Begins to open the session's own connection. */
	public BrokerConnection dialSession(ConnectRequest request, PacketIdentifiers identifiers,
			ConnectionListener listener) {
		TrackedConnection tracked = TrackedConnection.dial(this.connector, request, identifiers,
				new ForwardingListener(listener) {

					@Override
					public void closed(Disconnection reason) {
						super.closed(explained(reason));
					}

				}, () -> true);
		this.session = tracked;
		tracked.whenAccepted(this.connected);
		return tracked.connection();
	}

	/** Begins an attempt that runs a probe and then opens the second connection. */
	public BrokerConnection dialSecond(ConnectRequest request, PacketIdentifiers identifiers,
			ConnectionListener listener) {
		ProbedAttempt attempt = new ProbedAttempt(this.connector, request, this.coordinator);
		this.second = attempt;
		attempt.begin(this::connectedSession, identifiers, listener);
		return attempt;
	}

	/**
	 * Replaces the disconnect reason "session taken over" with an ordinary close if our
	 * own probe may have caused it. Otherwise another client would be blamed.
	 */
	private Disconnection explained(Disconnection reason) {
		ProbedAttempt attempt = this.second;
		boolean probed = attempt != null && attempt.mayHaveEnded(this.session)
				&& reason.kind() == Disconnection.Kind.SERVER_DISCONNECT
				&& reason.reasonCode() == ReasonCodes.SESSION_TAKEN_OVER;
		return probed ? new Disconnection(Disconnection.Kind.CLOSED, -1, "a probe has taken the session over", null)
				: reason;
	}

	/** The session's connection, or {@code null} if it is not up. */
	private @Nullable TrackedConnection connectedSession() {
		TrackedConnection tracked = this.session;
		return (tracked != null && tracked.isUp()) ? tracked : null;
	}

	TransportState transport() {
		TrackedConnection tracked = connectedSession();
		ConnAck ack = (tracked != null) ? tracked.awaitConnAck() : null;
		return (ack == null) ? TransportState.DOWN : ack.sessionPresent() ? TransportState.RESUMED : TransportState.NEW;
	}

}
