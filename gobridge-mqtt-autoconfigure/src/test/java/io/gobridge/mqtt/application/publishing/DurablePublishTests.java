package io.gobridge.mqtt.application.publishing;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.EmbeddedStores;
import io.gobridge.mqtt.engine.OutboxChoice;
import io.gobridge.mqtt.engine.OutboxStorage;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.outbox.OutboxStatistics;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishResult;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Durable messages on a broker, from the embedded store.
 */
@Timeout(300)
@EnabledIfMosquitto
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DurablePublishTests {

	private static final OutboxChoice EMBEDDED = new OutboxChoice(OutboxStorage.EMBEDDED, "app/default", 100_000,
			false);

	private static final PublishOptions DURABLE = PublishOptions.builder().durable(true).build();

	private MosquittoBroker broker;

	private TestClient subscriber;

	@BeforeAll
	void startBroker() {
		this.broker = MosquittoBroker.builder().config("max_queued_messages 0").persistent().start();
		this.subscriber = TestClient.connect(this.broker.port());
		this.subscriber.subscribe("durable/#", 2);
	}

	@AfterAll
	void stopBroker() {
		this.subscriber.close();
		this.broker.close();
	}

	private TestEngine installation(String client, Path store) {
		return TestEngine.version(this.broker.url(), client, store).outbox(EMBEDDED).build();
	}

	private List<String> received(String topic) {
		return this.subscriber.messages()
			.stream()
			.filter((message) -> message.topic().equals(topic))
			.map(TestClient.Received::payload)
			.toList();
	}

	@Test
	void isStoredSentAndLeavesTheStore(@TempDir Path store) throws Exception {
		try (TestEngine application = installation("simple", store).active()) {
			MqttTemplate template = application.engine().template();
			DurablePublish publish = template.publishDurably("durable/simple", "one",
					PublishOptions.builder().qos(2).build());
			publish.stored().get(60, TimeUnit.SECONDS);
			PublishResult result = publish.published().get(60, TimeUnit.SECONDS);
			assertThat(result.qos()).isEqualTo(2);
			await().until(() -> received("durable/simple"), List.of("one")::equals);
			OutboxStatistics outbox = application.engine().parts().outbox();
			assertThat(outbox).isNotNull();
			assertThat(outbox.count(OutboxStatistics.Outcome.CONFIRMED)).isOne();
		}
		assertThat(stored(store)).isZero();
	}

	@Test
	void whatWasStoredWithoutAConnectionIsSentByTheNextProcessInOrder(@TempDir Path store) throws Exception {
		List<String> sent = IntStream.range(0, 1000).mapToObj(Integer::toString).toList();
		try (TestEngine application = installation("later", store)) {
			application.engine().openPublishing();
			List<CompletableFuture<Void>> stored = new ArrayList<>();
			sent.forEach((number) -> stored
				.add(application.engine().template().publishDurably("durable/later", number, DURABLE).stored()));
			CompletableFuture.allOf(stored.toArray(CompletableFuture<?>[]::new)).get(60, TimeUnit.SECONDS);
		}
		try (TestEngine application = installation("later", store).active()) {
			await().atMost(Duration.ofSeconds(30)).until(() -> received("durable/later").size() >= sent.size());
			assertThat(received("durable/later")).isEqualTo(sent);
			await().until(() -> confirmed(application) == sent.size());
		}
		assertThat(stored(store)).isZero();
	}

	private static long confirmed(TestEngine application) {
		OutboxStatistics outbox = application.engine().parts().outbox();
		return (outbox != null) ? outbox.count(OutboxStatistics.Outcome.CONFIRMED) : -1;
	}

	/**
	 * How many messages a store holds that nobody has open.
	 */
	private static int stored(Path directory) {
		try (EmbeddedStores.Use use = EmbeddedStores.use(directory, "gobridge.mqtt.")) {
			return use.store().<Integer>call((transaction) -> transaction.size("outbox:" + EMBEDDED.name()));
		}
	}

}
