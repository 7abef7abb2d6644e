package io.gobridge.mqtt.integration;

import io.gobridge.mqtt.broker.HiveMqBroker;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class ClientManagerOnHiveMqTests extends ClientManagerContractTests {

	private static HiveMqBroker broker;

	@BeforeAll
	static void start() {
		broker = HiveMqBroker.run();
	}

	@AfterAll
	static void stop() {
		broker.close();
	}

	@Override
	HiveMqBroker broker() {
		return broker;
	}

}
