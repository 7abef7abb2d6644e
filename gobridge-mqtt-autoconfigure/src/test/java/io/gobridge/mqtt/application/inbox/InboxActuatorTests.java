package io.gobridge.mqtt.application.inbox;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.autoconfigure.MqttEndpointAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttHealthAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.SteppedClock;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The inbox as an operator sees it: in the endpoint, health and meters.
 */
@EnabledIfMosquitto
@Timeout(120)
@Tag("slow")
class InboxActuatorTests {

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@TempDir
	private Path store;

	@Test
	@Tag("smoke")
	void showsABacklogGrowAndDrain() {
		application().withBean(Readings.class).run((context) -> {
			Semaphore permits = context.getBean(Readings.class).permits;
			awaitActive(context);
			publish(context, 40);
			JsonNode waiting = inbox(context).at("/routes/0");
			assertThat(waiting.path("id").asString()).isEqualTo("readings");
			assertThat(Duration.parse(waiting.path("oldest").asString())).isPositive();
			assertThat(waiting.path("catchUp").isNull()).isTrue();
			assertThat(waiting.path("missing").asBoolean()).isFalse();
			assertThat(inbox(context).path("bytes").asLong()).isPositive();
			assertThat(inbox(context).path("maxBytes").asLong()).isEqualTo(1L << 30);
			assertThat(health(context).getStatus().getCode()).isEqualTo("UP");
			assertThat(healthDetail(context).path("backlog").asInt()).isEqualTo(40);
			assertThat(healthDetail(context).at("/routes/0/id").asString()).isEqualTo("readings");
			await().until(() -> gauge(context, "backlog") == 40);
			assertThat(gauge(context, "oldest.age")).isPositive();
			assertThat(gauge(context, "catch.up")).isNaN();
			assertThat(gauge(context, "size")).isPositive();
			assertThat(gauge(context, "capacity")).isEqualTo(1L << 30);
			assertThat(gauge(context, "stranded")).isZero();
			assertThat(deadLetter(context, "readings").getStatus()).as("the route exists").isEqualTo(409);

			permits.release(40);
			await().until(() -> gauge(context, "backlog") == 0);
			assertThat(gauge(context, "oldest.age")).isZero();
			assertThat(gauge(context, "catch.up")).isZero();
			assertThat(inbox(context).at("/routes/0/catchUp").asString()).isEqualTo("PT0S");
			assertThat(healthDetail(context).path("routes")).isEmpty();
		});
	}

	@Test
	void estimatesTheTimeToCatchUpAfterARestart() {
		leaveBacklog(40);
		application().withBean(Readings.class).run((context) -> {
			awaitActive(context);
			await().until(() -> gauge(context, "backlog") == 40);
			context.getBean(Readings.class).permits.release(10);
			await().untilAsserted(() -> {
				assertThat(gauge(context, "catch.up")).isPositive();
				assertThat(inbox(context).at("/routes/0/catchUp").asString("")).startsWith("PT").isNotEqualTo("PT0S");
			});
			context.getBean(Readings.class).permits.release(30);
		});
	}

	@Test
	void countsExpiredMessages() {
		application().withBean(Readings.class).run((context) -> {
			awaitActive(context);
			context.getBean(MqttRouteRegistry.class).pause("readings").get();
			this.device.publish("readings/1", 1, new byte[1], (message) -> message.messageExpiryInterval(2));
			await().until(() -> gauge(context, "oldest.age") > 2);
			context.getBean(MqttRouteRegistry.class).resume("readings").get();
			await().until(() -> inbox(context).at("/routes/0/expired").asInt() == 1);
			assertThat(context.getBean(MeterRegistry.class)
				.get("gobridge.mqtt.inbox.expired")
				.tag("route", "readings")
				.functionCounter()
				.count()).isOne();
		});
	}

	@Test
	void anOperatorTurnsTheBacklogOfAMissingRouteIntoDeadLetters() {
		leaveBacklog(100);
		application().withPropertyValues("gobridge.mqtt.dead-letter.store=none").run((context) -> {
			awaitStranded(context, 100);
			WebEndpointResponse<Object> refused = deadLetter(context, "readings");
			assertThat(refused.getStatus()).isEqualTo(409);
			assertThat(refused.getBody()).asString().contains("gobridge.mqtt.dead-letter.store");
		});
		application().run((context) -> {
			awaitStranded(context, 100);
			assertThat(inbox(context).at("/routes/0/missing").asBoolean()).isTrue();
			assertThat(inbox(context).at("/routes/0/backlog").asInt()).isEqualTo(100);
			assertThat(healthDetail(context).at("/routes/0/missing").asBoolean()).isTrue();
			assertThat(deadLetter(context, "other").getStatus()).isEqualTo(404);

			WebEndpointResponse<Object> accepted = deadLetter(context, "readings");
			assertThat(accepted.getStatus()).isEqualTo(202);
			assertThat(accepted.getBody()).isEqualTo(
					Map.of("session", "default", "route", "readings", "backlog", 100L, "deadLetter", "REQUESTED"));
			await().until(() -> inbox(context).path("routes").isEmpty());
			awaitStranded(context, 0);
			List<DeadLetterMetadata> letters = context.getBean(MqttDeadLetters.class)
				.list(DeadLetterFilter.ALL, null, 1000);
			assertThat(letters).extracting(DeadLetterMetadata::code).containsOnly(DeadLetterCode.ROUTE_MISSING);
			assertThat(letters).extracting(DeadLetterMetadata::route).containsOnly("readings");
			assertThat(letters).extracting(DeadLetterMetadata::topic)
				.containsExactlyInAnyOrderElementsOf(IntStream.range(0, 100).mapToObj((i) -> "readings/" + i).toList());
			assertThat(deadLetter(context, "readings").getStatus()).isEqualTo(404);
		});
	}

	@Test
	void anOperatorGivesUpWhatARouteNoLongerSubscribesTo() {
		leaveBacklog(5);
		application().withBean(MovedReadings.class).run((context) -> {
			awaitStranded(context, 5);
			assertThat(deadLetter(context, "readings").getStatus()).isEqualTo(202);
			awaitStranded(context, 0);
			assertThat(context.getBean(MqttDeadLetters.class).list(DeadLetterFilter.ALL, null, 10))
				.extracting(DeadLetterMetadata::code)
				.hasSize(5)
				.containsOnly(DeadLetterCode.ROUTE_MISSING);
		});
	}

	@Test
	void theRequestDoesNotWaitForAFullDeadLetterStore() {
		leaveBacklog(20);
		application().withPropertyValues("gobridge.mqtt.dead-letter.max-records=5").run((context) -> {
			awaitStranded(context, 20);
			assertThat(deadLetter(context, "readings").getStatus()).isEqualTo(202);
			await().until(() -> inbox(context).at("/routes/0/backlog").asInt() == 15);
			assertThat(deadLetter(context, "readings").getStatus()).as("it is under way").isEqualTo(409);
		});
		application().run((context) -> awaitStranded(context, 15));
	}

	@Test
	void theGaugesOfAScrapeShareOneSnapshot() {
		application().withBean(Readings.class).run((context) -> {
			awaitActive(context);
			context.getBean(MqttRouteRegistry.class).pause("readings").get();
			SteppedClock clock = new SteppedClock();
			MeterRegistry registry = new SimpleMeterRegistry();
			FixedSessions.meters(context.getBean(SessionEngines.class).parts(), clock).bindTo(registry);
			assertThat(gauge(registry, "unrouted")).isZero();
			publish(context, 3);
			assertThat(gauge(registry, "backlog")).isZero();
			clock.advance(Duration.ofSeconds(1));
			assertThat(gauge(registry, "backlog")).isEqualTo(3);
		});
	}

	@Test
	void aSessionWithoutAnInboxShowsNone() {
		application().withPropertyValues("gobridge.mqtt.inbox.enabled=false")
			.withBean(Readings.class)
			.run((context) -> {
				awaitActive(context);
				assertThat(inbox(context).isNull()).isTrue();
				assertThat(health(context).getDetails()).doesNotContainKey("inbox");
				assertThat(gauge(context, "size")).isZero();
				assertThat(gauge(context, "capacity")).isNaN();
				assertThat(context.getBean(MeterRegistry.class).find("gobridge.mqtt.inbox.backlog").meters()).isEmpty();
				assertThat(deadLetter(context, "other").getStatus()).isEqualTo(404);
			});
	}

	private ApplicationContextRunner application() {
		return TestApplication.runner(MqttHealthAutoConfiguration.class, MqttMetricsAutoConfiguration.class,
				MqttEndpointAutoConfiguration.class, EndpointAutoConfiguration.class, MetricsAutoConfiguration.class)
			.withPropertyValues("gobridge.mqtt.client-id=watched", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.inbox.enabled=true", "gobridge.mqtt.store.path=" + this.store,
					"management.endpoints.web.exposure.include=mqtt")
			.withBean(SimpleMeterRegistry.class);
	}

	private void leaveBacklog(int messages) {
		application().withBean(Readings.class).run((context) -> {
			awaitActive(context);
			context.getBean(MqttRouteRegistry.class).pause("readings").get();
			publish(context, messages);
		});
	}

	private void publish(ApplicationContext context, int messages) {
		IntStream.range(0, messages).forEach((i) -> this.device.publish("readings/" + i, 1, "x"));
		await().until(() -> inbox(context).at("/routes/0/backlog").asInt() == messages);
	}

	private static void awaitStranded(ApplicationContext context, int messages) {
		await().untilAsserted(() -> {
			assertThat(gauge(context, "stranded")).isEqualTo(messages);
			assertThat(context.getBean(MeterRegistry.class)
				.get("gobridge.mqtt.session.degradations")
				.tag("reason", "inbox-stranded")
				.gauge()
				.value()).isEqualTo(Math.min(messages, 1));
		});
	}

	private static WebEndpointResponse<Object> deadLetter(ApplicationContext context, String route) {
		return context.getBean(MqttEndpoint.class).actOnRoute("default", "routes", route, "dead-letter");
	}

	private static JsonNode inbox(ApplicationContext context) {
		return JsonMapper.shared().valueToTree(context.getBean(MqttEndpoint.class).session("default")).path("inbox");
	}

	private static Health health(ApplicationContext context) {
		return ((HealthIndicator) context.getBean("mqttHealthContributor", CompositeHealthContributor.class)
			.getContributor("default")).health();
	}

	private static JsonNode healthDetail(ApplicationContext context) {
		return JsonMapper.shared().valueToTree(health(context).getDetails().get("inbox"));
	}

	private static double gauge(ApplicationContext context, String name) {
		return gauge(context.getBean(MeterRegistry.class), name);
	}

	private static double gauge(MeterRegistry registry, String name) {
		return registry.get("gobridge.mqtt.inbox." + name).gauge().value();
	}

	static class MovedReadings {

		@MqttRoute(id = "readings", topic = "v2/readings/+")
		void handle(String payload) {
			throw new IllegalStateException("Nothing is published here");
		}

	}

	/** Handles one message per permit. */
	static class Readings {

		final Semaphore permits = new Semaphore(0);

		@MqttRoute(id = "readings", topic = "readings/+")
		void handle(String payload) throws InterruptedException {
			this.permits.acquire();
		}

	}

}
