package io.gobridge.mqtt.engine.election;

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
 * One attempt to open the second connection, which is only for publishing. That
 * connection's CONNECT has Clean Start, which could discard the durable session. The
 * CONNECT is therefore sent only after a {@link ClientIdProbe} has shown that the session
 * is not at risk. The result of the probe is reported as a {@link Verdict}. Each attempt
 * has a thread, which ends with the probe.
 */
final class ProbedAttempt implements BrokerConnection {

	private static final Logger logger = LoggerFactory.getLogger(ProbedAttempt.class);

	private static final Disconnection GIVEN_UP = new Disconnection(Disconnection.Kind.CLOSED, -1,
			"The session's own connection comes first", null);

	/**
	 * How long to wait for a PINGRESP on the session's connection, if the broker is
	 * already known to allow both connections. A longer wait could delay the second
	 * connection, since the PINGRESP may be queued behind messages that the session has
	 * not read.
	 */
	private static final Duration SHORT_PING_TIMEOUT = Duration.ofMillis(250);

	/**
	 * Completes when the probe has disconnected, or the election has not allowed a probe.
	 */
	private final CompletableFuture<Void> probed = new CompletableFuture<>();

	private final BrokerConnector connector;

	private final ConnectRequest request;

	private final ElectionCoordinator coordinator;

	private final CompletableFuture<Void> withdrawn = new CompletableFuture<>();

	private final CompletableFuture<TrackedConnection> second = new CompletableFuture<>();

	/**
	 * The session's connection while the probe might take it over, otherwise
	 * {@code null}.
	 */
	private volatile @Nullable TrackedConnection sessionAtRisk;

	ProbedAttempt(BrokerConnector connector, ConnectRequest request, ElectionCoordinator coordinator) {
		this.connector = connector;
		this.request = request;
		this.coordinator = coordinator;
	}

	/**
	 * Starts the thread that probes and then connects.
	 * @param session supplies the session's connection, or {@code null} if this process
	 * has none
	 */
	void begin(Supplier<@Nullable TrackedConnection> session, PacketIdentifiers identifiers,
			ConnectionListener listener) {
		Threads.start("gobridge-mqtt-" + this.coordinator.sessionName() + "-probe", null, () -> {
			CompletableFuture<Disconnection> end = CompletableFuture.completedFuture(GIVEN_UP);
			try {
				end = run(this.coordinator.decide().dialMode(), session.get(), identifiers, listener);
			}
			catch (RuntimeException ex) {
				logger.debug("Session '{}': the probe has failed", this.coordinator.sessionName(), ex);
				close(Duration.ZERO, 0);
				end = CompletableFuture.completedFuture(new Disconnection(Disconnection.Kind.UNREACHABLE, -1,
						"the attempt could not be made: " + ex.getClass().getName(), ex));
			}
			finally {
				this.probed.complete(null);
				end.thenAccept(listener::closed);
			}
		});
	}

	private CompletableFuture<Disconnection> run(DialMode dialMode, @Nullable TrackedConnection session,
			PacketIdentifiers identifiers, ConnectionListener listener) {
		if (!dialMode.probes()) {
			return CompletableFuture.completedFuture(GIVEN_UP);
		}
		BooleanSupplier wanted = () -> this.coordinator.decide().dialMode() == dialMode && !this.withdrawn.isDone()
				&& (session == null || session.isUp());
		this.sessionAtRisk = session;
		ClientIdProbe probe = new ClientIdProbe(this.connector, this.coordinator.sessionSettings(), this.request,
				wanted);
		this.withdrawn.thenRun(probe::withdraw);
		if (probe.connection().awaitConnAck() == null) {
			this.sessionAtRisk = null;
			boolean turnedAway = probe.isRefusal(probe.connection());
			boolean besideSession = session != null && session.isUp();
			this.coordinator.report((facts) -> facts.probeFailed(turnedAway, besideSession));
			return probe.connection().ended();
		}
		if (probe.hasFoundSession()) {
			probe.disconnect();
			verdictFound(Verdict.SAME_CLIENT);
			return CompletableFuture.completedFuture(GIVEN_UP);
		}
		if (session != null && !hasSurvived(session)) {
			// Blame the probe only while this instance is certain to be the leader.
			// Otherwise a new leader may have taken the session over.
			if (this.coordinator.isLeader()) {
				reportIfEvicted(session, probe.connection());
			}
			probe.disconnect();
			return CompletableFuture.completedFuture(GIVEN_UP);
		}
		this.sessionAtRisk = null;
		if (dialMode == DialMode.BESIDE_PROBE) {
			return dialBeside(probe, identifiers, listener, wanted);
		}
		probe.disconnect();
		this.coordinator
			.report((dialMode == DialMode.PROBE_ONLY) ? ElectionFacts::secondConnected : ElectionFacts::accepted);
		if (dialMode == DialMode.PROBE_ONLY) {
			return CompletableFuture.completedFuture(GIVEN_UP);
		}
		TrackedConnection second = dialSecond(identifiers, listener, wanted);
		second.whenAccepted(() -> verdictFound(Verdict.COEXISTS));
		return second.ended();
	}

	/**
	 * Opens the second connection while the probe stays connected. The probe has found no
	 * session, but that proves nothing, since the durable session may not exist yet.
	 * Keeping the probe connected makes the Clean Start safe: a broker that ignores
	 * client identifiers can then discard only the probe's session.
	 */
	private CompletableFuture<Disconnection> dialBeside(ClientIdProbe probe, PacketIdentifiers identifiers,
			ConnectionListener listener, BooleanSupplier wanted) {
		TrackedConnection second = dialSecond(identifiers, listener,
				() -> wanted.getAsBoolean() && probe.connection().isUp());
		Verdict verdict = Verdict.PENDING;
		if (second.awaitConnAck() == null) {
			verdict = probe.isRefusal(second) ? Verdict.REFUSED : verdict;
		}
		else if (answersPing(probe.connection())) {
			verdict = Verdict.COEXISTS;
		}
		else {
			reportIfEvicted(probe.connection(), second);
			second.disconnect(0);
		}
		probe.disconnect();
		this.coordinator.report(ElectionFacts::accepted);
		if (verdict != Verdict.PENDING) {
			verdictFound(verdict);
		}
		return second.ended();
	}

	private TrackedConnection dialSecond(PacketIdentifiers identifiers, ConnectionListener listener,
			BooleanSupplier wanted) {
		TrackedConnection second = TrackedConnection.dial(this.connector, this.request, identifiers,
				new ForwardingListener(listener) {

					@Override
					public void closed(Disconnection reason) {
						// Do not tell the listener yet. begin() tells it later, after the
						// verdict that explains the close has been reported.
					}

				}, wanted);
		this.second.complete(second);
		return second;
	}

	private void verdictFound(Verdict verdict) {
		this.coordinator.report((facts) -> facts.verdictFound(verdict));
	}

	/** Whether the session's connection is still up after the probe's CONNECT. */
	private boolean hasSurvived(TrackedConnection session) {
		boolean coexisted = this.coordinator.latest().verdict() == Verdict.COEXISTS;
		return coexisted ? session.answersPing(SHORT_PING_TIMEOUT) || session.isUp() : answersPing(session);
	}

	private boolean answersPing(TrackedConnection tracked) {
		return tracked.answersPing(this.request.connectTimeout());
	}

	/**
	 * Tells the coordinator if the broker has ended the older connection and kept the
	 * newer connection, as it would if it took both for one client.
	 */
	private void reportIfEvicted(TrackedConnection older, TrackedConnection newer) {
		Disconnection end = older.endReason();
		if (end != null && (end.kind() == Disconnection.Kind.LOST || end.kind() == Disconnection.Kind.SERVER_DISCONNECT)
				&& answersPing(newer)) {
			this.coordinator.report((facts) -> facts.evicted(end.reasonCode() == ReasonCodes.SESSION_TAKEN_OVER));
		}
	}

	boolean mayHaveEnded(@Nullable TrackedConnection session) {
		return session != null && session == this.sessionAtRisk;
	}

	CompletableFuture<Void> probeEnded() {
		return this.probed;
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
		this.second.thenAccept((second) -> second.connection().close(bound, reasonCode));
	}

	/**
	 * Returns the second connection. Does not block in practice, since callers use it
	 * only after the broker has accepted it.
	 */
	private BrokerConnection connection() {
		return this.second.join().connection();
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

	@Override
	public long lastRead() {
		return connection().lastRead();
	}

	@Override
	public long lastWriteAheadOfPing() {
		return connection().lastWriteAheadOfPing();
	}

}
