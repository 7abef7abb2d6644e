package io.gobridge.mqtt.engine.election;

import io.gobridge.mqtt.session.SessionState;

/**
 * The part of the {@link ElectionFacts} that can change without an event, and is
 * therefore read again for each decision.
 *
 * @param now a reading of the monotonic clock
 * @param state the state of the durable session
 * @param connected whether the durable session reports a connection
 * @param epoch the number of the session's latest connection
 * @param transport the state of that connection in the transport, which learns of a
 * change before the session does
 */
record SessionFacts(long now, ReplicaRole role, SessionState state, boolean connected, long epoch,
		TransportState transport, boolean secondConnected) {

	/** The state of the durable session's connection in this process. */
	enum TransportState {

		DOWN,

		/** Connected, and the broker has begun a new session. */
		NEW,

		/** Connected, and the broker has resumed an existing session. */
		RESUMED

	}

}
