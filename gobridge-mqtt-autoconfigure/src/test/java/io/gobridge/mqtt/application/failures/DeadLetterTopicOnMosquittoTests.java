package io.gobridge.mqtt.application.failures;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PacketTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EmbeddedStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Dead letters that go to a topic of a broker with a limit, or one that does not want
 * them: the message that cannot be handled comes to an end, and the others never notice.
 */
@Timeout(300)
@EnabledIfMosquitto
class DeadLetterTopicOnMosquittoTests {

	private static final int GOOD = 300;

	@TempDir
	Path folder;

	private void run(MosquittoBroker broker, PacketTap tap, Body body) {
		TestApplication.runner(JacksonAutoConfiguration.class)
			.withPropertyValues("gobridge.mqtt.url=" + tap.url(), "gobridge.mqtt.client-id=me",
					// A PUBACK then shows that its message has come to an end.
					"gobridge.mqtt.preset=none", "gobridge.mqtt.store.path=" + this.folder,
					"gobridge.mqtt.dead-letter.store=topic", "gobridge.mqtt.dead-letter.topic=dead",
					"gobridge.mqtt.route.retry.max-retries=0")
			.withBean(Handlers.class)
			.run((context) -> {
				assertThat(context).hasNotFailed();
				awaitActive(context);
				try (TestClient peer = TestClient.connect(broker.port())) {
					body.run(context, peer);
				}
			});
	}

	/**
	 * Publishes one message that cannot be handled in the middle of good ones, and waits
	 * until all have come to an end.
	 */
	private static void publish(AssertableApplicationContext context, PacketTap tap, TestClient peer, String poison) {
		List<String> good = IntStream.range(0, GOOD).mapToObj((i) -> "{\"value\":" + i + "}").toList();
		CopyOnWriteArrayList<CompletableFuture<?>> sent = new CopyOnWriteArrayList<>();
		for (int i = 0; i < GOOD; i++) {
			if (i == GOOD / 2) {
				sent.add(send(peer, poison));
			}
			sent.add(send(peer, good.get(i)));
		}
		sent.forEach(CompletableFuture::join);
		await().untilAsserted(() -> assertThat(tap.acknowledged()).contains(poison).containsAll(good));
		assertThat(context.getBean(Handlers.class).handled)
			.containsExactlyElementsOf(IntStream.range(0, GOOD).boxed().toList());
		assertThat(tap.acknowledgements()).as("each once").hasSize(GOOD + 1);
		assertThat(context.getBean(MqttSession.class).snapshot().reconnects()).isZero();
	}

	private static CompletableFuture<?> send(TestClient peer, String payload) {
		return peer.publishAsync("in/1", 1, payload.getBytes(StandardCharsets.UTF_8), (options) -> {
		});
	}

	private static String property(Mqtt5Publish publish, String name) {
		return publish.getUserProperties()
			.asList()
			.stream()
			.filter((property) -> property.getName().toString().equals(name))
			.map((property) -> property.getValue().toString())
			.findFirst()
			.orElse("");
	}

	@Test
	void aDeadLetterThatIsLargerThanThePacketsOfTheBrokerIsCut() {
		String poison = "not JSON ".repeat(306).substring(0, 2750);
		try (MosquittoBroker broker = MosquittoBroker.builder().config("max_packet_size 3000").start();
				PacketTap tap = PacketTap.to(broker.port());
				TestClient reader = TestClient.connect(broker.port())) {
			reader.subscribe("dead", 1);
			run(broker, tap, (context, peer) -> {
				publish(context, tap, peer, poison);
				await().until(() -> reader.count() == 1);
				TestClient.Received letter = reader.messages().get(0);
				assertThat(poison).startsWith(letter.payload());
				assertThat(letter.payload()).hasSizeGreaterThan(1000);
				assertThat(property(letter.publish(), "dead-letter-payload-cut")).isEqualTo("true");
				assertThat(property(letter.publish(), "dead-letter-payload-size")).isEqualTo("2750");
				assertThat(context.getBean(MqttSession.class).state()).isEqualTo(SessionState.ACTIVE);
			});
		}
	}

	@Test
	void theTextOfAnExceptionThatIsLargerThanThePacketsOfTheBrokerIsCutFirst() {
		String poison = "{\"value\":-1}";
		try (MosquittoBroker broker = MosquittoBroker.builder().config("max_packet_size 3000").start();
				PacketTap tap = PacketTap.to(broker.port());
				TestClient reader = TestClient.connect(broker.port())) {
			reader.subscribe("dead", 1);
			run(broker, tap, (context, peer) -> {
				publish(context, tap, peer, poison);
				await().until(() -> reader.count() == 1);
				TestClient.Received letter = reader.messages().get(0);
				assertThat(letter.payload()).isEqualTo(poison);
				assertThat(property(letter.publish(), "dead-letter-exception-message")).startsWith("too long ");
				assertThat(property(letter.publish(), "dead-letter-payload-cut")).isEmpty();
				assertThat(context.getBean(MqttSession.class).state()).isEqualTo(SessionState.ACTIVE);
			});
		}
	}

	@Test
	void aTopicThatTheBrokerRefusesDegradesTheSessionAndTheReserveHasTheDeadLetter() {
		try (MosquittoBroker broker = MosquittoBroker.builder().acl("topic readwrite in/#").start();
				PacketTap tap = PacketTap.to(broker.port())) {
			run(broker, tap, (context, peer) -> {
				publish(context, tap, peer, "not JSON");
				MqttSession session = context.getBean(MqttSession.class);
				assertThat(session.state()).isEqualTo(SessionState.DEGRADED);
				assertThat(session.snapshot().degradations()).singleElement().satisfies((degradation) -> {
					assertThat(degradation.reason()).isEqualTo(Degradation.Reason.DEAD_LETTERS);
					assertThat(degradation.problem()).contains("0x87").contains("'dead'");
					assertThat(degradation.remedy()).contains("gobridge.mqtt.dead-letter.topic")
						.contains("go to the embedded store");
				});
			});
			assertThat(reserve()).containsExactly("not JSON");
		}
	}

	private List<String> reserve() {
		try (EmbeddedStore files = new EmbeddedStore(this.folder)) {
			EmbeddedDeadLetterStore store = new EmbeddedDeadLetterStore(files, 10_000, "gobridge.mqtt.");
			return store.list(null, 10)
				.stream()
				.map((letter) -> new String(store.find(letter.id()).orElseThrow().delivery().payload(),
						StandardCharsets.UTF_8))
				.toList();
		}
	}

	private interface Body {

		void run(AssertableApplicationContext context, TestClient peer);

	}

	static final class Handlers {

		final List<Integer> handled = new CopyOnWriteArrayList<>();

		@MqttRoute("in/#")
		void handle(Reading reading) {
			if (reading.value < 0) {
				throw new IllegalArgumentException("too long ".repeat(2000));
			}
			this.handled.add(reading.value);
		}

	}

	record Reading(int value) {
	}

}
