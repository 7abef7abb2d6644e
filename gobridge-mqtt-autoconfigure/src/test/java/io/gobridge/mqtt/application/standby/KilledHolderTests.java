package io.gobridge.mqtt.application.standby;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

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
			holder.awaitAnswer("state", "ACTIVE");
			try (ChildProcess standby = start(broker)) {
				standby.awaitAnswer("state", "STANDBY");
				numbers(0, 200).forEach((number) -> device.publish("readings", 1, number));
				// HiveMQ has at most 50 messages in flight. So once the marker arrives,
				// most readings are acknowledged and exist only in the inbox.
				device.publish("marker", 1, "marker");
				holder.awaitAnswer("marked", "true");
				holder.kill();
				numbers(200, 300).forEach((number) -> device.publish("readings", 1, number));
				standby.awaitAnswer("release", "ACTIVE");
				standby.awaitAnswer("readings", numbers(0, 300).toString());
			}
		}
	}

	private ChildProcess start(HiveMqBroker broker) {
		return TestApplication.of(HeldReadings.class)
			.properties("spring.application.name=meters", "gobridge.mqtt.preset=resilient",
					"gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.store.path=" + this.store)
			.fork(new ChildJvm().heap("128m"));
	}

	private static List<String> numbers(int from, int to) {
		return IntStream.range(from, to).mapToObj(Integer::toString).toList();
	}

	/**
	 * The child process, which answers commands on its standard input. Its handler of
	 * readings blocks until the command {@code release}.
	 */
	@ImportAutoConfiguration(GoBridgeMqttAutoConfiguration.class)
	static class HeldReadings implements ChildApplication.Answers {

		private final CountDownLatch released = new CountDownLatch(1);

		/**
		 * The handled readings. A set, since the broker repeats messages that were
		 * unacknowledged at the kill.
		 */
		private final Set<String> readings = new CopyOnWriteArraySet<>();

		private volatile boolean marked;

		@Override
		public Object answer(RunningApplication application, String command) {
			if (command.equals("release")) {
				this.released.countDown();
			}
			return switch (command) {
				case "marked" -> this.marked;
				case "readings" -> this.readings;
				default -> application.session().state();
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
