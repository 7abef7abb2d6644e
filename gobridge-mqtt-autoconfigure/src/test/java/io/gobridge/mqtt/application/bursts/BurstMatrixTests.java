package io.gobridge.mqtt.application.bursts;

import java.io.IOException;
import java.nio.file.Path;

import io.gobridge.mqtt.application.bursts.Bursts.Tally;
import io.gobridge.mqtt.broker.BrokerKind;
import io.gobridge.mqtt.broker.BrokerMatrix;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Tests on each kind of broker that a burst loses and duplicates no message. */
@BrokerMatrix(value = BrokerKind.HIVEMQ,
		full = { BrokerKind.ARTEMIS, BrokerKind.MOSQUITTO_311, BrokerKind.RABBITMQ, BrokerKind.RABBITMQ_4,
				BrokerKind.ACTIVEMQ, BrokerKind.MOQUETTE, BrokerKind.NATS })
@Tag("slow")
@Timeout(600)
@EnabledIfPostgreSql
class BurstMatrixTests {

	@Parameter
	BrokerKind kind;

	@TempDir
	Path folder;

	@Test
	void aBurstLosesNothingThatTheBrokerCanQueue() throws IOException {
		assumeTrue(this.kind.available(), this.kind::skipReason);
		try (Bursts bursts = new Bursts(startBroker(), this.folder, "resilient")) {
			bursts.set("gobridge.mqtt.session.protocol=" + ((this.kind.protocolVersion() == 5) ? "5" : "3.1.1"));
			Integer window = Integer.getInteger("burst.window");
			if (window != null) {
				bursts.set("gobridge.mqtt.session.receive-maximum=" + window);
			}
			bursts.start("ACTIVE");
			// Moquette gets a smaller burst, since it does not acknowledge 3,000 messages
			// to their publishers.
			bursts.burst((this.kind == BrokerKind.MOQUETTE) ? 300 : 3_000).join();
			assertThat(bursts.tally()).isEqualTo(Tally.EXACT);
		}
	}

	/**
	 * Starts the broker. HiveMQ CE and Mosquitto with MQTT 3.1.1 get a raised queue
	 * limit, since they do not use the session's large Receive Maximum.
	 */
	private TestBroker startBroker() {
		// The Mosquitto that BrokerKind starts would save its whole queue after each
		// message.
		return (this.kind == BrokerKind.MOSQUITTO_311)
				? MosquittoBroker.builder().config("max_queued_messages 1000000").start() : this.kind.start();
	}

}
