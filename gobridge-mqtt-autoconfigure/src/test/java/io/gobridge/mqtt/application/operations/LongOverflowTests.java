package io.gobridge.mqtt.application.operations;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.Fleet;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.runtime.Loss;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A burst that takes Mosquitto's packet identifiers around their range three times. */
@EnabledIfMosquitto
@Tag("slow")
class LongOverflowTests {

	private static final int DEVICES = 50;

	private static final int BURST = 200_000;

	private final Readings readings = new Readings();

	@TempDir
	private Path store;

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "none" })
	void theLossIsReportedWhileLiveMessagesContinue(String preset) {
		try (MosquittoBroker broker = MosquittoBroker.run(); RunningApplication running = start(broker, preset)) {
			burst(broker);
			long dropped = sendLiveUntil(broker, () -> dropped(running) > 0);

			assertThat(dropped(running)).isLessThanOrEqualTo(dropped);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "none" })
	void nothingIsReportedIfTheQueueHoldsTheBurst(String preset) {
		try (MosquittoBroker broker = MosquittoBroker.builder().config("max_queued_messages 1000000").start();
				RunningApplication running = start(broker, preset)) {
			burst(broker);
			long missing = sendLiveUntil(broker, () -> this.readings.burst.get() >= BURST);

			assertThat(missing).isZero();
			assertThat(dropped(running)).isZero();
			assertThat(running.engine().session().statistics().reconnects()).isZero();
		}
	}

	private RunningApplication start(MosquittoBroker broker, String preset) {
		return TestApplication.of(TestApplication.Starter.class)
			.bean(Readings.class, this.readings)
			.mqtt("preset=" + preset, "client-id=readings", "url=" + broker.url(), "store.path=" + this.store,
					"session.broker-type=mosquitto")
			.start()
			.awaitActive();
	}

	private static void burst(MosquittoBroker broker) {
		try (Fleet fleet = Fleet.connect(broker.port(), DEVICES)) {
			fleet.burst(BURST / DEVICES, (device, number) -> new Fleet.Message("readings/" + device, 1, false, "21.5"))
				.join();
		}
	}

	/**
	 * Sends live messages until the condition holds, and one that was sent after that is
	 * handled. Returns how many of all messages have not arrived.
	 */
	private long sendLiveUntil(MosquittoBroker broker, BooleanSupplier condition) {
		AtomicInteger sent = new AtomicInteger(BURST);
		try (TestClient device = TestClient.connect(broker.port())) {
			await().atMost(Duration.ofMinutes(4)).pollInterval(Duration.ofMillis(100)).until(() -> {
				device.publish("readings/live", 1, "21.5");
				sent.incrementAndGet();
				return condition.getAsBoolean();
			});
			device.publish("readings/last", 1, "21.5");
			await().atMost(Duration.ofMinutes(2)).until(() -> this.readings.last);
		}
		return sent.get() - this.readings.burst.get() - this.readings.live.get();
	}

	private static long dropped(RunningApplication running) {
		return running.engine().parts().losses().count(Loss.BROKER_DROPPED);
	}

	static class Readings {

		final AtomicInteger burst = new AtomicInteger();

		final AtomicInteger live = new AtomicInteger();

		volatile boolean last;

		@MqttRoute(id = "readings", topic = "readings/+")
		void store(MqttDelivery reading) {
			switch (reading.topic()) {
				case "readings/live" -> this.live.incrementAndGet();
				case "readings/last" -> this.last = true;
				default -> this.burst.incrementAndGet();
			}
		}

	}

}
