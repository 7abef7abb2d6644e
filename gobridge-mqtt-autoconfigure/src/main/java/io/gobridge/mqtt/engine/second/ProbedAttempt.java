package io.gobridge.mqtt.engine.second;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ForwardingListener;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SubscriptionAck;
import io.gobridge.mqtt.session.SubscriptionRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to open the second connection, which is only for publishing. Its Clean
 * Start is sent only after a {@link ClientIdProbe} has shown that it cannot discard the
 * durable session. The result of the probe is reported as a {@link Verdict}. Each attempt
 * has a thread, which ends with the probe.
 */
final class ProbedAttempt implements BrokerConnection {

	private static final Logger logger = LoggerFactory.getLogger(ProbedAttempt.class);

	private static final Disconnection GIVEN_UP = new Disconnection(Disconnection.Kind.CLOSED, -1,
			"The session's own connection comes first", null);

	/**
	 * The wait for the session's PINGRESP if both connections are known to coexist. It is
	 * short, since the answer may be queued behind messages that the session has not
	 * read.
	 */
	private static final Duration SHORT_PING_TIMEOUT = Duration.ofMillis(250);

	/** Completes when the probe has disconnected, or has turned out not to be allowed. */
	final CompletableFuture<Void> probed = new CompletableFuture<>();

	private final BrokerConnector connector;

	private final ConnectRequest request;

	private final Coordinator coordinator;

	private final CompletableFuture<Void> withdrawn = new CompletableFuture<>();

	private final CompletableFuture<Wire> wire = new CompletableFuture<>();

	/**
	 * The session's connection while the probe might take it over, otherwise
	 * {@code null}.
	 */
	private volatile @Nullable Wire exposed;

	ProbedAttempt(BrokerConnector connector, ConnectRequest request, Coordinator coordinator) {
		this.connector = connector;
		this.request = request;
		this.coordinator = coordinator;
	}

	/**
	 * Starts the thread that probes and then connects.
	 * @param own supplies the session's connection, or {@code null} if this process has
	 * none
	 */
	void begin(Supplier<@Nullable Wire> own, PacketIdentifiers identifiers, ConnectionListener listener) {
		Threads.daemon("gobridge-mqtt-" + this.coordinator.session.name() + "-probe", null, () -> {
			CompletableFuture<Disconnection> end = CompletableFuture.completedFuture(GIVEN_UP);
			try {
				end = run(this.coordinator.decide().dial(), own.get(), identifiers, listener);
			}
			catch (RuntimeException ex) {
				logger.debug("Session '{}': the probe has failed", this.coordinator.session.name(), ex);
				close(Duration.ZERO, 0);
				end = CompletableFuture.completedFuture(new Disconnection(Disconnection.Kind.UNREACHABLE, -1,
						"the attempt could not be made: " + ex.getClass().getName(), ex));
			}
			finally {
				this.probed.complete(null);
				end.thenAccept(listener::closed);
			}
		}).start();
	}

	private CompletableFuture<Disconnection> run(Dial dial, @Nullable Wire own, PacketIdentifiers identifiers,
			ConnectionListener listener) {
		if (!dial.probes()) {
			return CompletableFuture.completedFuture(GIVEN_UP);
		}
		BooleanSupplier wanted = () -> this.coordinator.decide().dial() == dial && !this.withdrawn.isDone()
				&& (own == null || own.isUp());
		this.exposed = own;
		Probe probe = new Probe(this.connector, this.coordinator.session, this.request, wanted);
		this.withdrawn.thenRun(probe::withdraw);
		if (probe.wire.answer.join() == null) {
			this.exposed = null;
			boolean turnedAway = probe.isRefusal(probe.wire);
			boolean besideSession = own != null && own.isUp();
			this.coordinator.report((facts) -> facts.probeFailed(turnedAway, besideSession));
			return probe.wire.end;
		}
		if (probe.hasFoundSession()) {
			probe.leave();
			found(Verdict.SAME_CLIENT);
			return CompletableFuture.completedFuture(GIVEN_UP);
		}
		if (own != null && !hasSurvived(own)) {
			// Without a confirmed lease, a new leader may have ended the session's
			// connection, and not the probe.
			if (this.coordinator.port.role() == Role.LEADER) {
				judge(own, probe.wire);
			}
			probe.leave();
			return CompletableFuture.completedFuture(GIVEN_UP);
		}
		this.exposed = null;
		if (dial == Dial.BESIDE_PROBE) {
			return dialBeside(probe, identifiers, listener, wanted);
		}
		probe.leave();
		this.coordinator.report((dial == Dial.PROBE_ONLY) ? Facts::connected : Facts::accepted);
		if (dial == Dial.PROBE_ONLY) {
			return CompletableFuture.completedFuture(GIVEN_UP);
		}
		Wire second = dialSecond(identifiers, listener, wanted);
		second.whenAccepted(() -> found(Verdict.COEXISTS));
		return second.end;
	}

	/**
	 * Opens the second connection while the probe stays connected. The durable session
	 * may not exist yet, so finding no session has proved nothing. But while the probe is
	 * connected, a broker that ignores identifiers can discard only the probe's session.
	 */
	private CompletableFuture<Disconnection> dialBeside(Probe probe, PacketIdentifiers identifiers,
			ConnectionListener listener, BooleanSupplier wanted) {
		Wire second = dialSecond(identifiers, listener, () -> wanted.getAsBoolean() && probe.wire.isUp());
		Verdict verdict = Verdict.PENDING;
		if (second.answer.join() == null) {
			verdict = probe.isRefusal(second) ? Verdict.REFUSED : verdict;
		}
		else if (answers(probe.wire)) {
			verdict = Verdict.COEXISTS;
		}
		else {
			judge(probe.wire, second);
			second.leave(0);
		}
		probe.leave();
		this.coordinator.report(Facts::accepted);
		if (verdict != Verdict.PENDING) {
			found(verdict);
		}
		return second.end;
	}

	private Wire dialSecond(PacketIdentifiers identifiers, ConnectionListener listener, BooleanSupplier wanted) {
		Wire second = Wire.dial(this.connector, this.request, identifiers, new ForwardingListener(listener) {

			@Override
			public void closed(Disconnection reason) {
				// begin() tells the listener later, after the verdict that explains the
				// close.
			}

		}, wanted);
		this.wire.complete(second);
		return second;
	}

	private void found(Verdict verdict) {
		this.coordinator.report((facts) -> facts.found(verdict));
	}

	/** Whether the session's connection is still up after the probe's CONNECT. */
	private boolean hasSurvived(Wire own) {
		boolean coexisted = this.coordinator.latest().verdict() == Verdict.COEXISTS;
		return coexisted ? own.answers(SHORT_PING_TIMEOUT) || own.isUp() : answers(own);
	}

	private boolean answers(Wire wire) {
		return wire.answers(this.request.connectTimeout());
	}

	/**
	 * Reports an eviction if the broker has ended the older connection and kept the newer
	 * connection.
	 */
	private void judge(Wire older, Wire newer) {
		Disconnection end = older.reason();
		if (end != null && (end.kind() == Disconnection.Kind.LOST || end.kind() == Disconnection.Kind.SERVER_DISCONNECT)
				&& answers(newer)) {
			this.coordinator.report((facts) -> facts.evicted(end.reasonCode() == ReasonCodes.SESSION_TAKEN_OVER));
		}
	}

	boolean mayHaveEnded(@Nullable Wire own) {
		return own != null && own == this.exposed;
	}

	/**
	 * Cancels the attempt: no further CONNECT is sent, except to end the probe's session.
	 */
	void withdraw() {
		this.withdrawn.complete(null);
	}

	@Override
	public void close(Duration bound, int reasonCode) {
		withdraw();
		this.wire.thenAccept((second) -> second.connection().close(bound, reasonCode));
	}

	/**
	 * Returns the second connection. Does not block in practice, since callers use it
	 * only after the broker has accepted it.
	 */
	private BrokerConnection connection() {
		return this.wire.join().connection();
	}

	@Override
	public boolean pubAck(int packetId, int reasonCode) {
		return connection().pubAck(packetId, reasonCode);
	}

	@Override
	public boolean pubRec(int packetId, int reasonCode) {
		return connection().pubRec(packetId, reasonCode);
	}

	@Override
	public void pubComp(int packetId, int reasonCode) {
		connection().pubComp(packetId, reasonCode);
	}

	@Override
	public void pubRel(int packetId) {
		connection().pubRel(packetId);
	}

	@Override
	public CompletableFuture<SubscriptionAck> subscribe(List<SubscriptionRequest> filters, int subscriptionIdentifier) {
		return connection().subscribe(filters, subscriptionIdentifier);
	}

	@Override
	public CompletableFuture<SubscriptionAck> unsubscribe(List<String> filters) {
		return connection().unsubscribe(filters);
	}

	@Override
	public boolean publish(OutboundPublish publish, int packetId, boolean duplicate) {
		return connection().publish(publish, packetId, duplicate);
	}

	@Override
	public int sizeOf(OutboundPublish publish) {
		return connection().sizeOf(publish);
	}

	@Override
	public CompletableFuture<Void> ping() {
		return connection().ping();
	}

}
