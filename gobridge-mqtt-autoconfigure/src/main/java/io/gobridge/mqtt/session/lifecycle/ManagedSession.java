package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnectionClosedException;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.OutboundFlow;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemList;
import io.gobridge.mqtt.session.Reconciler;
import io.gobridge.mqtt.session.SessionHistory;
import io.gobridge.mqtt.session.SessionLeadership;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The session: keeps one connection to the broker, from {@link #start()} to
 * {@link #stop()}, whatever happens to it.
 * <p>
 * All methods may be called from any thread, and none but {@link #stop()} waits. Futures
 * are completed on threads that the session keeps for its callers, so code that depends
 * on them may block without harm to the session, and an event listener may wait for one.
 * <p>
 * The session thread dials as soon as it starts, whether or not a broker is there, and
 * again after every disconnection, with growing delays; the first connection is nothing
 * special. With several addresses, each round begins with the first and continues until
 * one answers: this is failover, not fan-out. On every CONNACK an epoch is opened before
 * the first message is read, and then the subscriptions are reconciled. When a connection
 * ends its epoch is retired before the next is dialled.
 * <p>
 * Whatever the state of the broker, stop takes at most the drain timeout plus three
 * seconds, and sends DISCONNECT without UNSUBSCRIBE (MQTT 5, section 3.14): a durable
 * session stays at the broker. It can be started again. One that keeps receiving waits up
 * to eleven seconds longer for handlers, disk and broker. A slow store adds up to five
 * seconds if the stop turns a reply into a dead letter, and a replica waits up to twenty
 * for its database and its successor.
 * <p>
 * Not guaranteed: that the broker has received what was written before the end of a
 * connection.
 */
public final class ManagedSession implements MqttSession {

	private static final Logger logger = LoggerFactory.getLogger(MqttSession.class);

	private final SessionSettings settings;

	private final Degradations degradations;

	private final SessionLeadership leadership;

	private final InboundFlow inbound;

	private final OutboundFlow outbound;

	private final SessionClock clock;

	private final SessionLoop loop;

	private final SessionStatistics statistics = new SessionStatistics();

	private final UserCallbacks callbacks;

	private final PendingRequests requests;

	private final SessionStatus status;

	private final ReconcileRuns runs;

	private final ConnectionCycle cycle;

	private final Candidacy candidacy;

	/**
	 * The starter and the stopper serve the application's calls of {@code start} and
	 * {@code stop}. {@link #controlledBy} replaces them, since only the engine can start
	 * and stop the session's stores and routes too.
	 */
	private volatile Supplier<CompletableFuture<Void>> starter = () -> {
		begin();
		return CompletableFuture.completedFuture(null);
	};

	private volatile Supplier<CompletableFuture<Void>> stopper = () -> {
		CompletableFuture<Void> done = new CompletableFuture<>();
		stop(() -> done.complete(null));
		return done;
	};

	/** Guards the life: start and stop come from any thread. */
	private final Mutex lifeLock = new Mutex();

	private Life life = Life.STOPPED;

	private CompletableFuture<Void> quiesced = CompletableFuture.completedFuture(null);

	private CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);

	/** Of the newest life, from the moment it begins to stop. */
	private @Nullable GracefulStop stop;

	/**
	 * Creates a session that is stopped.
	 * @param handle gives its parts access to it
	 * @param settings what to connect to and how
	 * @param connector dials
	 * @param identifiers the packet identifiers of this session, shared with whatever
	 * publishes over it
	 * @param inbound takes the messages
	 * @param outbound publishes
	 * @param history what is remembered across processes
	 * @param reconciler keeps the subscriptions
	 * @param clock the time
	 * @param loop the session thread, owned by this session from now on
	 * @param events takes the events
	 * @param listeners delivers the events in order, and may be blocked by them
	 * @param callers completes futures, on threads that their callbacks may block
	 * @param random spreads the delays between attempts, with values from 0 to 1
	 */
	public ManagedSession(SessionHandle handle, SessionSettings settings, BrokerConnector connector,
			PacketIdentifiers identifiers, InboundFlow inbound, OutboundFlow outbound, SessionHistory history,
			Reconciler reconciler, SessionClock clock, SessionLoop loop, Consumer<MqttSessionEvent> events,
			Executor listeners, Executor callers, DoubleSupplier random) {
		this.settings = settings;
		this.degradations = handle.degradations();
		this.leadership = handle.leadership();
		this.inbound = inbound;
		this.outbound = outbound;
		this.clock = clock;
		this.loop = loop;
		this.callbacks = new UserCallbacks(events, listeners, callers, this.statistics.eventsDropped);
		this.requests = new PendingRequests(this.callbacks);
		this.status = new SessionStatus(this, settings, clock, this.statistics, this.callbacks, this.requests,
				this.degradations);
		this.runs = new ReconcileRuns(reconciler, loop, this.requests, this.status::reconciled);
		this.cycle = new ConnectionCycle(handle, settings, connector, identifiers, inbound, outbound, history, clock,
				loop, this.requests, this.runs, this.status, random);
		this.candidacy = new Candidacy(handle, this.cycle, this.status);
		handle.attach(this);
	}

	@Override
	public String name() {
		return this.settings.name();
	}

	/** What the session was configured with. */
	public SessionSettings settings() {
		return this.settings;
	}

	@Override
	public SessionState state() {
		return fullSnapshot().state();
	}

	@Override
	public SessionSnapshot snapshot() {
		return problems().forCustomer(this::fullSnapshot);
	}

	/** The snapshot for operators, which withholds nothing. */
	public SessionSnapshot fullSnapshot() {
		return fullSnapshot(problems().ofState());
	}

	private SessionSnapshot fullSnapshot(List<Problem> problems) {
		return this.status.snapshot(problems, this.inbound.needsAttention(), this.loop.failure());
	}

	/**
	 * Sets the last error that the snapshot shows while the session stands by, and during
	 * its first attempt.
	 * @param cause why another connection for this session fails, or {@code null}
	 * @param superseded whether another instance has connected since this one's own error
	 */
	public void explainStandby(@Nullable String cause, boolean superseded) {
		this.status.explainStandby(cause, superseded);
	}

	/** A live view of the counters. */
	public SessionStatistics statistics() {
		return this.statistics;
	}

	/**
	 * The first connection since {@link #start()}. Decided once; the session keeps trying
	 * either way. {@link SessionSnapshot#lastError()} says why it takes long.
	 * @return completes when the first reconciliation has ended (the state is
	 * {@code ACTIVE} or {@code DEGRADED}); fails with a {@code SessionConnectException}
	 * when the broker refuses us in a way that waiting does not cure, with a
	 * {@code MigrationRequiredException} when an operator has to decide, and with a
	 * {@link ConnectionClosedException} when the session is stopped
	 */
	CompletableFuture<Void> firstConnection() {
		return this.requests.firstConnection();
	}

	/**
	 * Waits for the {@link #firstConnection()}, whatever the listeners of the application
	 * are doing.
	 * @param timeout how long
	 * @throws ExecutionException if it failed, with the exceptions of that future
	 * @throws TimeoutException if nothing is decided in time
	 * @throws InterruptedException if the thread is interrupted
	 */
	public void awaitFirstConnection(Duration timeout)
			throws ExecutionException, TimeoutException, InterruptedException {
		firstConnection().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
	}

	@Override
	public CompletableFuture<Reconciler.Outcome> reconcile() {
		CompletableFuture<Reconciler.Outcome> request = this.requests.enter();
		this.loop.execute(() -> this.runs.request(request));
		return request;
	}

	/**
	 * Like {@link #reconcile()}, but has no future, whose completion would need a thread.
	 * Does nothing without a connection, since the next connection reconciles anyway.
	 */
	public void reconcileSoon() {
		this.loop.execute(this.runs::request);
	}

	@Override
	public CompletableFuture<Void> reconnect() {
		return reconnect(settings().drainTimeout());
	}

	CompletableFuture<Void> reconnect(Duration maxDrain) {
		CompletableFuture<Void> request = this.requests.enter();
		this.loop.execute(() -> this.cycle.reconnect(request, maxDrain));
		return request;
	}

	/**
	 * Publishes an event of a part of this session, after those published so far and on
	 * the same thread. Returns at once.
	 * @param event the event
	 */
	public void publish(MqttSessionEvent event) {
		this.callbacks.publish(event);
	}

	/**
	 * Adds a listener that hears once of each outage: when a connection is lost, or when
	 * the session has closed it and then fails to connect to any address.
	 * @param listener gets the reason, on the thread of the events and in order with them
	 */
	public void onOutage(Consumer<Disconnection> listener) {
		this.status.onOutage(listener);
	}

	/**
	 * Sets who hears of each round in which no address could be connected.
	 * @param listener gets the last reason, and whether waiting alone is unlikely to
	 * help; called on the session's thread
	 */
	public void onFailedRound(BiConsumer<Disconnection, Boolean> listener) {
		this.status.onFailedRound(listener);
	}

	/**
	 * Ends the connection, if there is one, and does not dial again until
	 * {@link #reconnect()} is called: an operator has to decide first. Nothing that was
	 * delivered is acknowledged from now on.
	 * @param migration why, and what can be done
	 */
	public void requireMigration(MigrationRequired migration) {
		this.loop.execute(() -> this.cycle.requireMigration(migration));
	}

	/** Sets what {@link #start()} and {@link #stop()} do. */
	public void controlledBy(Supplier<CompletableFuture<Void>> starter, Supplier<CompletableFuture<Void>> stopper) {
		this.starter = starter;
		this.stopper = stopper;
	}

	@Override
	public CompletableFuture<Void> start() {
		return this.starter.get();
	}

	@Override
	public CompletableFuture<Void> stop() {
		return this.stopper.get();
	}

	/**
	 * Begins to connect, and returns. Does nothing if the session is running.
	 * @throws IllegalStateException while the session is being stopped
	 */
	public void begin() {
		begin(false);
	}

	/**
	 * Ends the standby that {@link #begin(boolean)} has begun.
	 * @param failure why the session cannot connect, or {@code null} to let it
	 */
	public void takenOver(@Nullable Throwable failure) {
		this.loop.execute(() -> this.candidacy.takenOver(failure));
	}

	/** Like {@link #begin()}, but may stand by until it has {@link #takenOver}. */
	public void begin(boolean standsBy) {
		this.lifeLock.run(() -> {
			if (this.life == Life.STOPPING) {
				throw new IllegalStateException("Session '" + name() + "' is being stopped");
			}
			if (this.life == Life.RUNNING) {
				return;
			}
			this.life = Life.RUNNING;
			this.degradations.stopping(false);
			this.quiesced = new CompletableFuture<>();
			this.stopped = new CompletableFuture<>();
			this.loop.open();
			this.requests.open();
			// Within the lock, or a stop that follows at once could reach the session
			// thread before the start that it ends.
			this.loop.execute(() -> this.candidacy.start(standsBy));
		});
	}

	/**
	 * Whether the session has been started and not stopped since; says nothing about the
	 * connection.
	 * @return whether the session runs
	 */
	public boolean isRunning() {
		return isIn(Life.RUNNING);
	}

	/**
	 * Whether the session has begun to stop, and {@link #stop()} has not ended yet, or
	 * has not even been called.
	 * @return whether it has to be stopped before it can be started
	 */
	public boolean isStopping() {
		return isIn(Life.STOPPING);
	}

	private boolean isIn(Life life) {
		return this.lifeLock.get(() -> this.life == life);
	}

	/**
	 * Takes no more messages, without waiting: the first half of a stop. Running handlers
	 * get the drain timeout; after that the connection stays up until {@link #stop()},
	 * for those who publish over it.
	 * @param callback run by any thread once there is no handler left to wait for, which
	 * may be at once
	 */
	public void quiesce(Runnable callback) {
		CompletableFuture<Void> result = this.lifeLock.get(() -> {
			beginStop();
			return this.quiesced;
		});
		whenDone(result, Duration.ofSeconds(1), () -> result.complete(null), callback);
	}

	/**
	 * Ends handlers and publishing without waiting, so that {@link #stop(Runnable)} only
	 * has to disconnect.
	 * @return completes by any thread when that is all that is left
	 */
	public CompletableFuture<Void> windDown() {
		CompletableFuture<Void> result = new CompletableFuture<>();
		this.lifeLock.run(() -> {
			GracefulStop stop = beginStop();
			this.stopped.thenRun(() -> result.complete(null));
			if (stop != null) {
				stop.woundDown().thenRun(() -> result.complete(null));
				this.loop.execute(stop::windDown);
			}
		});
		// If the session thread is blocked, the stop that follows reports it.
		Duration bound = this.settings.drainTimeout().plus(GracefulStop.overhead(this.inbound, this.leadership));
		return result.completeOnTimeout(null, bound.toMillis(), TimeUnit.MILLISECONDS);
	}

	/**
	 * Stops without waiting.
	 * @param callback run by any thread when the session is stopped; at once if it
	 * already is
	 */
	public void stop(Runnable callback) {
		CompletableFuture<Void> result = this.lifeLock.get(() -> {
			GracefulStop stop = beginStop();
			if (stop != null) {
				this.loop.execute(stop::end);
			}
			return this.stopped;
		});
		whenDone(result, GracefulStop.overhead(this.inbound, this.leadership).plusSeconds(2), this::ended, callback);
	}

	public ProblemList problems() {
		return this.degradations.list();
	}

	/** How advice names the keys of this session. */
	public KeyPrefix keys() {
		return this.degradations.keys();
	}

	private @Nullable GracefulStop beginStop() {
		if (this.life == Life.RUNNING) {
			this.life = Life.STOPPING;
			this.degradations.stopping(true);
			CompletableFuture<Void> quiesced = this.quiesced;
			GracefulStop stop = new GracefulStop(this.settings.drainTimeout(), this.leadership, this.inbound,
					this.outbound, this.clock, this.loop, this.cycle, this.status, this.callbacks,
					() -> quiesced.complete(null), this::ended);
			this.stop = stop;
			this.loop.execute(stop::begin);
		}
		return (this.life == Life.STOPPING) ? this.stop : null;
	}

	/**
	 * Adds a last resort, in real time: the steps of a stop are bounded, but code behind
	 * a port may block the session thread itself. Even then the application must be able
	 * to shut down.
	 */
	private void whenDone(CompletableFuture<Void> result, Duration overhead, Runnable abandon, Runnable callback) {
		long bound = this.settings.drainTimeout().plus(overhead).toMillis();
		result.copy().orTimeout(bound, TimeUnit.MILLISECONDS).whenComplete((none, failure) -> {
			if (failure instanceof TimeoutException) {
				logger.error("Session '{}' did not stop within {} ms. The application no longer waits for it", name(),
						bound);
				abandon.run();
			}
		});
		result.whenComplete((none, failure) -> callback.run());
	}

	private void ended() {
		CompletableFuture<Void> quiesced;
		CompletableFuture<Void> result;
		List<CompletableFuture<?>> unanswered;
		this.lifeLock.lock();
		try {
			if (this.life != Life.STOPPING) {
				return;
			}
			this.loop.close();
			unanswered = this.requests.close(new ConnectionClosedException(stoppedMessage()));
			this.life = Life.STOPPED;
			quiesced = this.quiesced;
			result = this.stopped;
		}
		finally {
			this.lifeLock.unlock();
		}
		quiesced.complete(null);
		result.complete(null);
		unanswered.forEach((request) -> this.requests.fail(request, stoppedMessage()));
	}

	private String stoppedMessage() {
		return "Session '" + name() + "' was stopped";
	}

	@Override
	public String toString() {
		return "ManagedSession[" + name() + ", " + state() + "]";
	}

	private enum Life {

		STOPPED, RUNNING, STOPPING

	}

}
