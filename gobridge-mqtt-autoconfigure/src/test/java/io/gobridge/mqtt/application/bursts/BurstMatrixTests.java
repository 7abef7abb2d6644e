package io.gobridge.mqtt.application.bursts;

import java.io.IOException;
import java.nio.file.Path;

import io.gobridge.mqtt.application.bursts.BurstSite.Tally;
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

/** A burst on each broker. */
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
		try (BurstSite site = new BurstSite(startBroker(), this.folder, "resilient")) {
			site.set("gobridge.mqtt.session.protocol=" + ((this.kind.protocolVersion() == 5) ? "5" : "3.1.1"));
			Integer window = Integer.getInteger("burst.window");
			if (window != null) {
				site.set("gobridge.mqtt.session.receive-maximum=" + window);
			}
			site.start("ACTIVE");
			// Moquette leaves the publishers of 3,000 messages without confirmations.
			site.burst((this.kind == BrokerKind.MOQUETTE) ? 300 : 3_000).join();
			assertThat(site.tally()).isEqualTo(Tally.EXACT);
		}
	}

	/**
	 * The queue is raised for HiveMQ CE and for MQTT 3.1.1, which grant no wide window.
	 */
	private TestBroker startBroker() {
		// The Mosquitto of the matrix would save its whole queue after each message.
		return (this.kind == BrokerKind.MOSQUITTO_311)
				? MosquittoBroker.builder().config("max_queued_messages 1000000").start() : this.kind.start();
	}

}
