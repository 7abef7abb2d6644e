package io.gobridge.mqtt.sample.kafkabridge;

import java.time.Duration;

import io.gobridge.mqtt.autoconfigure.MqttConnectionDetails;
import io.gobridge.mqtt.test.EmbeddedHiveMq;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.kafka.autoconfigure.KafkaConnectionDetails;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The whole application as one command starts it, with its broker, its Kafka and its
 * simulator.
 */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = "gobridge.mqtt.store.path=target/gobridge")
@DirtiesContext
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class KafkaBridgeApplicationTests {

	@Test
	void carriesTheReadingsOfItsSimulator(@Autowired EmbeddedKafkaBroker kafka, @Autowired BridgeProperties properties,
			CapturedOutput output) {
		try (KafkaRecords records = new KafkaRecords(kafka.getBrokersAsString(), properties.to(),
				properties.partitions())) {
			await().atMost(Duration.ofSeconds(30))
				.untilAsserted(() -> assertThat(records.all()).extracting(ConsumerRecord::key)
					.contains("sensors/greenhouse/temperature", "sensors/harbour/temperature",
							"sensors/summit/temperature"));
		}
		await().atMost(Duration.ofSeconds(30))
			.untilAsserted(
					() -> assertThat(output.getOut()).contains("Kafka has sensors/summit/temperature at offset"));
	}

	@Test
	void whatItBringsAlongCanBeSwitchedOff() {
		new ApplicationContextRunner()
			.withUserConfiguration(EmbeddedBrokerConfiguration.class, EmbeddedKafkaConfiguration.class,
					SimulatorConfiguration.class)
			.withPropertyValues("sample.embedded-broker=false", "sample.embedded-kafka=false", "sample.simulator=false")
			.run((context) -> assertThat(context).hasNotFailed()
				.doesNotHaveBean(EmbeddedHiveMq.class)
				.doesNotHaveBean(MqttConnectionDetails.class)
				.doesNotHaveBean(EmbeddedKafkaBroker.class)
				.doesNotHaveBean(KafkaConnectionDetails.class)
				.doesNotHaveBean(Simulator.class));
	}

}
