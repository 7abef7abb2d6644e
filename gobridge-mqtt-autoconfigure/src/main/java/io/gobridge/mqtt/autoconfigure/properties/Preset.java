package io.gobridge.mqtt.autoconfigure.properties;

/**
 * A named set of defaults. Once released, a preset never changes.
 *
 * @see PresetKeys
 */
public enum Preset {

	/** The default of each single key. */
	NONE,

	/** Loses nothing to QoS 0 devices, bad devices, outages and deployments. */
	RESILIENT,

	/** The same for identical replicas without a disk, any of which may vanish. */
	REPLICATED

}
