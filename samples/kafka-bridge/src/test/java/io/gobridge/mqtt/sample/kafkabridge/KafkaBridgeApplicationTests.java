package io.gobridge.mqtt.sample.kafkabridge;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.gobridge.mqtt.sample.kafkabridge.demo.EmbeddedKafka;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

/**
 * The application as the README's commands start it.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class KafkaBridgeApplicationTests {

	@Test
	void theDemoShowsWhichWorkerHasWhichDevices(@TempDir Path store, CapturedOutput output) {
		try (ConfigurableApplicationContext demo = SpringApplication.run(KafkaBridgeApplication.class,
				"--server.port=0", "--gobridge.mqtt.store.path=" + store)) {
			assertThat(demo.isRunning()).isTrue();
			awaitReport(output, "worker-1", "worker-2", "worker-3");
			// Binding fails if Kafka listens on all addresses, and not only on 127.0.0.1.
			int port = URI.create("//" + demo.getBean(EmbeddedKafka.class).getBootstrapServers().get(0)).getPort();
			if (OS.LINUX.isCurrentOs()) {
				assertThatNoException()
					.isThrownBy(() -> new ServerSocket(port, 1, InetAddress.getByName("127.0.0.2")).close());
			}
			Matcher process = Pattern.compile("worker-2 is process (\\d+)").matcher(output.getOut());
			assertThat(process.find()).isTrue();
			ProcessHandle.of(Long.parseLong(process.group(1))).orElseThrow().destroyForcibly();
			awaitReport(output, "worker-1", "worker-3");
		}
		assertThat(ProcessHandle.current().children()).isEmpty();
	}

	private static void awaitReport(CapturedOutput output, String... workers) {
		await().atMost(Child.PATIENCE).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
			String last = output.getOut().substring(Math.max(0, output.getOut().lastIndexOf("rows so far:")));
			assertThat(Pattern.compile("(worker-\\d) has sensors/").matcher(last).results())
				.extracting((line) -> line.group(1))
				.containsExactly(workers);
		});
	}

	@Test
	void theDemoRefusesAnAddressThatItWouldIgnore() {
		assertThatException()
			.isThrownBy(
					() -> SpringApplication.run(KafkaBridgeApplication.class, "--gobridge.mqtt.url=mqtt://127.0.0.1:1"))
			.withMessageContaining("To use gobridge.mqtt.url, set spring.profiles.active");
	}

	@Test
	void aMistypedProfileIsRefused() {
		assertThatException()
			.isThrownBy(() -> SpringApplication.run(KafkaBridgeApplication.class, "--spring.profiles.active=workers"))
			.withMessageContaining("Set spring.profiles.active to bridge, replicated, worker or demo");
	}

	@Test
	void aWorkerWithoutADatabaseDoesNotStart() {
		assertThatException()
			.isThrownBy(() -> SpringApplication.run(KafkaBridgeApplication.class, "--spring.profiles.active=worker"))
			.withStackTraceContaining("Failed to determine a suitable driver class");
	}

}
