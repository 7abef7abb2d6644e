package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ForwardingListener;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SessionState;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the two connections of one process from dialling at the same time. The session's
 * own comes first. Thread-safe.
 */
final class DialOrder implements BrokerConnector {

	/** How long the session waits for a probe that the broker does not answer. */
	private static final Duration PATIENCE = Duration.ofSeconds(1);

	private final BrokerConnector connector;

	private final Runnable connected;

	private volatile @Nullable Wire own;

	private volatile @Nullable ProbedAttempt second;

	/** The session's last round has failed, and the next has not begun. */
	private volatile boolean pausing;

	/**
	 * Creates it.
	 * @param connected told of each connection of the session, on the wire's thread
	 */
	DialOrder(BrokerConnector connector, Runnable connected) {
		this.connector = connector;
		this.connected = connected;
	}

	/** Completes when the session may dial. */
	CompletableFuture<Void> makeWay() {
		this.pausing = false;
		ProbedAttempt attempt = this.second;
		if (attempt == null) {
			return CompletableFuture.completedFuture(null);
		}
		attempt.withdraw();
		return attempt.probed.copy().completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
	}

	/** Dials the session's own connection. */
	@Override
	public BrokerConnection connect(ConnectRequest request, PacketIdentifiers identifiers,
			ConnectionListener listener) {
		Wire wire = Wire.dial(this.connector, request, identifiers, new ForwardingListener(listener) {

			@Override
			public void closed(Disconnection reason) {
				super.closed(explained(reason));
			}

		}, () -> true);
		this.own = wire;
		wire.answer.thenAccept((ack) -> {
			if (ack != null) {
				this.connected.run();
			}
		});
		return wire.connection();
	}

	/** No other client is to blame for a takeover by the probe. */
	private Disconnection explained(Disconnection reason) {
		ProbedAttempt attempt = this.second;
		boolean probed = attempt != null && attempt.mayHaveEnded(this.own)
				&& reason.kind() == Disconnection.Kind.SERVER_DISCONNECT
				&& reason.reasonCode() == ReasonCodes.SESSION_TAKEN_OVER;
		return probed ? new Disconnection(Disconnection.Kind.CLOSED, -1, "a probe has taken the session over", null)
				: reason;
	}

	/** Says whether the session waits for its next round. */
	void pausing(boolean pausing) {
		this.pausing = pausing;
	}

	boolean isPausing() {
		return this.pausing;
	}

	/** The session's connection, if it is up. */
	@Nullable Wire own() {
		Wire wire = this.own;
		return (wire != null && wire.isUp()) ? wire : null;
	}

	/** Whether a session in this state is dialling or about to, if it is not up. */
	boolean comesFirst(SessionState state) {
		return switch (state) {
			case STANDBY, MIGRATION_REQUIRED, FAILED -> false;
			case CONNECTING, RECONNECTING -> !this.pausing;
			case STOPPED, RECONCILING, ACTIVE, DEGRADED -> true;
		};
	}

	/** Called before the attempt begins. */
	void follows(ProbedAttempt attempt) {
		this.second = attempt;
	}

}
