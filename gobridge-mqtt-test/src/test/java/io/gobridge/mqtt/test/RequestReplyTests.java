package io.gobridge.mqtt.test;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.test.context.ContextConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that an {@code @MqttTest} can reply to the MQTT requests that its application
 * sends.
 */
@MqttTest(properties = "gobridge.mqtt.preset=resilient")
@ContextConfiguration(classes = RequestReplyTests.Doors.class)
@Timeout(120)
@Tag("slow")
class RequestReplyTests {

	private static final Duration PATIENCE = Duration.ofSeconds(20);

	@Autowired
	private MqttRouteTester mqtt;

	@Autowired
	private MqttOperations operations;

	@Autowired
	private MqttRouteRegistry routes;

	@BeforeEach
	void startSession() {
		this.mqtt.send("nothing", "");
	}

	@Test
	void theReplyCompletesARequestAndACopyIsDropped() {
		CompletableFuture<String> state = this.operations.request("doors/1/state", "?", String.class);
		TestMessage reply = replyTo("doors/1/state");

		assertThat(this.mqtt.send(reply).outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(state).succeedsWithin(PATIENCE).isEqualTo("open");
		assertThat(this.mqtt.send(reply).outcome()).isEqualTo(Outcome.DROPPED);
	}

	@Test
	void aReplyReachesAWaitingHandlerWhileAnotherSendIsBlocked() {
		assertAnswersHandler("2");
	}

	@Test
	void aRouteThatMatchesTheReplyTopicGetsTheReplyToo() {
		this.routes.register(MqttRouteDefinition.builder("audit").topic("#").handler((delivery) -> {
		}).build()).join();
		try {
			assertThat(assertAnswersHandler("3").routes()).containsOnlyKeys("audit");
		}
		finally {
			this.routes.unregister("audit").join();
		}
	}

	@Test
	void aReplyReachesAWaitingHandlerAfterItsSendHasTimedOut() {
		long rings = handledRings();
		assertThat(this.mqtt.send(TestMessage.to("bell").payload("4"), Duration.ofMillis(200)).outcome())
			.isEqualTo(Outcome.UNSETTLED);

		assertThat(this.mqtt.send(replyTo("doors/4/state")).outcome()).isEqualTo(Outcome.HANDLED);
		await().atMost(PATIENCE).until(() -> handledRings() == rings + 1);
	}

	private long handledRings() {
		return this.routes.routes()
			.stream()
			.filter((route) -> route.id().equals("bell"))
			.findFirst()
			.orElseThrow()
			.handled();
	}

	private MqttRouteResult assertAnswersHandler(String door) {
		CompletableFuture<MqttRouteResult> ring = CompletableFuture.supplyAsync(() -> this.mqtt.send("bell", door));

		MqttRouteResult answered = this.mqtt.send(replyTo("doors/" + door + "/state"));

		assertThat(answered.outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(ring.join().outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(ring.join().published()).map(CapturedPublish::payloadAsString).containsExactly("?", "open");
		return answered;
	}

	private TestMessage replyTo(String topic) {
		CapturedPublish request = await().atMost(PATIENCE)
			.until(() -> this.mqtt.published().stream().filter((publish) -> publish.topic().equals(topic)).findFirst(),
					Optional::isPresent)
			.orElseThrow();
		return TestMessage.to(request.responseTopic()).correlationData(request.correlationData()).payload("open");
	}

	@Configuration(proxyBeanMethods = false)
	static class Doors {

		@Autowired
		private MqttOperations operations;

		@MqttRoute(id = "bell", topic = "bell")
		@SendTo("display")
		String ring(String door) {
			return this.operations.request("doors/" + door + "/state", "?", String.class).join();
		}

	}

}
