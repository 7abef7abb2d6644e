package io.gobridge.mqtt.engine.second;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.engine.second.Observation.Link;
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
 * other, since the {@link ClientIdProbe} that precedes the second connection could take
 * the session over. The session has priority. Thread-safe.
 */
public final class DialOrder {

	/** How long the session waits for a probe that the broker does not answer. */
	private static final Duration PATIENCE = Duration.ofSeconds(1);

	private final BrokerConnector connector;

	private final Coordinator coordinator;

	private final Runnable connected;

	private volatile @Nullable Wire own;

	private volatile @Nullable ProbedAttempt second;

	/**
	 * Creates a sequencer that has no connection yet.
	 * @param connected called on the transport's thread whenever the session has
	 * connected
	 */
	DialOrder(BrokerConnector connector, Coordinator coordinator, Runnable connected) {
		this.connector = connector;
		this.coordinator = coordinator;
		this.connected = connected;
	}

	/**
	 * Withdraws a running attempt of the second connection. The result completes when the
	 * session may connect.
	 */
	public CompletableFuture<Void> makeWay() {
		// Report first, so that an attempt that begins after the check below sees that it
		// must wait.
		this.coordinator.report((facts) -> facts.with(false, Mark.SESSION_PAUSES));
		ProbedAttempt attempt = this.second;
		if (attempt == null) {
			return CompletableFuture.completedFuture(null);
		}
		attempt.withdraw();
		return attempt.probed.copy().completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
	}

	/** Dials the session's own connection. */
	public BrokerConnection dialSession(ConnectRequest request, PacketIdentifiers identifiers,
			ConnectionListener listener) {
		Wire wire = Wire.dial(this.connector, request, identifiers, new ForwardingListener(listener) {

			@Override
			public void closed(Disconnection reason) {
				super.closed(explained(reason));
			}

		}, () -> true);
		this.own = wire;
		wire.whenAccepted(this.connected);
		return wire.connection();
	}

	/** Dials the second connection, after a probe. */
	public BrokerConnection dialSecond(ConnectRequest request, PacketIdentifiers identifiers,
			ConnectionListener listener) {
		ProbedAttempt attempt = new ProbedAttempt(this.connector, request, this.coordinator);
		this.second = attempt;
		attempt.begin(this::own, identifiers, listener);
		return attempt;
	}

	/**
	 * Turns a "session taken over" that our own probe may have caused into an ordinary
	 * close, so that no other client is blamed.
	 */
	private Disconnection explained(Disconnection reason) {
		ProbedAttempt attempt = this.second;
		boolean probed = attempt != null && attempt.mayHaveEnded(this.own)
				&& reason.kind() == Disconnection.Kind.SERVER_DISCONNECT
				&& reason.reasonCode() == ReasonCodes.SESSION_TAKEN_OVER;
		return probed ? new Disconnection(Disconnection.Kind.CLOSED, -1, "a probe has taken the session over", null)
				: reason;
	}

	/** The session's connection, if it is up. */
	private @Nullable Wire own() {
		Wire wire = this.own;
		return (wire != null && wire.isUp()) ? wire : null;
	}

	Link link() {
		Wire wire = own();
		ConnAck ack = (wire != null) ? wire.answer.join() : null;
		return (ack == null) ? Link.DOWN : ack.sessionPresent() ? Link.RESUMED : Link.NEW;
	}

}
