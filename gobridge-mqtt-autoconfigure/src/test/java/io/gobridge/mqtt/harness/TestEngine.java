package io.gobridge.mqtt.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.gobridge.mqtt.autoconfigure.stores.DatabaseStores;
import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.engine.EnginePorts;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.LedgerStorage;
import io.gobridge.mqtt.engine.OutboxChoice;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionOrigin;
import io.gobridge.mqtt.engine.SessionStore;
import io.gobridge.mqtt.engine.StoreSettings;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.plan.Demand;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishObservations;
import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.publish.ReplyTopic;
import io.gobridge.mqtt.reconcile.BrokerType;
import io.gobridge.mqtt.reconcile.ReconcileSettings;
import io.gobridge.mqtt.reconcile.UnknownHistory;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.PayloadReader;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.lane.LaneSettings;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.ApplicationThreads;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.ReconnectSettings;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.transaction.ApplicationPools;
import io.gobridge.mqtt.transport.socket.NetworkSettings;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.messaging.converter.StringMessageConverter;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The engine of one session, without Spring. Closing it leaves the session at the broker
 * and the store on the disk for the next version.
 */
public final class TestEngine implements AutoCloseable {

	private static final SessionStore NO_STORE = new SessionStore(null, null, null, (operations) -> null, null, null,
			null, null);

	public final Queue<MqttSessionEvent> events = new ConcurrentLinkedQueue<>();

	private final DefaultMqttRouteRegistry registry;

	private final SessionStores stores;

	private final SessionEngine engine;

	private TestEngine(Version version) {
		this.stores = new SessionStores(() -> version.database, null);
		this.registry = new DefaultMqttRouteRegistry(List.of(version.name), version.name);
		version.routes.forEach(this.registry::declare);
		version.registered.forEach(this.registry::register);
		EngineSettings settings = version.settings();
		SessionStore store = version.remembers ? this.stores.of(settings) : NO_STORE;
		this.engine = new SessionEngine(settings, version.decorate(store),
				new EnginePorts(this.registry, new StringMessageConverter(),
						new PayloadReader(DefaultConversionService.getSharedInstance(), List.of(), null)::read,
						List.of(), ReceiveObservations.NONE, PublishObservations.NONE, this.events::add, null,
						SessionClock.SYSTEM, ApplicationPools.NONE, new ApplicationThreads()));
	}

	/**
	 * Describes a durable session with a store. A message that fails becomes a dead
	 * letter at once.
	 */
	public static Version version(String url, String clientId, Path store) {
		return new Version(url, clientId, store).receiveMaximum(192);
	}

	/**
	 * Describes a durable session without a store, whose routes count as registered at
	 * run time. It drops a message after three retries.
	 */
	public static Version storeless(String url, String clientId, MqttRouteDefinition... routes) {
		Version version = new Version(url, clientId, Path.of("unused")).forgetful().withoutDeadLetters();
		version.registered = List.of(routes);
		version.router.onFailure(OnFailure.DROP).retry(retries(3));
		return version.grace(Duration.ofSeconds(30)).session((session) -> session.drainTimeout(Duration.ofSeconds(5)));
	}

	/** Builds a {@link #storeless} engine. */
	public static TestEngine create(String url, String clientId, UnaryOperator<SessionSettings.Builder> session,
			MqttRouteDefinition... routes) {
		return storeless(url, clientId, routes).session(session).build();
	}

	/** Starts a {@link #storeless} engine, and waits until it is active. */
	public static TestEngine start(String url, String clientId, MqttRouteDefinition... routes) {
		return storeless(url, clientId, routes).build().active();
	}

	private static RouterSettings.Retry retries(int count) {
		return new RouterSettings.Retry(count, Duration.ofMillis(10), 2.0, Duration.ofMillis(100));
	}

	/**
	 * A route that settles with the return of its handler.
	 */
	public static MqttRouteDefinition route(String filter, MqttRouteDefinition.DeliveryHandler handler) {
		return MqttRouteDefinition.builder(filter).topic(filter).handler(handler).build();
	}

	public void start() {
		this.engine.start();
		this.engine.applicationReady();
	}

	public TestEngine started() {
		start();
		return this;
	}

	public TestEngine active() {
		start();
		awaitActive();
		return this;
	}

	public void awaitActive() {
		await(SessionState.ACTIVE);
	}

	public void await(SessionState state) {
		Awaitility.await("state " + state)
			.atMost(Duration.ofSeconds(30))
			.pollInterval(Duration.ofMillis(5))
			.until(() -> session().state() == state);
	}

	/**
	 * Waits until the session is active and remembers exactly these filters.
	 */
	public void awaitLedger(String... filters) {
		Awaitility.await("ledger of " + List.of(filters))
			.atMost(Duration.ofSeconds(60))
			.pollInterval(Duration.ofMillis(5))
			.until(() -> session().state() == SessionState.ACTIVE && ledger().equals(List.of(filters)));
	}

	public List<String> ledger() {
		return this.engine.parts().reconciler().snapshot().recorded();
	}

	/** Registers a route while the application runs. */
	public void register(MqttRouteDefinition route) {
		this.registry.register(route).join();
	}

	public SessionEngine engine() {
		return this.engine;
	}

	public ManagedSession session() {
		return this.engine.session();
	}

	public MqttTemplate template() {
		return this.engine.template();
	}

	public Router router() {
		return this.engine.router();
	}

	public DefaultMqttRouteRegistry registry() {
		return this.registry;
	}

	@Override
	public void close() {
		assertThat(this.engine.stop()).as("the stop").succeedsWithin(Duration.ofSeconds(20));
		this.engine.close();
		this.stores.close();
	}

	/**
	 * What differs from version to version.
	 */
	public static final class Version {

		private final String url;

		private final String clientId;

		private final Path store;

		private final TestRouter router = new TestRouter().onFailure(OnFailure.DEAD_LETTER)
			.retry(retries(0))
			.maxRedeliveries(3);

		private String name = "default";

		private List<MqttRouteDefinition> routes = List.of();

		private Duration grace = Duration.ofMillis(700);

		private BrokerType brokerType = BrokerType.AUTO;

		private Function<SessionSettings.Builder, SessionSettings.Builder> session = Function.identity();

		private List<MqttRouteDefinition> registered = List.of();

		private List<Demand> declared = List.of();

		private boolean remembers = true;

		private DeadLetterStorage deadLetters = DeadLetterStorage.EMBEDDED;

		private OutboxChoice outbox = OutboxChoice.NONE;

		private @Nullable DatabaseStores database;

		private List<TopicFilter> baseline = List.of();

		private UnknownHistory unknownHistory = UnknownHistory.FAIL;

		private UnaryOperator<SubscriptionLedger> ledgerDecorator = UnaryOperator.identity();

		private UnaryOperator<DeadLetterStore> deadLetterDecorator = UnaryOperator.identity();

		private Version(String url, String clientId, Path store) {
			this.url = url;
			this.clientId = clientId;
			this.store = store;
		}

		public Version name(String name) {
			this.name = name;
			return this;
		}

		public Version routes(MqttRouteDefinition... routes) {
			this.routes = List.of(routes);
			return this;
		}

		public Version grace(Duration grace) {
			this.grace = grace;
			return this;
		}

		/** Sets filters that are wanted without a route. */
		public Version declared(String... filters) {
			this.declared = Stream.of(filters)
				.map((filter) -> new Demand("declared", TopicFilter.of(filter), 1, false, false,
						RetainHandling.DEFAULT))
				.toList();
			return this;
		}

		public Version session(UnaryOperator<SessionSettings.Builder> change) {
			this.session = this.session.andThen(change);
			return this;
		}

		public Version mode(SessionMode mode) {
			return session((session) -> session.mode(mode));
		}

		public Version protocol(SessionProtocol protocol) {
			return session((session) -> session.protocol(protocol));
		}

		public Version brokerType(BrokerType brokerType) {
			this.brokerType = brokerType;
			return this;
		}

		public Version receiveMaximum(int receiveMaximum) {
			return session((session) -> session.receiveMaximum(receiveMaximum));
		}

		public Version maxRedeliveries(int maxRedeliveries) {
			this.router.maxRedeliveries(maxRedeliveries);
			return this;
		}

		public Version maxHeldBytes(long bytes) {
			this.router.maxHeldBytes(bytes);
			return this;
		}

		public Version cleanStart() {
			return session((session) -> session.cleanStart(true));
		}

		/** Keeps no ledger and no dead letters. */
		public Version forgetful() {
			this.remembers = false;
			return this;
		}

		public Version withoutDeadLetters() {
			this.deadLetters = DeadLetterStorage.NONE;
			return this;
		}

		public Version outbox(OutboxChoice outbox) {
			this.outbox = outbox;
			return this;
		}

		public Version database(DatabaseStores database) {
			this.database = database;
			return this;
		}

		public Version baseline(String... filters) {
			this.baseline = List.of(filters).stream().map(TopicFilter::of).toList();
			return this;
		}

		public Version unknownHistory(UnknownHistory unknownHistory) {
			this.unknownHistory = unknownHistory;
			return this;
		}

		public Version decorated(UnaryOperator<SubscriptionLedger> ledger, UnaryOperator<DeadLetterStore> deadLetters) {
			this.ledgerDecorator = ledger;
			this.deadLetterDecorator = deadLetters;
			return this;
		}

		public TestEngine build() {
			return new TestEngine(this);
		}

		private EngineSettings settings() {
			SessionSettings.Builder defaults = SessionSettings.builder(this.name)
				.clientId(this.clientId)
				.addresses(this.url)
				.drainTimeout(Duration.ofMillis(300))
				.reconnect(new ReconnectSettings(Duration.ofMillis(20), Duration.ofMillis(200), 2));
			SessionSettings session = this.session.apply(defaults).build();
			boolean durable = session.mode().isDurable();
			int window = session.receiveMaximum();
			this.router.session(this.name).durable(durable).receiveMaximum(window).grace(this.grace);
			return new EngineSettings(session, NetworkSettings.DIRECT,
					this.router.memory(new InboundMemory(1)).settings(),
					new ReconcileSettings(KeyPrefix.ofConfigured(this.name), durable, Duration.ofSeconds(30), 8,
							this.grace, Duration.ofSeconds(10), Duration.ofHours(1), false, this.brokerType),
					PublishSettings.DEFAULT, new ReplyTopic(ReplyTopic.DEFAULT, session.clientId(), "0"), true,
					new LaneSettings(new ApplicationThreads().lanes(this.name), window, 1024, 1), this.declared, false,
					new StoreSettings(this.store, LedgerStorage.EMBEDDED, this.baseline, this.unknownHistory,
							this.deadLetters, "dead", 10_000, null),
					this.outbox, null, null, null, false, window, SessionOrigin.ofConfigured(session));
		}

		private SessionStore decorate(SessionStore store) {
			SubscriptionLedger ledger = store.ledger();
			return new SessionStore((ledger != null) ? this.ledgerDecorator.apply(ledger) : null, store.identity(),
					store.earlier(), (operations) -> {
						DeadLetterStore letters = store.deadLetters().create(operations);
						return (letters != null) ? this.deadLetterDecorator.apply(letters) : null;
					}, store.reserve(), store.embedded(), store.outbox(), store.retries());
		}

	}

}
