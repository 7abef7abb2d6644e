package io.gobridge.mqtt.harness;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.Test;

import static org.awaitility.Awaitility.await;

@EnabledIfMosquitto
class ApplicationExampleTests {

	@Test
	void aMessageThatArrivesDuringARestartIsHandled() {
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient device = TestClient.connect(broker.port())) {
			TestApplication application = TestApplication.of(TestApplication.Starter.class, Readings.class)
				.mqtt("client-id=example", "url=" + broker.url());
			application.start().awaitActive().close();
			device.publish("readings", 1, "21.5");
			try (RunningApplication restarted = application.start()) {
				await().until(() -> restarted.bean(Readings.class).last, "21.5"::equals);
			}
		}
	}

	static class Readings {

		volatile String last = "";

		@MqttRoute(topic = "readings")
		void store(String reading) {
			this.last = reading;
		}

	}

}
