package io.gobridge.mqtt.documentation;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterRun;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a bulk redrive of 100 dead letters, beside live messages of their route. */
@EnabledIfMosquitto
class BatchRedriveTests extends PresetFixture {

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@Test
	void deadLettersShareBatchesInOrderAndOnlyTheFailingOneStays(@TempDir Path folder) throws Exception {
		var application = RunningRecipe.application(Readings.class, Readings.Route.class)
			.properties(presetKeys())
			.properties("gobridge.mqtt.route.on-outage=fail", "gobridge.mqtt.route.retry.max-retries=0");
		try (RunningRecipe service = RunningRecipe.start(application, this.broker, folder)) {
			service.awaitActive();
			Readings readings = service.bean(Readings.class);
			MqttDeadLetters deadLetters = service.bean(MqttDeadLetters.class);
			publish("broken", 0, 100);
			await().until(() -> deadLetters.count() == 100);
			readings.fails = (number) -> number == 70;
			publish("healthy", 100, 150);
			await().until(() -> readings.batches.size() == 1);

			CompletableFuture<DeadLetterRun> run = deadLetters.redriveAll(DeadLetterFilter.ALL, 1_000_000);
			await().until(() -> queued(service) == 100);
			publish("healthy", 150, 200);
			readings.database.complete(null);
			publish("healthy", 200, 300);

			assertThat(run.get(30, TimeUnit.SECONDS)).extracting(DeadLetterRun::succeeded, DeadLetterRun::failed)
				.containsExactly(99L, 1L);
			assertThat(deadLetters.count()).isOne();
			assertThat(readings.batches.get(1)).isEqualTo(IntStream.range(0, 50).boxed().toList());
			assertThat(readings.stored((number) -> number < 100))
				.isEqualTo(IntStream.range(0, 100).filter((number) -> number != 70).boxed().toList());
			await().untilAsserted(() -> assertThat(readings.stored((number) -> number >= 100))
				.isEqualTo(IntStream.range(100, 300).boxed().toList()));
			assertThat(readings.batches).noneMatch((batch) -> batch.getFirst() < 100 != batch.getLast() < 100);
		}
	}

	private void publish(String device, int from, int to) {
		IntStream.range(from, to).forEach((number) -> this.device.publish("meters/" + device, 1, "" + number));
	}

	private static int queued(RunningRecipe service) {
		return service.bean(SessionEngines.class)
			.set()
			.all()
			.iterator()
			.next()
			.router()
			.watch()
			.activities()
			.get("readings")
			.queued();
	}

	static class Readings {

		final List<List<Integer>> batches = new CopyOnWriteArrayList<>();

		final CompletableFuture<Void> database = new CompletableFuture<>();

		volatile IntPredicate fails = (number) -> true;

		void store(List<Integer> numbers) {
			if (numbers.stream().anyMatch(this.fails::test)) {
				throw new IllegalStateException("The handler is broken");
			}
			this.batches.add(numbers);
			this.database.join();
		}

		List<Integer> stored(IntPredicate chosen) {
			return this.batches.stream().flatMap(List::stream).filter(chosen::test).toList();
		}

		static class Route {

			@Autowired
			private Readings readings;

			@MqttRoute(id = "readings", topic = "meters/+", batchSize = "50", batchTimeout = "1h")
			@Transactional
			void store(List<Integer> numbers) {
				this.readings.store(numbers);
			}

		}

	}

}
