package io.gobridge.mqtt.application.routes;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import org.springframework.messaging.handler.annotation.SendTo;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The next message of an order key waits for the work that a handler returns. */
@EnabledIfMosquitto
@Tag("slow")
class AsyncOrderTests {

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.builder().start();

	@AutoClose
	private final TcpTap link = TcpTap.to(this.broker.port());

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	private final Handlers handlers = new Handlers();

	/** The payloads whose work has ended, by key. */
	private final Map<String, Queue<Integer>> finished = new ConcurrentHashMap<>();

	@TempDir
	private Path store;

	private RunningApplication start(String settings) {
		return TestApplication.of(TestApplication.Starter.class)
			.bean(Handlers.class, this.handlers)
			.mqtt("client-id=ordered", "url=" + this.link.url(), "store.path=" + this.store,
					"route.retry.initial-interval=10ms")
			.mqtt(settings.split(" "))
			.start()
			.awaitActive();
	}

	private Queue<Integer> finished(String key) {
		return this.finished.computeIfAbsent(key, (name) -> new ConcurrentLinkedQueue<>());
	}

	/** Ends after a random time, so that work which overlaps ends in another order. */
	private CompletableFuture<String> finishSoon(String key, int number) {
		return CompletableFuture.supplyAsync(() -> {
			finished(key).add(number);
			return Integer.toString(number);
		}, CompletableFuture.delayedExecutor(ThreadLocalRandom.current().nextInt(3000), TimeUnit.MICROSECONDS));
	}

	private static List<Integer> numbers(int count) {
		return IntStream.range(0, count).boxed().toList();
	}

	private void send(String topic, int qos, int count) {
		numbers(count).forEach((number) -> this.device.publish(topic, qos, number.toString()));
	}

	private void awaitInOrder(String key, int count) {
		await().until(() -> finished(key).size() >= count);
		assertThat(finished(key)).containsExactlyElementsOf(numbers(count));
	}

	@ParameterizedTest
	@CsvSource({ "preset=resilient, 1, false", "preset=none, 1, false", "preset=none, 0, false",
			"preset=resilient, 1, true" })
	void theWorkOfOneTopicEndsInOrder(String preset, int qos, boolean reactive) {
		this.handlers.work = (key, number) -> reactive ? Mono.fromFuture(() -> finishSoon(key, number))
				: finishSoon(key, number);
		try (RunningApplication running = start(preset)) {
			send("work/a", qos, 300);
			awaitInOrder("a", 300);
			assertThat(running.problems()).isEmpty();
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "preset=resilient", "preset=resilient route.isolate-failures=false",
			"preset=resilient route.concurrency=4" })
	@Tag("promise")
	void aKeyWithMoreMessagesThanTheWindowHoldsUpNoOther(String settings) {
		CompletableFuture<Void> stuck = new CompletableFuture<>();
		this.handlers.work = (key, number) -> (key.equals("slow") && number == 0)
				? stuck.thenCompose((none) -> finishSoon(key, number)) : finishSoon(key, number);
		try (RunningApplication running = start(settings)) {
			for (int i = 0; i < 400; i++) {
				this.device.publish("work/slow", 1, Integer.toString(i));
				this.device.publish("work/fast", 1, Integer.toString(i));
			}
			this.device.publish("replying/other", 1, "0");
			awaitInOrder("fast", 400);
			awaitInOrder("other", 1);
			assertThat(this.handlers.calls).filteredOn((call) -> call.startsWith("slow")).containsExactly("slow 0");
			assertThat(running.problems()).isEmpty();

			stuck.complete(null);
			awaitInOrder("slow", 400);
		}
	}

	@Test
	void withoutAnInboxOtherKeysContinueInTheSameLane() {
		CompletableFuture<Void> stuck = new CompletableFuture<>();
		this.handlers.work = (key, number) -> key.equals("slow") ? stuck.thenCompose((none) -> finishSoon(key, number))
				: finishSoon(key, number);
		try (RunningApplication running = start("preset=none")) {
			send("work/slow", 1, 5);
			send("work/fast", 1, 5);
			send("work/quick", 0, 200);
			awaitInOrder("fast", 5);
			awaitInOrder("quick", 200);
			assertThat(this.handlers.calls).filteredOn((call) -> call.startsWith("slow")).containsExactly("slow 0");

			stuck.complete(null);
			awaitInOrder("slow", 5);
			await().until(() -> running.engine().router().snapshot().unsettled() == 0);
		}
	}

	@ParameterizedTest
	@CsvSource({ "work, preset=resilient", "work, preset=none", "work, preset=resilient route.isolate-failures=false",
			"manual, preset=resilient", "manual, preset=none" })
	void aKeyWaitsThroughTheRetriesOfItsFuture(String route, String settings) {
		Map<Integer, AtomicInteger> attempts = new ConcurrentHashMap<>();
		this.handlers.work = (key, number) -> {
			if (number % 40 != 3
					|| attempts.computeIfAbsent(number, (n) -> new AtomicInteger()).incrementAndGet() > 1) {
				return finishSoon(key, number);
			}
			CompletableFuture<String> failed = CompletableFuture.failedFuture(new IllegalStateException("Once"));
			return (number % 80 == 3) ? failed : finishSoon("failed", number).thenCompose((none) -> failed);
		};
		try (RunningApplication running = start(settings)) {
			send(route + "/a", 1, 250);
			awaitInOrder("a", 250);
			await().until(() -> running.engine().router().backlog() == 0);
		}
	}

	@ParameterizedTest
	@CsvSource({ "preset=resilient, 300", "preset=none, 10" })
	void theMessagesBehindAFutureThatAStopCutsOffComeAgainInOrder(String preset, int count) {
		this.handlers.work = (key, number) -> key.equals("a") ? new CompletableFuture<>() : finishSoon(key, number);
		try (RunningApplication running = start(preset + " shutdown.drain-timeout=200ms")) {
			send("work/a", 1, count);
			send("work/last", 1, 1);
			awaitInOrder("last", 1);
			assertThat(running.problems()).isEmpty();
		}
		this.handlers.work = this::finishSoon;
		try (RunningApplication restarted = start(preset)) {
			awaitInOrder("a", count);
			await().until(() -> restarted.engine().router().backlog() == 0);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "reply", "later reply", "reply on an event loop", "publish", "publishes" })
	void noMessageWaitsForTheBrokersAnswerToAReplyOrAReturnedPublish(String result) {
		this.device.subscribe("out", 1);
		try (RunningApplication running = start("preset=none")) {
			CompletableFuture<Void> linkHeld = new CompletableFuture<>();
			this.handlers.work = (key, number) -> {
				linkHeld.join();
				return switch (result) {
					case "reply" -> number.toString();
					case "later reply" -> finishSoon(key, number);
					case "reply on an event loop" -> Mono.just(number.toString()).delayElement(Duration.ofMillis(1));
					case "publish" -> running.template().publish("out", number.toString());
					default -> List.of(running.template().publish("out", number.toString()));
				};
			};
			send(result.startsWith("publish") ? "work/a" : "replying/a", 1, 10);
			await().until(() -> running.engine().router().snapshot().unsettled() == 10);
			this.link.hold(TcpTap.Direction.TO_CLIENT);
			linkHeld.complete(null);
			await().until(() -> this.device.count() == 10);
			assertThat(this.device.messages()).extracting((message) -> Integer.valueOf(message.payload()))
				.containsExactlyElementsOf(numbers(10));
			this.link.release(TcpTap.Direction.TO_CLIENT);
		}
	}

	@Test
	void withAwaitCompletionFalseAHandlerCanCollectATopicsMessages() {
		CompletableFuture<Void> collected = new CompletableFuture<>();
		this.handlers.work = (key, number) -> collected;
		try (RunningApplication running = start("preset=resilient routes.work.await-completion=false")) {
			send("work/a", 1, 20);
			await().until(() -> this.handlers.calls.size() == 20);
			collected.complete(null);
			await().until(() -> running.engine().router().backlog() == 0);
		}
	}

	static class Handlers {

		final Queue<String> calls = new ConcurrentLinkedQueue<>();

		volatile BiFunction<String, Integer, Object> work;

		@MqttRoute(id = "work", topic = "work/{key}")
		Object work(@TopicVariable String key, int number) {
			this.calls.add(key + " " + number);
			return this.work.apply(key, number);
		}

		@MqttRoute(id = "replying", topic = "replying/{key}")
		@SendTo("out")
		Object reply(@TopicVariable String key, int number) {
			return work(key, number);
		}

		@MqttRoute(id = "manual", topic = "manual/{key}", ackMode = AckMode.MANUAL)
		CompletableFuture<?> manual(@TopicVariable String key, int number, Acknowledgment acknowledgment) {
			return ((CompletableFuture<?>) work(key, number)).thenRun(acknowledgment::acknowledge);
		}

	}

}
