package io.gobridge.mqtt.application.memory;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.Compressed;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Sends payloads that inflate beyond the 128 MB heap of a child process. */
@Tag("slow")
@Timeout(300)
@EnabledIfMosquitto
class InflationMemoryTests {

	private static final int BATCH = 190;

	@Test
	void aBombBecomesOneDeadLetterAndABatchStaysWithinTheHeap(@TempDir Path store) {
		byte[] megabyte = " ".repeat(1_000_000).getBytes(StandardCharsets.UTF_8);
		byte[] bomb = Compressed.gzip(megabyte, 200);
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port());
				ChildProcess child = TestApplication
					.of(TestApplication.Starter.class, JacksonAutoConfiguration.class, Application.class)
					.properties("spring.application.name=memory")
					.mqtt("preset=resilient", "url=" + broker.url(), "store.path=" + store)
					.fork(SmallHeap.jvm())) {
			child.awaitAnswer("state", "ACTIVE");

			send(device, "single", bomb);
			send(device, "single", Compressed.gzip("{\"value\": 21.5}"));
			assertThat(child.line()).isEqualTo("Reading[value=21.5]");

			byte[] large = Compressed.gzip(megabyte, 1);
			for (int i = 0; i < BATCH; i++) {
				send(device, "batch", large);
			}
			assertThat(child.ask("letters")).isEqualTo("CONVERSION_FAILED of " + bomb.length
					+ " bytes: The payload inflates to "
					+ "more than 4194304 bytes. If it is meant to, raise gobridge.mqtt.routes[single].max-inflated-size");
			assertThat(child.line()).isEqualTo("done");
		}
	}

	private static void send(TestClient device, String topic, byte[] payload) {
		device.publishAsync(topic, 1, payload, (properties) -> {
		}).join();
	}

	record Reading(double value) {
	}

	static class Application implements ChildApplication.Answers {

		private static final AtomicInteger BATCHED = new AtomicInteger();

		@Override
		public Object answer(RunningApplication application, String question) {
			MqttDeadLetters letters = application.bean(MqttDeadLetters.class);
			await().atMost(Duration.ofMinutes(2)).until(() -> BATCHED.get() == BATCH && letters.count() > 0);
			letters.list(DeadLetterFilter.ALL, null, 10)
				.forEach((letter) -> ChildApplication
					.tell(letter.code() + " of " + letter.payloadSize() + " bytes: " + letter.exceptionMessage()));
			return "done";
		}

		@MqttRoute(id = "single", topic = "single", contentEncoding = "gzip")
		void single(Reading reading) {
			ChildApplication.tell(reading);
		}

		@MqttRoute(id = "batch", topic = "batch", contentEncoding = "gzip", batchSize = "" + BATCH, batchTimeout = "5s")
		void batch(List<String> texts) {
			BATCHED.addAndGet(texts.size());
		}

	}

}
