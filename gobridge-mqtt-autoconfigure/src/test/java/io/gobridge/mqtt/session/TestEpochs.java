package io.gobridge.mqtt.session;

import java.time.Instant;

import io.gobridge.mqtt.runtime.Tenure;

/** Creates the epochs of a session that is not exclusive. */
public final class TestEpochs {

	private TestEpochs() {
	}

	/** Returns an epoch that resumes the session if the broker has kept it. */
	public static ConnectionEpoch of(long number, ConnAck ack, BrokerConnection connection) {
		return new ConnectionEpoch(number, ack, connection, Instant.EPOCH, Tenure.UNBOUNDED, ack.sessionPresent());
	}

}
