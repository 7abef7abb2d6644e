package io.gobridge.mqtt.documentation;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterRun;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.equalTo;

/** Tests a bulk redrive to a batch route, whose batches never time out. */
@EnabledIfMosquitto
class BatchRedriveTests extends PresetFixture {

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@Test
	void fillsTheBatchesInOrderBesideLiveTraffic(@TempDir Path folder) throws Exception {
		try (RunningRecipe service = RunningRecipe.start(service(Readings.class), this.broker, folder)) {
			service.awaitActive();
			Readings readings = service.bean(Readings.class);
			MqttDeadLetters deadLetters = service.bean(MqttDeadLetters.class);
			for (int number = 0; number < 300; number++) {
				this.device.publish("history", 1, Integer.toString(number));
			}
			await().until(() -> deadLetters.count() == 300);
			readings.mended = true;

			var run = deadLetters.redriveAll(DeadLetterFilter.ALL, 1_000_000);
			int live = 0;
			for (; live < 100 || (live < 10_000 && !run.isDone()); live++) {
				this.device.publish("live", 1, "21");
			}

			assertThat(run.get(30, TimeUnit.SECONDS)).extracting(DeadLetterRun::succeeded).isEqualTo(300L);
			assertThat(readings.batches).extracting(List::size).containsExactly(50, 50, 50, 50, 50, 50);
			assertThat(readings.batches.stream().flatMap(List::stream))
				.containsExactlyElementsOf(IntStream.range(0, 300).boxed().toList());
			assertThat(deadLetters.count()).isZero();
			await().untilAtomic(readings.live, equalTo(live));
		}
	}

	static class Readings {

		final AtomicInteger live = new AtomicInteger();

		final List<List<Integer>> batches = new CopyOnWriteArrayList<>();

		volatile boolean mended;

		@MqttRoute(id = "live", topic = "live")
		void store(double celsius) {
			this.live.incrementAndGet();
		}

		@MqttRoute(id = "history", topic = "history", batchSize = "50", batchTimeout = "1h")
		void storeOld(List<Integer> numbers) {
			if (!this.mended) {
				throw new MqttConversionException("The handler is broken", null);
			}
			this.batches.add(numbers);
		}

	}

}
