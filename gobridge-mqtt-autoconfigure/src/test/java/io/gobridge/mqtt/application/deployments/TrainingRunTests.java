package io.gobridge.mqtt.application.deployments;

import java.nio.file.Files;
import java.nio.file.Path;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a training run for class data sharing (CDS) creates no files, since they
 * would become part of the container image.
 */
@Tag("slow")
class TrainingRunTests {

	@ParameterizedTest
	@ValueSource(strings = { "none", "resilient", "replicated" })
	void aTrainingRunCreatesNoFileAndAsksNoProvider(String preset, @TempDir Path image, @TempDir Path logs) {
		TestApplication application = TestApplication.of(Trained.class)
			.properties("spring.application.name=trained", "gobridge.mqtt.url=mqtt://127.0.0.1:" + Ports.free(),
					"gobridge.mqtt.preset=" + preset, "gobridge.mqtt.store.path=" + image.resolve("store"),
					"gobridge.mqtt.store.import-from=earlier",
					"gobridge.mqtt.publish.outbox.store=" + (preset.equals("replicated") ? "jdbc" : "embedded"));
		ChildJvm jvm = new ChildJvm().options("-Dspring.context.exit=onRefresh", "-Djava.io.tmpdir=" + image)
			.workingDirectory(image)
			.log(logs.resolve("log"));
		try (ChildProcess process = application.fork(jvm)) {
			assertThat(process.awaitExit()).as(() -> String.join("\n", process.log())).isZero();
			assertThat(image).isEmptyDirectory();
		}
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Trained {

		@Bean
		SmartInitializingSingleton greeting(MqttOperations mqtt) {
			return () -> mqtt.publishDurably("services/trained", "started");
		}

		@Bean
		MqttTopologyProvider provider() {
			return (topology) -> Files.createFile(Path.of("asked"));
		}

		@MqttRoute(id = "readings", topic = "readings")
		void read(String reading) {
		}

	}

}
