package io.gobridge.mqtt.autoconfigure.properties;

/**
 * A named set of defaults. Once released, a preset never changes.
 *
 * @see PresetKeys
 */
public enum Preset {

	/** No inbox: messages wait at the broker. The default of an ephemeral session. */
	NONE,

	/**
	 * Keeps received messages in an inbox on disk, where they outlast failing handlers,
	 * outages and deployments. QoS 0 messages can still be lost, as during a disconnect,
	 * and so can messages that overflow the broker's queue. The default of a durable
	 * session.
	 */
	RESILIENT,

	/**
	 * Like {@link #RESILIENT}, but with the inbox in a database. It is meant for
	 * identical replicas that have no disk and may vanish at any time.
	 */
	REPLICATED

}
