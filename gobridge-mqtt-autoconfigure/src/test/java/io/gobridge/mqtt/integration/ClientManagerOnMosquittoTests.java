package io.gobridge.mqtt.integration;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledIfMosquitto
@Tag("slow")
class ClientManagerOnMosquittoTests extends ClientManagerContractTests {

	private static MosquittoBroker broker;

	@BeforeAll
	static void start() {
		broker = MosquittoBroker.builder().persistent().start();
	}

	@AfterAll
	static void stop() {
		broker.close();
	}

	@Override
	MosquittoBroker broker() {
		return broker;
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void removingATopicNeitherRepeatsNorReordersTheOthers(boolean inbox) {
		removeATopicUnderTraffic(inbox);
	}

}
