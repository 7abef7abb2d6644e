package io.gobridge.mqtt.sample.kafkabridge;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.event.MqttDeadLetteredEvent;
import io.gobridge.mqtt.test.EmbeddedMqttBroker;
import io.gobridge.mqtt.test.MqttTestBroker;
import io.gobridge.mqtt.test.TestMessage;
import io.micrometer.core.instrument.MeterRegistry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The bridge with a producer that keeps records until it is told to send them, so that
 * the tests decide when Kafka acknowledges.
 */
@SpringBootTest(webEnvironment = WebEnvironment.NONE,
		properties = { "sample.embedded-broker=false", "sample.embedded-kafka=false", "sample.simulator=false",
				"bridge.partitions=" + KafkaBridgeTests.PARTITIONS,
				"gobridge.mqtt.session.receive-maximum=" + KafkaBridgeTests.RECEIVE_MAXIMUM,
				"gobridge.mqtt.route.retry.initial-interval=10ms", "gobridge.mqtt.reconnect.initial-delay=50ms",
				"spring.kafka.producer.properties.linger.ms=3600000",
				"spring.kafka.producer.properties.max.request.size=" + KafkaBridgeTests.LARGEST_RECORD })
@EmbeddedMqttBroker
@EmbeddedKafka(partitions = KafkaBridgeTests.PARTITIONS, topics = KafkaBridgeTests.KAFKA_TOPIC)
@DirtiesContext
@Import(KafkaBridgeTests.DeadLetters.class)
@Tag("slow")
class KafkaBridgeTests {

	static final int RECEIVE_MAXIMUM = 10;

	static final int LARGEST_RECORD = 4096;

	static final int PARTITIONS = 3;

	static final String KAFKA_TOPIC = "readings";

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	private final MqttTestBroker broker;

	private final KafkaTemplate<String, byte[]> kafka;

	private final MqttSession session;

	private final MeterRegistry meters;

	private final DeadLetters deadLetters;

	private final KafkaRecords records;

	private final String topic = "sensors/" + UUID.randomUUID() + "/temperature";

	KafkaBridgeTests(@Autowired MqttTestBroker broker, @Autowired KafkaTemplate<String, byte[]> kafka,
			@Autowired EmbeddedKafkaBroker embeddedKafka, @Autowired MqttSession session,
			@Autowired MeterRegistry meters, @Autowired DeadLetters deadLetters) {
		this.broker = broker;
		this.kafka = kafka;
		this.session = session;
		this.meters = meters;
		this.deadLetters = deadLetters;
		this.records = new KafkaRecords(embeddedKafka.getBrokersAsString(), KAFKA_TOPIC, PARTITIONS);
	}

	@BeforeEach
	void theBridgeHasSubscribed() {
		this.broker.awaitSubscriber(this.topic);
	}

	@AfterEach
	void nothingIsLeft() {
		awaitUnsettled(0);
		this.records.close();
	}

	@Test
	void theTopicIsTheKeyAndPropertiesAreHeaders() {
		this.broker.publish(TestMessage.to(this.topic)
			.payload("{\"celsius\": 21.5}")
			.contentType("application/json")
			.userProperty("line", "a")
			.userProperty("unit", "7")
			.userProperty("line", "b"));
		awaitUnsettled(1);
		this.kafka.flush();
		assertThat(this.records.of(this.topic)).singleElement().satisfies((record) -> {
			assertThat(text(record)).isEqualTo("{\"celsius\": 21.5}");
			assertThat(record.headers()).extracting(Header::key)
				.containsExactly("content-type", "line", "unit", "line");
			assertThat(record.headers()).extracting((header) -> new String(header.value(), StandardCharsets.UTF_8))
				.containsExactly("application/json", "a", "7", "b");
		});
	}

	@Test
	void acknowledgesWhenKafkaHasAcknowledged() {
		this.broker.publish(this.topic, "kept");
		awaitUnsettled(1);
		long epoch = this.session.snapshot().epoch();
		this.broker.disconnectClients();
		await().atMost(PATIENCE).until(() -> this.session.snapshot().epoch() > epoch);
		// It comes again, as it would not if it had been acknowledged before.
		awaitUnsettled(1);
		assertThat(this.records.of(this.topic)).isEmpty();
		this.kafka.flush();
		awaitUnsettled(0);
		assertThat(this.records.of(this.topic)).extracting(KafkaBridgeTests::text).containsExactly("kept", "kept");
	}

	@Test
	void takesNoMoreThanItsWindowWhileKafkaDoesNotAnswer() {
		List<String> payloads = IntStream.rangeClosed(0, 3 * RECEIVE_MAXIMUM).mapToObj(Integer::toString).toList();
		payloads.forEach((payload) -> this.broker.publish(this.topic, payload));
		// HiveMQ sends the second message when the first is acknowledged, and then as
		// many as it may. What comes during a flush is flushed too.
		await().atMost(PATIENCE).pollInterval(Duration.ofSeconds(1)).until(() -> {
			boolean full = unsettled() == RECEIVE_MAXIMUM;
			if (!full) {
				this.kafka.flush();
			}
			return full;
		});
		assertThat(this.records.of(this.topic)).hasSizeLessThanOrEqualTo(payloads.size() - RECEIVE_MAXIMUM);
		while (this.records.of(this.topic).size() < payloads.size()) {
			assertThat(unsettled()).isLessThanOrEqualTo(RECEIVE_MAXIMUM);
			this.kafka.flush();
		}
		assertThat(this.records.of(this.topic)).extracting(KafkaBridgeTests::text).isEqualTo(payloads);
	}

	@Test
	void whatKafkaRefusesIsADeadLetterAndTheNextGoesOn() {
		this.broker.publish(this.topic, "x".repeat(LARGEST_RECORD));
		this.broker.publish(this.topic, "next");
		await().atMost(PATIENCE).untilAsserted(() -> assertThat(this.deadLetters.topics).contains(this.topic));
		awaitUnsettled(1);
		this.kafka.flush();
		assertThat(this.records.of(this.topic)).extracting(KafkaBridgeTests::text).containsExactly("next");
		assertThat(this.deadLetters.topics).containsOnlyOnce(this.topic);
	}

	private void awaitUnsettled(int messages) {
		await().atMost(PATIENCE)
			.pollInterval(Duration.ofMillis(20))
			.untilAsserted(() -> assertThat(unsettled()).isEqualTo(messages));
	}

	private double unsettled() {
		return this.meters.get("gobridge.mqtt.settlement.unsettled").gauge().value();
	}

	private static String text(ConsumerRecord<String, byte[]> record) {
		return new String(record.value(), StandardCharsets.UTF_8);
	}

	@TestConfiguration(proxyBeanMethods = false)
	static class DeadLetters {

		final List<String> topics = new CopyOnWriteArrayList<>();

		@EventListener
		void deadLettered(MqttDeadLetteredEvent event) {
			this.topics.add(event.topic());
		}

	}

}
