package io.gobridge.mqtt.session;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.SessionTimer;
import org.jspecify.annotations.Nullable;

/**
 * Dials and redials: the only place that connects. One attempt at a time, from the call
 * of the connector to the report of its end, and the next never begins before the epoch
 * of the previous one is retired.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class ConnectionCycle implements Attempt.Handlers {

	/** How long an end that we asked for may take, DISCONNECT included. */
	static final Duration CLOSE_BOUND = Duration.ofSeconds(1);

	/**
	 * How long the transport may be late with the end it has promised. After that the
	 * attempt is given up; without this, a lost callback would make the session deaf.
	 */
	static final Duration LATENESS = Duration.ofSeconds(1);

	private static final Duration CONNECT_LATENESS = Duration.ofSeconds(5);

	private final SessionHandle handle;

	private final SessionSettings settings;

	private final BrokerConnector connector;

	private final PacketIdentifiers identifiers;

	private final InboundFlow inbound;

	private final OutboundFlow outbound;

	private final HistoryReading reading;

	private final Drain drain;

	private final SessionClock clock;

	private final SessionLoop loop;

	private final PendingRequests requests;

	private final ReconcileRuns runs;

	private final SessionJournal journal;

	private final DialPlan plan;

	private final SessionTimer timer;

	private final AtomicLong epochs = new AtomicLong();

	private boolean cleanStart;

	/** What this process knows of the state of the session is what the broker has. */
	private volatile boolean resumes;

	private @Nullable Attempt current;

	/** The current attempt is a connection that is up. */
	private boolean up;

	private boolean redialAtOnce;

	/** Set while somebody has to decide before the session continues. */
	private @Nullable MigrationRequired migration;

	/** Set from the moment the session stops. */
	private @Nullable Runnable stopping;

	ConnectionCycle(SessionHandle handle, SessionSettings settings, BrokerConnector connector,
			PacketIdentifiers identifiers, InboundFlow inbound, OutboundFlow outbound, SessionHistory history,
			SessionClock clock, SessionLoop loop, PendingRequests requests, ReconcileRuns runs, SessionJournal journal,
			DoubleSupplier random) {
		this.handle = handle;
		this.settings = settings;
		this.connector = connector;
		this.identifiers = identifiers;
		this.inbound = inbound;
		this.outbound = outbound;
		this.reading = new HistoryReading(history, loop);
		this.drain = Drain.ofHandlers(inbound, clock, loop);
		this.clock = clock;
		this.loop = loop;
		this.timer = new SessionTimer(loop);
		this.requests = requests;
		this.runs = runs;
		this.journal = journal;
		this.plan = new DialPlan(settings, handle, clock, journal, random);
		this.cleanStart = settings.mode().isDurable() && settings.cleanStart();
	}

	/** Dials; {@code resumes} if nobody else has used the session since we did. */
	void start(boolean resumes) {
		this.resumes = resumes;
		this.stopping = null;
		this.migration = null;
		this.plan.restart(resumes);
		Attempt ofAbandonedStop = this.current;
		if (ofAbandonedStop != null) {
			close(ofAbandonedStop, Duration.ZERO);
			retire(ofAbandonedStop);
		}
		this.journal.starting();
		dial();
	}

	private void dial() {
		this.timer.cancel();
		this.reading.begin(this::dial);
	}

	private void dial(@Nullable Throwable unreadable) {
		if (!this.handle.isOurs()) {
			return;
		}
		boolean clean = this.cleanStart || !this.settings.mode().isDurable() || this.plan.hasEndedSession()
				|| (unreadable == null && this.reading.history().wantsCleanStart());
		MigrationRequired contradiction = this.plan.contradiction(this.reading.history(), clean);
		if (contradiction != null) {
			requireMigration(contradiction);
			return;
		}
		Attempt attempt = this.plan.attempt(clean, this);
		this.current = attempt;
		if (unreadable != null) {
			attempt.notRecalled(unreadable);
		}
		else if (attempt.dial(this.connector, this.settings, this.identifiers)) {
			Duration bound = this.settings.connectTimeout();
			this.timer.set(() -> giveUp(attempt, Disconnection.noAnswer(bound)), bound.plus(CONNECT_LATENESS));
		}
	}

	private void giveUp(Attempt attempt, Disconnection reason) {
		if (attempt == this.current) {
			// In this order, or a transport that reports its end at once would hide why.
			attempt.closed(reason);
			Guard.run("close the " + attempt, () -> attempt.close(Duration.ZERO, 0));
		}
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
		return this.reading.history().objection(ack);
	}

	@Override
	public ConnectionEpoch newEpoch(ConnAck ack, BrokerConnection connection) {
		return new ConnectionEpoch(this.epochs.incrementAndGet(), ack, connection, this.clock.now(),
				this.handle.tenure(), this.resumes && ack.sessionPresent());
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
		this.plan.connected();
		this.cleanStart = false;
		this.resumes = true;
		MigrationRequired lost = this.journal.connected(attempt, epoch, this.reading.history());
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

	private void onEnded(Attempt attempt, Disconnection reason) {
		if (attempt != this.current) {
			return;
		}
		boolean wasUp = this.up;
		retire(attempt);
		Runnable stopping = this.stopping;
		if (stopping != null) {
			if (wasUp) {
				this.journal.closed(reason);
			}
			stopping.run();
			return;
		}
		MigrationRequired objection = attempt.objection();
		if (objection != null) {
			requireMigration(objection);
		}
		else if (this.migration != null) {
			this.journal.closed(reason);
			if (this.requests.isConnectionAwaited()) {
				decided();
				dial();
			}
		}
		else if (wasUp) {
			// If the broker ended the connection first, its reason counts.
			boolean atOnce = this.redialAtOnce && reason.kind() == Disconnection.Kind.CLOSED;
			this.redialAtOnce = false;
			dialAfter(this.plan.afterConnection(reason, atOnce));
		}
		else {
			dialAfter(this.plan.afterAttempt(attempt, reason));
		}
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
			Guard.run("date the history", () -> this.reading.history().disconnected(this.clock.now()));
			Guard.run("retire the publishes of a connection", () -> this.outbound.retired(epoch));
		}
		// Telling somebody may need a thread that is not available; dialling continues.
		Guard.run("fail the reconciliations of a connection", this.runs::retire);
	}

	private void dialAfter(Duration delay) {
		this.journal.next(this.plan.address());
		this.timer.set(this::dial, delay);
	}

	/** Stops dialling until {@link #reconnect}. What is not acknowledged stays so. */
	void requireMigration(MigrationRequired required) {
		if (this.stopping != null || this.migration != null) {
			return;
		}
		this.migration = required;
		this.redialAtOnce = false;
		this.journal.migrationRequired(required);
		this.requests.notConnected(required.reason());
		this.runs.retire();
		Attempt attempt = this.current;
		if (attempt != null) {
			// A settlement that comes now is stale.
			attempt.end();
			close(attempt, this.up ? CLOSE_BOUND : Duration.ZERO);
		}
		else {
			this.timer.cancel();
			this.reading.cancel();
		}
	}

	/** See {@link MqttSession#reconnect()}. */
	void reconnect(CompletableFuture<Void> future, Duration maxDrain) {
		if (this.stopping != null) {
			this.requests.fail(future, "The session is being stopped, or stands by");
			return;
		}
		this.requests.awaitConnection(future);
		Attempt attempt = this.current;
		if (this.reading.isRunning() || (attempt != null && this.migration != null)) {
			// Dials once the history has been read, or the connection has ended.
			return;
		}
		if (attempt == null) {
			decided();
			dial();
		}
		else if (this.up && !this.redialAtOnce) {
			this.redialAtOnce = true;
			this.journal.recovering();
			leave((maxDrain.compareTo(this.settings.drainTimeout()) < 0) ? maxDrain : this.settings.drainTimeout());
		}
	}

	private void decided() {
		if (this.migration != null) {
			this.migration = null;
			this.journal.decided();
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
			this.reading.cancel();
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

	/**
	 * Ends the connection when the running handlers have ended.
	 */
	void leave() {
		leave(this.settings.drainTimeout());
	}

	private void leave(Duration drainTimeout) {
		Attempt attempt = this.current;
		Runnable since = this.stopping;
		if (attempt != null && this.up) {
			Guard.run("take no more messages", attempt::quiesce);
			this.drain.begin(drainTimeout,
					() -> attempt == this.current && since == this.stopping && this.migration == null,
					() -> close(attempt, CLOSE_BOUND));
		}
	}

	boolean isConnecting() {
		return this.current != null || this.reading.isRunning();
	}

	/**
	 * Ends the connection or the attempt at one, if there is one.
	 * @return whether there is an end to wait for
	 */
	boolean close() {
		Attempt attempt = this.current;
		if (attempt != null && this.up) {
			close(attempt, CLOSE_BOUND);
		}
		else {
			giveUpAttempt();
		}
		return this.current != null;
	}

}
