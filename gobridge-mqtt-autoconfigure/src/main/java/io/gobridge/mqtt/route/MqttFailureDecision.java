package io.gobridge.mqtt.route;

/**
 * The decision of an {@link MqttFailureHandler} about a message.
 */
public enum MqttFailureDecision {

	/** The settings of the route apply, as if there were no failure handler. */
	DEFAULT,

	/**
	 * Retried in place, after the next interval of {@code retry}. Once
	 * {@code max-retries} is used up, {@code on-failure} applies instead.
	 */
	RETRY,

	/** Retried later, from the store. */
	RETRY_LATER,

	/** Written to the dead-letter store, then acknowledged. */
	DEAD_LETTER,

	/** Acknowledged and dropped. */
	DROP,

	/**
	 * Delivered again by the inbox, or without one by the broker on a later connection.
	 */
	REDELIVER,

	/**
	 * Acknowledged and counted as a duplicate, not as a failure or a loss. For a copy of
	 * a handled message that the route cannot recognize, since its payload differs.
	 *
	 * @see MqttDeduplicationException#isKeyReused()
	 */
	DUPLICATE

}
