package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.deadletter.Redrive;
import io.gobridge.mqtt.engine.election.ElectionFacts;
import io.gobridge.mqtt.engine.election.SecondConnection;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.reconcile.FilterReconciler;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.retire.StoredWork;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.RouteLimit;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.inbound.RoutePlanner;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.runtime.CallerThreads;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.store.ContainerLayer;
import io.gobridge.mqtt.store.StoreDirectory;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreOwner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops the components of one session, which {@link SessionAssembly} creates.
 * Lives as long as the context, or until a provider changes or removes the session. It
 * can be restarted after a stop, as happens when a context is paused. It alone holds the
 * session's {@link EngineState}. Apart from those of a stop and a recovery, each move is
 * made under the lock of its {@link Takeover}.
 */
public final class SessionEngine implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(SessionEngine.class);

	private static final long INBOX_CLOSE_SECONDS = 10;

	private final String name;

	private final SessionAssembly assembly;

	private final SessionBase base;

	private final OutboundParts outbound;

	private final InboundParts inbound;

	private final MqttSessionParts parts;

	private final InboxLossCheck inboxLoss;

	private final DiskInboxCheck diskInbox;

	/** The engine of the connection for publishing. */
	private final @Nullable SessionEngine publisher;

	/** Whether it only works for a configured session, and has no inbox or routes. */
	private final boolean auxiliary;

	private final AtomicReference<EngineState> state = new AtomicReference<>(EngineState.STOPPED);

	/** From the opening of its stores until they are closed again. */
	private volatile @Nullable Grant grant;

	/** The last start or stop that the application has asked for. Guarded by this. */
	private CompletableFuture<Void> requested = CompletableFuture.completedFuture(null);

	/** Of the latest start; used by one thread at a time, to start or stop. */
	private volatile @Nullable RoutePlanner planner;

	private volatile boolean applicationReady;

	private volatile @Nullable StoreOwner owner;

	private volatile Takeover takeover;

	private volatile boolean leaving;

	private volatile @Nullable LeadWatch leadWatch;

	/** The last stop that made a leader a standby. Guarded by the takeover's lock. */
	private CompletableFuture<Void> revocation = CompletableFuture.completedFuture(null);

	private volatile Runnable opened = () -> {
	};

	public SessionEngine(EngineSettings settings, SessionStore store, EnginePorts ports) {
		this(SessionAssembly.create(settings, store, ports, null), settings.router().emptying());
		if (!this.auxiliary) {
			settings.router().memory().enter();
		}
	}

	private SessionEngine(SessionAssembly assembly, boolean auxiliary) {
		this.name = assembly.base.name();
		this.assembly = assembly;
		this.base = assembly.base;
		this.outbound = assembly.outbound;
		this.inbound = assembly.inbound;
		this.auxiliary = auxiliary;
		this.diskInbox = new DiskInboxCheck(this.base.settings, this.base.store.rule());
		this.inboxLoss = new InboxLossCheck(this.base, this.inbound.router);
		this.publisher = (this.outbound.publishing != null) ? new SessionEngine(this.outbound.publishing, true) : null;
		this.takeover = new Takeover(this.base.leadership.grants(), List.of(this),
				"gobridge-mqtt-" + this.name + "-standby", new Mutex());
		this.parts = assembly.createParts(() -> this.takeover.source);
		this.parts.topology().standsByWhile(this::isStandingBy);
		assembly.session.controlledBy(() -> inOrder(() -> {
			if (this.leaving) {
				throw new IllegalStateException("The session '" + this.name + "' has been changed or removed by its "
						+ "provider. Ask the MqttTopologyManager for the present one");
			}
			start();
			return CompletableFuture.completedFuture(null);
		}), () -> inOrder(this::stop));
	}

	/** On a thread of its own, since a start may wait for a store. */
	private synchronized CompletableFuture<Void> inOrder(Supplier<CompletableFuture<Void>> request) {
		this.requested = this.requested.exceptionally((failure) -> null)
			.thenComposeAsync((none) -> request.get(), this.base.callers);
		return Futures.completingOn(this.base.callers, this.requested);
	}

	/** Called before the start, for a session that is no replica. */
	void join(StoreOwner owner, @Nullable Takeover shared) {
		this.owner = owner;
		if (shared != null) {
			this.takeover = shared;
		}
	}

	/**
	 * Refuses further starts by the application, before the session stops for good.
	 * @return completes after the starts and stops that it has asked for so far
	 */
	synchronized CompletableFuture<Void> leave() {
		this.leaving = true;
		return this.requested.exceptionally((failure) -> null);
	}

	/** Whether it stops for good, since its provider has changed or removed it. */
	public boolean isLeaving() {
		return this.leaving;
	}

	/**
	 * Sets callbacks, which must not block. Called before the start.
	 * @param opened called each time that this instance opens the session's stores. A new
	 * history waits for its future, which must not fail
	 * @param accepted called after that, when the broker first accepts the session
	 */
	public void onUse(Supplier<CompletableFuture<?>> opened, Runnable accepted) {
		this.opened = () -> {
			CompletableFuture<?> owned = opened.get();
			if (this.inbound.history != null) {
				this.inbound.history.beginAfter(owned);
			}
			this.assembly.onNextConnection.set(accepted);
			if (session().fullSnapshot().connAck() != null) {
				// The connection has outlasted a failover, which may have lost the
				// record.
				accepted.run();
			}
		};
	}

	/**
	 * Sets who hears when this replica begins or ceases to be certain that it leads.
	 * Called before the start.
	 * @param listener must not block
	 */
	public void watchLead(Consumer<Boolean> listener) {
		this.leadWatch = new LeadWatch(this::leadsForCertain, this::state, listener);
	}

	/** Whether this instance leads, and no other can have taken over. */
	public boolean leadsForCertain() {
		return leadership().leads() && leadership().isConfirmed();
	}

	/**
	 * Makes a leading replica hand the session over as in a stop, and then stand by.
	 * Returns at once.
	 */
	public void resign() {
		Grant held = this.grant;
		if (held != null) {
			this.base.callers.execute(() -> this.takeover.resign(this, held));
		}
	}

	public Takeover takeover() {
		return this.takeover;
	}

	public Leadership leadership() {
		return this.base.leadership;
	}

	/** Whether it could not take over from the instance that it is to replace. */
	boolean isUnproven() {
		return !this.base.coordinator.isReady() || parts().topology().unready() != null
				|| leadership().isUnproven(false);
	}

	SessionAssembly assembly() {
		return this.assembly;
	}

	private Stream<SessionEngine> publisher() {
		return Stream.ofNullable(this.publisher);
	}

	/** Why its store directory or inbox cannot be used yet, or {@code null}. */
	public @Nullable StoreException storeRefusal() {
		return this.takeover.source.refusal();
	}

	/** Whether instances take turns with it, or another one has its directory. */
	public boolean mayRunElsewhere() {
		return settings().isReplicated() || storeRefusal() != null;
	}

	EngineState state() {
		return Objects.requireNonNull(this.state.get());
	}

	@Nullable Grant grant() {
		return this.grant;
	}

	/** Whether it was started, and its inbox is not open. */
	boolean isStandingBy() {
		EngineState state = state();
		return state == EngineState.OPENING || (state != EngineState.STOPPED && this.grant == null);
	}

	Stream<RequestReplies> replies() {
		return Stream.concat(Stream.of(this), publisher()).map((engine) -> engine.outbound.replies);
	}

	public EngineSettings settings() {
		return this.base.settings;
	}

	/**
	 * The parts that health, meters and the endpoint observe.
	 */
	public MqttSessionParts parts() {
		return this.parts;
	}

	/**
	 * The application is ready: routes registered at run time are registered by now, or
	 * will be soon. A session that is not started yet is told when it starts.
	 */
	public void applicationReady() {
		this.applicationReady = true;
		Problem unready = parts().topology().unready();
		if (unready != null) {
			logger.info("Session '{}': {}", this.name, unready.show().problem());
		}
		publisher().forEach(SessionEngine::applicationReady);
		if (this.planner != null) {
			reconciler().applicationReady();
		}
	}

	/**
	 * Whether it was started and messages may arrive, including those for paused routes.
	 */
	public boolean isConsuming() {
		return (wasStarted() || isStandingBy()) && hasDemands();
	}

	/** Whether it has filters, or a provider that may give it some. */
	private boolean hasDemands() {
		return !settings().declared().isEmpty() || parts().topology().status() != null
				|| !this.base.registry.routes(this.name).isEmpty();
	}

	boolean wasStarted() {
		return this.planner != null;
	}

	public ManagedSession session() {
		return this.assembly.session;
	}

	/** The owner of the problems that end with its stop. */
	public Degradations degradations() {
		return this.base.handle.degradations();
	}

	public DiskInboxCheck diskInbox() {
		return this.diskInbox;
	}

	public InboxLossCheck inboxLoss() {
		return this.inboxLoss;
	}

	public MqttTemplate template() {
		return this.outbound.template;
	}

	public Router router() {
		return this.inbound.router;
	}

	public FilterReconciler reconciler() {
		return this.inbound.reconciler;
	}

	/**
	 * Counts what its stores hold, whether it runs or not. May wait some seconds for
	 * them.
	 */
	public StoredWork countStoredWork() {
		return new StoredWorkCounter(this.assembly).count();
	}

	public Redrive redrive() {
		return new SessionRedrive(this.assembly);
	}

	/**
	 * Refuses publishes until it is started, since it is unknown when that will be.
	 */
	public void refusePublishing() {
		this.outbound.messages.stop();
		publisher().forEach(SessionEngine::refusePublishing);
	}

	/**
	 * Accepts publishes, which wait until there is a connection.
	 */
	public void openPublishing() {
		publisher().forEach(SessionEngine::openPublishing);
		openSessionPublishing();
	}

	private void openSessionPublishing() {
		// Their timeouts run on it.
		this.base.loop.open();
		if (storeRefusal() != null) {
			holdDurableWrites();
		}
		if (this.outbound.outbox != null) {
			this.outbound.outbox.start();
		}
		else {
			this.outbound.messages.start();
		}
	}

	/**
	 * Opens the store, activates the routes, then dials. All that waits until it has a
	 * {@link Grant}, and the session stands by. Does nothing if it is running.
	 * @throws io.gobridge.mqtt.store.StoreException if a durable session cannot open its
	 * embedded store, or a session its inbox
	 * @throws io.gobridge.mqtt.transport.CustomizerFailedException if a customizer of the
	 * connection options throws
	 * @throws io.gobridge.mqtt.plan.ConflictingDemandsException if two routes exclude
	 * each other; nothing is dialled then
	 */
	public void start() {
		begin();
		awaitBroker();
	}

	/** Starts it, without waiting for the broker's answer. */
	void begin() {
		if (state() == EngineState.STOPPING) {
			// Only its handlers may have been stopped.
			stop().join();
		}
		if (state() != EngineState.STOPPED) {
			return;
		}
		checkDisk();
		degradations().start();
		this.outbound.messages.unstarted(false);
		publisher().forEach((second) -> second.outbound.messages.unstarted(false));
		SessionSettings dialled = settings().session();
		this.base.connector.tryCustomizers(
				() -> ConnectRequest.of(dialled, dialled.addresses().get(0), ProtocolVersion.MQTT_5, false));
		if (!this.auxiliary) {
			List<RouteRegistration> routes = this.base.registry.routes(this.name);
			RouteStartLog.write(this.name, routes);
			if (settings().router().inbox().enabled()) {
				RouteStartLog.warnOfDefaultIds(this.name, routes);
			}
		}
		try {
			SecondConnection second = this.base.coordinator.secondConnection();
			if (second != null && this.publisher != null && !this.publisher.session().isRunning()) {
				second.start(this.publisher::start);
			}
			this.takeover.start(this);
		}
		catch (RuntimeException ex) {
			releaseDurableWrites();
			await(stopPublishing());
			degradations().stop();
			throw ex;
		}
	}

	/**
	 * Fails if messages may arrive for an inbox that would not last. A session that only
	 * publishes may start, but has no inbox, and takes no route later.
	 */
	private void checkDisk() {
		StoreException refusal = this.diskInbox.refusal();
		if (refusal == null) {
			return;
		}
		if (hasDemands()) {
			throw refusal;
		}
		router().refuseInbox();
		this.base.registry.limit(this.name, RouteLimit.withoutRoutes(refusal.getProblem(), refusal.getRemedy()));
	}

	/** Starts a session whose failure must not reach the caller: it becomes FAILED. */
	void beginOrFail() {
		try {
			begin();
		}
		catch (RuntimeException | Error ex) {
			degradations().start();
			if (standBy(EngineState.STOPPED)) {
				fail(ex);
			}
			logger.error("Session '{}' cannot start. It is FAILED until it is restarted or its keys change", this.name,
					ex);
		}
	}

	/** Waits for what readiness depends on, or for a stop. */
	void awaitBroker() {
		SecondConnection second = this.base.coordinator.secondConnection();
		if (second != null) {
			second.awaitAnswer();
		}
	}

	/** Returns {@code false} if the session is elsewhere, as after a stop. */
	private boolean move(EngineState from, EngineState to) {
		if (!from.leadsTo(to)) {
			throw new IllegalStateException("A session cannot move from " + from + " to " + to);
		}
		return this.state.compareAndSet(from, to);
	}

	/** Starts without stores, routes or a connection, unless a stop has come first. */
	boolean standBy(EngineState from) {
		if (!move(from, EngineState.STANDING_BY)) {
			return false;
		}
		if (from == EngineState.REVOKED) {
			// Backlog, routes and pauses are the next leader's, so none is shown or kept.
			router().start();
			this.base.pauses.abandonUnstored();
		}
		openSessionPublishing();
		session().begin(true);
		return true;
	}

	/**
	 * Imports, opens and activates, in steps, so that no handler runs unless all sessions
	 * could open their stores. If a step fails, all return to where they came from.
	 * @return the sessions that are to {@link #connect}; none if the grant has ended
	 */
	static List<SessionEngine> activate(List<SessionEngine> candidates, EngineState from, Grant grant) {
		List<SessionEngine> sessions = candidates.stream().filter((engine) -> engine.accept(grant, from)).toList();
		if (sessions.isEmpty()) {
			grant.release();
			return sessions;
		}
		boolean active = false;
		try {
			grant.prepare();
			sessions.forEach((engine) -> engine.open(grant));
			if (!grant.isOver()) {
				sessions.forEach(SessionEngine::activateRoutes);
				// First, so that from now on a stop hands the grant over.
				sessions.forEach((engine) -> engine.move(EngineState.OPENING, EngineState.ACTIVE));
				grant.activated();
				active = true;
			}
		}
		catch (IOException | RuntimeException ex) {
			if (!grant.isOver() && ex instanceof RuntimeException failure) {
				throw failure;
			}
			logger.debug("Session '{}': the tenure has ended during the takeover", sessions.get(0).name, ex);
		}
		finally {
			if (!active) {
				grant.release();
				// All first, so that none stays opening if another cannot be closed.
				sessions.forEach((engine) -> engine.giveBack(from));
				sessions.forEach(SessionEngine::undoOpening);
			}
		}
		return active ? sessions : List.of();
	}

	private boolean accept(Grant grant, EngineState from) {
		// First, so that a stop which finds it opening can release the grant.
		this.grant = grant;
		boolean accepted = move(from, EngineState.OPENING);
		this.grant = accepted ? grant : null;
		return accepted;
	}

	private void giveBack(EngineState origin) {
		this.grant = null;
		move(EngineState.OPENING, origin);
	}

	void connect(EngineState origin, Grant grant) {
		if (origin == EngineState.STANDING_BY) {
			session().takenOver(null);
		}
		else {
			session().begin();
		}
		releaseDurableWrites();
		LeadWatch watch = this.leadWatch;
		if (watch != null) {
			watch.follow(grant);
		}
	}

	/** The session could not take over, and the lock or lease has been given up. */
	void fail(Throwable failure) {
		move(EngineState.STANDING_BY, EngineState.FAILED);
		session().takenOver(failure);
		releaseDurableWrites();
	}

	/**
	 * Opens the inbox again, whose database has lost commits. It does so during a stop
	 * too, since only this process has the lost messages.
	 */
	void recover(Grant grant) {
		boolean active = move(EngineState.ACTIVE, EngineState.RECOVERING);
		try {
			await(router().suspendInbox());
			grant.prepare();
			await(router().reopenInbox(grant.inbox(InboxName.directory(settings())), this.base.inboxWork));
			this.opened.run();
			reconciler().recordAgain();
			// A stop must not hand over without them.
			CompletableFuture.anyOf(this.base.pauses.storeAgain(), grant.interrupted()).join();
		}
		catch (IOException | RuntimeException | Error ex) {
			if (grant.interrupted().isDone()) {
				logger.debug("Session '{}': the tenure has ended during the recovery", this.name, ex);
			}
			else {
				logger.error("Session '{}': the inbox cannot be opened again, so this replica gives up its lease",
						this.name, ex);
				grant.release();
			}
		}
		finally {
			if (active) {
				move(EngineState.RECOVERING, EngineState.ACTIVE);
			}
			grant.recovered();
		}
	}

	/**
	 * Stops a session whose grant has ended or is to be given up, unless it is being
	 * stopped anyway.
	 * @return completes when the session may stand by
	 */
	CompletableFuture<Void> revoke(Grant revoked) {
		if (this.grant == revoked && move(EngineState.ACTIVE, EngineState.REVOKED)) {
			this.revocation = stopSession();
		}
		return this.revocation;
	}

	/** Durable publishes wait for the embedded outbox. */
	void holdDurableWrites() {
		if (this.outbound.outbox != null && settings().outbox().isEmbedded()) {
			this.outbound.outbox.holdWrites();
		}
	}

	/** The store takes the durable publishes that have waited, or refuses them. */
	private void releaseDurableWrites() {
		if (this.outbound.outbox != null) {
			this.outbound.outbox.releaseWrites();
		}
	}

	/** Opens the stores and the inbox. No handler runs yet. */
	private void open(Grant grant) {
		this.base.workProblems.start();
		this.base.store.open();
		this.opened.run();
		warnIfDeadLettersAreDropped();
		if (this.inbound.history != null) {
			this.inbound.history.renew();
		}
		this.inbound.recovery.started();
		openSessionPublishing();
		Path inbox = grant.inbox(InboxName.directory(settings()));
		if (settings().isReplicated()) {
			openSharedInbox(inbox, grant);
		}
		else {
			startRouter(inbox);
			this.base.pauses.open(router().inbox() != null);
		}
	}

	private void openSharedInbox(Path inbox, Grant grant) {
		await(router().closeInbox());
		router().start(inbox, this.base.inboxWork);
		this.base.pauses.open(false);
		// A paused route must not begin with its backlog.
		while (!grant.isOver() && !arePausesRead(grant)) {
			grant.ended()
				.copy()
				.completeOnTimeout(null, LeaseCandidate.LOOK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
				.join();
		}
	}

	private boolean arePausesRead(Grant grant) {
		try {
			Futures.join(CompletableFuture.anyOf(this.base.pauses.load(), grant.ended()));
			return true;
		}
		catch (StoreException ex) {
			if (ex.getKind() != StoreException.Kind.UNAVAILABLE) {
				throw ex;
			}
			logger.debug("Session '{}': the pauses cannot be read yet", this.name, ex);
			return false;
		}
	}

	private void activateRoutes() {
		plan();
		router().lag().start();
		if (this.applicationReady) {
			reconciler().applicationReady();
		}
	}

	/**
	 * Undoes {@link #activateRoutes}. The checks end after {@code ending} has begun,
	 * since a session that still runs would announce the end of their problems as a
	 * recovery.
	 */
	private void deactivateRoutes(Runnable ending) {
		this.base.registry.detach(this.name);
		ending.run();
		router().lag().stop();
	}

	private void undoOpening() {
		deactivateRoutes(() -> await(router().closeInbox()));
		this.inboxLoss.stopped();
		this.base.workProblems.stop();
	}

	/**
	 * Takes the session out of every later takeover, and waits for one that is under way.
	 * That ends at once if its grant can be released, and otherwise runs to its end.
	 */
	private void beginStop() {
		boolean opening = this.state.getAndSet(EngineState.STOPPING) == EngineState.OPENING;
		if (this.publisher != null) {
			this.base.coordinator.report(ElectionFacts::startEnded);
		}
		Grant held = this.grant;
		if (opening && held != null) {
			held.release();
		}
		// An earlier stop may have ended meanwhile, and a start followed it.
		this.takeover.withdraw(() -> this.state.set(EngineState.STOPPING));
	}

	private void startRouter(Path inbox) {
		// A session that is being retired may have the name of one that runs.
		if (this.auxiliary) {
			router().start();
			return;
		}
		await(router().closeInbox());
		this.diskInbox.checkOwner(inbox);
		this.inboxLoss.start(() -> router().start(inbox, this.base.inboxWork));
		StoreOwner owner = this.owner;
		if (owner != null && router().inbox() != null) {
			StoreDirectory.sign(inbox, owner);
		}
		if (router().isInboxEnabled()) {
			ContainerLayer.warnIfItHolds(EmbeddedStores.canonical(settings().stores().path()));
		}
	}

	private void warnIfDeadLettersAreDropped() {
		if (this.inbound.deadLetters != null) {
			return;
		}
		if (settings().router().onFailure() == OnFailure.DEAD_LETTER || this.base.registry.routes(this.name)
			.stream()
			.anyMatch((route) -> route.definition().onFailure() == OnFailure.DEAD_LETTER)) {
			logger.warn("Session '{}': {}dead-letter.store is none, so a message that no handler could handle is "
					+ "acknowledged and dropped, with an error in the log and outcome=dropped in the counter "
					+ "gobridge.mqtt.route.failures", this.name, settings().origin().keys().common());
		}
	}

	private CompletableFuture<Void> apply(SubscriptionPlan plan) {
		CompletableFuture<Void> applied = reconciler().plan(plan);
		session().reconcileSoon();
		return applied;
	}

	private void plan() {
		// New for every start: omits routes that were unregistered since the last one.
		RoutePlanner planner = new RoutePlanner(this.inbound.router, this.base.loop, this::apply, this.base.callers,
				CallerThreads.SHARED, settings().declared(), settings().noLocal());
		planner.onSubscribing(this.outbound.messages::sendAfter);
		this.planner = planner;
		this.outbound.replies.subscribeThrough(planner);
		this.base.registry.attach(this.name, planner);
		planner.start();
	}

	/**
	 * Accepts no more messages and lets the handlers finish, within the drain timeout.
	 * The connection stays up for publishing.
	 * @return completes when there is no handler left to wait for
	 */
	CompletableFuture<Void> quiesce() {
		beginStop();
		CompletableFuture<Void> handled = new CompletableFuture<>();
		deactivateRoutes(() -> session().quiesce(() -> handled.complete(null)));
		return handled;
	}

	/**
	 * Stops within what the handlers have left of the drain timeout, plus a few seconds.
	 * @return completes when the session has stopped
	 */
	public CompletableFuture<Void> stop() {
		beginStop();
		// Last, since handlers publish over it.
		return stopSession().thenCompose((none) -> stopPublishing())
			.thenRun(degradations()::stop)
			.thenRun(() -> move(EngineState.STOPPING, EngineState.STOPPED));
	}

	private CompletableFuture<Void> stopPublishing() {
		return (this.publisher != null) ? this.publisher.stop() : CompletableFuture.completedFuture(null);
	}

	/** Stops all but the connection for publishing. */
	private CompletableFuture<Void> stopSession() {
		CompletableFuture<Void> stopped = new CompletableFuture<>();
		deactivateRoutes(() -> session().stop(() -> {
			leadership().stopped();
			router().endTenure();
			// Also for a session that was never started.
			this.outbound.replies.requests().stop();
			releaseDurableWrites();
			reconciler().stopped();
			RoutePlanner planner = this.planner;
			if (planner != null) {
				planner.stopped();
			}
			router().closeInbox()
				.thenRun(this.inboxLoss::stopped)
				.orTimeout(INBOX_CLOSE_SECONDS, TimeUnit.SECONDS)
				.whenComplete((closed, failure) -> {
					if (failure instanceof TimeoutException) {
						logger.warn(
								"Session '{}' stops without waiting for its inbox, whose disk has not answered "
										+ "for {} s. The next start may repeat finished work. Check the volume",
								this.name, INBOX_CLOSE_SECONDS);
					}
					this.base.workProblems.stop();
					this.grant = null;
					stopped.complete(null);
				});
		}));
		return stopped;
	}

	/** Waits for a stop, which has its own time limit, or for an interrupt. */
	public static void await(CompletableFuture<Void> stop) {
		CountDownLatch stopped = new CountDownLatch(1);
		stop.thenRun(stopped::countDown);
		try {
			stopped.await();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * Releases what outlives a stop. Call it on an engine that is stopped or was never
	 * started.
	 */
	@Override
	public void close() {
		publisher().forEach(SessionEngine::close);
		this.base.pauses.close();
		this.base.connector.close();
		this.base.loop.close();
		leadership().close();
		if (!this.auxiliary) {
			settings().router().memory().leave();
		}
	}

}
