package io.gobridge.mqtt.autoconfigure;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.gobridge.mqtt.actuate.DeadLetterLevel;
import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.deadletter.DeadLetterDirection;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.Redrive;
import io.gobridge.mqtt.ledger.ExclusiveLedger;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.outbox.DurableOutbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.outbox.OutboxSettings;
import io.gobridge.mqtt.outbox.UnsentMessages;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.publish.DurablePublishing;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.OutboundMessages;
import io.gobridge.mqtt.publish.PublishObservations;
import io.gobridge.mqtt.publish.ReplyConverter;
import io.gobridge.mqtt.publish.RequestFlow;
import io.gobridge.mqtt.reconcile.FilterReconciler;
import io.gobridge.mqtt.reconcile.ReconcilePorts;
import io.gobridge.mqtt.reconcile.RecordedHistory;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.router.DeadLetterListener;
import io.gobridge.mqtt.router.ErrorReplies;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.gobridge.mqtt.router.RoutePlanner;
import io.gobridge.mqtt.router.Router;
import io.gobridge.mqtt.router.RouterPorts;
import io.gobridge.mqtt.runtime.CallerThreads;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.Election;
import io.gobridge.mqtt.session.ManagedSession;
import io.gobridge.mqtt.session.OutboundFlow;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.RecoveryReconnect;
import io.gobridge.mqtt.session.SessionHandle;
import io.gobridge.mqtt.session.SessionHistory;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.event.MqttDeadLetteredEvent;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import io.gobridge.mqtt.transport.PahoBrokerConnector;
import org.jspecify.annotations.Nullable;

import org.springframework.messaging.converter.MessageConverter;

/**
 * The assembled parts of one session. Lives as long as the context; can be restarted
 * after a stop, as happens when a context is paused.
 */
final class SessionEngine implements AutoCloseable {

	private final EngineSettings settings;

	private final DefaultMqttRouteRegistry registry;

	private final SessionLoop loop;

	private final RecoveryReconnect recovery;

	private final Router router;

	private final FilterReconciler reconciler;

	private final PahoBrokerConnector connector;

	private final CallerThreads callers;

	private final OutboundMessages messages;

	private final RequestReplies replies;

	private final MqttTemplate template;

	private final @Nullable DurableOutbox outbox;

	private final @Nullable DeadLetterStore deadLetters;

	private final ManagedSession session;

	private final SessionStore store;

	private final MqttSessionParts parts;

	/** An ephemeral session has no history. */
	private final @Nullable RecordedHistory history;

	/** Of the latest start; used by one thread at a time, to start or stop. */
	private volatile @Nullable RoutePlanner planner;

	private volatile boolean applicationReady;

	SessionEngine(EngineSettings settings, DefaultMqttRouteRegistry registry, MessageConverter converter,
			ReplyConverter replyConverter, List<MqttConnectionOptionsCustomizer> customizers,
			@Nullable ReceiveObservations observations, @Nullable PublishObservations publishObservations,
			Consumer<MqttSessionEvent> events, SessionStore store) {
		this(settings, registry, converter, replyConverter, customizers, observations, publishObservations, events,
				store, null, null);
	}

	/**
	 * Assembles an engine.
	 * @param wireless connects instead of Paho, or {@code null}
	 * @param election decides who uses an exclusive session; {@code null} for others
	 */
	SessionEngine(EngineSettings settings, DefaultMqttRouteRegistry registry, MessageConverter converter,
			ReplyConverter replyConverter, List<MqttConnectionOptionsCustomizer> customizers,
			@Nullable ReceiveObservations observations, @Nullable PublishObservations publishObservations,
			Consumer<MqttSessionEvent> events, SessionStore store, @Nullable BrokerConnector wireless,
			@Nullable Election election) {
		this.settings = settings;
		this.store = store;
		this.registry = registry;
		String name = settings.session().name();
		registry.configure(name, settings.declared(), settings.noLocal());
		store.limit(name, registry);
		SessionClock clock = SessionClock.SYSTEM;
		this.loop = SessionLoop.singleThread(name);
		PacketIdentifiers identifiers = new PacketIdentifiers();
		SessionHandle handle = new SessionHandle(name, clock, election);
		this.recovery = new RecoveryReconnect(this.loop, clock, handle::reconnect);
		this.callers = new CallerThreads(name);
		this.messages = new OutboundMessages(name, settings.publish(), identifiers, this.loop, clock, this.callers);
		this.messages.recoverWith(handle.degradations(), handle::reconnectPromptly, () -> router().pollReaderPaused());
		DeadLetterListener deadLettered = (deadLetter) -> handle
			.publish((source, session) -> new MqttDeadLetteredEvent(source, session, deadLetter.id(),
					deadLetter.route(), deadLetter.topic(), deadLetter.code().name()));
		// What it gives up becomes a dead letter, which may be published to a topic.
		this.outbox = outbox(settings, store, handle, new UnsentDeadLetters(name, this::deadLetters, store.reserve(),
				deadLettered, clock, (outcome) -> router().statistics().deadLetter(null, outcome)), clock);
		this.replies = new RequestReplies((subscription) -> new RequestFlow(this.messages, flow(), settings.publish(),
				settings.replyTopic(), subscription, replyConverter, this.loop, clock, this.callers), this.loop,
				() -> this.planner);
		this.replies.requests().detectBlockedRequests(this::hasInboundBacklog);
		ReconcileNotices notices = new ReconcileNotices(handle, this::router, this.replies);
		this.template = new MqttTemplate(this.messages, this.replies.requests(), converter,
				(publishObservations != null) ? publishObservations : PublishObservations.NONE,
				(this.outbox != null) ? this.outbox : DurablePublishing.none(name));
		this.deadLetters = store.deadLetters().create(this.template);
		this.router = new Router(settings.router(), settings.lanes(), this.loop, clock, new RouterPorts(
				this.recovery, this::orphaned, (observations != null) ? observations : ReceiveObservations.NONE,
				this.deadLetters, store.reserve(), notifyingReconciler(deadLettered), handle.degradations(),
				this.callers, this.replies, settings.errorReplies()
						? new TemplateErrorReplies(this.template, settings.lanes().executor()) : ErrorReplies.NONE,
				store.retries(), handle::isOurs));
		this.history = history(settings, store, this.loop, (election != null) ? handle::isOurs : null);
		this.reconciler = new FilterReconciler(
				new ReconcilePorts(settings.reconcile(), this.loop, clock, this.router::coverage, this.history,
						new RouterDisplacedMessages(this.router, this.deadLetters != null, handle), notices));
		this.connector = new PahoBrokerConnector(name, clock, customizers);
		this.session = new ManagedSession(handle, settings.session(), (wireless != null) ? wireless : this.connector,
				identifiers, this.router, this.replies.requests(),
				(this.history != null) ? this.history : SessionHistory.NONE,
				this.messages.sendingAfter(this.reconciler), clock, this.loop, events, this.callers);
		NeedsOfMqtt5.limit(handle, name, registry, settings.needOfMqtt5());
		this.session.controlledBy(new SessionSwitch(this, this.callers));
		this.parts = new MqttSessionParts(this.session, this.router, this.reconciler, this.template.statistics(),
				this.template.requestStatistics(), registry, this.history, this.outbox, (this.deadLetters != null)
						? new DeadLetterLevel(this.deadLetters, this.session::isRunning, this.callers, clock) : null);
	}

	private static @Nullable RecordedHistory history(EngineSettings settings, SessionStore store, SessionLoop loop,
			@Nullable BooleanSupplier ours) {
		SubscriptionLedger ledger = store.ledger();
		LedgerIdentity identity = store.identity();
		return (ledger != null && identity != null) ? new RecordedHistory(settings.reconcile(),
				(ours != null) ? new ExclusiveLedger(ledger, ours) : ledger, identity, store.earlier(),
				settings.stores().baseline(), settings.stores().unknownHistory(), loop) : null;
	}

	private DeadLetterListener notifyingReconciler(DeadLetterListener listener) {
		return (deadLetter) -> {
			listener.deadLettered(deadLetter);
			String filter = deadLetter.removedFilter();
			if (filter != null) {
				reconciler().deadLettered(filter);
			}
		};
	}

	private void orphaned(String topic, int[] subscriptionIdentifiers) {
		this.reconciler.orphans().orphaned(topic, subscriptionIdentifiers);
	}

	private @Nullable DurableOutbox outbox(EngineSettings settings, SessionStore store, SessionHandle handle,
			UnsentMessages unsent, SessionClock clock) {
		Outbox outbox = store.outbox();
		return (outbox != null) ? new DurableOutbox(settings.session().name(), outbox,
				new OutboxSettings(settings.outbox().byDefault(), settings.publish().timeout(),
						settings.publish().bufferMemory(), settings.session().hasRenewableCredentials()),
				this.messages, unsent, this.loop, clock, handle, this.callers) : null;
	}

	private @Nullable DeadLetterStore deadLetters() {
		return this.deadLetters;
	}

	/** The broker's window may be far smaller than our Receive Maximum. */
	private boolean hasInboundBacklog() {
		return this.router.snapshot().unsettled() >= Math.min(2, this.settings.router().receiveMaximum());
	}

	RequestReplies replies() {
		return this.replies;
	}

	private OutboundFlow flow() {
		return (this.outbox != null) ? this.outbox : this.messages;
	}

	EngineSettings settings() {
		return this.settings;
	}

	/**
	 * The parts that health, meters and the endpoint observe.
	 */
	MqttSessionParts parts() {
		return this.parts;
	}

	private CompletableFuture<Void> apply(SubscriptionPlan plan) {
		CompletableFuture<Void> applied = this.reconciler.plan(plan);
		// Without a connection this fails, and the next one reconciles.
		this.session.reconcile();
		return applied;
	}

	/**
	 * The application is ready: routes registered at run time are registered by now, or
	 * will be soon. A session that is not started yet is told when it starts.
	 */
	void applicationReady() {
		this.applicationReady = true;
		if (this.planner != null) {
			this.reconciler.applicationReady();
		}
	}

	/**
	 * Whether it was started and messages may arrive, including those for paused routes.
	 */
	boolean isConsuming() {
		return this.planner != null
				&& (!this.settings.declared().isEmpty() || !this.registry.routes(this.session.name()).isEmpty());
	}

	ManagedSession session() {
		return this.session;
	}

	MqttTemplate template() {
		return this.template;
	}

	Router router() {
		return this.router;
	}

	FilterReconciler reconciler() {
		return this.reconciler;
	}

	/**
	 * Gives dead letters to their routes again, or publishes them again.
	 */
	Redrive redrive() {
		return (deadLetter) -> (deadLetter.metadata().direction() == DeadLetterDirection.OUT)
				? publish(deadLetter.delivery())
				: this.router.redrive(deadLetter.delivery(), deadLetter.metadata().route());
	}

	private CompletableFuture<Void> publish(MqttDelivery unsent) {
		return this.template.publish(unsent.topic(), unsent.payload(), UnsentDeadLetters.options(unsent))
			.thenRun(() -> {
			});
	}

	/**
	 * Refuses publishes until it is started, since it is unknown when that will be.
	 */
	void refusePublishing() {
		this.messages.stop();
	}

	/**
	 * Accepts publishes, which wait until there is a connection.
	 */
	void openPublishing() {
		// Their timeouts run on it.
		this.loop.open();
		if (this.outbox != null) {
			this.outbox.start();
		}
		else {
			this.messages.start();
		}
	}

	/**
	 * Opens the store, activates the routes, then dials.
	 * @throws io.gobridge.mqtt.store.StoreException if a durable session cannot open its
	 * embedded store
	 * @throws io.gobridge.mqtt.transport.CustomizerFailedException if a customizer of the
	 * connection options throws
	 * @throws io.gobridge.mqtt.plan.ConflictingDemandsException if two routes exclude
	 * each other; nothing is dialled then
	 */
	void start() {
		SessionSettings dialled = this.settings.session();
		this.connector.tryCustomizers(
				() -> ConnectRequest.of(dialled, dialled.addresses().get(0), ProtocolVersion.MQTT_5, false));
		if (this.session.isStopping()) {
			// Only its handlers were stopped.
			SessionLifecycle.await(this::stop);
		}
		this.store.open();
		if (this.deadLetters == null) {
			DroppedDeadLetters.warn(this.settings, this.registry);
		}
		if (this.history != null) {
			this.history.renew();
		}
		this.recovery.started();
		openPublishing();
		try {
			plan(this::apply);
			if (this.applicationReady) {
				this.reconciler.applicationReady();
			}
			this.session.begin();
		}
		catch (RuntimeException ex) {
			this.registry.detach(this.session.name());
			throw ex;
		}
	}

	/**
	 * Runs the part of a start that needs no thread, file or connection, on an engine
	 * that is not started.
	 */
	void rehearse() {
		plan(this.reconciler::plan);
	}

	private void plan(RoutePlanner.PlanTarget target) {
		this.router.start();
		// New for every start: omits routes that were unregistered since the last one.
		RoutePlanner planner = new RoutePlanner(this.router, this.loop, target, this.callers, this.settings.declared(),
				this.settings.noLocal());
		planner.onSubscribing(this.messages::sendAfter);
		this.planner = planner;
		this.registry.attach(this.session.name(), planner);
		planner.start();
	}

	/**
	 * Accepts no more messages and lets the handlers finish, within the drain timeout.
	 * The connection stays up for publishing.
	 * @param whenHandled called when there is no handler left to wait for
	 */
	void quiesce(Runnable whenHandled) {
		this.registry.detach(this.session.name());
		this.session.quiesce(whenHandled);
	}

	/**
	 * Stops within what the handlers have left of the drain timeout, plus a few seconds.
	 * @param whenStopped called when the session has stopped
	 */
	void stop(Runnable whenStopped) {
		this.registry.detach(this.session.name());
		this.session.stop(() -> {
			// Also for a session that was never started.
			this.replies.requests().stop();
			this.reconciler.stopped();
			RoutePlanner planner = this.planner;
			if (planner != null) {
				planner.stopped();
			}
			whenStopped.run();
		});
	}

	/**
	 * Ends the threads that outlive a stop. Call it on an engine that is stopped or was
	 * never started.
	 */
	@Override
	public void close() {
		this.connector.close();
		this.loop.close();
		this.callers.close();
	}

}
