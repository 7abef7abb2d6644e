package io.gobridge.mqtt.router.support;

import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ProtocolVersion;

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
	 * Whether the broker deletes a filter's queue with the subscription. This goes by the
	 * limits that Artemis announces by default over MQTT 5.
	 */
	public static boolean deletesBacklog(ConnAck broker) {
		Long size = broker.maximumPacketSize();
		return broker.topicAliasMaximum() == MAX_TOPIC_ALIAS && size != null && size == MAX_REMAINING_LENGTH;
	}

	/**
	 * Whether the broker sends its next messages only when all earlier ones are
	 * acknowledged. This goes by the limits that HiveMQ CE announces by default over MQTT
	 * 5.
	 */
	public static boolean sendsInRounds(ConnAck broker) {
		return broker.receiveMaximum() == 10 && broker.topicAliasMaximum() == 5;
	}

	/**
	 * Whether the broker may stop at this many unacknowledged messages, whatever our
	 * Receive Maximum: EMQX does at 32, and RabbitMQ at 10.
	 */
	public static boolean mayStopAt(ConnAck broker, int messages) {
		return messages == 32
				|| (messages == 10 && (rewritesDots(broker) || broker.protocol() == ProtocolVersion.MQTT_3_1_1));
	}

}
