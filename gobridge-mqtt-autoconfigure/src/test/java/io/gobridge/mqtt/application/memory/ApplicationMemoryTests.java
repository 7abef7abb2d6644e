package io.gobridge.mqtt.application.memory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishOutcome;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.router.support.RouterStatistics;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.messaging.handler.annotation.SendTo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs applications whose replies or sessions together exceed the 128 MB heap of a child
 * process. The broker has an ACL, so that it refuses some replies.
 */
@Tag("slow")
@Timeout(300)
@EnabledIfMosquitto
class ApplicationMemoryTests {

	@ParameterizedTest
	@CsvSource({ "longStream, resilient", "manyStreams, resilient", "refusedReplies, resilient",
			"sessionsAtQos0, resilient", "sessionsAtQos1, resilient", "longStream, none", "manyStreams, none",
			"refusedReplies, none", "sessionsAtQos0, none", "sessionsAtQos1, none" })
	void staysWithinTheHeap(String scenario, String preset, @TempDir Path store) {
		try (MosquittoBroker broker = MosquittoBroker.builder()
			.acl("topic readwrite in/#", "topic readwrite out")
			.start();
				ChildProcess child = application(scenario, broker.url(), store).mqtt("preset=" + preset)
					.fork(SmallHeap.jvm())) {
			assertThat(child.ask(scenario)).isEqualTo("passed");
		}
	}

	private static TestApplication application(String scenario, String url, Path store) {
		TestApplication application = TestApplication
			.of(TestApplication.Starter.class, JacksonAutoConfiguration.class, Application.class)
			.properties("spring.application.name=memory")
			.mqtt("url=" + url, "store.path=" + store, "route.retry.initial-interval=1h");
		for (int i = 0; scenario.startsWith("sessions") && i < 10; i++) {
			application.mqtt("sessions.s" + i + ".url=" + url);
		}
		return application;
	}

	record Page(String text) {
	}

	static class Application implements ChildApplication.Answers {

		private static final int LARGE = 255 << 10;

		private final AtomicInteger calls = new AtomicInteger();

		private final CompletableFuture<Void> gate = new CompletableFuture<>();

		private volatile Thread lane = Thread.currentThread();

		@Autowired
		private ApplicationContext context;

		@Override
		public Object answer(RunningApplication application, String question) {
			Awaitility.setDefaultTimeout(Duration.ofMinutes(2));
			application.awaitActive();
			run(question);
			application.close();
			return "passed";
		}

		@MqttRoute("in/stream/+")
		@SendTo("out")
		Flux<Page> stream(int pages) {
			this.calls.incrementAndGet();
			return Flux.range(0, pages)
				.map((i) -> new Page("x".repeat(LARGE)))
				.delaySubscription(Mono.fromFuture(this.gate, true));
		}

		@MqttRoute("in/refused")
		@SendTo("denied")
		byte[] refused() {
			this.lane = Thread.currentThread();
			return new byte[2 * LARGE];
		}

		private void run(String scenario) {
			switch (scenario) {
				case "longStream" -> streams(1, 700);
				case "manyStreams" -> streams(190, 4);
				case "refusedReplies" -> {
					send("in/refused", "", 1, 190);
					await().until(() -> Arrays.toString(this.lane.getStackTrace()).contains("CallRun.await"));
				}
				default -> sessions(scenario.endsWith("0") ? 0 : 1);
			}
		}

		private void streams(int requests, int pages) {
			IntStream.range(0, requests).forEach((i) -> send("in/stream/" + i, pages, 1, 1));
			await().until(() -> this.calls.get() == requests);
			this.gate.complete(null);
			await().until(() -> this.context.getBean(MqttRouteRegistry.class)
				.routes()
				.stream()
				.mapToLong(MqttRouteSnapshot::handled)
				.sum() == requests);
			assertThat(this.calls).hasValue(requests);
			assertThat(engines().template("default").statistics().count(PublishOutcome.NO_MATCHING_SUBSCRIBERS))
				.isEqualTo(requests * pages);
		}

		private void sessions(int qos) {

			Collection<SessionEngine> all = engines().all();
			for (SessionEngine engine : all) {
				String name = engine.session().name();
				this.context.getBean(MqttRouteRegistry.class)
					.register(MqttRouteDefinition.builder(name).session(name).topic("in/all").handler((delivery) -> {
						this.gate.join();
						this.calls.incrementAndGet();
					}).build())
					.join();
			}
			send("in/all", new byte[LARGE], qos, 60);
			send("out", "", 1, 1);
			// Each session's PUBACK arrives behind the messages above, so all sessions
			// have read them afterwards.
			all.forEach((engine) -> engine.template().publish("out", "").join());
			this.gate.complete(null);
			await().until(() -> this.calls.get() + all.stream()
				.map((engine) -> engine.router().statistics())
				.mapToLong((counts) -> counts.shedCount(RouterStatistics.Shed.LANE_FULL)
						+ counts.shedCount(RouterStatistics.Shed.INBOX_QUEUE_FULL))
				.sum() == 60L * all.size());
			assertThat(all.stream().mapToLong((engine) -> engine.settings().publish().bufferMemory().evenPart()).sum())
				.isLessThanOrEqualTo(16 << 20);
		}

		private void send(String topic, Object payload, int qos, int count) {
			IntStream.range(0, count)
				.mapToObj((i) -> engines().template("default")
					.publish(topic, payload, PublishOptions.builder().qos(qos).build()))
				.toList()
				.forEach(CompletableFuture::join);
		}

		private SessionEngines engines() {
			return this.context.getBean(SessionEngines.class);
		}

	}

}
