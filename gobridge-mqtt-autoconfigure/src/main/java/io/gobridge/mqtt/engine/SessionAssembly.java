package io.gobridge.mqtt.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.gobridge.mqtt.actuate.DeadLetterLevel;
import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.engine.election.ElectionCoordinator;
import io.gobridge.mqtt.engine.election.ElectionFacts;
import io.gobridge.mqtt.engine.election.SecondConnection;
import io.gobridge.mqtt.ledger.ExclusiveLedger;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.outbox.DurableOutbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.outbox.OutboxSettings;
import io.gobridge.mqtt.outbox.UnsentMessages;
import io.gobridge.mqtt.pause.OperatorPauses;
import io.gobridge.mqtt.publish.DurablePublishing;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.OutboundMessages;
import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.publish.RequestFlow;
import io.gobridge.mqtt.reconcile.BrokerType;
import io.gobridge.mqtt.reconcile.FilterReconciler;
import io.gobridge.mqtt.reconcile.ReconcilePorts;
import io.gobridge.mqtt.reconcile.RecordedHistory;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.InvalidRouteException;
import io.gobridge.mqtt.route.RouteLimit;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.support.ErrorReplies;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouterPorts;
import io.gobridge.mqtt.runtime.CallerThreads;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.SerialQueue;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.StorePool;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Election;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.OutboundFlow;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.ProblemList;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionHistory;
import io.gobridge.mqtt.session.event.MqttDeadLetteredEvent;
import io.gobridge.mqtt.session.event.MqttSessionConnectedEvent;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.session.lifecycle.RecoveryReconnect;
import io.gobridge.mqtt.session.lifecycle.SessionHandle;
import io.gobridge.mqtt.topology.TopologyReport;
import io.gobridge.mqtt.transport.PahoBrokerConnector;
import org.jspecify.annotations.Nullable;

/**
 * Creates the components of one session and connects them. Opens and starts nothing.
 * <p>
 * The components refer to each other. Where an earlier component needs a later component,
 * it gets that component through a method of this class.
 */
final class SessionAssembly {

	final SessionClock clock;

	final EngineSettings settings;

	final SessionStore store;

	final DefaultMqttRouteRegistry registry;

	final SessionLoop loop;

	final CallerThreads callers;

	final SerialQueue inboxWork;

	final RecoveryReconnect recovery;

	final OutboundMessages messages;

	final @Nullable DurableOutbox outbox;

	final RequestReplies replies;

	/**
	 * The template that always publishes over the session's main connection, even if
	 * there is a second connection. The replies of handlers are sent with it.
	 */
	final MqttTemplate sessionTemplate;

	/**
	 * The template that the application gets. It uses the second connection, if there is
	 * one.
	 */
	final MqttTemplate template;

	/**
	 * Decides about leadership and the second, publish-only connection. Uses no thread
	 * unless the session has a lease or such a connection.
	 */
	final ElectionCoordinator coordinator;

	/**
	 * The internal session behind the second, publish-only connection, if there is one.
	 */
	final @Nullable SessionAssembly publishing;

	final @Nullable DeadLetterStore deadLetters;

	final Router router;

	/**
	 * The stored record of the session's subscriptions; {@code null} for an ephemeral
	 * session.
	 */
	final @Nullable RecordedHistory history;

	final FilterReconciler reconciler;

	final PahoBrokerConnector connector;

	final ManagedSession session;

	final MqttSessionParts parts;

	final SessionHandle handle;

	/**
	 * Holds the problems of the components that run only while this process is the
	 * session's active instance, such as the router. They are kept apart so that they can
	 * be cleared when those components stop.
	 */
	final Degradations workProblems;

	final OperatorPauses pauses;

	/**
	 * Competes for the session's lease; {@code null} unless the session is replicated.
	 */
	final @Nullable Leadership leadership;

	/**
	 * Decides when the session may run. Replaced before the start if the session waits
	 * for the lock of its store directory.
	 */
	volatile GrantSource turn;

	/** A callback that runs once, when the broker next accepts the session. */
	final AtomicReference<@Nullable Runnable> onNextConnection = new AtomicReference<>();

	/**
	 * Creates the components.
	 * @param shared for a publish-only session, the loss counters of its main session;
	 * otherwise {@code null}
	 */
	SessionAssembly(EngineSettings settings, SessionStore store, @Nullable Election election, EnginePorts ports,
			@Nullable Losses shared) {
		String name = settings.session().name();
		this.settings = settings;
		this.clock = ports.clock();
		this.connector = new PahoBrokerConnector(name, this.clock, settings.network(),
				settings.origin().trusted(ports.customizers()), ports.threads()::start);
		BrokerConnector dialler = Objects.requireNonNullElse(ports.connector(), this.connector);
		this.coordinator = new ElectionCoordinator(settings.session(), settings.ownConnection() ? dialler : null,
				new SessionControl(this), this.clock);
		SecondConnection second = this.coordinator.secondConnection();
		Leadership leadership = (store.lease() != null) ? new Leadership(this, name, store.lease()) : null;
		this.leadership = leadership;
		this.turn = (leadership != null) ? leadership : GrantSource.ALWAYS;
		PacketIdentifiers identifiers = new PacketIdentifiers();
		this.store = store;
		this.registry = ports.registry();
		this.registry.configure(name, settings.declared(), settings.noLocal());
		this.loop = SessionLoop.pooled(name);
		this.callers = ports.threads().callers(name);
		this.inboxWork = new SerialQueue("gobridge-mqtt-" + name + "-inbox",
				StorePool.of((store.lease() != null) ? store.lease().dataSource() : settings.stores().path()));
		this.handle = new SessionHandle(name, this.clock, election, leadership);
		KeyPrefix keys = settings.origin().keys();
		this.handle.degradations().useKeys(keys);
		this.workProblems = this.handle.degradations().newOwner();
		this.recovery = new RecoveryReconnect(this.loop, this.clock, this.handle::reconnect);
		Losses losses = (shared != null) ? shared
				: new Losses(name, settings.leaderMode(), this.clock, this.loop::scheduleAtLatestOnClose);
		LeaseCandidate lease = store.lease();
		this.pauses = new OperatorPauses(name,
				(lease != null) ? store.pauses().fencedBy(lease::isConfirmed) : store.pauses(),
				settings.router().inbox().enabled() && leadership == null, this.registry, losses, this.loop,
				this.clock);
		this.registry.holdWith(name, this.pauses);

		this.messages = new OutboundMessages(name, settings.publish(), identifiers, this.loop, this.clock,
				this.callers);
		this.messages.recoverWith(this.workProblems, this.handle::reconnectPromptly, () -> router().pollReaderPaused());
		this.outbox = createOutbox(name);
		OutboundFlow flow = (this.outbox != null) ? this.outbox : this.messages;
		this.replies = new RequestReplies((subscription) -> new RequestFlow(this.messages, flow, settings.publish(),
				settings.replyTopic(), subscription, ports.replyConverter(), this.loop, this.clock, this.callers),
				this.loop);
		this.replies.requests().detectBlockedRequests(this::hasInboundBacklog);
		DurablePublishing durable = (this.outbox != null) ? this.outbox : DurablePublishing.none(keys, losses);
		this.sessionTemplate = template(this, ports, durable);
		this.publishing = (second != null) ? PublishingAssembly.create(this, second, ports, losses) : null;
		this.template = (this.publishing != null) ? template(this.publishing, ports, durable) : this.sessionTemplate;

		this.deadLetters = store.deadLetters().create(this.sessionTemplate);
		this.router = createRouter(ports, losses);
		if (shared == null) {
			// Only a main session watches the broker's queue, and asks the providers for
			// the current routes when it is elected. A publish-only session has no
			// routes.
			this.router.watch().brokerQueue().enable();
			this.router.onElected(() -> this.registry.provided().beginLead(name));
		}
		this.history = createHistory(election != null || leadership != null);
		ReconcilerAdapter adapter = new ReconcilerAdapter(this.handle, this.router, this.replies,
				this.deadLetters != null);
		this.reconciler = new FilterReconciler(new ReconcilePorts(settings.reconcile(), this.loop, this.clock,
				this.router::coverage, this.history, adapter, adapter));

		this.session = new ManagedSession(this.handle, settings.session(),
				(second != null) ? second.sequencer()::dialSession : dialler, identifiers, this.router,
				this.replies.requests(), (this.history != null) ? this.history : SessionHistory.NONE,
				this.messages.sendingAfter(this.reconciler), this.clock, this.loop, (event) -> announce(event, ports),
				ports.threads().serial("gobridge-mqtt-" + name + "-events"), this.callers, Math::random);
		if (leadership != null) {
			Stream.concat(Stream.of(this), Stream.ofNullable(this.publishing))
				.forEach((sender) -> sender.messages.refuseWhile(leadership.guard()::isInDoubt));
		}
		if (leadership != null || second != null) {
			this.session.onFailedRound((reason, hopeless) -> this.coordinator.report(ElectionFacts::sessionFailed));
		}
		limitRoutes(name);
		reportTo(losses);
		pollProblems();
		this.parts = new MqttSessionParts(this.session, this.router, this.reconciler,
				(this.publishing != null) ? new PublishingAssembly.Statistics(this.sessionTemplate.statistics(),
						this.template.statistics()) : this.template.statistics(),
				this.template.requestStatistics(), this.registry, this.history, this.outbox,
				(this.deadLetters != null) ? new DeadLetterLevel(this.deadLetters,
						() -> this.session.isRunning() && (leadership != null || this.turn.refusal() == null),
						this.callers, this.clock) : null,
				() -> this.turn.refusal(), losses, this.pauses, leadership,
				new TopologyReport(this.handle.degradations().ofProcess(), this.clock), settings.provided());
	}

	private void announce(MqttSessionEvent event, EnginePorts ports) {
		if (event instanceof MqttSessionConnectedEvent) {
			Optional.ofNullable(this.onNextConnection.getAndSet(null)).ifPresent(Runnable::run);
		}
		ports.events().accept(event);
	}

	private static MqttTemplate template(SessionAssembly sender, EnginePorts ports, DurablePublishing durable) {
		return new MqttTemplate(sender.messages, sender.replies.requests(), ports.converter(),
				ports.publishObservations(), durable);
	}

	boolean isSecondConnected() {
		return this.publishing != null && this.publishing.session.snapshot().connAck() != null;
	}

	private void pollProblems() {
		ProblemList problems = this.session.problems();
		problems.pollWhileDegraded((snapshot) -> {
			List<Problem> all = new ArrayList<>();
			for (String text : this.reconciler.snapshot().problems()) {
				all.add(new Problem(ProblemKind.SUBSCRIPTIONS, "", text, "").since(snapshot.since()));
			}
			all.addAll(this.router.problems());
			return all;
		});
		if (this.publishing != null) {
			problems.poll(this.publishing.session.problems()::ofState);
		}
	}

	private void reportTo(Losses losses) {
		this.session.statistics().reportTo(losses);
		this.messages.reportTo(losses);
		if (this.outbox != null) {
			this.outbox.reportTo(losses);
		}
	}

	private @Nullable DurableOutbox createOutbox(String name) {
		Outbox stored = this.store.outbox();
		if (stored == null) {
			return null;
		}
		// A publish that the outbox gives up becomes a dead letter. The dead-letter store
		// is passed as a supplier because it does not exist yet. It may publish to a
		// topic, and therefore has to be created after the outbox.
		UnsentMessages unsent = new UnsentDeadLetters(name, () -> this.deadLetters, this.store.reserve(),
				this::deadLettered, this.clock, (outcome) -> this.router.statistics().deadLetter(null, outcome));
		PublishSettings publish = this.settings.publish();
		MemoryBudget callerMemory = this.settings.router()
			.memory()
			.budget(InboundMemory.Purpose.OUTBOX_CALLERS, OutboxSettings.CALLER_MEMORY);
		OutboxSettings outboxSettings = new OutboxSettings(this.settings.outbox().byDefault(), publish.timeout(),
				publish.bufferMemory(), publish.onOverflow(), callerMemory,
				this.settings.session().hasRenewableCredentials());
		return new DurableOutbox(name, stored, outboxSettings, this.messages, unsent, this.loop, this.clock,
				this.handle, this.callers);
	}

	private Router createRouter(EnginePorts application, Losses losses) {
		ErrorReplies errorReplies = this.settings.errorReplies()
				? new TemplateErrorReplies(this.sessionTemplate, this.settings.lanes().executor()) : ErrorReplies.NONE;
		RouterPorts ports = new RouterPorts(this.recovery,
				(topic, identifiers) -> this.reconciler.orphans().orphaned(topic, identifiers),
				application.receiveObservations(), this.deadLetters, this.store.reserve(), this::deadLettered,
				this.workProblems, this.callers, this.replies, errorReplies, this.store.retries(),
				() -> this.handle.isOurs() && this.pauses.areRestored(), application.pools());
		return new Router(this.settings.router(), this.settings.lanes(), this.loop, this.clock, ports, losses,
				this.settings.reconcile().brokerType() == BrokerType.MOSQUITTO);
	}

	private @Nullable RecordedHistory createHistory(boolean exclusive) {
		SubscriptionLedger ledger = this.store.ledger();
		LedgerIdentity identity = this.store.identity();
		if (ledger == null || identity == null) {
			return null;
		}
		StoreSettings stores = this.settings.stores();
		RecordedHistory history = new RecordedHistory(this.settings.reconcile(),
				exclusive ? new ExclusiveLedger(ledger, this.handle::isOurs) : ledger, identity, this.store.earlier(),
				stores.baseline(), stores.unknownHistory(), this.loop);
		history.include(this.pauses::renew, this.pauses::load);
		return history;
	}

	/**
	 * Makes the registry refuse routes that the session's stores or protocol version
	 * cannot serve. Also tells the session which setting or route requires MQTT 5, so
	 * that it does not fall back to MQTT 3.1.1.
	 */
	private void limitRoutes(String name) {
		KeyPrefix keys = this.settings.origin().keys();
		if (this.store.retries() == null) {
			this.registry.limit(name, RouteLimit.withoutRetryLater(name, "Set " + keys.common()
					+ "dead-letter.store to " + this.settings.leaderMode().storeAdvice() + "."));
		}
		if (this.publishing != null) {
			this.registry.limit(name, RouteLimit.withoutNoLocal(keys.own() + "publish.own-connection"));
		}
		String key = keys.own() + "session.protocol";
		this.registry.limit(name,
				RouteLimit.ofMqtt311(() -> this.handle.protocol() == ProtocolVersion.MQTT_3_1_1, key));
		RouteLimit mqtt311 = RouteLimit.ofMqtt311(() -> true, key);
		InvalidSettingException configured = this.settings.needOfMqtt5();
		this.handle.needOfMqtt5(() -> (configured != null) ? keys.qualify(configured.key()) + " " + configured.reason()
				: firstRefusal(name, mqtt311));
	}

	private @Nullable String firstRefusal(String name, RouteLimit limit) {
		for (RouteRegistration route : this.registry.routes(name)) {
			InvalidRouteException refusal = limit.refusal(route.definition());
			if (refusal != null) {
				return "MQTT route " + refusal.route() + ": " + refusal.reason();
			}
		}
		return null;
	}

	private void deadLettered(DeadLetterMetadata deadLetter) {
		this.handle.publish((source, name) -> new MqttDeadLetteredEvent(source, name, deadLetter.id(),
				deadLetter.route(), deadLetter.topic(), deadLetter.code().name()));
		String filter = deadLetter.removedFilter();
		if (filter != null) {
			this.reconciler.deadLettered(filter);
		}
	}

	/**
	 * Whether unacknowledged messages may fill the broker's in-flight window. Two
	 * messages suffice, since that window may be far smaller than our Receive Maximum.
	 */
	private boolean hasInboundBacklog() {
		return !this.settings.router().inbox().enabled()
				&& this.router.snapshot().unsettled() >= Math.min(2, this.settings.router().receiveMaximum());
	}

	private Router router() {
		return this.router;
	}

}
