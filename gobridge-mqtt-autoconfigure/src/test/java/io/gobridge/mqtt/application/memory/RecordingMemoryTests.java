package io.gobridge.mqtt.application.memory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;

import io.gobridge.mqtt.application.HttpAnswer;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.WebApplicationType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that the endpoint's record of recent messages and topics stays within its size,
 * in a process with a heap of 128 MB. The broker is scripted, since a real one drops QoS
 * 0 messages that come this fast.
 */
@Timeout(600)
@Tag("slow")
class RecordingMemoryTests {

	private static final int TOPICS_PER_ROUTE = 1000;

	@AutoClose
	private final ScriptedBroker broker = ScriptedBroker.run().autoRespond();

	@AutoClose
	private ChildProcess application;

	@TempDir(cleanup = CleanupMode.ON_SUCCESS)
	private Path folder;

	private int port;

	@Test
	void aMillionTopicsOnAThousandRoutesStayWithinTheStatedSize() {
		start();
		ScriptedConnection connection = this.broker.connections().get(0);
		for (int device = 0; device < TOPICS_PER_ROUTE; device++) {
			String topic = "/devices/%06d/reading".formatted(device);
			// Only the last payloads need to be large, since only they remain in the list
			// of recent messages.
			byte[] payload = new byte[(device < TOPICS_PER_ROUTE - 20) ? 8 : 1500];
			connection.send(IntStream.range(0, RecordingApplication.ROUTES)
				.mapToObj((route) -> Packets.publish("sites/" + route + topic).payload(payload).build())
				.toArray(byte[][]::new));
		}

		JsonNode topics = await().pollInterval(Duration.ofMillis(100))
			.atMost(Duration.ofMinutes(5))
			.until(() -> get("site999/topics"),
					(page) -> page.path("matching").asInt() + page.path("unlisted").asInt() == TOPICS_PER_ROUTE);
		assertThat(topics.path("full").asBoolean()).isTrue();
		assertThat(topics.at("/topics/0/topic").asString()).isEqualTo("sites/999/devices/000000/reading");
		assertThat(get("site0/recent").at("/messages/0/payload").asString()).hasSize(1024);
		await().pollInterval(Duration.ofMillis(100))
			.atMost(Duration.ofMinutes(1))
			.until(() -> get("site999/recent").at("/messages/0/outcome").asString().matches("HANDLED|DROPPED"));
		long recorded = Long.parseLong(this.application.ask("forget"));
		System.out.printf("recording: %d bytes, %d topics of each route%n", recorded, topics.path("matching").asInt());
		assertThat(recorded).isBetween(8L << 20, 16L << 20);
	}

	private void start() {
		// Compacts fully each time, so that the measured heap includes no garbage.
		ChildJvm jvm = SmallHeap.jvm().collector("Serial").options("-XX:MarkSweepAlwaysCompactCount=1");
		this.application = TestApplication.of(RecordingApplication.class)
			.web(WebApplicationType.SERVLET)
			.properties("spring.application.name=sites", "management.endpoints.web.exposure.include=mqtt",
					"management.endpoint.mqtt.show-values=always", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.store.path=" + this.folder.resolve("store"))
			.fork(jvm.log(this.folder.resolve("application.log")));
		this.application.ask("register");
		this.port = Integer.parseInt(this.application.ask("port"));
	}

	private JsonNode get(String path) {
		return HttpAnswer.to(this.port, "GET", "mqtt/default/routes/" + path, null, null).json();
	}

}
