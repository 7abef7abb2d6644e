package io.gobridge.mqtt.router.support;

import io.gobridge.mqtt.session.ConnAck;

/**
 * Recognizes brokers that deviate from MQTT in ways that no message reveals.
 */
public final class BrokerQuirks {

	private static final int MAX_TOPIC_ALIAS = 65_535;

	private static final long MAX_REMAINING_LENGTH = 268_435_455;

	private BrokerQuirks() {
	}

	/**
	 * Whether the broker treats a dot in a topic as a slash. A CONNACK names no product,
	 * so this goes by the capabilities that RabbitMQ announces over MQTT 5.
	 */
	public static boolean rewritesDots(ConnAck broker) {
		return broker.maximumQos() == 1 && broker.subscriptionIdentifiersAvailable()
				&& !broker.sharedSubscriptionAvailable();
	}

	/**
	 * Whether the broker announces the limits that Artemis has by default over MQTT 5.
	 */
	public static boolean looksLikeArtemis(ConnAck broker) {
		Long size = broker.maximumPacketSize();
		return broker.topicAliasMaximum() == MAX_TOPIC_ALIAS && size != null && size == MAX_REMAINING_LENGTH;
	}

}
