package io.gobridge.mqtt.topology;

import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.broker.BrokerKind;
import io.gobridge.mqtt.broker.BrokerMatrix;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TcpTap.Direction;
import io.gobridge.mqtt.broker.TestBroker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Tests that real brokers accept a connection trial, and keep no session of it. */
@Tag("slow")
@BrokerMatrix(value = BrokerKind.MOSQUITTO, full = { BrokerKind.HIVEMQ, BrokerKind.ARTEMIS })
class ConnectionTrialOnBrokersTests extends SiteFixture {

	private final BrokerKind kind;

	ConnectionTrialOnBrokersTests(BrokerKind kind) {
		this.kind = kind;
	}

	@Test
	void aTrialLeavesNoSessionAtTheBroker() {
		assumeTrue(this.kind.available(), this.kind::skipReason);
		MqttTopologyManager manager = manager(start());
		try (TestBroker real = this.kind.start()) {
			for (String protocol : (this.kind.protocolVersion() == 5) ? List.of("3.1.1", "5") : List.of("3.1.1")) {
				try (TcpTap trial = TcpTap.to(real.port()); TcpTap check = TcpTap.to(real.port())) {
					manager
						.testConnection((keys) -> keys.putAll(Map.of("url", trial.url(), "session.protocol", protocol)))
						.join();
					PlainClient
						.connect(check.port(), trial.packets(0, Direction.TO_BROKER).get(0).connect().clientId(), false)
						.close();
					assertThat(check.packets(0, Direction.TO_CLIENT).get(0).body()[0])
						.as("Session Present after MQTT %s", protocol)
						.isZero();
				}
			}
		}
	}

}
