package io.gobridge.mqtt.router.support;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;

/**
 * Port to the callers that wait for replies. They get their replies ahead of all routes,
 * and need no coverage.
 */
public interface ReplyIntake {

	/**
	 * Takes a reply that somebody waits for. Called for every message; must return at
	 * once.
	 * @param delivery a message
	 * @return whether it was such a reply
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	boolean take(MqttDelivery delivery);

	/**
	 * Neither a waiting caller nor a route wants a message. Called under the lock of the
	 * dispatcher: must return at once.
	 * @param delivery the message
	 * @return whether it came on a reply topic, so that nothing else needs to be done
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	boolean ignore(MqttDelivery delivery);

	/**
	 * Whether a message came on the reply topic of any session. Must return at once.
	 * @param delivery a message
	 * @return whether {@link #isWithheld} has to be asked
	 */
	default boolean isReply(MqttDelivery delivery) {
		return false;
	}

	/**
	 * Whether a reply is kept from a route whose filter matches it.
	 * @param reply the reply
	 * @param route the id of the route
	 * @return whether the route does not get it
	 */
	default boolean isWithheld(MqttDelivery reply, String route) {
		return false;
	}

}
