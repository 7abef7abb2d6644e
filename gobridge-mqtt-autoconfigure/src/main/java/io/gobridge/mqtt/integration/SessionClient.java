package io.gobridge.mqtt.integration;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.MqttSession;
import org.eclipse.paho.mqttv5.client.IMqttAsyncClient;
import org.eclipse.paho.mqttv5.client.IMqttMessageListener;
import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttActionListener;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.jspecify.annotations.Nullable;

/**
 * The session as a Paho client. The methods here are the supported ones of
 * {@link IMqttAsyncClient}, with exactly the same signatures. All others throw an
 * {@link UnsupportedOperationException} that names the method.
 * <p>
 * {@link #isConnected()} always returns true. Adapters and handlers check it before every
 * call, but the session accepts calls at any time, and publishes and subscribes as soon
 * as there is a connection. With the real state, a handler would block its callers until
 * the session is connected, and an adapter would not report that it stops. Use
 * {@link MqttSessionClientManager#isConnected()} for the real state.
 */
final class SessionClient {

	private static final Map<Method, Method> SUPPORTED = supported();

	private final MqttSession session;

	private final MqttOperations operations;

	private final ClientRoutes routes;

	private final SettlementTokens tokens;

	/**
	 * Receives all messages, whatever listener is given to a subscription, or
	 * {@code null}.
	 */
	private final @Nullable IMqttMessageListener listener;

	private final String serverUri;

	private final IMqttAsyncClient facade;

	SessionClient(MqttSession session, MqttOperations operations, ClientRoutes routes, SettlementTokens tokens,
			@Nullable IMqttMessageListener listener, String serverUri) {
		this.session = session;
		this.operations = operations;
		this.routes = routes;
		this.tokens = tokens;
		this.listener = listener;
		this.serverUri = serverUri;
		this.facade = (IMqttAsyncClient) Proxy.newProxyInstance(SessionClient.class.getClassLoader(),
				new Class<?>[] { IMqttAsyncClient.class }, this::invoke);
	}

	private static Map<Method, Method> supported() {
		Map<Method, Method> supported = new HashMap<>();
		for (Method method : IMqttAsyncClient.class.getMethods()) {
			try {
				supported.put(method,
						SessionClient.class.getDeclaredMethod(method.getName(), method.getParameterTypes()));
			}
			catch (NoSuchMethodException ex) {
				// Methods that are not declared here are not supported.
			}
		}
		return supported;
	}

	static UnsupportedOperationException unsupported(String what) {
		return new UnsupportedOperationException(what + " is not supported: the connection is that of a session of "
				+ "GoBridge MQTT, which connects, subscribes and keeps messages by itself");
	}

	private @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
			throws Throwable {
		if (method.getDeclaringClass() == Object.class) {
			return ofObject(proxy, method, arguments);
		}
		Method supported = SUPPORTED.get(method);
		if (supported == null) {
			throw unsupported(method.getName() + Arrays.stream(method.getParameterTypes())
				.map(Class::getSimpleName)
				.toList()
				.toString()
				.replace('[', '(')
				.replace(']', ')'));
		}
		try {
			return supported.invoke(this, arguments);
		}
		catch (InvocationTargetException ex) {
			throw (ex.getCause() != null) ? ex.getCause() : ex;
		}
	}

	private @Nullable Object ofObject(Object proxy, Method method, @Nullable Object @Nullable [] arguments) {
		return switch (method.getName()) {
			case "equals" -> arguments != null && proxy == arguments[0];
			case "hashCode" -> System.identityHashCode(proxy);
			default -> "client of the session '" + this.session.name() + "'";
		};
	}

	IMqttAsyncClient facade() {
		return this.facade;
	}

	ClientRoutes routes() {
		return this.routes;
	}

	boolean isConnected() {
		return true;
	}

	String getClientId() {
		return this.session.snapshot().clientId();
	}

	String getServerURI() {
		return this.serverUri;
	}

	String getCurrentServerURI() {
		return this.session.snapshot().broker();
	}

	IMqttToken connect() throws MqttException {
		throw SessionClientException.connected();
	}

	IMqttToken connect(MqttConnectionOptions options) throws MqttException {
		throw SessionClientException.connected();
	}

	IMqttToken publish(String topic, MqttMessage message) throws MqttException {
		return publish(topic, message, null, null);
	}

	IMqttToken publish(String topic, byte[] payload, int qos, boolean retained) throws MqttException {
		return publish(topic, new MqttMessage(payload, qos, retained, null), null, null);
	}

	IMqttToken publish(String topic, MqttMessage message, @Nullable Object userContext,
			@Nullable MqttActionListener callback) throws MqttException {
		PublishOptions options = PahoMessages.options(message);
		CompletableFuture<PublishResult> result = this.operations.publish(topic, message.getPayload(), options);
		if (result.isCompletedExceptionally()) {
			throw result.handle((value, failure) -> SessionClientException.of(failure)).join();
		}
		return new SessionToken(this.tokens.next(), "the publish to '" + LogText.escaped(topic) + "'", List.of(topic),
				result, userContext, callback);
	}

	IMqttToken subscribe(MqttSubscription[] subscriptions, @Nullable Object userContext,
			@Nullable MqttActionListener callback, IMqttMessageListener listener, MqttProperties properties)
			throws MqttException {
		List<MqttSubscription> wanted = List.of(subscriptions);
		List<String> topics = wanted.stream().map(MqttSubscription::getTopic).toList();
		try {
			CompletableFuture<Void> answered = this.routes.subscribe(wanted,
					(this.listener != null) ? this.listener : listener);
			return token("the subscription of " + topics, topics, answered, userContext, callback);
		}
		catch (RuntimeException ex) {
			throw SessionClientException.of(ex);
		}
	}

	IMqttToken subscribe(MqttSubscription subscription, IMqttMessageListener listener) throws MqttException {
		return subscribe(new MqttSubscription[] { subscription }, listener);
	}

	IMqttToken subscribe(MqttSubscription[] subscriptions, IMqttMessageListener listener) throws MqttException {
		return subscribe(subscriptions, null, null, listener, new MqttProperties());
	}

	IMqttToken unsubscribe(String topic) throws MqttException {
		return unsubscribe(new String[] { topic });
	}

	IMqttToken unsubscribe(String[] topics) throws MqttException {
		List<String> unwanted = List.of(topics);
		return token("the removal of " + unwanted, unwanted, this.routes.unsubscribe(unwanted), null, null);
	}

	/**
	 * Without a connection callers must not wait for the broker: the session has recorded
	 * the change, and will carry it out.
	 */
	private IMqttToken token(String what, List<String> topics, CompletableFuture<Void> answered,
			@Nullable Object userContext, @Nullable MqttActionListener callback) {
		boolean connected = this.session.snapshot().connectedAt() != null;
		return new SessionToken(this.tokens.next(), what, topics,
				connected ? answered : CompletableFuture.completedFuture(null), userContext, callback);
	}

	void messageArrivedComplete(int messageId, int qos) {
		// At QoS 0, only a message from the inbox has a token.
		if (qos > 0 || this.tokens.find(messageId) != null) {
			this.tokens.acknowledge(messageId);
		}
	}

}
