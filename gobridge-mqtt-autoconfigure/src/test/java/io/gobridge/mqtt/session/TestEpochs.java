package io.gobridge.mqtt.session;

import java.time.Instant;

/**
 * Creates a {@link ConnectionEpoch}, which represents one broker connection, for tests of
 * sessions without leader election.
 */
public final class TestEpochs {

	private TestEpochs() {
	}

	/** Returns an epoch that counts as resumed if the CONNACK has Session Present. */
	public static ConnectionEpoch of(long number, ConnAck ack, BrokerConnection connection) {
		return new ConnectionEpoch(number, ack, connection, Instant.EPOCH, ack.sessionPresent());
	}

}
