package io.gobridge.mqtt.router.support;

import io.gobridge.mqtt.session.ConnAck;

/**
 * Recognizes brokers whose deviations from MQTT cannot be seen in the messages that they
 * deliver.
 */
public final class BrokerQuirks {

	private static final int MAX_TOPIC_ALIAS = 65_535;

	private static final long EMQX_PACKET_SIZE = 1_048_576;

	private static final int EMQX_WINDOW = 32;

	/** The Receive Maximum that applies if the CONNACK has none. */
	private static final int UNANNOUNCED = 65_535;

	private static final int MOSQUITTO_TOPIC_ALIASES = 10;

	private BrokerQuirks() {
	}

	/**
	 * Whether the broker treats a dot in a topic as a slash. A CONNACK names no product,
	 * so RabbitMQ, which does this, is recognized by the capabilities that it announces
	 * over MQTT 5.
	 */
	public static boolean rewritesDots(ConnAck broker) {
		return broker.maximumQos() == 1 && broker.subscriptionIdentifiersAvailable()
				&& !broker.sharedSubscriptionAvailable();
	}

	/**
	 * Whether the broker may be Artemis, which by default allows all topic aliases and
	 * announces no Receive Maximum. Its packet size differs between versions. Taking
	 * another broker for Artemis only delays the removal of a filter.
	 */
	public static boolean looksLikeArtemis(ConnAck broker) {
		return broker.topicAliasMaximum() == MAX_TOPIC_ALIAS && broker.receiveMaximum() == UNANNOUNCED;
	}

	/**
	 * Whether the broker announces the limits that EMQX has by default over MQTT 5.
	 * @param asked our Receive Maximum
	 */
	public static boolean hasEmqxDefaults(ConnAck broker, int asked) {
		return looksLikeEmqx(broker) && likelyWindow(broker, asked) == Math.min(asked, EMQX_WINDOW);
	}

	/**
	 * How many unacknowledged messages the broker sends at most. This is a guess, so use
	 * it only in logs and reports. EMQX applies the Receive Maximum of its CONNACK also
	 * to the messages that it sends.
	 * @param asked our Receive Maximum
	 */
	public static int likelyWindow(ConnAck broker, int asked) {
		return looksLikeEmqx(broker) ? Math.min(asked, broker.receiveMaximum()) : asked;
	}

	/**
	 * Whether the broker announces the limits that Mosquitto has by default over MQTT 5.
	 * Its Receive Maximum is ignored, since many installations change that.
	 */
	public static boolean looksLikeMosquitto(ConnAck broker) {
		return broker.topicAliasMaximum() == MOSQUITTO_TOPIC_ALIASES && broker.maximumQos() == 2;
	}

	/** Before version 5.6, EMQX announces the same limits as Artemis 2.58. */
	private static boolean looksLikeEmqx(ConnAck broker) {
		Long size = broker.maximumPacketSize();
		return broker.topicAliasMaximum() == MAX_TOPIC_ALIAS && size != null && size == EMQX_PACKET_SIZE
				&& !looksLikeArtemis(broker);
	}

}
