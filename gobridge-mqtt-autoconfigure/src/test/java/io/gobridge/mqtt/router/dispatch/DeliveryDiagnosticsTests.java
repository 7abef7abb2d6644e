package io.gobridge.mqtt.router.dispatch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.failure.HeldDeadLetters;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Whose delivery it is can be seen in every line, without anybody who traces.
 */
class DeliveryDiagnosticsTests extends RouterFixture {

	private final Logger logger = (Logger) LoggerFactory.getLogger("io.gobridge.mqtt.router");

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	private final List<Map<String, String>> seen = new ArrayList<>();

	@BeforeEach
	void listen() {
		this.log.start();
		this.logger.addAppender(this.log);
	}

	@AfterEach
	void leave() {
		this.logger.detachAppender(this.log);
		MDC.clear();
	}

	@Test
	void aHandlerRunsMarkedAndItsThreadIsCleanAfterwards() {
		route(MqttRouteDefinition.builder("r").topic("a/#").handler((delivery) -> {
			see();
			MDC.put("order", "7");
		}).build());
		MDC.put("mqtt.route", "somebody else's");
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a/1", "x", 1), 1, NONE);
		runLanes();
		assertThat(this.seen).containsExactly(Map.of("mqtt.session", "default", "mqtt.route", "r"));
		assertThat(MDC.getCopyOfContextMap()).isEqualTo(Map.of("mqtt.route", "somebody else's"));
	}

	@Test
	void aHandlerThatFailsAfterItHasSettledIsNamed() {
		route(MqttRouteDefinition.builder("r").topic("a/#").handler((delivery, acknowledgment) -> {
			acknowledgment.acknowledge();
			throw new IllegalStateException("too late");
		}).build());
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a/1", "x", 1), 1, NONE);
		runLanes();
		assertThat(this.log.list).singleElement()
			.satisfies((event) -> assertThat(event.getMDCPropertyMap()).containsEntry("mqtt.topic", "a/1"));
	}

	@Test
	void whatFollowsASettlementBelongsToItsRouteAlsoWherePacketsAreShared() {
		List<Runnable> completions = new ArrayList<>();
		this.callers = completions::add;
		route(settling("r", "a/1"));
		route(settling("other", "a/+"));
		route(manual("first", "b"));
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("b", "x", 1), 1, NONE);
		epoch.accept(delivered("a/1", "x", 1), 2, NONE);
		runLanes();
		assertThat(this.seen).as("the first has not been settled").isEmpty();
		this.acknowledgments.get(0).acknowledge();
		completions.forEach(Runnable::run);
		assertThat(this.seen).containsExactlyInAnyOrder(
				Map.of("mqtt.session", "default", "mqtt.route", "r", "mqtt.topic", "a/1"),
				Map.of("mqtt.session", "default", "mqtt.route", "other", "mqtt.topic", "a/1"));
		assertThat(MDC.getCopyOfContextMap()).isNullOrEmpty();
	}

	@Test
	void aDeadLetterIsWrittenInTheContextOfItsHandlerAlsoWhenItIsTriedAgain() {
		HeldDeadLetters held = new HeldDeadLetters(this::see);
		this.deadLetters = held;
		this.router = router(AckOrder.RECEIVED, 8);
		route(MqttRouteDefinition.builder("r").topic("a/#").onFailure(OnFailure.DEAD_LETTER).handler((delivery) -> {
			MDC.put("order", "7");
			throw new IllegalStateException("never");
		}).build());
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a/1", "x", 1), 1, NONE);
		runLanes();
		held.fail(0);
		this.loop.advance(Duration.ofSeconds(1));
		assertThat(this.seen).hasSize(2)
			.containsOnly(Map.of("mqtt.session", "default", "mqtt.route", "r", "mqtt.topic", "a/1", "order", "7"));
		assertThat(MDC.getCopyOfContextMap()).isNullOrEmpty();
	}

	private MqttRouteDefinition settling(String id, String topic) {
		return MqttRouteDefinition.builder(id)
			.topic(topic)
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> {
				acknowledgment.acknowledge().thenRun(this::see);
			})
			.build();
	}

	private void see() {
		Map<String, String> diagnostics = MDC.getCopyOfContextMap();
		this.seen.add((diagnostics != null) ? diagnostics : Map.of());
	}

}
