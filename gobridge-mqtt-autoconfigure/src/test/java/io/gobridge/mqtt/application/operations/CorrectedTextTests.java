package io.gobridge.mqtt.application.operations;

import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.gobridge.mqtt.application.operations.OperatedApplication.await;
import static org.assertj.core.api.Assertions.assertThat;

/** An operator corrects the payloads of devices that do not send UTF-8. */
@EnabledIfMosquitto
@Timeout(120)
@Tag("slow")
class CorrectedTextTests {

	/**
	 * The UTF-8 bytes of this text are valid GBK too, so the wrong charset would garble
	 * it without an error.
	 */
	private static final String TEXT = "温度";

	private static final Charset GBK = Charset.forName("GBK");

	@Test
	void typedTextIsReadAsTypedAndBytesInTheCharsetOfTheRoute(@TempDir Path store) {
		Labels labels = new Labels(new CopyOnWriteArrayList<>());
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port());
				OperatedApplication application = new OperatedApplication(broker.url(), store,
						(context) -> context.registerBean(Labels.class, () -> labels),
						"gobridge.mqtt.route.retry.max-retries=0",
						"management.endpoint.mqttdeadletters.show-values=always")
					.reach("ACTIVE")) {
			byte[] bad = "bad".getBytes(GBK);
			device.publish("labels/1", 1, bad);
			device.publish("labels/2", 1, bad, (publish) -> publish.contentType("text/plain; charset=GBK"));
			List<String> ids = await().until(
					() -> application.request("GET", "mqttdeadletters", null).json().findValuesAsString("id"),
					(found) -> found.size() == 2);

			for (String id : ids) {
				for (String payload : List.of("\"" + TEXT + "\"",
						"\"" + Base64.getEncoder().encodeToString(TEXT.getBytes(GBK))
								+ "\", \"payloadEncoding\": \"base64\"")) {
					application.request("POST", "mqttdeadletters/" + id + "/redrive", "{\"payload\": " + payload + "}");
				}
			}

			assertThat(ids.stream()
				.map((id) -> application
					.request("POST", "mqttdeadletters/" + id + "/redrive", "{\"payload\": \"\uD83D\uDE00\"}")
					.status()))
				.containsExactlyInAnyOrder(400, 409);
			assertThat(labels.read().remove("\uD83D\uDE00")).isTrue();
			assertThat(labels.read()).filteredOn((text) -> !text.equals("bad")).hasSize(4).containsOnly(TEXT);
		}
	}

	/** A route that always fails, so that a dead letter can be redriven repeatedly. */
	record Labels(List<String> read) {

		@MqttRoute(id = "labels", topic = "labels/+", contentType = "text/plain;charset=GBK")
		void handle(String text) {
			this.read.add(text);
			throw new IllegalStateException("Not stored");
		}

	}

}
