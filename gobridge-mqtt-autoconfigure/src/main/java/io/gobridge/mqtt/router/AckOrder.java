package io.gobridge.mqtt.router;

/**
 * The order in which acknowledgements are sent.
 */
public enum AckOrder {

	/** In the order of receipt, per QoS (MQTT 5, section 4.6). */
	RECEIVED,

	/** As soon as each packet is settled. */
	SETTLED

}
