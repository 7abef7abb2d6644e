package io.gobridge.mqtt.application.routes;

import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A route keeps the order of the topics that share their variables. */
@EnabledIfMosquitto
@Tag("slow")
class OrderAcrossTopicsTests {

	@Test
	void aFailedMessageHoldsUpItsMachineAndNoOther(@TempDir Path store) {
		Machines machines = new Machines();
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient plant = TestClient.connect(broker.port());
				RunningApplication running = TestApplication.of(TestApplication.Starter.class)
					.bean(Machines.class, machines)
					.mqtt("preset=resilient", "client-id=jobs", "url=" + broker.url(), "store.path=" + store,
							"route.retry.max-retries=1000", "route.retry.initial-interval=50ms",
							"route.retry.multiplier=1")
					.start()
					.awaitActive()) {
			plant.publish("machines/1/started", 1, "");
			plant.publish("machines/1/stopped", 1, "");
			plant.publish("machines/2/started", 1, "");
			plant.publish("machines/2/stopped", 1, "");

			await().until(() -> machines.handled.size() == 4);
			assertThat(machines.handled).containsExactly("machines/2/started", "machines/2/stopped",
					"machines/1/started", "machines/1/stopped");
			await().until(running::problems, List::isEmpty);
		}
	}

	static class Machines {

		final Queue<String> handled = new ConcurrentLinkedQueue<>();

		@MqttRoute(id = "jobs", topic = { "machines/{machine}/started", "machines/{machine}/stopped" })
		void job(MqttDelivery delivery) {
			if (delivery.topic().equals("machines/1/started") && !this.handled.contains("machines/2/stopped")) {
				throw new IllegalStateException("Not before the other machine has stopped");
			}
			this.handled.add(delivery.topic());
		}

	}

}
