package io.gobridge.mqtt.sample.kafkabridge;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

import io.gobridge.mqtt.test.MqttTestBroker;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The bridge, killed while messages come. The producer collects records for a moment
 * before it sends them, so the process has messages then that Kafka has not: had they
 * been acknowledged, they would be missing.
 */
@Tag("slow")
class KilledBridgeTests {

	private static final String KAFKA_TOPIC = "readings";

	private static final int PARTITIONS = 3;

	private static final int SITES = 4;

	private static final int SOME = 50;

	/** With what follows below 1000, which is all that the broker keeps for a session. */
	private static final int AT_THE_BROKER = 800;

	private static final Duration PATIENCE = Duration.ofSeconds(120);

	private static final MqttTestBroker broker = MqttTestBroker.run(0);

	private static final EmbeddedKafkaKraftBroker kafka = new EmbeddedKafkaKraftBroker(1, PARTITIONS, KAFKA_TOPIC);

	/** By topic, in order. */
	private final Map<String, List<String>> published = new HashMap<>();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path folder;

	@BeforeAll
	static void startKafka() {
		kafka.afterPropertiesSet();
	}

	@AfterAll
	static void stop() {
		kafka.destroy();
		broker.close();
	}

	@Test
	void nothingIsMissingInKafka() {
		try (KafkaRecords records = new KafkaRecords(kafka.getBrokersAsString(), KAFKA_TOPIC, PARTITIONS)) {
			try (BridgeProcess killed = start()) {
				await(killed, () -> !broker.subscribers(topic(0)).isEmpty());
				await(killed, () -> {
					publish(Math.min(SOME, AT_THE_BROKER - size(this.published)));
					return records.count() > 0;
				});
				publish(SOME);
				killed.kill();
			}
			assertThat(records.count()).as("killed in the middle").isLessThan(size(this.published));
			publish(SOME);
			try (BridgeProcess successor = start()) {
				await(successor, () -> size(byKey(records.all())) >= size(this.published));
			}
			assertThat(byKey(records.all())).isEqualTo(this.published);
		}
	}

	private BridgeProcess start() {
		return BridgeProcess.start(broker.url(), kafka.getBrokersAsString(), this.folder.resolve("store"),
				this.folder.resolve("log"), "--bridge.partitions=" + PARTITIONS,
				"--spring.kafka.producer.properties.linger.ms=200");
	}

	private void publish(int messages) {
		for (int i = 0; i < messages; i++) {
			int number = size(this.published);
			String topic = topic(number % SITES);
			broker.publish(topic, Integer.toString(number));
			this.published.computeIfAbsent(topic, (key) -> new ArrayList<>()).add(Integer.toString(number));
		}
	}

	private static String topic(int site) {
		return "sensors/site-" + site + "/temperature";
	}

	private void await(BridgeProcess process, Callable<Boolean> condition) {
		Awaitility.await()
			.atMost(PATIENCE)
			.pollInterval(Duration.ofMillis(10))
			.failFast(() -> assertThat(process.isAlive()).as(this::log).isTrue())
			.until(condition);
	}

	private String log() {
		try {
			return Files.readString(this.folder.resolve("log"));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** The values under each key, each where it came first. */
	private static Map<String, List<String>> byKey(List<ConsumerRecord<String, byte[]>> records) {
		Map<String, Set<String>> values = new HashMap<>();
		records.forEach((record) -> values.computeIfAbsent(record.key(), (key) -> new LinkedHashSet<>())
			.add(new String(record.value(), StandardCharsets.UTF_8)));
		return values.entrySet()
			.stream()
			.collect(Collectors.toMap(Map.Entry::getKey, (entry) -> List.copyOf(entry.getValue())));
	}

	private static int size(Map<String, List<String>> values) {
		return values.values().stream().mapToInt(List::size).sum();
	}

}
