package io.gobridge.mqtt.reconcile;

/**
 * The broker product that a session connects to. Only products that need special
 * treatment have their own constant.
 */
public enum BrokerType {

	/** Recognizes Artemis by the limits that it announces by default over MQTT 5. */
	AUTO,

	/**
	 * Artemis, which deletes a filter's queued messages when the filter is unsubscribed.
	 */
	ARTEMIS,

	/** Any broker but Artemis. */
	OTHER,

	/**
	 * Mosquitto, whose packet identifiers show how many messages it has dropped. The
	 * drops are reported as the loss {@code broker-dropped}. No other session inherits
	 * this value, since the reports would be false on another broker.
	 */
	MOSQUITTO

}
