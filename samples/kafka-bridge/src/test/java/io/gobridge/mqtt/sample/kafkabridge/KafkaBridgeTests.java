package io.gobridge.mqtt.sample.kafkabridge;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.sample.kafkabridge.demo.EmbeddedKafka;
import io.gobridge.mqtt.session.event.MqttDeadLetteredEvent;
import io.gobridge.mqtt.test.EmbeddedMqttBroker;
import io.gobridge.mqtt.test.MqttTestBroker;
import io.gobridge.mqtt.test.TestMessage;
import org.apache.kafka.clients.admin.NewTopic;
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
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ActiveProfiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * What the bridge makes of a message, in a topic that already exists.
 */
@SpringBootTest(webEnvironment = WebEnvironment.NONE,
		properties = { "gobridge.mqtt.route.retry.initial-interval=10ms",
				"spring.kafka.producer.properties.max.request.size=4096" })
@ActiveProfiles("bridge")
@EmbeddedMqttBroker
@DirtiesContext
@Tag("slow")
class KafkaBridgeTests {

	private final MqttTestBroker broker;

	private final DeadLetters deadLetters;

	private final String servers;

	private final KafkaRecords records;

	private final String topic = "sensors/" + UUID.randomUUID();

	KafkaBridgeTests(@Autowired MqttTestBroker broker, @Autowired EmbeddedKafka kafka,
			@Autowired DeadLetters deadLetters) {
		this.broker = broker;
		this.deadLetters = deadLetters;
		this.servers = kafka.getBootstrapServers().get(0);
		this.records = new KafkaRecords(this.servers, "readings");
	}

	@BeforeEach
	void theBridgeHasSubscribed() {
		this.broker.awaitSubscriber(this.topic);
	}

	@AfterEach
	void closeConsumer() {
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
		assertThat(awaitRecords()).singleElement().satisfies((record) -> {
			assertThat(text(record.value())).isEqualTo("{\"celsius\": 21.5}");
			assertThat(record.headers()).extracting(Header::key)
				.containsExactly("content-type", "line", "unit", "line");
			assertThat(record.headers()).extracting((header) -> text(header.value()))
				.containsExactly("application/json", "a", "7", "b");
		});
	}

	@Test
	void anExistingTopicKeepsItsPartitions() {
		this.broker.publish(this.topic, "first");
		awaitRecords();
		try (KafkaRecords later = new KafkaRecords(this.servers, "readings")) {
			assertThat(later.partitions()).isEqualTo(3);
		}
	}

	@Test
	void whatKafkaRefusesIsADeadLetterAndTheNextGoesOn() {
		this.broker.publish(this.topic, "x".repeat(4096));
		this.broker.publish(this.topic, "next");
		await().atMost(Child.PATIENCE).untilAsserted(() -> assertThat(this.deadLetters.topics).contains(this.topic));
		assertThat(awaitRecords()).extracting((record) -> text(record.value())).containsOnly("next");
		assertThat(this.deadLetters.topics).containsOnlyOnce(this.topic);
	}

	private List<ConsumerRecord<String, byte[]>> awaitRecords() {
		return await().atMost(Child.PATIENCE).until(() -> this.records.of(this.topic), (found) -> !found.isEmpty());
	}

	private static String text(byte[] bytes) {
		return new String(bytes, StandardCharsets.UTF_8);
	}

	@TestConfiguration(proxyBeanMethods = false)
	static class DeadLetters {

		final List<String> topics = new CopyOnWriteArrayList<>();

		@EventListener
		void deadLettered(MqttDeadLetteredEvent event) {
			this.topics.add(event.topic());
		}

	}

	@TestConfiguration(proxyBeanMethods = false)
	static class Kafka {

		@Bean
		EmbeddedKafka kafka() throws IOException {
			return new EmbeddedKafka();
		}

		@Bean
		NewTopic existingTopic() {
			return new NewTopic("readings", 3, (short) 1);
		}

	}

}
