package io.gobridge.mqtt.application.deployments;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.SpringApplication;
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
	void aTrainingRunCreatesNoFileAndAsksNoProvider(String preset, @TempDir Path image, @TempDir Path logs)
			throws Exception {
		List<String> command = ChildProcess.command(List.of("-Dspring.context.exit=onRefresh",
				"-Djava.io.tmpdir=" + image, "-cp", System.getProperty("java.class.path")), Service.class.getName());
		command.addAll(List.of("--spring.application.name=trained", "--spring.main.web-application-type=none",
				"--gobridge.mqtt.url=mqtt://127.0.0.1:" + Ports.free(), "--gobridge.mqtt.preset=" + preset,
				"--gobridge.mqtt.store.path=" + image.resolve("store"), "--gobridge.mqtt.store.import-from=earlier",
				"--gobridge.mqtt.publish.outbox.store=" + (preset.equals("replicated") ? "jdbc" : "embedded")));
		Path log = logs.resolve("log");
		Process process = new ProcessBuilder(command).directory(image.toFile())
			.redirectErrorStream(true)
			.redirectOutput(log.toFile())
			.start();
		try {
			assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
			assertThat(process.exitValue()).as(Files.readString(log)).isZero();
			assertThat(image).isEmptyDirectory();
		}
		finally {
			process.destroyForcibly();
		}
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Service {

		public static void main(String[] args) {
			SpringApplication.run(Service.class, args);
		}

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
