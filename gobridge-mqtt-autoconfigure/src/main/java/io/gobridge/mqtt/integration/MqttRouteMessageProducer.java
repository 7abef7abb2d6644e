package io.gobridge.mqtt.integration;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteContext;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.topology.LocalChangeWarning;
import org.jspecify.annotations.Nullable;

import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.channel.FixedSubscriberChannel;
import org.springframework.integration.endpoint.MessageProducerSupport;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.MessagingException;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.support.GenericMessage;

/**
 * An inbound channel adapter that is a route: it sends the messages of the route to the
 * output channel.
 * <p>
 * The flow runs on a lane of the route, in the order of each topic. With
 * {@link AckMode#AUTO} a delivery is acknowledged when the send to the channel has
 * returned. With direct channels, the flow has finished by then. <b>If the flow hands
 * over to another thread, through an executor or queue channel, the delivery is
 * acknowledged at the hand-over</b>: use {@link AckMode#MANUAL} there, and settle through
 * the header {@link IntegrationMessageHeaderAccessor#ACKNOWLEDGMENT_CALLBACK} at the end
 * of the flow. An exception is a failure of the route: the delivery is retried, and then
 * {@code on-failure} applies, unless there is an error channel whose flow returns
 * normally.
 * <p>
 * The route is registered when this bean is initialized, whether or not the adapter is
 * started, so that its filters are known before the session connects. While the adapter
 * is stopped the route is paused: messages stay unacknowledged at the broker. If the bean
 * is destroyed while the session is running, for example because a flow is removed at run
 * time, the route is unregistered and its filters are unsubscribed; this does not happen
 * when the application stops. {@link #stop()} does not wait for messages that are in the
 * flow.
 * <p>
 * Observed as {@code gobridge.mqtt.receive} like every route, and not a second time by
 * Spring Integration.
 */
public class MqttRouteMessageProducer extends MessageProducerSupport {

	private final String[] topics;

	private final List<Consumer<MqttRouteDefinitionBuilder>> settings = new ArrayList<>();

	private final AtomicBoolean warned = new AtomicBoolean();

	private @Nullable MqttRouteRegistry registry;

	private @Nullable String routeId;

	private AckMode ackMode = AckMode.AUTO;

	private Class<?> payloadType = byte[].class;

	private @Nullable MessageConverter converter;

	private @Nullable String registered;

	/**
	 * Creates an adapter that finds the registry in its bean factory.
	 * @param topics topic filters or templates, see
	 * {@link io.gobridge.mqtt.route.MqttRoute#topic()}
	 */
	public MqttRouteMessageProducer(String... topics) {
		this.topics = topics.clone();
	}

	/**
	 * Creates an adapter.
	 * @param registry the registry for the route
	 * @param topics topic filters or templates
	 */
	public MqttRouteMessageProducer(MqttRouteRegistry registry, String... topics) {
		this(topics);
		this.registry = registry;
	}

	/**
	 * Sets the id of the route, by default the name of this bean. Dead letters are
	 * redriven by this id, so it should stay the same after a restart.
	 * @param routeId the id
	 */
	public void setRouteId(String routeId) {
		this.routeId = routeId;
	}

	/**
	 * Sets the session, by default the default session.
	 * @param session the name of the session
	 */
	public void setSession(String session) {
		configureRoute((route) -> route.session(session));
	}

	/**
	 * Sets the maximum quality of service, by default 1.
	 * @param qos 0, 1 or 2
	 */
	public void setQos(int qos) {
		configureRoute((route) -> route.qos(qos));
	}

	/**
	 * Makes the subscriptions shared.
	 * @param group the name of the group
	 */
	public void setGroup(String group) {
		configureRoute((route) -> route.group(group));
	}

	/**
	 * Sets how many messages may be in the flow at the same time, always at most one per
	 * topic.
	 * @param concurrency a number from 1
	 */
	public void setConcurrency(int concurrency) {
		configureRoute((route) -> route.concurrency(concurrency));
	}

	/**
	 * Sets what happens to a message when the flow has failed for good.
	 * @param onFailure the policy
	 */
	public void setOnFailure(OnFailure onFailure) {
		configureRoute((route) -> route.onFailure(onFailure));
	}

	/**
	 * Sets who settles.
	 * @param ackMode the acknowledge mode
	 */
	public void setAckMode(AckMode ackMode) {
		this.ackMode = ackMode;
	}

	/**
	 * Sets any other attribute of the route, except its handler.
	 * @param settings receives the builder when this bean is initialized
	 */
	public void configureRoute(Consumer<MqttRouteDefinitionBuilder> settings) {
		this.settings.add(settings);
	}

	/**
	 * Sets what the payload is converted to, by default {@code byte[]}. Without
	 * {@link #setMessageConverter(MessageConverter) a converter} it is converted like a
	 * parameter of a {@link io.gobridge.mqtt.route.MqttRoute} method. A failed conversion
	 * is not retried.
	 * @param payloadType the type of the payload
	 */
	public void setPayloadType(Class<?> payloadType) {
		this.payloadType = payloadType;
	}

	/**
	 * Sets the content type that is assumed for messages without one. It also becomes
	 * their header.
	 * @param contentType for example {@code application/cbor}
	 */
	public void setContentType(String contentType) {
		configureRoute((route) -> route.contentType(contentType));
	}

	/**
	 * Sets how payloads are compressed. The flow and its converter get them inflated.
	 * @param contentEncoding {@code gzip} or {@code deflate}
	 */
	public void setContentEncoding(String contentEncoding) {
		configureRoute((route) -> route.contentEncoding(contentEncoding));
	}

	/**
	 * Sets what converts the payload to the payload type.
	 * @param converter receives a message with a {@code byte[]} payload and all headers
	 */
	public void setMessageConverter(MessageConverter converter) {
		this.converter = converter;
	}

	@Override
	public String getComponentType() {
		return "mqtt:inbound-route";
	}

	/** The route is observed. */
	@Override
	public boolean isObserved() {
		return false;
	}

	@Override
	protected void onInit() {
		super.onInit();
		String id = id();
		MqttRouteDefinitionBuilder route = RouteRegistration.ofAdapter(id).topic(this.topics);
		this.settings.forEach((setting) -> setting.accept(route));
		route.description("(inbound channel adapter " + this + ")").ackMode(this.ackMode).autoStartup(false);
		MqttRouteDefinition definition = handledBy(route, id).build();
		CompletableFuture<Void> registration = LocalChangeWarning.exempt(() -> registry().register(definition));
		if (registration.isCompletedExceptionally()) {
			Futures.join(registration);
		}
		this.registered = id;
	}

	private String id() {
		String id = (this.routeId != null) ? this.routeId : getComponentName();
		if (id == null) {
			throw new IllegalStateException("The inbound channel adapter of " + List.of(this.topics)
					+ " has neither a bean name nor a route id; set one of them");
		}
		return id;
	}

	private MqttRouteRegistry registry() {
		MqttRouteRegistry registry = this.registry;
		if (registry == null) {
			registry = getBeanFactory().getBean(MqttRouteRegistry.class);
			this.registry = registry;
		}
		return registry;
	}

	private MqttRouteDefinitionBuilder handledBy(MqttRouteDefinitionBuilder route, String id) {
		MessageConverter converter = this.converter;
		if (converter != null) {
			return route.handler(byte[].class, (payload, context) -> {
				Map<String, Object> headers = headers(context, id);
				Message<byte[]> message = new GenericMessage<>(payload, headers);
				send(InboundConverter.convert(converter, this.payloadType,
						() -> converter.fromMessage(message, this.payloadType)), headers);
			});
		}
		return route.handler(this.payloadType, (payload, context) -> send(payload, headers(context, id)));
	}

	private Map<String, Object> headers(MqttRouteContext context, String id) {
		Map<String, Object> headers = DeliveryHeaders.of(context.delivery());
		String contentType = context.contentType();
		if (contentType != null) {
			headers.put(MessageHeaders.CONTENT_TYPE, contentType);
		}
		headers.put(IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK,
				new DeliveryAcknowledgment(context.acknowledgment(), id, this.ackMode == AckMode.MANUAL, this.warned));
		return headers;
	}

	private void send(Object payload, Map<String, Object> headers) throws Exception {
		DeliveryAcknowledgment callback = (DeliveryAcknowledgment) Objects
			.requireNonNull(headers.get(IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK));
		boolean thrown = true;
		try {
			sendMessage(new GenericMessage<>(payload, headers));
			thrown = false;
		}
		catch (MessagingException ex) {
			throw FlowFailures.unwrap(ex);
		}
		finally {
			callback.callEnded(thrown);
		}
	}

	@Override
	protected void doStart() {
		requireDeduplicableFlow();
		if (this.ackMode == AckMode.MANUAL) {
			FlowErrorInterceptor.ROUTES.install(getBeanFactory());
		}
		if (this.registered != null) {
			registry().resume(this.registered);
		}
	}

	/**
	 * The engine commits when the send returns, so the flow must have finished by then.
	 */
	private void requireDeduplicableFlow() {
		RouteRegistration route = (this.registered != null && registry() instanceof DefaultMqttRouteRegistry own)
				? own.find(this.registered) : null;
		if (route == null || route.transactionalHandler() == null) {
			return;
		}
		String problem = null;
		boolean keyed = route.deduplicates();
		if (keyed && this.routeId == null) {
			problem = "has no explicit id, which is part of every key. Set its route id";
		}
		else if (getErrorChannel() != null) {
			problem = "has an error channel, which would let a failed flow commit. Remove it";
		}
		else if (!(getOutputChannel() instanceof DirectChannel
				|| getOutputChannel() instanceof FixedSubscriberChannel)) {
			problem = "sends to a channel that may hand over to another thread, outside the transaction. Use a DirectChannel";
		}
		if (problem != null) {
			throw new IllegalStateException("MQTT route '" + route.id()
					+ (keyed ? "' de-duplicates" : "' shares transactions") + ", but its inbound channel adapter "
					+ problem + ", or remove " + (keyed ? "deduplicateBy" : "transactionSize"));
		}
	}

	@Override
	protected void doStop() {
		if (this.registered != null) {
			registry().pause(this.registered);
		}
	}

	@Override
	public void destroy() {
		super.destroy();
		String id = this.registered;
		if (id != null) {
			LocalChangeWarning.exempt(() -> registry().unregister(id));
			this.registered = null;
		}
	}

}
