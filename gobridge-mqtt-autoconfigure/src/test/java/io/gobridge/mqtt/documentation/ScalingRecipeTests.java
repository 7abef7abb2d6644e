package io.gobridge.mqtt.documentation;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the advice of the page "Scaling" on batches and back-fills. */
@EnabledIfMosquitto
class ScalingRecipeTests extends PresetFixture {

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@Test
	void aBackFillGetsFullBatchesAndHoldsUpNoLiveReading(@TempDir Path folder) {
		try (RunningRecipe service = RunningRecipe.start(service(Readings.class), this.broker, folder)) {
			service.awaitActive();
			Readings readings = service.bean(Readings.class);
			for (int number = 0; number < 1500; number++) {
				this.device.publish("history/roof/temperature", 1, "20");
				if (number % 10 == 0) {
					this.device.publish("sensors/roof/temperature", 1, "21");
				}
			}
			await().until(() -> readings.live.size() == 150);
			readings.database.countDown();
			await().untilAsserted(() -> assertThat(readings.batches).containsExactly(500, 500, 500));
		}
	}

	static class Readings {

		final List<Double> live = new CopyOnWriteArrayList<>();

		final List<Integer> batches = new CopyOnWriteArrayList<>();

		final CountDownLatch database = new CountDownLatch(1);

		@MqttRoute(id = "readings", topic = "sensors/+/temperature")
		void store(double celsius) {
			this.live.add(celsius);
		}

		@MqttRoute(id = "back-fill", topic = "history/+/temperature", batchSize = "500", batchTimeout = "1h")
		void storeOld(List<Double> readings) throws InterruptedException {
			this.database.await();
			this.batches.add(readings.size());
		}

	}

}
