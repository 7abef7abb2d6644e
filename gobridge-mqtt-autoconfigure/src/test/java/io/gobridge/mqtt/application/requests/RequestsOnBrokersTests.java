package io.gobridge.mqtt.application.requests;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.MqttRequestException;
import io.gobridge.mqtt.publish.MqttRequestException.Kind;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionMode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.core.ParameterizedTypeReference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Requests and replies on real brokers. {@code -Drequests.count=50000} and
 * {@code -Drequests.reconnects=20} make the long run.
 */
@Timeout(300)
class RequestsOnBrokersTests {

	@Nested
	@EnabledIfMosquitto
	class OnMosquitto extends Scenarios {

		private final MosquittoBroker broker = MosquittoBroker.builder().config("max_queued_messages 0").start();

		@Override
		int port() {
			return this.broker.port();
		}

		@AfterAll
		void stop() {
			this.broker.close();
		}

	}

	@Nested
	@Tag("slow")
	class OnHiveMq extends Scenarios {

		private final HiveMqBroker broker = HiveMqBroker.builder().inMemory().maxQueueSize(100_000).start();

		@Override
		int port() {
			return this.broker.port();
		}

		@AfterAll
		void stop() {
			this.broker.close();
		}

	}

	@TestInstance(TestInstance.Lifecycle.PER_CLASS)
	abstract static class Scenarios {

		private static final int REQUESTS = Integer.getInteger("requests.count", 2_000);

		private static final int RECONNECTS = Integer.getInteger("requests.reconnects", 4);

		private static final int IN_FLIGHT = 64;

		@TempDir
		Path folder;

		abstract int port();

		private String url() {
			return "mqtt://127.0.0.1:" + port();
		}

		/** Answers with what it was asked, and when that is published. */
		private static void serve(TestEngine engine, String topic) {
			engine.registry()
				.register(MqttRouteDefinition.builder("echo")
					.topic(topic)
					.asyncHandler((delivery, acknowledgment) -> answer(engine.template(), delivery))
					.build())
				.join();
		}

		private static CompletableFuture<?> answer(MqttTemplate template, MqttDelivery request) {
			String topic = request.responseTopic();
			assertThat(topic).isNotNull();
			return template.publish(topic, "re: " + new String(request.payload(), StandardCharsets.UTF_8),
					PublishOptions.builder().correlationData(request.correlationData()).build());
		}

		@Test
		void everyRequestEndsOnceWithItsOwnAnswerThroughReconnects() throws InterruptedException {
			AtomicReferenceArray<String> answers = new AtomicReferenceArray<>(REQUESTS);
			AtomicInteger ended = new AtomicInteger();
			AtomicInteger endedAgain = new AtomicInteger();
			ConcurrentHashMap<String, Integer> failures = new ConcurrentHashMap<>();
			PublishOptions options = PublishOptions.builder().timeout(Duration.ofMinutes(2)).build();
			long begun = System.nanoTime();
			try (TcpTap askerTap = TcpTap.to(port());
					TcpTap serverTap = TcpTap.to(port());
					TestEngine server = TestEngine.start(serverTap.url(), "many-server");
					TestEngine asker = TestEngine.start(askerTap.url(), "many-asker")) {
				serve(server, "many/echo");
				Semaphore room = new Semaphore(IN_FLIGHT);
				for (int i = 0; i < REQUESTS; i++) {
					room.acquire();
					int number = i;
					asker.template()
						.request("many/echo", "question " + i, String.class, options)
						.whenComplete((answer, failure) -> {
							String result = (failure != null) ? failure.toString() : answer;
							if (answers.getAndSet(number, result) != null) {
								endedAgain.incrementAndGet();
							}
							if (failure != null) {
								failures.merge(failure.toString(), 1, Integer::sum);
							}
							ended.incrementAndGet();
							room.release();
						});
					if (i > 0 && i % (REQUESTS / RECONNECTS) == REQUESTS / RECONNECTS / 2) {
						// In turn, in the middle of what is on its way.
						((i / (REQUESTS / RECONNECTS) % 2 == 0) ? askerTap : serverTap).cutAll();
					}
				}
				await().atMost(Duration.ofMinutes(3)).untilAsserted(() -> assertThat(ended).hasValue(REQUESTS));
				assertThat(failures).isEmpty();
				assertThat(endedAgain).hasValue(0);
				for (int i = 0; i < REQUESTS; i++) {
					assertThat(answers.get(i)).isEqualTo("re: question " + i);
				}
				assertThat(askerTap.connectionCount() + serverTap.connectionCount())
					.isGreaterThanOrEqualTo(2 + RECONNECTS);
				assertThat(asker.template().requestStatistics().open()).isZero();
			}
			System.out.println(getClass().getSimpleName() + ": " + REQUESTS + " requests with " + RECONNECTS
					+ " reconnects in " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun) + " ms");
		}

		@Test
		void anEphemeralSessionAsksToo() {
			try (TestEngine server = TestEngine.start(url(), "ephemeral-server");
					TestEngine asker = TestEngine.create(url(), "",
							(settings) -> settings.mode(SessionMode.EPHEMERAL))) {
				serve(server, "ephemeral/echo");
				asker.start();
				asker.awaitActive();
				assertThat(asker.template().request("ephemeral/echo", "1", String.class).join()).isEqualTo("re: 1");
				asker.session().reconnect().join();
				assertThat(asker.template().request("ephemeral/echo", "2", String.class).join()).isEqualTo("re: 2");
			}
		}

		@Test
		void aHandlerThatFailsAnswersWithAnErrorAndItsMessageIsADeadLetter() {
			try (TestEngine server = TestEngine.version(url(), "error-server", this.folder.resolve("server"))
				.routes(TestEngine.route("error/ask", (delivery) -> {
					throw new IllegalStateException("secret");
				}))
				.build()
				.active(); TestEngine asker = TestEngine.start(url(), "error-asker")) {
				Throwable thrown = catchThrowable(
						() -> asker.template().request("error/ask", "question", String.class).join());
				assertThat(thrown.getCause()).isInstanceOfSatisfying(MqttRequestException.class, (failure) -> {
					assertThat(failure.getKind()).isEqualTo(Kind.ERROR_REPLY);
					assertThat(failure.getError()).isEqualTo("HANDLER_FAILED");
					assertThat(failure).hasMessageNotContaining("secret");
				});
				assertThat(server.engine()
					.router()
					.statistics()
					.failureCount("error/ask", RouterStatistics.FailureOutcome.DEAD_LETTERED)).isOne();
			}
		}

		/** HiveMQ would end the connection of the one that answers, again and again. */
		@Test
		void aResponseTopicThatBelongsToTheBrokerCostsNoConnection() {
			AtomicInteger asked = new AtomicInteger();
			MqttRouteDefinition answers = MqttRouteDefinition.builder("answers")
				.topic("dollar/ask")
				.handler(new Counting(asked), "next")
				.build();
			TestApplication.runner()
				.withPropertyValues("spring.application.name=dollar", "gobridge.mqtt.url=" + url(),
						"gobridge.mqtt.store.path=" + this.folder.resolve("dollar"))
				.run((context) -> {
					context.getBean(MqttRouteRegistry.class).register(answers).join();
					MqttOperations mqtt = context.getBean(MqttOperations.class);
					mqtt.publish("dollar/ask", "question",
							PublishOptions.builder().responseTopic("$elsewhere/x").build())
						.join();
					assertThat(mqtt.request("dollar/ask", "question", Integer.class).join()).isEqualTo(2);
					assertThat(context.getBean(MqttSession.class).snapshot().reconnects()).isZero();
				});
		}

		@Test
		void whatIsAskedByAProcessThatDiesLeavesNothingBehind() {
			try (TestClient peer = TestClient.connect(port())) {
				peer.subscribe("gone/ask", 1);
				TestEngine first = TestEngine.version(url(), "gone", this.folder.resolve("gone")).build().active();
				first.engine().template().request("gone/ask", "question", String.class);
				await().until(() -> peer.count() == 1);
				first.awaitLedger("gone/replies/0");
				first.close();
				peer.publish("gone/replies/0", 1, "too late");
				try (TestEngine second = TestEngine.version(url(), "gone", this.folder.resolve("gone"))
					.build()
					.active()) {
					second.awaitLedger();
					assertThat(second.engine().router().statistics().count(Event.LATE)).isOne();
					assertThat(second.engine().router().displacedSettled()).isZero();
				}
			}
		}

		@Test
		void anApplicationAsksItsOwnHandlerAndReadsJson() {
			TestApplication.runner()
				.withBean(Handlers.class)
				.withPropertyValues("spring.application.name=json", "gobridge.mqtt.url=" + url(),
						"gobridge.mqtt.store.path=" + this.folder.resolve("json"),
						"gobridge.mqtt.route.error-replies=true", "gobridge.mqtt.route.retry.max-retries=0")
				.run((context) -> {
					MqttOperations mqtt = context.getBean(MqttOperations.class);
					assertThat(mqtt.request("json/sum", List.of(1, 2, 3), Sum.class).join()).isEqualTo(new Sum(6));
					assertThat(
							mqtt.request("json/sum", List.of(4), new ParameterizedTypeReference<Map<String, Long>>() {
							}, PublishOptions.defaults()).join())
						.containsEntry("value", 4L);
					Throwable unreadable = catchThrowable(
							() -> mqtt.request("json/sum", List.of(4), Integer.class).join());
					assertThat(unreadable.getCause()).isInstanceOfSatisfying(MqttRequestException.class,
							(failure) -> assertThat(failure.getKind()).isEqualTo(Kind.UNREADABLE_REPLY));
					Throwable refused = catchThrowable(() -> mqtt.request("json/sum", "no list", Sum.class).join());
					assertThat(refused.getCause()).isInstanceOfSatisfying(MqttRequestException.class,
							(failure) -> assertThat(failure.getError()).isEqualTo("CONVERSION_FAILED"));
				});
		}

	}

	record Sum(long value) {
	}

	record Counting(AtomicInteger asked) {

		int next(String question) {
			return this.asked.incrementAndGet();
		}

	}

	static class Handlers {

		@MqttRoute(topic = "json/sum")
		Sum sum(List<Long> values) {
			return new Sum(values.stream().mapToLong(Long::longValue).sum());
		}

	}

}
