package io.gobridge.mqtt.application.memory;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.event.MqttSessionConnectedEvent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Creates more dead letters than fit into the 128 MB heap of a child process. The
 * messages wait at the broker while the application is down, so that they come in one
 * burst.
 */
@Tag("slow")
@Timeout(300)
@EnabledIfMosquitto
class DeadLetterMemoryTests {

	private static final int LIMIT = 2560 << 10;

	@TempDir
	Path store;

	@Test
	void oversizedMessagesBecomeTruncatedDeadLettersOnOneConnection() {
		assertThat(burst(40, 3840 << 10)).containsExactly("40 OVER_LIMIT with " + LIMIT + " bytes", "1 connection");
	}

	/**
	 * A payload of 1 MB is a bad case for G1, which uses twice as much heap for an array
	 * of that size.
	 */
	@Test
	void largeMessagesThatFailBecomeDeadLettersAndAreRedriven() {
		assertThat(burst(100, 1 << 20)).startsWith("100 HANDLER_FAILED with 1048576 bytes").endsWith("100 redriven");
	}

	private List<String> burst(int count, int size) {
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port());
				ChildProcess child = ChildProcess.start(List.of(),
						List.of("-Xmx128m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError",
								"-Dgobridge.mqtt.url=" + broker.url(), "-Dgobridge.mqtt.store.path=" + this.store,
								"-cp", System.getProperty("java.class.path")),
						ProcessBuilder.Redirect.INHERIT, Application.class, String.valueOf(count))) {
			assertThat(child.line()).isEqualTo("subscribed");
			byte[] payload = new byte[size];
			for (int i = 0; i < count; i++) {
				device.publishAsync("images", 1, payload, (message) -> message.contentType("image/png")).join();
			}
			child.say("start");
			return Stream.generate(child::line).takeWhile((line) -> line != null && !line.equals("done")).toList();
		}
	}

	static class Application {

		private static final PrintStream RESULTS = System.out;

		private final AtomicInteger connections = new AtomicInteger();

		private volatile boolean called;

		private volatile boolean repaired;

		public static void main(String[] args) throws IOException {
			System.setOut(System.err);
			ApplicationContextRunner runner = TestApplication.runner()
				.withUserConfiguration(Application.class)
				.withPropertyValues("spring.application.name=memory", "gobridge.mqtt.inbox.enabled=true",
						"gobridge.mqtt.session.max-payload-size=2560KB", "gobridge.mqtt.route.retry.max-retries=0");
			runner.run((context) -> SessionAwait.awaitActive(context.getBean(MqttSession.class)));
			RESULTS.println("subscribed");
			new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
			runner.run((context) -> context.getBean(Application.class)
				.report(context.getBean(MqttDeadLetters.class), Integer.parseInt(args[0])));
			RESULTS.println("done");
		}

		private void report(MqttDeadLetters letters, int count) {
			await().atMost(Duration.ofMinutes(2)).until(() -> letters.count() >= count && this.connections.get() > 0);
			letters.list(DeadLetterFilter.ALL, null, 2 * count)
				.stream()
				.map((metadata) -> describe(letters.find(metadata.id()).orElseThrow()))
				.collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
				.forEach((kind, number) -> RESULTS.println(number + " " + kind));
			RESULTS.println(this.connections + " connection");
			if (this.called) {
				this.repaired = true;
				RESULTS.println(letters.redriveAll(DeadLetterFilter.ALL, 1000).join().succeeded() + " redriven");
			}
		}

		private static String describe(DeadLetter letter) {
			return letter.metadata().code() + " with " + letter.delivery().payload().length + " bytes";
		}

		@EventListener(MqttSessionConnectedEvent.class)
		void connected() {
			this.connections.incrementAndGet();
		}

		@MqttRoute(id = "images", topic = "images")
		void store(byte[] image) {
			this.called = true;
			if (!this.repaired) {
				throw new IllegalArgumentException("Not an image");
			}
		}

	}

}
