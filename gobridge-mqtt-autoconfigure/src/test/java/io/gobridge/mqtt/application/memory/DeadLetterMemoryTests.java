package io.gobridge.mqtt.application.memory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.event.MqttSessionConnectedEvent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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

	@TempDir
	Path store;

	@Test
	void oversizedMessagesBecomeTruncatedDeadLettersOnOneConnection() {
		assertThat(burst(40, 3840 << 10)).containsExactly("40 OVER_LIMIT with 262144 bytes", "1 connection");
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
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient device = TestClient.connect(broker.port())) {
			TestApplication application = TestApplication.of(TestApplication.Starter.class, Application.class)
				.properties("spring.application.name=memory")
				.mqtt("url=" + broker.url(), "store.path=" + this.store, "inbox.enabled=true",
						"session.max-payload-size=2560KB", "route.retry.max-retries=0");
			try (RunningApplication subscriber = application.start()) {
				subscriber.awaitActive();
			}
			byte[] payload = new byte[size];
			for (int i = 0; i < count; i++) {
				device.publishAsync("images", 1, payload, (message) -> message.contentType("image/png")).join();
			}
			try (ChildProcess child = application.fork(SmallHeap.jvm())) {
				child.say(Integer.toString(count));
				return Stream.generate(child::line).takeWhile((line) -> line != null && !line.equals("done")).toList();
			}
		}
	}

	static class Application implements ChildApplication.Answers {

		private final AtomicInteger connections = new AtomicInteger();

		private volatile boolean called;

		private volatile boolean repaired;

		@Override
		public Object answer(RunningApplication application, String count) {
			report(application.bean(MqttDeadLetters.class), Integer.parseInt(count));
			application.close();
			return "done";
		}

		private void report(MqttDeadLetters letters, int count) {
			await().atMost(Duration.ofMinutes(2)).until(() -> letters.count() >= count && this.connections.get() > 0);
			letters.list(DeadLetterFilter.ALL, null, 2 * count)
				.stream()
				.map((metadata) -> describe(letters.find(metadata.id()).orElseThrow()))
				.collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
				.forEach((kind, number) -> ChildApplication.tell(number + " " + kind));
			ChildApplication.tell(this.connections + " connection");
			if (this.called) {
				this.repaired = true;
				ChildApplication.tell(letters.redriveAll(DeadLetterFilter.ALL, 1000).join().succeeded() + " redriven");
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
