package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;

import io.gobridge.mqtt.broker.BrokerKind;
import io.gobridge.mqtt.broker.BrokerMatrix;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests that replicas recognize that an ordinary broker allows a second connection for
 * publishing, under another client identifier.
 */
@BrokerMatrix(value = BrokerKind.MOSQUITTO, full = { BrokerKind.HIVEMQ, BrokerKind.ARTEMIS })
@Tag("slow")
class SecondConnectionOnBrokersTests {

	private final BrokerKind kind;

	SecondConnectionOnBrokersTests(BrokerKind kind) {
		assumeTrue(kind.available(), kind::skipReason);
		this.kind = kind;
	}

	@Test
	void theLeaderAndBothKindsOfStandbyPublish(@TempDir Path directory) {
		String protocol = "session.protocol=" + ((this.kind.protocolVersion() == 5) ? "5" : "3.1.1");
		try (TestBroker broker = this.kind.start();
				FleetReadings site = new FleetReadings(DatabaseKind.H2.create(), directory)) {
			FleetReplica leader = site.replica(broker.url(), protocol).awaitLeading();
			site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
			// The third replica has another cluster-id, so it does not trust the leader's
			// finding. It tests the broker itself, by keeping a trial connection open
			// while its second connection connects.
			for (FleetReplica replica : new FleetReplica[] { leader, site.replica(broker.url(), protocol),
					site.replica(broker.url(), protocol, "cluster-id=other") }) {
				replica.template().publish("commands", new byte[1]).join();
			}
			assertThat(leader.session.snapshot().epoch()).isOne();
		}
	}

}
