package io.gobridge.mqtt.integration;

import java.util.function.Consumer;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;

import org.springframework.integration.dsl.MessageProducerSpec;
import org.springframework.messaging.converter.MessageConverter;

/**
 * The DSL of an {@link MqttRouteMessageProducer}.
 */
public final class MqttInboundRouteSpec extends MessageProducerSpec<MqttInboundRouteSpec, MqttRouteMessageProducer> {

	MqttInboundRouteSpec(MqttRouteMessageProducer producer) {
		super(producer);
	}

	/**
	 * Sets the id of the route, by default the id of the component.
	 * @param routeId the id
	 * @return this
	 */
	public MqttInboundRouteSpec routeId(String routeId) {
		this.target.setRouteId(routeId);
		return this;
	}

	/**
	 * Sets the session, by default the default session.
	 * @param session the name of the session
	 * @return this
	 */
	public MqttInboundRouteSpec session(String session) {
		this.target.setSession(session);
		return this;
	}

	/**
	 * Sets the maximum quality of service, by default 1.
	 * @param qos 0, 1 or 2
	 * @return this
	 */
	public MqttInboundRouteSpec qos(int qos) {
		this.target.setQos(qos);
		return this;
	}

	/**
	 * Makes the subscriptions shared.
	 * @param group the name of the group
	 * @return this
	 */
	public MqttInboundRouteSpec group(String group) {
		this.target.setGroup(group);
		return this;
	}

	/**
	 * Sets how many messages may be in the flow at the same time.
	 * @param concurrency a number from 1
	 * @return this
	 */
	public MqttInboundRouteSpec concurrency(int concurrency) {
		this.target.setConcurrency(concurrency);
		return this;
	}

	/**
	 * Sets who settles.
	 * @param ackMode the acknowledge mode
	 * @return this
	 */
	public MqttInboundRouteSpec ackMode(AckMode ackMode) {
		this.target.setAckMode(ackMode);
		return this;
	}

	/**
	 * Sets what happens to a message when the flow has failed for good.
	 * @param onFailure the policy
	 * @return this
	 */
	public MqttInboundRouteSpec onFailure(OnFailure onFailure) {
		this.target.setOnFailure(onFailure);
		return this;
	}

	/**
	 * Sets any other attribute of the route, except its handler.
	 * @param settings receives the builder of the route
	 * @return this
	 */
	public MqttInboundRouteSpec route(Consumer<MqttRouteDefinitionBuilder> settings) {
		this.target.configureRoute(settings);
		return this;
	}

	/**
	 * Sets what the payload is converted to, by default {@code byte[]}.
	 * @param payloadType the type of the payload
	 * @return this
	 * @see MqttRouteMessageProducer#setPayloadType(Class)
	 */
	public MqttInboundRouteSpec payloadType(Class<?> payloadType) {
		this.target.setPayloadType(payloadType);
		return this;
	}

	/**
	 * Sets the content type that is assumed for messages without one.
	 * @param contentType for example {@code application/cbor}
	 * @return this
	 * @see MqttRouteMessageProducer#setContentType(String)
	 */
	public MqttInboundRouteSpec contentType(String contentType) {
		this.target.setContentType(contentType);
		return this;
	}

	/**
	 * Sets how payloads are compressed.
	 * @param contentEncoding {@code gzip} or {@code deflate}
	 * @return this
	 * @see MqttRouteMessageProducer#setContentEncoding(String)
	 */
	public MqttInboundRouteSpec contentEncoding(String contentEncoding) {
		this.target.setContentEncoding(contentEncoding);
		return this;
	}

	/**
	 * Sets what converts the payload.
	 * @param converter the converter
	 * @return this
	 * @see MqttRouteMessageProducer#setMessageConverter(MessageConverter)
	 */
	public MqttInboundRouteSpec messageConverter(MessageConverter converter) {
		this.target.setMessageConverter(converter);
		return this;
	}

}
