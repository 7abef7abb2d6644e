package io.gobridge.mqtt.application.replay;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.StarterWithEndpoints;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.RedriveResult;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttFailureHandler;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.handler.annotation.SendTo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests what each kind of route does with a replay. */
@ParameterizedClass
@ValueSource(strings = { "resilient", "replicated" })
@EnabledIfMosquitto
@Tag("slow")
@Timeout(120)
class ReplayedRoutesTests {

	private static final Instant FROM = Instant.parse("2001-01-01T00:00:00Z");

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@AutoClose
	private RunningApplication application;

	@Parameter
	String preset;

	@Test
	void overlappingAndNewerRoutesGetEachMessageOnce() {
		Overlapping routes = start(Overlapping.class);
		Stream.of("site/1/power", "site/1/heat", "site/2/power").forEach((topic) -> send(topic, topic));
		await().until(() -> routes.site.size() == 2 && routes.power.size() == 2);
		List<String> newer = new CopyOnWriteArrayList<>();
		this.application.bean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder("newer")
				.topic("site/#")
				.handler(String.class, (payload, context) -> newer.add(payload))
				.build())
			.join();

		assertThat(replay("newer")).isEqualTo(3);
		assertThat(newer).containsExactly("site/1/power", "site/1/heat", "site/2/power");
		assertThat(replay("power")).isEqualTo(2);
		assertThat(routes.power).containsExactly("site/1/power", "site/2/power", "site/1/power", "site/2/power");
		assertThat(replay("newer")).isEqualTo(3);

		assertThat(Stream.of("site", "power", "newer").map((route) -> operator(route).count(FROM))).containsExactly(2,
				2, 3);
		assertThat(routes.site).containsExactly("site/1/power", "site/1/heat");
		assertThat(routes.power).hasSize(4);
		assertThat(newer).hasSize(6);
	}

	@Test
	void aBatchRouteGetsEachKeyOnceInBatches() {
		Batches route = start(Batches.class);
		IntStream.range(0, 60).forEach((number) -> send("meters/1", Integer.toString(number / 2)));
		send("meters/1", "last");
		await().until(() -> route.messages().size() == 31);
		operator("batches").awaitIdle();
		List<MqttDelivery> first = route.messages();
		route.batches.clear();

		assertThat(replay("batches")).isEqualTo(31);

		assertThat(route.batches).anyMatch((batch) -> batch.size() > 1);
		assertThat(route.messages()).allMatch(MqttDelivery::duplicate)
			.extracting(ReplayedRoutesTests::describe)
			.isEqualTo(first.stream().map(ReplayedRoutesTests::describe).toList());
	}

	@Test
	void aCopyStaysADuplicateIfTheReplayBeginsAfterItsOriginal() {
		Batches route = start(Batches.class);
		send("meters/1", "original");
		await().until(() -> route.messages().size() == 1);
		Instant from = route.messages().getFirst().receivedAt().plusMillis(1);
		await().until(() -> Instant.now().isAfter(from.plusMillis(1)));
		send("meters/1", "original");
		send("meters/1", "next");
		await().until(() -> route.messages().size() == 2);
		operator("batches").awaitIdle();

		assertThat(operator("batches").count(from)).isOne();
	}

	@Test
	void aReplayBringsWhatAFailureHandlerHasTakenForACopy() {
		DifferingCopies route = start(DifferingCopies.class);
		send("meters/1", "{\"id\":1,\"boot\":1}");
		send("meters/1", "{\"id\":1,\"boot\":2}");
		send("meters/1", "{\"id\":2,\"boot\":2}");
		await().until(() -> route.handled.size() == 2);
		operator("counters").awaitIdle();

		assertThat(operator("counters").count(FROM)).isEqualTo(3);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aDeadLetterStaysADuplicateOfACopyOutsideTheRange(boolean redrivenFirst) {
		Requests route = start(Requests.class, "route.retry.max-retries=0");
		MqttDeadLetters letters = this.application.bean(MqttDeadLetters.class);
		route.failing.add("bad");
		send("requests", "good");
		send("requests", "bad");
		await().until(() -> letters.count() == 1);
		Instant until = Instant.now().plusMillis(1);
		await().until(() -> Instant.now().isAfter(until.plusMillis(1)));
		route.failing.clear();
		send("requests", "bad");
		await().until(() -> route.handled.size() == 2);
		Runnable redrive = () -> letters.redrive(letters.list(DeadLetterFilter.ALL, null, 1).getFirst().id()).join();
		Runnable replay = () -> {
			operator("requests").replay(FROM, until);
			operator("requests").awaitIdle();
		};

		(redrivenFirst ? List.of(redrive, replay) : List.of(replay, redrive)).forEach(Runnable::run);

		assertThat(route.handled).containsExactly("good", "bad", "good");
		assertThat(letters.count()).isZero();
	}

	@Test
	void aReplayedDeadLetterCommitsOnceAndNoReplayedRequestIsAnswered() {
		Requests route = start(Requests.class, "route.error-replies=true", "route.retry.max-retries=0");
		this.device.subscribe("out/#", 1);
		request("good");
		request("bad");
		request("bad");
		send("requests", "plain");
		await().until(this::published, List.of("out/answer good", "out/answer bad", "out/other plain")::equals);
		operator("requests").awaitIdle();

		route.failing.add("bad");
		assertThat(replay("requests")).isEqualTo(3);
		MqttDeadLetters letters = this.application.bean(MqttDeadLetters.class);
		await().until(() -> letters.count() == 1);
		route.failing.clear();
		assertThat(letters.list(DeadLetterFilter.ALL, null, 10))
			.extracting((letter) -> letters.redrive(letter.id()).join().outcome())
			.containsExactly(RedriveResult.Outcome.HANDLED);
		request("bad");
		request("last");

		await().until(() -> published().contains("out/answer last"));
		assertThat(route.handled).containsExactly("good", "bad", "plain", "good", "plain", "bad", "last");
		assertThat(published()).containsExactly("out/answer good", "out/answer bad", "out/other plain",
				"out/other plain", "out/answer last");
	}

	@Test
	void aReplayedMessageThatIsRetriedLaterCommitsOnce() {
		Requests route = start(Requests.class, "route.retry.max-retries=0", "route.on-failure=retry-later",
				"route.retry-later.initial-interval=500ms");
		this.device.subscribe("out/#", 1);
		request("bad");
		await().until(() -> published().size() == 1);
		operator("requests").awaitIdle();

		route.failing.add("bad");
		assertThat(replay("requests")).isOne();
		route.failing.clear();

		await().until(() -> route.handled.size() == 2);
		request("last");
		await().until(this::published, List.of("out/answer bad", "out/answer last")::equals);
		assertThat(route.handled).containsExactly("bad", "bad", "last");
	}

	private <T> T start(Class<T> routes, String... properties) {
		this.application = TestApplication.of(StarterWithEndpoints.class, routes)
			.bean(DataSource.class, DatabaseKind.H2.createEmpty())
			.web(WebApplicationType.SERVLET)
			.properties("spring.application.name=meters", "management.endpoints.web.exposure.include=mqtt",
					"management.endpoint.mqtt.access=unrestricted", "server.shutdown=immediate")
			.mqtt("url=" + this.broker.url(), "preset=" + this.preset, "inbox.retention=24h",
					"jdbc.initialize-schema=always")
			.mqtt(properties)
			.start()
			.awaitActive();
		return this.application.bean(routes);
	}

	private RouteOperator operator(String route) {
		return new RouteOperator(this.application.port(), route);
	}

	/** Runs a replay to its end, and returns how many messages it has brought. */
	private int replay(String route) {
		operator(route).awaitIdle();
		int count = operator(route).replay(FROM);
		operator(route).awaitIdle();
		return count;
	}

	private void send(String topic, String payload) {
		this.device.publish(topic, 1, payload);
	}

	private void request(String payload) {
		this.device.publish("requests", 1, payload.getBytes(StandardCharsets.UTF_8),
				(publish) -> publish.responseTopic("out/answer"));
	}

	private List<String> published() {
		return this.device.messages().stream().map((message) -> message.topic() + " " + message.payload()).toList();
	}

	private static String describe(MqttDelivery delivery) {
		return new String(delivery.payload(), StandardCharsets.UTF_8) + " at " + delivery.receivedAt();
	}

	static class Overlapping {

		final List<String> site = new CopyOnWriteArrayList<>();

		final List<String> power = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "site", topic = "site/1/+")
		void site(String payload) {
			this.site.add(payload);
		}

		@MqttRoute(id = "power", topic = "site/+/power")
		void power(String payload) {
			this.power.add(payload);
		}

	}

	static class Batches {

		final List<List<MqttDelivery>> batches = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "batches", topic = "meters/+", batchSize = "10", deduplicateBy = "payload")
		void store(List<String> payloads, List<MqttDelivery> deliveries) {
			this.batches.add(deliveries);
		}

		List<MqttDelivery> messages() {
			return this.batches.stream().flatMap(List::stream).toList();
		}

	}

	static class DifferingCopies {

		final List<String> handled = new CopyOnWriteArrayList<>();

		@Bean
		MqttFailureHandler copies() {
			return (failure) -> MqttFailureDecision.DUPLICATE;
		}

		@MqttRoute(id = "counters", topic = "meters/+", deduplicateBy = "payload.id")
		void store(String reading) {
			this.handled.add(reading);
		}

	}

	static class Requests {

		final List<String> handled = new CopyOnWriteArrayList<>();

		final Set<String> failing = ConcurrentHashMap.newKeySet();

		@MqttRoute(id = "requests", topic = "requests", deduplicateBy = "payload")
		@SendTo("out/other")
		String answer(String request) {
			if (this.failing.contains(request)) {
				throw new IllegalArgumentException("Failing");
			}
			this.handled.add(request);
			return request;
		}

	}

}
