package io.gobridge.mqtt.autoconfigure.properties;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.session.SessionMode;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.NestedConfigurationProperty;

/**
 * One connection: the keys directly under {@code gobridge.mqtt} and those under
 * {@code gobridge.mqtt.sessions.<name>} are the same.
 */
public class ConnectionProperties {

	/**
	 * Addresses of the broker, with the scheme mqtt, mqtts, ws or wss (or tcp, ssl, tls).
	 * More than one only with a cluster-id or in the mode 'ephemeral'.
	 */
	private @Nullable List<String> url;

	/**
	 * A set of defaults; any property that you set wins. 'resilient' stands for
	 * inbox.enabled=true, inbox.min-qos=0, route.isolate-failures=true,
	 * route.http-outages=true and store.on-locked=wait. 'replicated' adds
	 * inbox.store=jdbc, ledger.store=jdbc, dead-letter.store=jdbc,
	 * session.receive-maximum=60000, publish.own-connection=true and
	 * route.transaction-idle-timeout=30s. With 'none', there is no inbox. That is the
	 * default of an ephemeral session.
	 */
	private Preset preset = Preset.RESILIENT;

	private boolean presetIsSet;

	/**
	 * Declares that all addresses share their sessions, so that a durable session may
	 * list several. A name of your choice, by which the ledger knows the broker.
	 */
	private @Nullable String clusterId;

	/**
	 * Client identifier, by which the broker recognises a durable session. Replicas and
	 * standbys of one service share it. Every other client needs its own.
	 */
	private @Nullable String clientId;

	/**
	 * What to append to the client identifier.
	 */
	private ClientIdSuffix clientIdSuffix = ClientIdSuffix.NONE;

	/**
	 * Confirms that the host name survives restarts, as in a StatefulSet, so that a
	 * durable session may use it in its client identifier.
	 */
	private boolean assertStableIdentity;

	/**
	 * User name to connect with.
	 */
	private @Nullable String username;

	/**
	 * Password to connect with.
	 */
	private @Nullable String password;

	/**
	 * Whether to send credentials without TLS to a host other than the loopback.
	 */
	private boolean allowPlaintextCredentials;

	/**
	 * Whether the session connects when the application starts.
	 */
	private boolean autoStartup = true;

	/**
	 * Topic filters to subscribe to without a handler.
	 */
	private final List<SubscriptionProperties> subscriptions = new ArrayList<>();

	@NestedConfigurationProperty
	private final SslProperties ssl = new SslProperties();

	@NestedConfigurationProperty
	private final ProxyProperties proxy = new ProxyProperties();

	@NestedConfigurationProperty
	private final SessionProperties session = new SessionProperties();

	@NestedConfigurationProperty
	private final ExclusiveProperties exclusive = new ExclusiveProperties();

	@NestedConfigurationProperty
	private final ReconnectProperties reconnect = new ReconnectProperties();

	@NestedConfigurationProperty
	private final RouterProperties router = new RouterProperties();

	@NestedConfigurationProperty
	private final ReconcileProperties reconcile = new ReconcileProperties();

	@NestedConfigurationProperty
	private final StoreProperties store = new StoreProperties();

	@NestedConfigurationProperty
	private final InboxProperties inbox = new InboxProperties();

	@NestedConfigurationProperty
	private final LedgerProperties ledger = new LedgerProperties();

	@NestedConfigurationProperty
	private final DeadLetterProperties deadLetter = new DeadLetterProperties();

	@NestedConfigurationProperty
	private final JdbcProperties jdbc = new JdbcProperties();

	@NestedConfigurationProperty
	private final RouteProperties route = new RouteProperties();

	@NestedConfigurationProperty
	private final PublishProperties publish = new PublishProperties();

	@NestedConfigurationProperty
	private final IntegrationProperties integration = new IntegrationProperties();

	@NestedConfigurationProperty
	private final ShutdownProperties shutdown = new ShutdownProperties();

	public @Nullable List<String> getUrl() {
		return this.url;
	}

	public void setUrl(@Nullable List<String> url) {
		this.url = url;
	}

	public Preset getPreset() {
		return presetFor(this.session.getMode());
	}

	Preset presetFor(SessionMode mode) {
		return (this.presetIsSet || mode.isDurable()) ? this.preset : Preset.NONE;
	}

	public void setPreset(Preset preset) {
		this.preset = preset;
		this.presetIsSet = true;
	}

	boolean presetIsSet() {
		return this.presetIsSet;
	}

	public @Nullable String getClusterId() {
		return this.clusterId;
	}

	public void setClusterId(@Nullable String clusterId) {
		this.clusterId = clusterId;
	}

	public @Nullable String getClientId() {
		return this.clientId;
	}

	public void setClientId(@Nullable String clientId) {
		this.clientId = clientId;
	}

	public ClientIdSuffix getClientIdSuffix() {
		return this.clientIdSuffix;
	}

	public void setClientIdSuffix(ClientIdSuffix clientIdSuffix) {
		this.clientIdSuffix = clientIdSuffix;
	}

	public boolean isAssertStableIdentity() {
		return this.assertStableIdentity;
	}

	public void setAssertStableIdentity(boolean assertStableIdentity) {
		this.assertStableIdentity = assertStableIdentity;
	}

	public @Nullable String getUsername() {
		return this.username;
	}

	public void setUsername(@Nullable String username) {
		this.username = username;
	}

	public @Nullable String getPassword() {
		return this.password;
	}

	public void setPassword(@Nullable String password) {
		this.password = password;
	}

	public boolean isAllowPlaintextCredentials() {
		return this.allowPlaintextCredentials;
	}

	public void setAllowPlaintextCredentials(boolean allowPlaintextCredentials) {
		this.allowPlaintextCredentials = allowPlaintextCredentials;
	}

	public boolean isAutoStartup() {
		return this.autoStartup;
	}

	public void setAutoStartup(boolean autoStartup) {
		this.autoStartup = autoStartup;
	}

	public List<SubscriptionProperties> getSubscriptions() {
		return this.subscriptions;
	}

	public SslProperties getSsl() {
		return this.ssl;
	}

	public ProxyProperties getProxy() {
		return this.proxy;
	}

	public SessionProperties getSession() {
		return this.session;
	}

	public ExclusiveProperties getExclusive() {
		return this.exclusive;
	}

	public ReconnectProperties getReconnect() {
		return this.reconnect;
	}

	public RouterProperties getRouter() {
		return this.router;
	}

	public ReconcileProperties getReconcile() {
		return this.reconcile;
	}

	public StoreProperties getStore() {
		return this.store;
	}

	public InboxProperties getInbox() {
		return this.inbox;
	}

	public LedgerProperties getLedger() {
		return this.ledger;
	}

	public DeadLetterProperties getDeadLetter() {
		return this.deadLetter;
	}

	public JdbcProperties getJdbc() {
		return this.jdbc;
	}

	public RouteProperties getRoute() {
		return this.route;
	}

	public PublishProperties getPublish() {
		return this.publish;
	}

	public IntegrationProperties getIntegration() {
		return this.integration;
	}

	public ShutdownProperties getShutdown() {
		return this.shutdown;
	}

}
