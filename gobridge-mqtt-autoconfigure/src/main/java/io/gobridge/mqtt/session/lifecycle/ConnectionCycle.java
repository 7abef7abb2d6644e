package io.gobridge.mqtt.session.lifecycle;

import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.SessionTimer;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.OutboundFlow;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.SessionHistory;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dials and redials: the only place that connects. One attempt at a time, from the call
 * of the connector to the report of its end, and the next never begins before the epoch
 * of the previous one is retired. Each round goes through the addresses until one
 * answers, and each attempt first reads the history of the session.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class ConnectionCycle implements Attempt.Handlers {

	private static final Logger logger = LoggerFactory.getLogger(ConnectionCycle.class);

	/**
	 * How long the transport may be late with the end it has promised. After that the
	 * attempt is given up; without this, a lost callback would make the session deaf.
	 */
	static final Duration LATENESS = Duration.ofSeconds(1);

	private static final Duration CONNECT_LATENESS = Duration.ofSeconds(5);

	/** How soon a replica notices that its lease is confirmed again. */
	private static final Duration LEASE_CHECK = Duration.ofMillis(50);

	private static final Duration HISTORY_CHECK = Duration.ofMillis(200);

	private final SessionHandle handle;

	private final SessionSettings settings;

	private final BrokerConnector connector;

	private final PacketIdentifiers identifiers;

	private final InboundFlow inbound;

	private final OutboundFlow outbound;

	private final SessionHistory history;

	private final Drain drain;

	private final SessionClock clock;

	private final SessionLoop loop;

	private final PendingRequests requests;

	private final ReconcileRuns runs;

	private final SessionStatus status;

	private final ReconnectPolicy policy;

	private final AddressRound addresses;

	private final ProtocolChoice protocol;

	private final SessionTimer timer;

	private final AtomicLong epochs = new AtomicLong();

	private boolean cleanStart;

	/**
	 * A connection of its own has ended the old session, and there has been none since.
	 */
	private boolean sessionEnded;

	/**
	 * The history is being read. Compared by identity, so that a cancelled read is
	 * ignored.
	 */
	private @Nullable CompletableFuture<Void> reading;

	/** What this process knows of the state of the session is what the broker has. */
	private volatile boolean resumes;

	private @Nullable Attempt current;

	/** The current attempt is a connection that is up. */
	private boolean up;

	private long dialledAt;

	private long upSince;

	private boolean redialAtOnce;

	/** Set while somebody has to decide before the session continues. */
	private @Nullable MigrationRequired migration;

	/** Set from the moment the session stops. */
	private @Nullable Runnable stopping;

	ConnectionCycle(SessionHandle handle, SessionSettings settings, BrokerConnector connector,
			PacketIdentifiers identifiers, InboundFlow inbound, OutboundFlow outbound, SessionHistory history,
			SessionClock clock, SessionLoop loop, PendingRequests requests, ReconcileRuns runs, SessionStatus status,
			DoubleSupplier random) {
		this.handle = handle;
		this.settings = settings;
		this.connector = connector;
		this.identifiers = identifiers;
		this.inbound = inbound;
		this.outbound = outbound;
		this.history = history;
		this.drain = Drain.ofHandlers(inbound, clock, loop);
		this.clock = clock;
		this.loop = loop;
		this.timer = new SessionTimer(loop);
		this.requests = requests;
		this.runs = runs;
		this.status = status;
		this.policy = new ReconnectPolicy(settings.reconnect(), clock, random);
		this.addresses = new AddressRound(settings.addresses(), handle);
		this.protocol = new ProtocolChoice(settings, handle);
		this.cleanStart = settings.mode().isDurable() && settings.cleanStart();
	}

	/** Dials; {@code resumes} if nobody else has used the session since we did. */
	void start(boolean resumes) {
		this.resumes = resumes;
		this.stopping = null;
		this.migration = null;
		this.sessionEnded = false;
		this.addresses.restart();
		if (!resumes) {
			this.protocol.renew();
		}
		Attempt ofAbandonedStop = this.current;
		if (ofAbandonedStop != null) {
			close(ofAbandonedStop, Duration.ZERO);
			retire(ofAbandonedStop);
		}
		this.status.starting();
		dial();
	}

	/** Reads the history and dials, before returning if there is nothing to wait for. */
	private void dial() {
		this.timer.cancel();
		String reasonToWait = this.history.reasonToWait();
		if (reasonToWait != null) {
			this.timer.set(this::dial, HISTORY_CHECK);
			this.status.waiting(reasonToWait);
			return;
		}
		CompletableFuture<Void> reading = readHistory();
		this.reading = reading;
		reading.whenComplete((done, failure) -> {
			if (this.loop.inLoop()) {
				onRead(reading, failure);
			}
			else {
				this.loop.execute(() -> onRead(reading, failure));
			}
		});
	}

	private CompletableFuture<Void> readHistory() {
		try {
			// A new future, since the history may always return the same one.
			return this.history.load().thenCombine(this.handle.permissionToDial(), (read, permitted) -> null);
		}
		catch (RuntimeException | Error ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	private void onRead(CompletableFuture<Void> reading, @Nullable Throwable failure) {
		if (reading != this.reading) {
			return;
		}
		this.reading = null;
		try {
			dial((failure != null) ? Futures.unwrap(failure) : null);
		}
		catch (RuntimeException | Error ex) {
			// The future would swallow it, and the session would wait forever.
			logger.error("The record of the session was read but could not be used", ex);
			dial(ex);
		}
	}

	private void dial(@Nullable Throwable unreadable) {
		if (!this.handle.isOurs()) {
			return;
		}
		if (!this.handle.leadership().isConfirmed()) {
			this.timer.set(this::dial, LEASE_CHECK);
			return;
		}
		boolean clean = this.cleanStart || !this.settings.mode().isDurable() || this.sessionEnded
				|| (unreadable == null && this.history.wantsCleanStart());
		MigrationRequired contradiction = this.protocol.choose(this.history, clean);
		if (contradiction != null) {
			requireMigration(contradiction);
			return;
		}
		String address = this.addresses.current();
		this.status.dialling(address);
		Attempt attempt = new Attempt(address, this.handle.protocol(), clean, this.sessionEnded, this);
		this.current = attempt;
		this.dialledAt = this.clock.nanoTime();
		if (unreadable != null) {
			attempt.notRecalled(unreadable);
		}
		else if (attempt.dial(this.connector, this.settings, this.identifiers)) {
			Duration bound = this.settings.connectTimeout();
			this.timer.set(() -> giveUp(attempt, noAnswer(bound)), bound.plus(CONNECT_LATENESS));
		}
	}

	private static Disconnection noAnswer(Duration bound) {
		return new Disconnection(Disconnection.Kind.UNREACHABLE, -1, "no answer within " + bound,
				new TimeoutException());
	}

	private void giveUp(Attempt attempt, Disconnection reason) {
		if (attempt == this.current) {
			// In this order, or a transport that reports its end at once would hide why.
			attempt.closed(reason);
			Guard.run("close the " + attempt, () -> attempt.close(Duration.ZERO, 0));
		}
	}

	@Override
	public boolean mayDial() {
		return this.handle.leadership().isConfirmed();
	}

	@Override
	public InboundFlow inbound() {
		return this.inbound;
	}

	@Override
	public OutboundFlow outbound() {
		return this.outbound;
	}

	@Override
	public @Nullable MigrationRequired objection(ConnAck ack) {
		return this.history.objection(ack);
	}

	@Override
	public ConnectionEpoch newEpoch(ConnAck ack, BrokerConnection connection) {
		return new ConnectionEpoch(this.epochs.incrementAndGet(), ack, connection, this.clock.now(),
				this.resumes && ack.sessionPresent());
	}

	@Override
	public void established(Attempt attempt) {
		this.loop.execute(() -> onEstablished(attempt));
	}

	@Override
	public void ended(Attempt attempt, Disconnection reason) {
		this.loop.execute(() -> onEnded(attempt, reason));
	}

	private void onEstablished(Attempt attempt) {
		ConnectionEpoch epoch = attempt.epoch();
		// Over: the end was already reported, or stop came first. Either way onEnded
		// follows and retires what was opened.
		if (attempt != this.current || attempt.isOver() || epoch == null) {
			return;
		}
		this.timer.cancel();
		this.up = true;
		this.upSince = this.clock.nanoTime();
		this.sessionEnded = false;
		this.protocol.connected();
		this.addresses.connected();
		this.cleanStart = false;
		this.resumes = true;
		MigrationRequired lost = this.status.connected(attempt, epoch, this.history);
		if (lost != null) {
			requireMigration(lost);
			return;
		}
		Guard.run("resume publishing", () -> this.outbound.opened(epoch));
		if (this.stopping == null) {
			this.runs.open(epoch);
		}
		this.requests.connected();
	}

	/** Mosquitto 2.0 closes the old connection of a session without a DISCONNECT. */
	private Disconnection explained(Disconnection reason) {
		boolean handedOver = ReconnectPolicy.isTakeover(reason) ? !this.handle.leadership().isConfirmed()
				: reason.kind() == Disconnection.Kind.LOST && !this.handle.leadership().isHeld();
		return handedOver ? new Disconnection(Disconnection.Kind.CLOSED, -1, "another replica has the session", null)
				: reason;
	}

	private void onEnded(Attempt attempt, Disconnection reported) {
		if (attempt != this.current) {
			return;
		}
		Disconnection reason = explained(reported);
		ConnectionEpoch epoch = attempt.epoch();
		if (epoch != null) {
			epoch.endedBy(reported);
		}
		boolean wasUp = this.up;
		retire(attempt);
		if (wasUp) {
			this.addresses.connectionEnded(epoch != null && epoch.isSilent());
		}
		Runnable stopping = this.stopping;
		if (stopping != null) {
			if (wasUp) {
				this.status.closed(reason);
			}
			stopping.run();
			return;
		}
		MigrationRequired objection = attempt.objection();
		if (objection != null && this.history.requestAdoption()) {
			dialAfter(Duration.ZERO);
		}
		else if (objection != null) {
			requireMigration(objection, SessionLog.Suspension.UNKNOWN_HISTORY);
		}
		else if (this.migration != null) {
			this.status.closed(reason);
			if (this.requests.isConnectionAwaited()) {
				decided();
				dial();
			}
		}
		else if (wasUp && epoch != null) {
			dialAfter(afterConnection(epoch, reason));
		}
		else {
			dialAfter(afterAttempt(attempt, reason));
		}
	}

	/** Records the end of a connection, and returns when to dial again. */
	private Duration afterConnection(ConnectionEpoch epoch, Disconnection reason) {
		// If the broker ended the connection first, its reason counts.
		boolean atOnce = this.redialAtOnce && reason.kind() == Disconnection.Kind.CLOSED;
		this.redialAtOnce = false;
		this.policy.connectionEnded(reason, Duration.ofNanos(this.clock.nanoTime() - this.upSince), epoch.progress());
		Duration delay = atOnce ? Duration.ZERO : this.policy.nextDelay();
		Guard.run("tell of the end of a connection", () -> this.status.disconnected(reason, this.policy, delay));
		return delay;
	}

	/** Records a failed attempt, and returns when to make the next one. */
	private Duration afterAttempt(Attempt attempt, Disconnection reason) {
		if (attempt.hasEndedSession()) {
			this.sessionEnded = true;
			return Duration.ZERO;
		}
		if (attempt.wasWithheld() || this.protocol.adapts(attempt, reason)) {
			return Duration.ZERO;
		}
		Disconnection explained = this.protocol.explain(attempt, reason);
		this.policy.attemptFailed(reason);
		boolean timedOut = reason.cause() instanceof SocketTimeoutException
				|| this.clock.nanoTime() - this.dialledAt >= this.settings.connectTimeout().toNanos();
		// Within a round, the next address is tried at once.
		Duration delay = this.addresses.attemptFailed(reason, timedOut) ? Duration.ZERO : this.policy.nextDelay();
		Guard.run("tell of a failed attempt", () -> this.status.attemptFailed(attempt, explained, delay));
		return delay;
	}

	private void retire(Attempt attempt) {
		boolean wasUp = this.up;
		this.current = null;
		this.up = false;
		this.timer.cancel();
		InboundFlow.OfEpoch flow = attempt.end();
		if (flow != null) {
			Guard.run("retire the messages of a connection", flow::retired);
		}
		ConnectionEpoch epoch = attempt.epoch();
		if (wasUp && epoch != null) {
			Guard.run("date the history", () -> this.history.disconnected(this.clock.now()));
			Guard.run("retire the publishes of a connection", () -> this.outbound.retired(epoch));
		}
		// Telling somebody may need a thread that is not available; dialling continues.
		Guard.run("fail the reconciliations of a connection", this.runs::retire);
	}

	private void dialAfter(Duration delay) {
		this.status.next(this.addresses.current());
		this.timer.set(this::dial, delay);
	}

	/** Stops dialling until {@link #reconnect}. What is not acknowledged stays so. */
	void requireMigration(MigrationRequired required) {
		requireMigration(required, SessionLog.Suspension.OTHER);
	}

	private void requireMigration(MigrationRequired required, SessionLog.Suspension kind) {
		if (this.stopping != null || this.migration != null) {
			return;
		}
		this.migration = required;
		this.redialAtOnce = false;
		this.status.migrationRequired(required, kind);
		this.requests.notConnected(required.reason());
		this.runs.retire();
		Attempt attempt = this.current;
		if (attempt != null) {
			// A settlement that comes now is stale.
			attempt.end();
			close(attempt, this.up ? Attempt.CLOSE_BOUND : Duration.ZERO);
		}
		else {
			this.timer.cancel();
			this.reading = null;
		}
	}

	/** See {@code MqttSession.reconnect()}. */
	void reconnect(CompletableFuture<Void> future, Duration maxDrain) {
		if (this.stopping != null) {
			this.requests.fail(future, "The session is being stopped, or stands by");
			return;
		}
		this.requests.awaitConnection(future);
		Attempt attempt = this.current;
		if (this.reading != null || (attempt != null && this.migration != null)) {
			// Dials once the history has been read, or the connection has ended.
			return;
		}
		if (attempt == null) {
			decided();
			dial();
		}
		else if (this.up && !this.redialAtOnce) {
			this.redialAtOnce = true;
			this.status.recovering();
			whenConfirmed(() -> attempt == this.current && this.redialAtOnce, () -> leave(
					(maxDrain.compareTo(this.settings.drainTimeout()) < 0) ? maxDrain : this.settings.drainTimeout()));
		}
	}

	/**
	 * A replica whose lease has lapsed keeps its connection, since it could not dial
	 * again and the broker's queue is smaller than its window.
	 */
	private void whenConfirmed(BooleanSupplier wanted, Runnable step) {
		if (!wanted.getAsBoolean()) {
			return;
		}
		if (!this.handle.leadership().isConfirmed()) {
			this.loop.schedule(() -> whenConfirmed(wanted, step), LEASE_CHECK);
		}
		else {
			step.run();
		}
	}

	private void decided() {
		if (this.migration != null) {
			this.migration = null;
			this.status.decided();
		}
	}

	private void close(Attempt attempt, Duration bound) {
		Guard.run("close a connection", () -> attempt.closeGracefully(bound));
		Disconnection late = new Disconnection(Disconnection.Kind.CLOSED, -1, "closed by this side", null);
		this.timer.set(() -> giveUp(attempt, late), bound.plus(LATENESS));
	}

	/**
	 * From now on nothing is dialled again. A connection that is up stays up.
	 * @param ended run whenever the connection or the attempt has ended
	 * @param atOnce whether an attempt that has begun is given up, or gets its full time
	 */
	void stopDialling(Runnable ended, boolean atOnce) {
		this.stopping = ended;
		this.redialAtOnce = false;
		this.requests.notConnected("The session was stopped");
		if (atOnce) {
			giveUpAttempt();
		}
		else if (this.current == null) {
			this.timer.cancel();
		}
	}

	private void giveUpAttempt() {
		Attempt attempt = this.current;
		if (attempt == null) {
			this.timer.cancel();
			this.reading = null;
		}
		else if (!this.up && !attempt.isOver()) {
			// Its end is waited for, within a bound: a CONNECT still on its way could
			// otherwise take the session away from the next start.
			attempt.end();
			close(attempt, Duration.ZERO);
		}
	}

	/**
	 * Cuts the connection or the attempt at one, immediately and without a DISCONNECT, so
	 * that nothing is settled any more. Its end is reported like any other.
	 */
	void cut() {
		Attempt attempt = this.current;
		if (attempt != null) {
			giveUp(attempt, new Disconnection(Disconnection.Kind.CLOSED, -1, "another instance has the session", null));
		}
	}

	/** Ends the connection when the running handlers have ended. */
	private void leave(Duration drainTimeout) {
		Attempt attempt = this.current;
		Runnable since = this.stopping;
		if (attempt != null && this.up) {
			Guard.run("take no more messages", attempt::quiesce);
			BooleanSupplier wanted = () -> attempt == this.current && since == this.stopping && this.migration == null;
			this.drain.begin(drainTimeout, wanted,
					() -> whenConfirmed(wanted, () -> close(attempt, Attempt.CLOSE_BOUND)));
		}
	}

	/**
	 * Acknowledges what is settled, and stays connected.
	 * @return completes when the broker has read that, or there is no connection
	 */
	CompletableFuture<Void> flushAcknowledgements() {
		Attempt attempt = this.current;
		if (attempt != null && this.up) {
			return attempt.flushAcknowledgements();
		}
		// Its CONNECT could otherwise arrive after that of the successor.
		giveUpAttempt();
		return CompletableFuture.completedFuture(null);
	}

	boolean isConnecting() {
		return this.current != null || this.reading != null;
	}

	/**
	 * Ends the connection or the attempt at one, if there is one.
	 * @param bound how long the broker may take to read the last packets
	 * @return whether there is an end to wait for
	 */
	boolean close(Duration bound) {
		Attempt attempt = this.current;
		if (attempt != null && this.up) {
			close(attempt, bound);
		}
		else {
			giveUpAttempt();
		}
		return this.current != null;
	}

}
