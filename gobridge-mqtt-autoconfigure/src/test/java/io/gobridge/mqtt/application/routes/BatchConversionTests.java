package io.gobridge.mqtt.application.routes;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.Test;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests where and when the payload classes of a batch route run. */
@EnabledIfMosquitto
class BatchConversionTests {

	private static final AtomicInteger CONVERSIONS = new AtomicInteger();

	@Test
	void aPayloadIsConvertedOnceInItsLaneAfterThePreviousCall() {
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port());
				RunningApplication application = TestApplication
					.of(TestApplication.Starter.class, JacksonAutoConfiguration.class, Readings.class)
					.mqtt("client-id=conversions", "url=" + broker.url())
					.start()
					.awaitActive()) {
			Readings readings = application.bean(Readings.class);
			IntStream.range(0, 30).forEach((number) -> device.publish("readings", 1, "{\"number\":" + number + "}"));

			// Each call lasts until a later message has passed through another route.
			for (int call = 1; call <= 3; call++) {
				await().until(readings.mayReturn::hasQueuedThreads);
				device.publish("behind", 1, "");
				await().until(readings.conversionsAtReturn::size, Integer.valueOf(call)::equals);
			}

			assertThat(readings.conversionsAtReturn).containsExactly(10, 20, 30);
			assertThat(readings.convertedInLane).isEqualTo(IntStream.range(0, 30).boxed().toList());
		}
	}

	static class Readings {

		final Semaphore mayReturn = new Semaphore(0);

		final List<Integer> conversionsAtReturn = new CopyOnWriteArrayList<>();

		final List<Integer> convertedInLane = new CopyOnWriteArrayList<>();

		@MqttRoute(topic = "behind")
		void behind() {
			this.mayReturn.release();
		}

		@MqttRoute(topic = "readings", batchSize = "10", batchTimeout = "1h")
		void store(List<Reading> readings) throws InterruptedException {
			readings.stream()
				.filter((reading) -> reading.thread == Thread.currentThread())
				.forEach((reading) -> this.convertedInLane.add(reading.number));
			this.mayReturn.acquire();
			this.conversionsAtReturn.add(CONVERSIONS.get());
		}

	}

	static class Reading {

		final Thread thread = Thread.currentThread();

		int number;

		public void setNumber(int number) {
			this.number = number;
			CONVERSIONS.incrementAndGet();
		}

	}

}
