package io.gobridge.mqtt.engine.election;

/**
 * Whether and how the second connection, which is only for publishing, may connect. A
 * {@link ClientIdProbe} first checks that the second connection's Clean Start cannot
 * discard the durable session.
 */
enum DialMode {

	/**
	 * Do not connect: the second connection is disabled, or the broker was found not to
	 * allow it and no new check is due.
	 */
	CLOSED,

	/** Do not connect yet, and ask again later. */
	WAIT,

	/**
	 * Try to insert the session's first {@code BrokerRow} into the database before
	 * probing. The replica that succeeds probes first, so that the replicas' probes do
	 * not disturb each other.
	 */
	CLAIM_FIRST_PROBE,

	/**
	 * Only run the probe, to learn whether the broker accepts this instance. Do not open
	 * the second connection.
	 */
	PROBE_ONLY,

	/**
	 * Connect while the probe is still connected, so that the Clean Start can discard
	 * only the probe's session. This is needed when the durable session may not exist
	 * yet, since a probe that finds no session then proves nothing.
	 */
	BESIDE_PROBE,

	/**
	 * Connect after the probe has disconnected. The durable session is connected, so a
	 * probe that finds no session proves that the broker tells client identifiers apart.
	 */
	BESIDE_SESSION;

	boolean probes() {
		return this == PROBE_ONLY || this == BESIDE_PROBE || this == BESIDE_SESSION;
	}

}
