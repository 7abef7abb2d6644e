package io.gobridge.mqtt.router;

import io.gobridge.mqtt.message.MqttDelivery;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;

/**
 * What is known about one attempt of a handler. Continues the trace that the publisher
 * began: its headers are read from the user properties.
 */
public final class MqttReceiveContext extends ReceiverContext<MqttDelivery> {

	private final String route;

	private final MqttDelivery delivery;

	private final int attempt;

	private final boolean redriven;

	MqttReceiveContext(HandlerAttempt attempt) {
		super((carrier, key) -> carrier.userProperties().first(key), Kind.CONSUMER);
		this.route = attempt.routeId();
		this.delivery = attempt.delivery();
		this.attempt = attempt.attempts() + 1;
		this.redriven = attempt.isRedriven();
		setCarrier(this.delivery);
		setRemoteServiceName("mqtt");
	}

	/**
	 * The id of the route.
	 * @return the id
	 */
	public String route() {
		return this.route;
	}

	/**
	 * The delivery that is handled.
	 * @return the delivery
	 */
	public MqttDelivery delivery() {
		return this.delivery;
	}

	/**
	 * Which attempt this is since the delivery came.
	 * @return 1 for the first
	 */
	public int attempt() {
		return this.attempt;
	}

	/**
	 * Whether the delivery is a dead letter that is being handled again.
	 * @return whether it is redriven
	 */
	public boolean isRedriven() {
		return this.redriven;
	}

}
