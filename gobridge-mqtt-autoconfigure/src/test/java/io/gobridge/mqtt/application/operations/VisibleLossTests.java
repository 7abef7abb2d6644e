package io.gobridge.mqtt.application.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import java.time.Instant;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.gobridge.mqtt.application.operations.OperatedApplication.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that each kind of message loss is visible to operators: in the log, in the
 * actuator endpoint, and in a metric.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class VisibleLossTests {

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@TempDir
	private Path store;

	@Test
	void publishesThatTimeOutAreReportedWithTheirCount(CapturedOutput log) {
		try (OperatedApplication application = start("gobridge.mqtt.publish.timeout=200ms")) {
			this.broker.stop();
			application.reach("RECONNECTING");
			for (int i = 0; i < 20; i++) {
				application.bean(MqttOperations.class).publish("plugs/7/power/set", "secret");
			}
			await().until(() -> log.getAll().contains("publishDurably"));
			await().until(() -> application.loss("PUBLISH_FAILED").path("count").asInt() == 20);
			assertThat(application.lossCounter("publish-failed")).isEqualTo(20);
			assertThat(application.loss("PUBLISH_FAILED").path("remedy").asString()).contains("durabl");
		}
		// On a busy machine, the 20 failures may be split between the first warning and a
		// second warning at the stop.
		assertThat(log.getAll().lines().filter((line) -> line.contains("publishDurably"))).hasSizeBetween(1, 2)
			.allSatisfy((line) -> assertThat(line).contains("WARN", "plugs/7/power/set").doesNotContain("secret"))
			.satisfies((lines) -> assertThat(lines.stream()
				.mapToInt((line) -> Integer.parseInt(line.replaceFirst(".*Failed publishes: (\\d+).*", "$1")))
				.sum()).isEqualTo(20));
	}

	@Test
	void aDurablePublishWithoutAnOutboxIsReported(CapturedOutput log) {
		try (OperatedApplication application = start("gobridge.mqtt.publish.outbox.store=none")) {
			application.bean(MqttOperations.class).publishDurably("plugs/7/power/set", "ON");
			assertThat(application.loss("PUBLISH_FAILED").path("count").asInt()).isOne();
		}
		assertThat(log).contains("has no outbox");
	}

	@Test
	void aNewProcessShowsTheSessionThatTheBrokerHasForgotten() {
		try (OperatedApplication application = start()) {
			assertThat(application.session().path("losses").isArray()).isTrue();
			assertThat(application.session().path("losses")).isEmpty();
		}
		this.broker.stop();
		this.broker.start();
		Instant restart = Instant.now();
		try (OperatedApplication application = start()) {
			assertThat(Instant.parse(application.loss("SESSION_LOST").path("last").asString())).isBetween(restart,
					Instant.now());
			assertThat(application.lossCounter("session-lost")).isOne();
		}
	}

	@Test
	void aCleanStartThatDiscardsASessionIsShown() {
		try (OperatedApplication first = start("gobridge.mqtt.session.clean-start=true")) {
			assertThat(first.session().path("losses")).isEmpty();
		}
		try (OperatedApplication second = start("gobridge.mqtt.session.clean-start=true")) {
			assertThat(second.lossCounter("session-discarded")).isOne();
		}
	}

	@Test
	void aFailedMessageThatIsDroppedIsShown() {
		try (OperatedApplication application = start("gobridge.mqtt.route.on-failure=drop",
				"gobridge.mqtt.route.retry.max-retries=0");
				TestClient client = TestClient.connect(this.broker.port())) {
			client.publish("readings/1", 1, "bad");
			await().until(() -> application.loss("FAILURE_DROPPED").path("count").asInt() == 1);
		}
	}

	@Test
	void aDeadLetterThatItsRetentionDeletesIsShown() {
		try (OperatedApplication application = start("gobridge.mqtt.dead-letter.retention=1s",
				"gobridge.mqtt.route.retry.max-retries=0");
				TestClient client = TestClient.connect(this.broker.port())) {
			client.publish("readings/1", 1, "bad");
			await().until(() -> application.loss("DEAD_LETTER_EXPIRED").path("count").asInt() == 1);
			assertThat(application.session().path("losses")).hasSize(1);
		}
	}

	@Test
	void aDurableMessageThatExpiresInTheOutboxIsShown() {
		try (OperatedApplication application = start("gobridge.mqtt.publish.outbox.store=embedded")) {
			this.broker.stop();
			application.reach("RECONNECTING");
			PublishOptions shortLived = PublishOptions.builder().messageExpiry(Duration.ofSeconds(1)).build();
			application.bean(MqttOperations.class)
				.publishDurably("plugs/7/power/set", "ON", shortLived)
				.stored()
				.join();
			Instant expired = Instant.now().plusSeconds(1);
			await().until(() -> Instant.now().isAfter(expired));
			this.broker.start();
			await().until(() -> application.loss("OUTBOX_EXPIRED").path("count").asInt() == 1);
			assertThat(application.lossCounter("publish-failed")).isZero();
		}
	}

	@Test
	void aMessageThatExpiresInTheInboxIsShown() {
		try (OperatedApplication application = start("gobridge.mqtt.preset=resilient");
				TestClient client = TestClient.connect(this.broker.port())) {
			application.pause("readings", null);
			client.publish("readings/1", 1, new byte[1], (message) -> message.messageExpiryInterval(2));
			await().until(() -> Duration.parse(application.session().at("/inbox/routes/0/oldest").asString("PT0S"))
				.toSeconds() >= 2);
			application.resume("readings");
			await().until(() -> application.loss("INBOX_EXPIRED").path("count").asInt() == 1);
		}
	}

	@Test
	void aMissingFileOfTheInboxIsShown() throws IOException {
		try (OperatedApplication application = start("gobridge.mqtt.preset=resilient");
				TestClient client = TestClient.connect(this.broker.port())) {
			application.pause("readings", null);
			client.publish("readings/1", 1, "lost");
			await().until(() -> application.session().at("/inbox/routes/0/backlog").asInt(0) == 1);
			try (Stream<Path> files = Files.list(this.store.resolve("inbox/default"))) {
				Files.delete(files.filter((file) -> file.toString().endsWith(".inbox")).findFirst().orElseThrow());
			}
			await().until(() -> application.loss("INBOX_DAMAGED").path("count").asInt(0) == 1);
			assertThat(application.lossCounter("inbox-damaged")).isOne();
			assertThat(application.loss("INBOX_DAMAGED").path("remedy").asString()).contains("#inbox-damaged");
		}
	}

	@Test
	void aReplyThatCanBeNeitherSentNorKeptIsShownOnce() {
		// The reply exceeds this packet size, so it can never be sent.
		try (MosquittoBroker limited = MosquittoBroker.builder().config("max_packet_size 1000").start();
				OperatedApplication application = new OperatedApplication(limited.url(), this.store,
						"gobridge.mqtt.dead-letter.store=none", "gobridge.mqtt.route.retry.max-retries=0");
				TestClient client = TestClient.connect(limited.port())) {
			application.bean(MqttRouteRegistry.class)
				.register(MqttRouteDefinition.builder("requests")
					.topic("requests")
					.handler(new Responder(), "answer")
					.build())
				.join();
			client.publish("requests", 1, new byte[1], (message) -> message.responseTopic("replies"));
			await().until(() -> application.loss("REPLY_DROPPED").path("count").asInt() == 1);
			assertThat(application.lossCounter("publish-failed")).isZero();
		}
	}

	@Test
	void theAdviceForAnOversizedRetainedMessageFetchesItAgain(CapturedOutput log) {
		String large = "x".repeat(845_000);
		String limit = "gobridge.mqtt.session.max-payload-size=1MB";
		try (TestClient client = TestClient.connect(this.broker.port())) {
			client.publishRetained("readings/all", 1, large);
		}
		try (OperatedApplication application = start("gobridge.mqtt.session.max-payload-size=256KB")) {
			await().until(() -> log.getAll().contains("cannot be given to a handler"));
			assertThat(log).contains("retain-handling=send");
			assertThat(application.loss("POISON").path("count").asInt()).isOne();
		}
		try (OperatedApplication application = start(limit)) {
			String id = application.request("GET", "mqttdeadletters", null).json().at("/deadLetters/0/id").asString();
			assertThat(application.request("POST", "mqttdeadletters/" + id + "/redrive", null).body())
				.contains("retain-handling=send");
		}
		try (OperatedApplication application = start(limit, "gobridge.mqtt.routes.readings.retain-handling=send")) {
			await().until(() -> application.handled.contains(large));
		}
	}

	private OperatedApplication start(String... properties) {
		return new OperatedApplication(this.broker.url(), this.store, properties).reach("ACTIVE");
	}

	static final class Responder {

		byte[] answer(byte[] request) {
			return new byte[2000];
		}

	}

}
