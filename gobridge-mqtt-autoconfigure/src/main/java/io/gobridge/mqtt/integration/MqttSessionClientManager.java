package io.gobridge.mqtt.integration;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.SourcedAcknowledgment;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.event.MqttSessionConnectedEvent;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.micrometer.observation.ObservationRegistry;
import org.eclipse.paho.mqttv5.client.IMqttAsyncClient;
import org.eclipse.paho.mqttv5.client.IMqttMessageListener;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationListener;
import org.springframework.integration.mqtt.core.ClientManager;
import org.springframework.integration.mqtt.event.MqttConnectionFailedEvent;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.integration.mqtt.support.MqttHeaders;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.MessagingException;

/**
 * A session as the {@code ClientManager} of Spring Integration's adapters and handlers
 * for MQTT 5: existing code for them stays as it is, and gets the connection, the
 * durability and the settlement of the session. Thread-safe.
 * <p>
 * An adapter becomes a route with the name of its bean. Its messages arrive on a lane of
 * the route. Without {@link #setManualAcks(boolean) manual acknowledgement} they are
 * acknowledged when the adapter has sent them to its channel, and an exception is a
 * failure of the route. With it, the adapter's acknowledgment settles them at any time;
 * once the connection has ended it is stale, and the broker delivers the message again.
 * While an adapter is stopped, or has not been started, its route is paused: nothing is
 * unsubscribed, and messages stay at the broker. Removing a topic from an adapter, or
 * destroying an adapter while the session is running, removes the subscription.
 * <p>
 * Each outage is published once as an {@link MqttConnectionFailedEvent} with this manager
 * as its source: when a connection is lost, or when the session has closed it and then
 * fails to connect to any address.
 * <p>
 * The client is available at any time. It does not affect the connection, which the
 * session opens and closes, so this lifecycle has nothing to start or stop. Unsupported
 * methods throw an {@link UnsupportedOperationException} that names them.
 */
@SuppressWarnings("removal")
public final class MqttSessionClientManager implements ClientManager<IMqttAsyncClient, MqttConnectionOptions>,
		ApplicationListener<MqttSessionConnectedEvent>, BeanFactoryAware, ApplicationContextAware {

	private static final Logger logger = LoggerFactory.getLogger(MqttSessionClientManager.class);

	private final MqttSession session;

	private final SessionSettings settings;

	private final MqttOperations operations;

	private final MqttRouteRegistry registry;

	private final SettlementTokens tokens = new SettlementTokens();

	private final FlowErrorInterceptor errors = new FlowErrorInterceptor(this::callbackOf);

	private final List<ConnectCallback> callbacks = new CopyOnWriteArrayList<>();

	private final Map<Mqttv5PahoMessageDrivenChannelAdapter, SessionClient> adapters = new ConcurrentHashMap<>();

	private final Map<SessionClient, Thread> starters = new ConcurrentHashMap<>();

	private final Map<DefaultMessageHandler<?>, SessionClient> started = new ConcurrentHashMap<>();

	private String beanName = "mqttClientManager";

	private @Nullable BeanFactory beanFactory;

	private boolean manualAcks;

	private boolean observed;

	/** The client of everything except adapters. */
	private final SessionClient shared;

	private volatile boolean running;

	/**
	 * Creates the client manager of a session.
	 * @param session the session
	 * @param settings the settings of the session
	 * @param operations publishes over the session
	 * @param registry the registry for the routes of adapters
	 */
	public MqttSessionClientManager(MqttSession session, SessionSettings settings, MqttOperations operations,
			MqttRouteRegistry registry) {
		this.session = session;
		this.settings = settings;
		this.operations = operations;
		this.registry = registry;
		this.shared = client("mqttClientManager." + session.name(), null);
	}

	/**
	 * Sets who acknowledges. Call this before any adapter is created.
	 * @param manualAcks whether the flow acknowledges messages itself; otherwise they are
	 * acknowledged when it has returned
	 */
	public void setManualAcks(boolean manualAcks) {
		this.manualAcks = manualAcks;
	}

	/**
	 * Sets whether routes are observed. If they are, Spring Integration does not observe
	 * its adapters as well, and the trace headers of a message are removed from its user
	 * properties, since the trace would otherwise be continued twice.
	 * @param observed whether routes are observed
	 */
	public void setObserved(boolean observed) {
		this.observed = observed;
	}

	/**
	 * Returns the client: that of the adapter being started, or else the shared one.
	 * @return the client, available even before the session is started
	 */
	@Override
	public IMqttAsyncClient getClient() {
		SessionClient adapter = starting();
		return ((adapter != null) ? adapter : this.shared).facade();
	}

	/**
	 * A starting adapter asks for the client, then adds its handler, and only then is
	 * running. If several start at the same time, each is recognized by its thread from
	 * its first call on.
	 */
	private @Nullable SessionClient starting() {
		SessionClient found = null;
		for (Map.Entry<Mqttv5PahoMessageDrivenChannelAdapter, SessionClient> each : this.adapters.entrySet()) {
			SessionClient client = each.getValue();
			if (!each.getKey().isActive() || each.getKey().isRunning()) {
				this.starters.remove(client);
				continue;
			}
			Thread starter = this.starters.get(client);
			if (starter == Thread.currentThread()) {
				return client;
			}
			if (starter == null) {
				if (found != null) {
					throw new IllegalStateException("Several adapters of the client manager '" + this.beanName
							+ "' started at the same moment and cannot be told apart; start them one after the "
							+ "other");
				}
				found = client;
			}
		}
		if (found != null) {
			this.starters.put(found, Thread.currentThread());
		}
		return found;
	}

	private SessionClient client(String name, @Nullable IMqttMessageListener listener) {
		ClientRoutes routes = new ClientRoutes(this.registry, this.session.name(), name, listener != null,
				() -> this.manualAcks ? AckMode.MANUAL : AckMode.AUTO, this::received);
		return new SessionClient(this.session, this.operations, routes, this.tokens, listener, getUrl());
	}

	private void received(IMqttMessageListener listener, MqttDelivery delivery, Acknowledgment acknowledgment)
			throws Exception {
		boolean hasCopy = (acknowledgment instanceof SourcedAcknowledgment sourced) ? !sourced.isAtMostOnce()
				: delivery.qos() > 0;
		DeliveryAcknowledgment owed = (this.manualAcks && hasCopy)
				? new DeliveryAcknowledgment(acknowledgment, this.beanName, true, new AtomicBoolean()) : null;
		int token = (owed != null) ? this.tokens.issue(owed) : this.tokens.next();
		boolean thrown = true;
		try {
			listener.messageArrived(delivery.topic(),
					PahoMessages.of(delivery, token, this.observed ? DeliveryHeaders.TRACE : Collections.emptySet()));
			thrown = false;
		}
		catch (Exception ex) {
			this.tokens.take(token);
			throw (ex instanceof MessagingException messaging) ? FlowFailures.unwrap(messaging) : ex;
		}
		finally {
			if (owed != null) {
				owed.callEnded(thrown);
			}
		}
		if (this.manualAcks && owed == null) {
			acknowledgment.acknowledge();
		}
	}

	private @Nullable DeliveryAcknowledgment callbackOf(MessageHeaders headers) {
		return (headers.get(MqttHeaders.ID) instanceof Integer token) ? this.tokens.find(token) : null;
	}

	@Override
	public void addCallback(ConnectCallback callback) {
		this.callbacks.add(callback);
		if (callback instanceof Mqttv5PahoMessageDrivenChannelAdapter adapter) {
			String name = adapter.getBeanName();
			SessionClient client = client(
					(name != null) ? name : this.beanName + "-adapter" + this.callbacks.indexOf(callback),
					adapter::messageArrived);
			this.adapters.put(adapter, client);
			if (!adapter.isAutoStartup()) {
				// Its subscriptions from an earlier run must not be taken for leftovers.
				client.routes().pause();
				client.routes().subscribe(subscriptions(adapter), adapter::messageArrived);
			}
		}
	}

	private static List<MqttSubscription> subscriptions(Mqttv5PahoMessageDrivenChannelAdapter adapter) {
		// The adapter has no getter for the options that it was given.
		DirectFieldAccessor fields = new DirectFieldAccessor(adapter);
		if (fields.isReadableProperty("subscriptions")
				&& fields.getPropertyValue("subscriptions") instanceof List<?> given) {
			return given.stream().map(MqttSubscription.class::cast).toList();
		}
		String[] topics = adapter.getTopic();
		int[] qos = adapter.getQos();
		MqttSubscription[] subscriptions = new MqttSubscription[topics.length];
		for (int i = 0; i < topics.length; i++) {
			subscriptions[i] = new MqttSubscription(topics[i], qos[i]);
		}
		return List.of(subscriptions);
	}

	@Override
	public boolean removeCallback(ConnectCallback callback) {
		SessionClient client = (callback instanceof Mqttv5PahoMessageDrivenChannelAdapter adapter)
				? this.adapters.remove(adapter) : null;
		if (client != null) {
			client.routes().close();
		}
		return this.callbacks.remove(callback);
	}

	/**
	 * An adapter is starting. Its listener receives all its messages, so the handler gets
	 * none. Messages without a subscription wait at the broker.
	 * @param handler the handler of an adapter
	 * @throws UnsupportedOperationException if it does not belong to an adapter that is
	 * being started
	 */
	@Override
	public <M> void addDefaultMessageHandler(DefaultMessageHandler<M> handler) {
		SessionClient client = starting();
		if (client == null) {
			throw SessionClient.unsupported("A default message handler that does not belong to an adapter");
		}
		this.adapters.forEach((adapter, each) -> {
			if (each == client) {
				prepare(adapter, client);
			}
		});
		this.started.put(handler, client);
		client.routes().resume();
	}

	private void prepare(Mqttv5PahoMessageDrivenChannelAdapter adapter, SessionClient client) {
		InboundConverter.install(adapter);
		if (this.observed) {
			adapter.registerObservationRegistry(ObservationRegistry.NOOP);
		}
		try {
			// The adapter itself asks only after CONNACK, when publishes may have left.
			client.routes().subscribe(subscriptions(adapter), adapter::messageArrived);
		}
		catch (RuntimeException ex) {
			logger.debug("{} cannot subscribe, and will report that once connected", adapter, ex);
		}
	}

	@Override
	public <M> boolean removeDefaultMessageHandler(DefaultMessageHandler<M> handler) {
		SessionClient client = this.started.remove(handler);
		if (client != null) {
			client.routes().pause();
		}
		return client != null;
	}

	@Override
	public void onApplicationEvent(MqttSessionConnectedEvent event) {
		if (!event.session().equals(this.session.name())) {
			return;
		}
		this.tokens.connected();
		for (ConnectCallback callback : this.callbacks) {
			try {
				callback.connectComplete(event.epoch() > 1);
			}
			catch (RuntimeException ex) {
				logger.error(
						"Session '{}': {} failed when notified of a connection. The others are notified all the same",
						this.session.name(), callback, ex);
			}
		}
	}

	@Override
	public boolean isConnected() {
		return this.session.snapshot().connectedAt() != null;
	}

	@Override
	public boolean isManualAcks() {
		return this.manualAcks;
	}

	@Override
	public String getUrl() {
		return this.settings.addresses().get(0);
	}

	@Override
	public String getClientId() {
		return this.settings.clientId();
	}

	/**
	 * Returns the options of the session without the credentials. Clean Start is never
	 * set: an adapter that saw it would unsubscribe whenever it is stopped.
	 * @return new options
	 */
	@Override
	public MqttConnectionOptions getConnectionInfo() {
		MqttConnectionOptions options = new MqttConnectionOptions();
		options.setServerURIs(
				this.settings.addresses().stream().map(MqttSessionClientManager::pahoUri).toArray(String[]::new));
		options.setCleanStart(false);
		options.setAutomaticReconnect(true);
		options.setSessionExpiryInterval(this.settings.expirySeconds());
		options.setKeepAliveInterval((int) this.settings.keepAlive().toSeconds());
		options.setConnectionTimeout((int) Math.max(1, this.settings.connectTimeout().toSeconds()));
		options.setReceiveMaximum(this.settings.receiveMaximum());

		return options;
	}

	/** Translates to the scheme names that Paho knows. */
	private static String pahoUri(String address) {
		BrokerAddress parsed = BrokerAddress.parse(address);
		String scheme = parsed.webSocket() ? (parsed.tls() ? "wss" : "ws") : (parsed.tls() ? "ssl" : "tcp");
		String host = (parsed.host().indexOf(':') >= 0) ? "[" + parsed.host() + "]" : parsed.host();
		return scheme + "://" + host + ":" + parsed.port() + parsed.target();
	}

	@Override
	public void setBeanName(String name) {
		this.beanName = name;
	}

	@Override
	public String getBeanName() {
		return this.beanName;
	}

	@Override
	public void setBeanFactory(BeanFactory beanFactory) {
		this.beanFactory = beanFactory;
	}

	@Override
	public void setApplicationContext(ApplicationContext context) {
		if (this.session instanceof ManagedSession managed) {
			managed.onOutage((reason) -> context
				.publishEvent(new MqttConnectionFailedEvent(this, SessionClientException.lost(reason))));
		}
	}

	@Override
	public void start() {
		if (this.manualAcks && this.beanFactory != null) {
			this.errors.install(this.beanFactory);
		}
		this.running = true;
	}

	@Override
	public void stop() {
		this.running = false;
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	/**
	 * The same phase as Spring Integration's own manager: before everything that uses the
	 * client.
	 */
	@Override
	public int getPhase() {
		return 0;
	}

	@Override
	public String toString() {
		return "client manager of the session '" + this.session.name() + "'";
	}

}
