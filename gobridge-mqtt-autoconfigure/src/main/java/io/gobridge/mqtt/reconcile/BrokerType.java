package io.gobridge.mqtt.reconcile;

/**
 * The product that a session connects to, as far as it needs special treatment.
 */
public enum BrokerType {

	/** Recognizes Artemis by the limits that it announces by default over MQTT 5. */
	AUTO,

	/** Artemis, which deletes the backlog of a filter with its subscription. */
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
