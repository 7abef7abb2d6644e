package io.gobridge.mqtt.autoconfigure;

import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

import io.gobridge.mqtt.autoconfigure.properties.BirthProperties;
import io.gobridge.mqtt.autoconfigure.properties.ClientIdentifier;
import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.DeadLetterProperties;
import io.gobridge.mqtt.autoconfigure.properties.LedgerProperties;
import io.gobridge.mqtt.autoconfigure.properties.NeedsOfMqtt5;
import io.gobridge.mqtt.autoconfigure.properties.OutboxProperties;
import io.gobridge.mqtt.autoconfigure.properties.PresetKeys;
import io.gobridge.mqtt.autoconfigure.properties.PublishProperties;
import io.gobridge.mqtt.autoconfigure.properties.ReconcileProperties;
import io.gobridge.mqtt.autoconfigure.properties.ReconnectProperties;
import io.gobridge.mqtt.autoconfigure.properties.ReplicaKeys;
import io.gobridge.mqtt.autoconfigure.properties.RetryLaterProperties;
import io.gobridge.mqtt.autoconfigure.properties.RouteProperties;
import io.gobridge.mqtt.autoconfigure.properties.SessionProperties;
import io.gobridge.mqtt.autoconfigure.properties.SubscriptionProperties;
import io.gobridge.mqtt.autoconfigure.properties.WillProperties;
import io.gobridge.mqtt.autoconfigure.ssl.ReloadedBundle;
import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.engine.OutboxChoice;
import io.gobridge.mqtt.engine.RetryChoice;
import io.gobridge.mqtt.engine.SessionOrigin;
import io.gobridge.mqtt.engine.StoreSettings;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.plan.Demand;
import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.publish.ReplyTopic;
import io.gobridge.mqtt.reconcile.ReconcileSettings;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.lane.LaneSettings;
import io.gobridge.mqtt.router.lane.LaneTurns;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.MqttAuthenticator;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.ReconnectSettings;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.transport.socket.NetworkSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.util.unit.DataSize;

/**
 * Creates the settings of one session from its properties and checks them. Does not
 * connect.
 */
final class PropertiesMapper {

	/** Enough to make a new connection worthwhile. */
	private static final long LEAST_HELD_BYTES = 16L << 20;

	/**
	 * The default Receive Maximum of a durable session with an inbox. Mosquitto keeps
	 * this window plus its queue of 1,000, and drops the rest of a burst. Both together
	 * stay below the 65,535 packet identifiers.
	 */
	private static final int WIDE_WINDOW = 60_000;

	private final String session;

	private final ConnectionProperties properties;

	private final @Nullable String applicationName;

	private @Nullable MqttCredentialsProvider credentials;

	private @Nullable MqttAuthenticator authenticator;

	private boolean bypassesInbox;

	private Function<SessionSettings, SessionOrigin> origin = SessionOrigin::ofConfigured;

	private InboundMemory memory = new InboundMemory(1);

	private @Nullable LaneTurns turns;

	private Set<String> warned = ConcurrentHashMap.newKeySet();

	PropertiesMapper(String session, ConnectionProperties properties, @Nullable String applicationName) {
		this.session = session;
		this.properties = properties;
		this.applicationName = applicationName;
	}

	/**
	 * Adds the beans that identify the session.
	 * @param credentials replaces user name and password, if present
	 * @param authenticator for enhanced authentication, or {@code null}
	 * @return this mapper
	 */
	PropertiesMapper identifiedBy(@Nullable MqttCredentialsProvider credentials,
			@Nullable MqttAuthenticator authenticator) {
		this.credentials = credentials;
		this.authenticator = authenticator;
		return this;
	}

	PropertiesMapper provided(String application) {
		ReplicaIdentity identity = ReplicaIdentity.ofProvided(application, this.session);
		this.origin = (settings) -> SessionOrigin.ofProvided(this.session, identity.clientId());
		return this;
	}

	PropertiesMapper alreadyWarnedOf(Set<String> subjects) {
		this.warned = subjects;
		return this;
	}

	PropertiesMapper sharing(InboundMemory memory) {
		this.memory = memory;
		return this;
	}

	PropertiesMapper limitedBy(@Nullable LaneTurns turns) {
		this.turns = turns;
		return this;
	}

	/** @see io.gobridge.mqtt.engine.InboxBypass */
	PropertiesMapper bypassingInbox(boolean bypassesInbox) {
		this.bypassesInbox = bypassesInbox;
		return this;
	}

	EngineSettings map(MqttConnectionDetails details, List<MqttSessionCustomizer> customizers, Executor handlers) {
		try {
			SessionSettings.Builder builder = SessionSettings.builder(this.session);
			SessionSettings settings = session(builder, details, customizers);
			boolean durable = settings.mode().isDurable();
			int narrowWindow = settings.receiveMaximum();
			RouterSettings.Inbox inbox = InboxMapper.map(this.properties, settings.mode(), this.bypassesInbox,
					narrowWindow);
			// After the customizers, which may set the mode or the Receive Maximum.
			if (durable && inbox.enabled() && !builder.isReceiveMaximumSet()) {
				settings = builder.receiveMaximum(WIDE_WINDOW).build();
			}
			NetworkSettings network = details.isStandIn() ? NetworkSettings.DIRECT
					: NetworkMapper.map(this.properties.getProxy(), this.properties.getSsl(), settings);
			textCheck(settings).checkProxy(network.proxy());
			return new EngineSettings(settings, network, router(settings, durable, inbox), reconcile(settings, durable),
					publish(), replyTopic(settings), this.properties.getRoute().isErrorReplies(),
					lanes(settings, handlers, inbox.enabled()), declared(settings),
					this.properties.getSession().isNoLocal(), stores(settings, clusterId(builder, settings, details)),
					outbox(), retries(), needOfMqtt5(settings), leaderRole(settings), ownConnection(), narrowWindow,
					this.origin.apply(settings));
		}
		catch (InvalidSettingException ex) {
			throw new MqttConfigurationException(this.session, ex);
		}
	}

	/**
	 * Treats a service of Docker Compose as a cluster, whose address may change. The
	 * ledger then also takes over the history that is stored under the present address.
	 */
	private static @Nullable String clusterId(SessionSettings.Builder builder, SessionSettings settings,
			MqttConnectionDetails details) {
		// A customizer may have replaced the service's address.
		return (builder.clusterId() == null && details instanceof ComposeBroker service
				&& settings.addresses().equals(service.getAddresses())) ? service.clusterId() : builder.clusterId();
	}

	private ConnectTextCheck textCheck(SessionSettings settings) {
		return new ConnectTextCheck("Session '" + this.session + "': ", this.origin.apply(settings).keys().own(),
				settings.protocol(), this.warned);
	}

	private boolean ownConnection() {
		boolean own = ReplicaKeys.of(this.properties).ownConnection();
		if (own && this.properties.getSession().isNoLocal()) {
			throw new InvalidSettingException("session.no-local",
					"is true, but the template publishes over a connection of its own, whose messages the broker takes "
							+ "for those of another client",
					"Remove it, or set " + SessionSettings.prefix(this.session) + "publish.own-connection=false.");
		}
		return own;
	}

	private @Nullable InvalidSettingException needOfMqtt5(SessionSettings settings) {
		InvalidSettingException need = NeedsOfMqtt5.of(this.properties, settings);
		if (need != null && settings.protocol() == SessionProtocol.MQTT_3_1_1) {
			throw need;
		}
		return need;
	}

	private SessionSettings session(SessionSettings.Builder builder, MqttConnectionDetails details,
			List<MqttSessionCustomizer> customizers) {
		SessionProperties session = this.properties.getSession();
		SslBundle bundle = bundle(details);
		ReconnectProperties reconnect = this.properties.getReconnect();
		builder.mode(session.getMode())
			.protocol(protocol(session.getProtocol()))
			.clientId(new ClientIdentifier(this.session, this.applicationName).of(this.properties))
			.addresses(details.getAddresses())
			.clusterId(this.properties.getClusterId())
			.credentials((this.credentials != null) ? this.credentials
					: MqttCredentialsProvider.of(details.getUsername(), details.getPassword()))
			.authenticator(this.authenticator)
			.allowPlaintextCredentials(this.properties.isAllowPlaintextCredentials())
			// Created now, so that an unusable bundle fails the start.
			.sslSocketFactory(
					(bundle != null) ? new ReloadedBundle(bundle, this.properties.getSsl().getBundle()) : () -> null)
			.verifyHostname(this.properties.getSsl().isVerifyHostname())
			.expiry(session.getExpiry())
			.cleanStart(session.isCleanStart())
			.onLoss(session.getOnLoss())
			.keepAlive(session.getKeepAlive())
			.connectTimeout(session.getConnectTimeout())
			.maxPayloadSize(maxPayloadSize())
			.will(will(session.getWill()))
			.reconnect(new ReconnectSettings(reconnect.getInitialDelay(), reconnect.configuredMaxDelay(),
					reconnect.getMultiplier()))
			.drainTimeout(this.properties.getShutdown().getDrainTimeout())
			.failFast(session.isFailFast());
		Integer receiveMaximum = ReplicaKeys.of(this.properties).receiveMaximum();
		if (receiveMaximum != null) {
			builder.receiveMaximum(receiveMaximum);
		}
		customizers.forEach((customizer) -> customizer.customize(this.session, builder));
		// Checked after the customizers: what counts is the address that is used, not the
		// configured one.
		try {
			SessionSettings settings = builder.build();
			ConnectTextCheck check = textCheck(settings);
			check.checkText("client-id", settings.clientId());
			settings = builder.credentials(check.checked(settings.credentials())).build();
			if (bundle != null) {
				checkTls(settings);
			}
			return settings;
		}
		catch (InvalidSettingException ex) {
			throw customizers.isEmpty() ? ex : new InvalidSettingException(ex.key(), ex.reason(),
					ex.remedy() + " A MqttSessionCustomizer may have set it.");
		}
	}

	private static SessionProtocol protocol(String value) {
		return switch (value.strip().toLowerCase(Locale.ROOT)) {
			case "5" -> SessionProtocol.MQTT_5;
			case "3.1.1" -> SessionProtocol.MQTT_3_1_1;
			case "auto" -> SessionProtocol.AUTO;
			default -> throw new InvalidSettingException("session.protocol", "is '" + value + "'",
					"Set it to 5, 3.1.1 or auto.");
		};
	}

	private static void checkTls(SessionSettings settings) {
		for (String address : settings.addresses()) {
			if (!BrokerAddress.parse(address).tls()) {
				throw new InvalidSettingException("ssl.bundle",
						"is set, but " + SessionSettings.prefix(settings.name())
								+ "url leads to an address without TLS",
						"Use an address with TLS (mqtts or wss), or remove the bundle.");
			}
		}
	}

	private ConnectRequest.@Nullable Will will(WillProperties will) {
		if (will.getTopic() == null) {
			if (will.getPayload() != null || will.getDelay() != null || will.isRetain()) {
				throw new InvalidSettingException("session.will.topic",
						"is missing, so that the last will, of which other keys are set, would not be sent",
						"Set it, or remove the other keys of session.will.");
			}
			return null;
		}
		Duration delay = will.getDelay();
		return new ConnectRequest.Will(will.getTopic(), utf8(will.getPayload()), will.getQos(), will.isRetain(),
				(delay != null) ? wholeSeconds("session.will.delay", delay) : null);
	}

	private static long wholeSeconds(String key, Duration value) {
		if (value.getNano() != 0) {
			throw new InvalidSettingException(key, "is " + value + ", but MQTT counts whole seconds",
					"Set a time without a fraction of a second.");
		}
		return value.toSeconds();
	}

	private LaneSettings lanes(SessionSettings settings, Executor handlers, boolean hasInbox) {
		RouteProperties route = this.properties.getRoute();
		// Without an inbox, a lane that waits would use up the broker's window.
		LaneTurns.Share share = (hasInbox && this.turns != null) ? this.turns.newShare(this.session) : null;
		return new LaneSettings(handlers, settings.receiveMaximum(), route.getQueueCapacity(), route.getConcurrency(),
				share);
	}

	private RouterSettings router(SessionSettings settings, boolean durable, RouterSettings.Inbox inbox) {
		RouteProperties route = this.properties.getRoute();
		InvalidSettingException.checkPositive("route.deduplication-retention", route.getDeduplicationRetention());
		if (route.getMaxLag() != null) {
			InvalidSettingException.checkPositive("route.max-lag", route.getMaxLag());
		}
		return new RouterSettings(this.session, durable, settings.receiveMaximum(), maxHeldBytes(settings),
				this.properties.getSession().getAckOrder(), route.getOnFailure(),
				this.properties.getRouter().getUnmatchedGrace(), RetryMapper.map(route.getRetry()),
				route.getMaxRedeliveries(), route.getStuckAfter(), false, route.getAwaitCompletion(),
				this.memory.forSession(this.origin.apply(settings).provided()), inbox,
				new RouterSettings.Outages(Objects.requireNonNullElse(route.getOnOutage(), OnOutage.DEFAULT),
						RetryMapper.exceptions("route.outage-exceptions", route.getOutageExceptions()),
						route.getOutageTimeout(), route.getOutageTestInterval(),
						PresetKeys.of(this.properties, settings.mode()).httpOutages()),
				this.properties.getDeadLetter().getHourlyLimitPerTopic());
	}

	/**
	 * A broker that respects the Receive Maximum can make us hold this much anyway. On a
	 * small heap, a fraction of it has to be enough.
	 */
	private long maxHeldBytes(SessionSettings settings) {
		long allowed = (long) settings.receiveMaximum() * settings.maxPayloadSize();
		return Math.min(Math.max(allowed, LEAST_HELD_BYTES),
				Runtime.getRuntime().maxMemory() / 4 / this.memory.configuredSessions());
	}

	private ReconcileSettings reconcile(SessionSettings settings, boolean durable) {
		ReconcileProperties reconcile = this.properties.getReconcile();
		return new ReconcileSettings(this.origin.apply(settings).keys(), durable, reconcile.getTimeout(),
				reconcile.getMaxFiltersPerPacket(), this.properties.getRouter().getUnmatchedGrace(),
				reconcile.getOrphanUnsubscribeTimeout(), reconcile.getQosRecheckInterval(), false,
				this.properties.getSession().getBrokerType());
	}

	private PublishSettings publish() {
		PublishProperties publish = this.properties.getPublish();
		DataSize memory = publish.getBufferMemory();
		return new PublishSettings(publish.getTimeout(), publish.getBufferSize(), publish.getOnOverflow(),
				birth(this.properties.getSession().getBirth()),
				(memory != null) ? MemoryBudget.fixed(memory.toBytes())
						: this.memory.budget(InboundMemory.Purpose.PUBLISHING, PublishSettings.DEFAULT_BUFFER_MEMORY),
				publish.getRateLimit(), publish.getAckTimeout());
	}

	private static @Nullable OutboundPublish birth(BirthProperties birth) {
		String topic = birth.getTopic();
		if (topic == null) {
			if (birth.getPayload() != null || birth.isRetain()) {
				throw new InvalidSettingException("session.birth.topic",
						"is missing, so that the birth message, of which other keys are set, would not be sent",
						"Set it, or remove the other keys of session.birth.");
			}
			return null;
		}
		return new OutboundPublish(PropertyValues.topic("session.birth.topic", topic), utf8(birth.getPayload()),
				PropertyValues.qos("session.birth.qos", birth.getQos()), birth.isRetain(), true, null, null, null, null,
				UserProperties.empty());
	}

	private static byte[] utf8(@Nullable String payload) {
		return (payload != null) ? payload.getBytes(StandardCharsets.UTF_8) : new byte[0];
	}

	/**
	 * The messages wait where the dead letters are.
	 */
	private @Nullable RetryChoice retries() {
		RouteProperties route = this.properties.getRoute();
		RetryLaterProperties later = route.getRetryLater();
		RetryChoice choice = new RetryChoice(ownName(), RetryMapper.map(later), later.getMaxRecords());
		DeadLetterStorage store = ReplicaKeys.of(this.properties).deadLetterStore();
		if (store.isStore()) {
			return choice;
		}
		if (route.getOnFailure() == OnFailure.RETRY_LATER) {
			throw new InvalidSettingException("route.on-failure",
					"is 'retry-later', but dead-letter.store is '" + store.name().toLowerCase(Locale.ROOT)
							+ "', where no message can wait",
					"Set dead-letter.store to " + Remedies.stores(ReplicaKeys.of(this.properties).isReplicated())
							+ ".");
		}
		return null;
	}

	/** Distinguishes it from others that use the same database. */
	private String ownName() {
		return (this.applicationName != null) ? this.applicationName + "/" + this.session : this.session;
	}

	private OutboxChoice outbox() {
		OutboxProperties outbox = this.properties.getPublish().getOutbox();
		String name = outbox.getName();
		return new OutboxChoice(outbox.getStore(), (name != null) ? name : ownName(), outbox.getMaxRecords(),
				outbox.isDefaultDurable());
	}

	/**
	 * An instance of a durable session is identified by its client identifier, and finds
	 * its subscription again after a restart. With ephemeral sessions, several instances
	 * may share one pattern.
	 */
	private ReplyTopic replyTopic(SessionSettings settings) {
		return new ReplyTopic(this.properties.getPublish().getReplyTopic(), settings.clientId(),
				settings.mode().isDurable() ? "0" : UUID.randomUUID().toString().substring(0, 8));
	}

	private List<Demand> declared(SessionSettings settings) {
		List<Demand> demands = new ArrayList<>();
		List<SubscriptionProperties> subscriptions = this.properties.getSubscriptions();
		for (int i = 0; i < subscriptions.size(); i++) {
			SubscriptionProperties subscription = subscriptions.get(i);
			String key = "subscriptions[" + i + "]";
			if (subscription.getFilter() == null) {
				throw new InvalidSettingException(key + ".filter", "is missing", "Set a topic filter.");
			}
			TopicFilter filter = PropertyValues.filter(key + ".filter", subscription.getFilter(),
					"Set a topic filter, for example sensors/+/temperature.");
			demands.add(new Demand(this.origin.apply(settings).keys().own() + key, filter,
					PropertyValues.qos(key + ".qos", subscription.getQos()),
					this.properties.getSession().isNoLocal() && !filter.isShared(), false, RetainHandling.DEFAULT));
		}
		return demands;
	}

	private int maxPayloadSize() {
		DataSize size = this.properties.getSession().getMaxPayloadSize();
		if (size.toBytes() > Integer.MAX_VALUE) {
			throw new InvalidSettingException("session.max-payload-size", "is " + size, "Set it to less than 2GB.");
		}
		return (int) size.toBytes();
	}

	private @Nullable SslBundle bundle(MqttConnectionDetails details) {
		try {
			return details.getSslBundle();
		}
		catch (NoSuchSslBundleException ex) {
			String name = ex.getBundleName();
			throw new InvalidSettingException("ssl.bundle",
					"is '" + name + "', but there is no SSL bundle of that name",
					"Define it, under spring.ssl.bundle.pem." + name + " or spring.ssl.bundle.jks." + name
							+ ", or correct the name.");
		}
	}

	private StoreSettings stores(SessionSettings session, @Nullable String clusterId) {
		Path path = storePath();
		LedgerProperties ledger = this.properties.getLedger();
		if (!ledger.getBaseline().isEmpty() && !session.mode().isDurable()) {
			throw new InvalidSettingException("ledger.baseline",
					"is " + ledger.getBaseline() + ", but an ephemeral session leaves nothing at the broker",
					"Remove it.");
		}
		List<TopicFilter> baseline = PropertyValues.filters("ledger.baseline", ledger.getBaseline(),
				"Set the exact filter that the older installation has subscribed to, with $share/<group>/ "
						+ "if it was shared.");
		DeadLetterProperties deadLetter = this.properties.getDeadLetter();
		String topic = deadLetter.getTopic().replace("{clientId}", session.clientId());
		if (deadLetter.getStore() == DeadLetterStorage.TOPIC) {
			PropertyValues.topic("dead-letter.topic", topic);
		}
		ReplicaKeys keys = ReplicaKeys.of(this.properties);
		return new StoreSettings(path, keys.ledgerStore(), baseline, ledger.getUnknownHistory(), keys.deadLetterStore(),
				topic, deadLetter.getMaxRecords(), clusterId, PresetKeys.of(this.properties, session.mode()).onLocked(),
				deadLetter.getRetention());
	}

	private Path storePath() {
		String path = this.properties.getStore().getPath();
		if (path.isBlank()) {
			throw new InvalidSettingException("store.path", "is empty",
					"Set the directory of the embedded store, for example ./.gobridge.");
		}
		try {
			return Path.of(path).toAbsolutePath().normalize();
		}
		catch (InvalidPathException ex) {
			throw new InvalidSettingException("store.path",
					"is '" + path + "', which is not a valid path: " + ex.getReason(),
					"Set the directory of the embedded store, for example ./.gobridge.");
		}
	}

	private @Nullable String leaderRole(SessionSettings session) {
		if (session.mode() != SessionMode.EXCLUSIVE) {
			return null;
		}
		String role = this.properties.getExclusive().getRole();
		if (role.isBlank()) {
			throw new InvalidSettingException("exclusive.role", "is empty", "Remove it, or set a name.");
		}
		return role;
	}

}
