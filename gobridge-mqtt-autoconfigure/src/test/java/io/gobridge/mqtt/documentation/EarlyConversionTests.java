package io.gobridge.mqtt.documentation;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.convert.converter.Converter;
import org.springframework.messaging.Message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the conversion of a third batch while the handler has the second. */
@EnabledIfMosquitto
class EarlyConversionTests {

	private static final List<Reading> converted = new CopyOnWriteArrayList<>();

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@TempDir
	Path folder;

	@BeforeEach
	void forgetConversions() {
		converted.clear();
	}

	@Test
	void convertsTheNextBatchOnceOnAnotherThreadOfTheSession() {
		inSecondCall(EarlyConversionTests::json, (service) -> {
			Readings readings = service.bean(Readings.class);
			await().until(() -> converted.size() == 30);
			assertThat(threadOf(29).getName()).startsWith("gobridge-mqtt-default-lane-");

			readings.finish(30);

			assertThat(readings.stored).containsExactlyInAnyOrderElementsOf(converted);
			assertThat(readings.numbers()).isEqualTo(numbers(30));
			assertThat(readings.others).extracting(Other::number).isEqualTo(numbers(30));
		});
	}

	@Test
	void aRepeatedCallGetsNewValues() {
		inSecondCall(EarlyConversionTests::json, (service) -> {
			Readings readings = service.bean(Readings.class);
			await().until(() -> converted.size() == 30);
			readings.spoilsNext.set(true);

			readings.finish(30);

			assertThat(readings.numbers()).isEqualTo(numbers(30));
		});
	}

	@Test
	void anUnreadablePayloadAloneBecomesADeadLetter() {
		inSecondCall((number) -> (number == 25) ? "{" : json(number), (service) -> {
			Readings readings = service.bean(Readings.class);
			await().until(() -> converted.size() == 25);

			readings.finish(29);

			assertThat(readings.numbers()).isEqualTo(numbers(30).stream().filter((number) -> number != 25).toList());
			await().until(() -> service.bean(MqttDeadLetters.class).count() == 1);
		});
	}

	@Test
	void leavesWhatExceeds256KibToTheLane() {
		inSecondCall((number) -> json(number) + " ".repeat(100_000), (service) -> {
			await().until(() -> converted.size() == 22);

			service.bean(Readings.class).finish(30);

			assertThat(threadOf(22)).isNotSameAs(threadOf(21));
		});
	}

	@ParameterizedTest
	@ValueSource(classes = { Tenants.class, ReadingConverter.class })
	void leavesAllToTheLaneBesideTheApplications(Class<?> bean) {
		inSecondCall(EarlyConversionTests::json, (service) -> {
			service.bean(Readings.class).finish(30);

			assertThat(converted).hasSize(30).extracting((reading) -> reading.thread).containsOnly(threadOf(10));
		}, bean);
	}

	private void inSecondCall(IntFunction<String> payloads, Consumer<RunningRecipe> test, Class<?>... beans) {
		Class<?>[] all = Stream.concat(Stream.of(Readings.class), Stream.of(beans)).toArray(Class<?>[]::new);
		try (RunningRecipe service = RunningRecipe.start(RunningRecipe.resilient(all), this.broker, this.folder)) {
			service.awaitActive();
			Readings readings = service.bean(Readings.class);
			numbers(10).forEach((number) -> this.device.publish("readings", 1, payloads.apply(number)));
			await().until(() -> readings.calls.get() == 1);
			IntStream.range(10, 30).forEach((number) -> this.device.publish("readings", 1, payloads.apply(number)));
			this.device.publish("live", 1, "21");
			await().untilTrue(readings.live);
			readings.database.release();
			await().until(() -> readings.calls.get() == 2);
			test.accept(service);
		}
	}

	private static Thread threadOf(int number) {
		return converted.stream().filter((reading) -> reading.number == number).findFirst().orElseThrow().thread;
	}

	private static String json(int number) {
		return "{\"number\": " + number + "}";
	}

	private static List<Integer> numbers(int count) {
		return IntStream.range(0, count).boxed().toList();
	}

	static class Readings {

		final List<Reading> stored = new CopyOnWriteArrayList<>();

		final List<Other> others = new CopyOnWriteArrayList<>();

		final Semaphore database = new Semaphore(0);

		final AtomicInteger calls = new AtomicInteger();

		final AtomicBoolean live = new AtomicBoolean();

		final AtomicBoolean spoilsNext = new AtomicBoolean();

		@MqttRoute(id = "live", topic = "live")
		void show(double celsius) {
			this.live.set(true);
		}

		@MqttRoute(id = "readings", topic = "readings", batchSize = "10", batchTimeout = "1h")
		void store(List<Reading> readings, List<Message<Other>> messages) throws InterruptedException {
			if (this.spoilsNext.getAndSet(false)) {
				readings.forEach((reading) -> reading.number = -1);
				throw new IllegalStateException("Once");
			}
			this.calls.incrementAndGet();
			this.database.acquire();
			messages.forEach((message) -> this.others.add(message.getPayload()));
			this.stored.addAll(readings);
		}

		void finish(int count) {
			this.database.release(100);
			await().until(() -> this.stored.size() == count);
		}

		List<Integer> numbers() {
			return this.stored.stream().map((reading) -> reading.number).toList();
		}

	}

	static class Reading {

		final Thread thread = Thread.currentThread();

		int number;

		public void setNumber(int number) {
			this.number = number;
			converted.add(this);
		}

	}

	record Other(int number) {
	}

	static class Tenants implements MqttHandlerInterceptor {

	}

	static class ReadingConverter implements Converter<String, Reading> {

		@Override
		public Reading convert(String text) {
			throw new IllegalArgumentException("Only JSON is sent");
		}

	}

}
