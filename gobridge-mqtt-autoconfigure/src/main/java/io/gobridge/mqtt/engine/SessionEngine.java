package io.gobridge.mqtt.engine;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterDirection;
import io.gobridge.mqtt.deadletter.Redrive;
import io.gobridge.mqtt.deadletter.RedriveException;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.reconcile.FilterReconciler;
import io.gobridge.mqtt.retire.StoredWork;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.dispatch.RedriveSource;
import io.gobridge.mqtt.router.inbound.RoutePlanner;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.inbox.AbandonedCalls;
import io.gobridge.mqtt.router.support.InboxSnapshot;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Election;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.store.ContainerLayer;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreOwner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops the components of one session, which {@link SessionAssembly} creates.
 * Lives as long as the context; can be restarted after a stop, as happens when a context
 * is paused.
 */
public final class SessionEngine implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(SessionEngine.class);

	private static final long INBOX_CLOSE_SECONDS = 10;

	private final String name;

	private final SessionAssembly assembly;

	private final InboxLossCheck inboxLoss;

	/** Of the latest start; used by one thread at a time, to start or stop. */
	private volatile @Nullable RoutePlanner planner;

	private volatile boolean applicationReady;

	private volatile @Nullable StoreOwner owner;

	private final @Nullable Leadership leadership;

	/** Only if it waits for its directory or its lease. */
	private volatile @Nullable Succession succession;

	/** From a start in standby until the stores are open, or the stop. */
	private volatile boolean standingBy;

	/** From the opening of its stores until they are closed again. */
	private volatile boolean open;

	/**
	 * Assembles an engine.
	 * @param election decides who uses an exclusive session; {@code null} for others
	 */
	public SessionEngine(EngineSettings settings, SessionStore store, @Nullable Election election, EnginePorts ports) {
		this(settings, store, election, ports, null);
	}

	/** Assembles an engine whose losses may count as those of another. */
	SessionEngine(EngineSettings settings, SessionStore store, @Nullable Election election, EnginePorts ports,
			@Nullable Losses losses) {
		this.name = settings.session().name();
		this.leadership = (store.lease() != null) ? new Leadership(this, this.name, store.lease()) : null;
		this.succession = this.leadership;
		this.assembly = new SessionAssembly(settings, store, election, this.leadership, ports, losses,
				this::storeRefusal);
		this.inboxLoss = new InboxLossCheck(this.assembly);
		this.assembly.session.controlledBy(new SessionSwitch(this, this.assembly.callers));
	}

	/** Called before the start, for a session that is configured and no replica. */
	void join(StoreOwner owner, @Nullable Takeover takeover) {
		this.owner = owner;
		this.succession = takeover;
	}

	/** The takeover of its directory, or {@code null} if that is never waited for. */
	public @Nullable Takeover takeover() {
		return (this.succession instanceof Takeover takeover) ? takeover : null;
	}

	/** Returns {@code null} unless it is a replica. */
	public @Nullable Leadership leadership() {
		return this.leadership;
	}

	/** Whether the broker refuses the credentials of this instance. */
	boolean isRefused() {
		return this.assembly.publishing != null && this.assembly.publishing.isRefused();
	}

	/** Whether its connection for publishing has yet to reach the broker. */
	boolean isUnanswered() {
		return this.assembly.publishing != null && this.assembly.publishing.isUnanswered();
	}

	/** Whether it could not take over from the instance that it is to replace. */
	boolean isUnproven() {
		PublishingConnection publishing = this.assembly.publishing;
		return (publishing != null && publishing.wasOnlyRefused())
				|| (this.leadership != null && this.leadership.isUnproven());
	}

	SessionAssembly assembly() {
		return this.assembly;
	}

	private Stream<SessionEngine> publisher() {
		return Stream.ofNullable(this.assembly.publishing).map(PublishingConnection::engine);
	}

	/** Why its store directory or inbox cannot be used yet, or {@code null}. */
	public @Nullable StoreException storeRefusal() {
		Succession succession = this.succession;
		return (succession != null) ? succession.refusal() : null;
	}

	SessionStore store() {
		return this.assembly.store;
	}

	boolean isOpen() {
		return this.open;
	}

	boolean isStandingBy() {
		return this.standingBy;
	}

	Stream<RequestReplies> replies() {
		return Stream.concat(Stream.of(this), publisher()).map((engine) -> engine.assembly.replies);
	}

	public EngineSettings settings() {
		return this.assembly.settings;
	}

	/**
	 * The parts that health, meters and the endpoint observe.
	 */
	public MqttSessionParts parts() {
		return this.assembly.parts;
	}

	/**
	 * The application is ready: routes registered at run time are registered by now, or
	 * will be soon. A session that is not started yet is told when it starts.
	 */
	public void applicationReady() {
		this.applicationReady = true;
		publisher().forEach(SessionEngine::applicationReady);
		if (this.planner != null) {
			reconciler().applicationReady();
		}
	}

	/**
	 * Whether it was started and messages may arrive, including those for paused routes.
	 */
	public boolean isConsuming() {
		return (this.planner != null || this.standingBy)
				&& (!settings().declared().isEmpty() || !this.assembly.registry.routes(this.name).isEmpty());
	}

	boolean wasStarted() {
		return this.planner != null;
	}

	public ManagedSession session() {
		return this.assembly.session;
	}

	public Degradations degradations() {
		return this.assembly.handle.degradations();
	}

	public InboxLossCheck inboxLoss() {
		return this.inboxLoss;
	}

	public MqttTemplate template() {
		return this.assembly.template;
	}

	public Router router() {
		return this.assembly.router;
	}

	public FilterReconciler reconciler() {
		return this.assembly.reconciler;
	}

	/**
	 * Counts what its stores hold, whether it runs or not. May wait some seconds for
	 * them.
	 */
	public StoredWork countStoredWork() {
		return new StoredWorkCounter(this.assembly).count();
	}

	/**
	 * Gives dead letters to their routes again, or publishes them again.
	 */
	public Redrive redrive() {
		return new Redrive() {

			@Override
			public CompletableFuture<Void> redrive(DeadLetter deadLetter) {
				AbandonedCalls.checkRedrive(deadLetter.id());
				if (deadLetter.metadata().direction() == DeadLetterDirection.IN && awaitsPauses()) {
					return CompletableFuture.failedFuture(new RedriveException(RedriveException.Reason.STOPPED,
							"The session has not read from its ledger which routes are paused. Try again when it has "
									+ "reached the ledger"));
				}
				return (deadLetter.metadata().direction() == DeadLetterDirection.OUT)
						? UnsentDeadLetters.publish(deadLetter.delivery(), template())
						: router().redrive(deadLetter.id(), deadLetter.delivery(), deadLetter.metadata().route())
							.exceptionallyCompose(
									(failure) -> CompletableFuture.failedFuture(RedriveSource.explain(failure)));
			}

			@Override
			public void abandon(String deadLetter) {
				router().abandon(null, deadLetter);
			}

		};
	}

	private boolean awaitsPauses() {
		return this.assembly.handle.isOurs() && !this.assembly.pauses.areRestored();
	}

	/**
	 * Refuses publishes until it is started, since it is unknown when that will be.
	 */
	public void refusePublishing() {
		this.assembly.messages.stop();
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
		this.assembly.loop.open();
		if (storeRefusal() != null) {
			holdDurableWrites();
		}
		if (this.assembly.outbox != null) {
			this.assembly.outbox.start();
		}
		else {
			this.assembly.messages.start();
		}
	}

	/**
	 * Opens the store, activates the routes, then dials. With a {@link Succession}, all
	 * that waits while the directory or the lease is in use, and the session stands by.
	 * @throws io.gobridge.mqtt.store.StoreException if a durable session cannot open its
	 * embedded store, or a session its inbox
	 * @throws io.gobridge.mqtt.transport.CustomizerFailedException if a customizer of the
	 * connection options throws
	 * @throws io.gobridge.mqtt.plan.ConflictingDemandsException if two routes exclude
	 * each other; nothing is dialled then
	 */
	public void start() {
		SessionSettings dialled = settings().session();
		this.assembly.connector.tryCustomizers(
				() -> ConnectRequest.of(dialled, dialled.addresses().get(0), ProtocolVersion.MQTT_5, false));
		if (session().isStopping()) {
			// Only its handlers were stopped.
			await(stop());
		}
		if (!settings().router().emptying()) {
			RouteStartLog.write(this.name, this.assembly.registry.routes(this.name));
		}
		PublishingConnection publishing = this.assembly.publishing;
		try {
			if (publishing != null) {
				publishing.start();
			}
			Succession succession = this.succession;
			if (succession != null) {
				succession.start(this);
			}
			else {
				startNow();
			}
		}
		catch (RuntimeException ex) {
			await(stopPublishing());
			throw ex;
		}
	}

	/** Starts a session that has no directory, and no routes of the application. */
	void startAlone() {
		if (session().isStopping()) {
			await(stop());
		}
		openSessionPublishing();
		this.assembly.recovery.started();
		router().start();
		activateRoutes();
		session().begin();
	}

	void startNow() {
		try {
			open();
			activateRoutes();
			session().begin();
		}
		catch (RuntimeException ex) {
			undoStart();
			throw ex;
		}
		finally {
			releaseDurableWrites();
		}
	}

	/** Starts without stores, routes or a connection. */
	void standBy(CompletableFuture<Void> takenOver) {
		this.standingBy = true;
		openSessionPublishing();
		session().begin(takenOver);
	}

	/** Durable publishes wait for the embedded outbox. */
	void holdDurableWrites() {
		if (this.assembly.outbox != null && settings().outbox().isEmbedded()) {
			this.assembly.outbox.holdWrites();
		}
	}

	/** The store takes the durable publishes that have waited, or refuses them. */
	void releaseDurableWrites() {
		if (this.assembly.outbox != null) {
			this.assembly.outbox.releaseWrites();
		}
	}

	/** Opens the stores and the inbox. No handler runs yet. */
	void open() {
		open(null);
	}

	/** The same for a replica, whose inbox is in a database. */
	void open(@Nullable Path sharedInbox) {
		this.assembly.store.open();
		warnIfDeadLettersAreDropped();
		if (this.assembly.history != null) {
			this.assembly.history.renew();
		}
		this.assembly.recovery.started();
		openSessionPublishing();
		startRouter(sharedInbox);
		this.assembly.pauses.open(router().inbox() != null && sharedInbox == null);
		this.open = true;
	}

	void activateRoutes() {
		plan();
		router().lag().start();
		this.standingBy = false;
		if (this.applicationReady) {
			reconciler().applicationReady();
		}
	}

	/** Closes what a start that failed has opened. */
	void undoStart() {
		router().lag().stop();
		this.assembly.registry.detach(this.name);
		await(router().closeInbox());
		this.inboxLoss.stopped();
		this.open = false;
	}

	/** Waits for a takeover that is under way, and takes no part in a later one. */
	private void withdraw() {
		Succession succession = this.succession;
		if (succession != null) {
			succession.withdraw(this);
		}
	}

	private void startRouter(@Nullable Path sharedInbox) {
		// A session that is being retired may have the name of one that runs.
		if (settings().router().emptying()) {
			router().start();
			return;
		}
		await(router().closeInbox());
		if (sharedInbox != null) {
			router().start(sharedInbox, this.assembly.inboxThread);
			return;
		}
		Path inbox = settings().stores().inbox(this.name);
		this.inboxLoss.start(() -> router().start(inbox, this.assembly.inboxThread));
		StoreOwner owner = this.owner;
		InboxSnapshot opened = router().inbox();
		if (owner != null && opened != null) {
			InboxOwnership.assume(this.name, inbox, opened, owner);
		}
		if (settings().router().inbox().enabled()) {
			ContainerLayer.warnIfItHoldsInbox(inbox);
		}
	}

	private void warnIfDeadLettersAreDropped() {
		if (this.assembly.deadLetters != null) {
			return;
		}
		if (settings().router().onFailure() == OnFailure.DEAD_LETTER || this.assembly.registry.routes(this.name)
			.stream()
			.anyMatch((route) -> route.definition().onFailure() == OnFailure.DEAD_LETTER)) {
			logger.warn("Session '{}': {}dead-letter.store is none, so a message that no handler could handle is "
					+ "acknowledged and dropped, with an error in the log and outcome=dropped in the counter "
					+ "gobridge.mqtt.route.failures", this.name, SessionSettings.prefix(this.name));
		}
	}

	private CompletableFuture<Void> apply(SubscriptionPlan plan) {
		CompletableFuture<Void> applied = reconciler().plan(plan);
		// Without a connection this fails, and the next one reconciles.
		session().reconcile();
		return applied;
	}

	private void plan() {
		// New for every start: omits routes that were unregistered since the last one.
		RoutePlanner planner = new RoutePlanner(this.assembly.router, this.assembly.loop, this::apply,
				this.assembly.callers, settings().declared(), settings().noLocal());
		planner.onSubscribing(this.assembly.messages::sendAfter);
		this.planner = planner;
		this.assembly.replies.subscribeThrough(planner);
		this.assembly.registry.attach(this.name, planner);
		planner.start();
	}

	/**
	 * Accepts no more messages and lets the handlers finish, within the drain timeout.
	 * The connection stays up for publishing.
	 * @return completes when there is no handler left to wait for
	 */
	CompletableFuture<Void> quiesce() {
		withdraw();
		CompletableFuture<Void> handled = new CompletableFuture<>();
		this.assembly.registry.detach(this.name);
		session().quiesce(() -> handled.complete(null));
		router().lag().stop();
		return handled;
	}

	/**
	 * Stops within what the handlers have left of the drain timeout, plus a few seconds.
	 * @return completes when the session has stopped
	 */
	public CompletableFuture<Void> stop() {
		withdraw();
		// Last, since handlers publish over it.
		return stopSession().thenCompose((none) -> stopPublishing());
	}

	private CompletableFuture<Void> stopPublishing() {
		PublishingConnection publishing = this.assembly.publishing;
		return (publishing != null) ? publishing.stop() : CompletableFuture.completedFuture(null);
	}

	/** Stops all but the connection for publishing. */
	CompletableFuture<Void> stopSession() {
		CompletableFuture<Void> stopped = new CompletableFuture<>();
		this.assembly.registry.detach(this.name);
		session().stop(() -> {
			router().lag().stop();
			if (this.leadership != null) {
				this.leadership.stopped();
			}
			// Also for a session that was never started.
			this.assembly.replies.requests().stop();
			releaseDurableWrites();
			this.standingBy = false;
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
					this.open = false;
					stopped.complete(null);
				});
		});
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
	 * Ends the threads that outlive a stop. Call it on an engine that is stopped or was
	 * never started.
	 */
	@Override
	public void close() {
		publisher().forEach(SessionEngine::close);
		this.assembly.pauses.close();
		this.assembly.connector.close();
		this.assembly.loop.close();
		this.assembly.callers.close();
		this.assembly.inboxThread.shutdown();
	}

}
