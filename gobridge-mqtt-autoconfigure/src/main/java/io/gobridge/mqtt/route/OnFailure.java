package io.gobridge.mqtt.route;

/**
 * What happens to a delivery when its handler has failed for the last time: after the
 * last retry, or at once if a retry cannot help.
 */
public enum OnFailure {

	/**
	 * The value of {@code gobridge.mqtt.route.on-failure}.
	 */
	DEFAULT,

	/**
	 * Written to the dead-letter store, then acknowledged. If the write fails, the
	 * message stays in the inbox, or without one unacknowledged.
	 */
	DEAD_LETTER,

	/**
	 * Acknowledged and counted; the message is gone.
	 */
	DROP,

	/**
	 * Delivered again by the inbox, at any QoS. Without an inbox it is left
	 * unacknowledged, so that a broker which keeps the session delivers it again on a
	 * later connection. A message at QoS 0 that did not come through the inbox is
	 * dropped, as brokers do not redeliver it.
	 */
	REDELIVER,

	/**
	 * Stored, acknowledged, and retried from the store after increasing delays; a dead
	 * letter after the last of them. Later messages on the topic do not wait for it. If a
	 * retry cannot help, it is a dead letter at once.
	 */
	RETRY_LATER

}
