package io.gobridge.mqtt.documentation;

import java.io.File;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3Client;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.SessionState;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.persist.MqttDefaultFilePersistence;
import org.eclipse.paho.mqttv5.common.MqttPersistable;
import org.eclipse.paho.mqttv5.common.MqttPersistenceException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the steps on the page "Migrating" that switch a running service from another MQTT
 * client to this starter, and back.
 */
@EnabledIfMosquitto
@Tag("slow")
class SwitchRecipeTests extends DeviceFixture {

	@Test
	void theStarterResumesTheSessionThatPahoLeftAfterSendingItsFiles() throws Exception {
		this.device.subscribe("commands", 1);
		List<String> written = new CopyOnWriteArrayList<>();
		File directory = this.folder.resolve("telemetry").toFile();
		MqttDefaultFilePersistence files = new MqttDefaultFilePersistence(this.folder.toString()) {

			@Override
			public void put(String key, MqttPersistable message) throws MqttPersistenceException {
				super.put(key, message);
				written.addAll(List.of(directory.list()));
			}

		};
		MqttAsyncClient old = new MqttAsyncClient("tcp://127.0.0.1:" + this.broker.port(), "telemetry", files);
		try {
			MqttConnectionOptions options = new MqttConnectionOptions();
			options.setCleanStart(false);
			options.setSessionExpiryInterval(3600L);
			old.connect(options).waitForCompletion();
			old.publish("commands", new byte[1], 1, false);
			assertThat(written).anyMatch((file) -> file.matches("s.*\\.msg"));
			await().until(() -> this.device.count() > 0 && unsentFiles().isEmpty());
			old.subscribe("sensors/+/temperature", 1).waitForCompletion();
			old.disconnect().waitForCompletion();
		}
		finally {
			old.close(true);
		}

		assertQueueIsHandled();
	}

	@Test
	void theStarterResumesTheSessionOfAnMqtt3Client() {
		Mqtt3BlockingClient old = Mqtt3Client.builder()
			.identifier("telemetry")
			.serverHost("127.0.0.1")
			.serverPort(this.broker.port())
			.buildBlocking();
		old.connectWith().cleanSession(false).send();
		old.subscribeWith().topicFilter("sensors/+/temperature").qos(MqttQos.AT_LEAST_ONCE).send();
		old.disconnect();

		assertQueueIsHandled("gobridge.mqtt.session.protocol=3.1.1");
	}

	@Test
	void overlappingServicesMissNoMessageInASwitchAndBack() throws Exception {
		RecipeShell.assumeInstalled(this.folder, "curl");
		try (RunningRecipe service = RunningRecipe.start(service(Readings.class), this.broker, this.folder)) {
			try (TestClient old = oldService()) {
				service.awaitState(SessionState.ACTIVE);
				publish("first overlap");
				await().until(() -> old.count() == 1);
			}
			service.bean(MqttRouteRegistry.class).pause("temperatures").join();
			publish("backlog");
			try (TestClient old = oldService()) {
				publish("second overlap");
				service.bean(MqttRouteRegistry.class).resume("temperatures");
				RecipeShell.run(this.folder,
						Recipe.block("migrating.md", "shell", "/drain").replace("localhost:8080", service.address()));
				publish("drained");

				await().until(() -> old.count() == 2);
				assertThat(old.messages()).extracting(TestClient.Received::payload)
					.containsExactly("second overlap", "drained");
				assertThat(service.bean(Readings.class).handled).containsExactly("first overlap", "backlog",
						"second overlap");
			}
		}
	}

	private String unsentFiles() throws Exception {
		return RecipeShell.run(this.folder, "find . -name 's*.msg'");
	}

	private TestClient oldService() {
		TestClient old = TestClient.connect(this.broker.port());
		old.subscribe("sensors/+/temperature", 1);
		return old;
	}

	private void assertQueueIsHandled(String... keys) {
		publish("queued");
		try (RunningRecipe service = RunningRecipe
			.start(service(Readings.class).properties(Recipe.properties("migrating.md", "ledger.baseline"))
				.properties(keys), this.broker, this.folder)) {
			publish("live");
			await().untilAsserted(
					() -> assertThat(service.bean(Readings.class).handled).containsSubsequence("queued", "live"));
		}
	}

	private void publish(String payload) {
		this.device.publish("sensors/roof/temperature", 1, payload);
	}

	static class Readings {

		final List<String> handled = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "temperatures", topic = "sensors/+/temperature")
		void handle(String reading) {
			this.handled.add(reading);
		}

	}

}
