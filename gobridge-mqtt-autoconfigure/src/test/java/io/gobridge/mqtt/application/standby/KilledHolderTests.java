package io.gobridge.mqtt.application.standby;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The process that holds the lock of the store directory is killed, and a standby takes
 * over. This needs only Java, so it also runs on Windows.
 */
@Tag("slow")
@Timeout(600)
class KilledHolderTests {

	@TempDir
	Path store;

	@Test
	void theStandbyHandlesTheBacklogOfAKilledProcessInOrder() {
		try (HiveMqBroker broker = HiveMqBroker.run();
				TestClient device = TestClient.connect(broker.port());
				ChildProcess holder = start(broker)) {
			awaitAnswer(holder, "state", "ACTIVE");
			try (ChildProcess standby = start(broker)) {
				awaitAnswer(standby, "state", "STANDBY");
				numbers(0, 200).forEach((number) -> device.publish("readings", 1, number));
				// HiveMQ has at most 50 messages in flight. So once the marker arrives,
				// most readings are acknowledged and exist only in the inbox.
				device.publish("marker", 1, "marker");
				awaitAnswer(holder, "marked", "true");
				holder.kill();
				numbers(200, 300).forEach((number) -> device.publish("readings", 1, number));
				awaitAnswer(standby, "release", "ACTIVE");
				awaitAnswer(standby, "readings", numbers(0, 300).toString());
			}
		}
	}

	private ChildProcess start(HiveMqBroker broker) {
		return ChildProcess.start(Service.class, "--spring.application.name=meters", "--gobridge.mqtt.preset=resilient",
				"--gobridge.mqtt.url=" + broker.url(), "--gobridge.mqtt.store.path=" + this.store);
	}

	private static List<String> numbers(int from, int to) {
		return IntStream.range(from, to).mapToObj(Integer::toString).toList();
	}

	private static void awaitAnswer(ChildProcess process, String command, String answer) {
		Awaitility.await().atMost(Duration.ofMinutes(3)).untilAsserted(() -> {
			process.say(command);
			assertThat(process.line()).isEqualTo(answer);
		});
	}

	/**
	 * The child process, which answers commands on its standard input. Its handler of
	 * readings blocks until the command {@code release}.
	 */
	@ImportAutoConfiguration(GoBridgeMqttAutoConfiguration.class)
	static class Service {

		private final CountDownLatch released = new CountDownLatch(1);

		/**
		 * The handled readings. A set, since the broker repeats messages that were
		 * unacknowledged at the kill.
		 */
		private final Set<String> readings = new CopyOnWriteArraySet<>();

		private volatile boolean marked;

		public static void main(String... arguments) throws IOException {
			PrintStream answers = System.out;
			System.setOut(System.err);
			ApplicationContext context = new SpringApplicationBuilder(Service.class).web(WebApplicationType.NONE)
				.run(arguments);
			Service service = context.getBean(Service.class);
			BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
			for (String command = commands.readLine(); command != null; command = commands.readLine()) {
				answers.println(service.answer(command, context.getBean(MqttSession.class)));
			}
			// Standard input is closed, so the test has ended without stopping this
			// process.
			Runtime.getRuntime().halt(1);
		}

		private Object answer(String command, MqttSession session) {
			if (command.equals("release")) {
				this.released.countDown();
			}
			return switch (command) {
				case "marked" -> this.marked;
				case "readings" -> this.readings;
				default -> session.state();
			};
		}

		@MqttRoute(id = "readings", topic = "readings")
		void reading(String number) throws InterruptedException {
			this.released.await();
			this.readings.add(number);
		}

		@MqttRoute(id = "marker", topic = "marker")
		void marker(String payload) {
			this.marked = true;
		}

	}

}
