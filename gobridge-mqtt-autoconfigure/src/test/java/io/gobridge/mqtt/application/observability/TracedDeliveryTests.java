package io.gobridge.mqtt.application.observability;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

import io.gobridge.mqtt.application.Spans;
import io.gobridge.mqtt.autoconfigure.MqttObservationAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.CatchAllObservationHandler;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.router.MqttReceiveContext;
import io.gobridge.mqtt.router.MqttReceiveObservationConvention;
import io.micrometer.observation.Observation;
import io.micrometer.observation.contextpropagation.ObservationThreadLocalAccessor;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.data.StatusData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration;
import org.springframework.boot.micrometer.tracing.opentelemetry.autoconfigure.OpenTelemetryEventPublisherBeansApplicationListener;
import org.springframework.boot.micrometer.tracing.opentelemetry.autoconfigure.OpenTelemetryTracingAutoConfiguration;
import org.springframework.boot.opentelemetry.autoconfigure.OpenTelemetrySdkAutoConfiguration;
import org.springframework.boot.reactor.autoconfigure.ReactorAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * What is done for a delivery belongs to its trace, on whatever thread, and nothing that
 * a tracer or a peer does keeps a message from being handled or published.
 */
@Timeout(300)
@Tag("slow")
class TracedDeliveryTests {

	private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";

	private static final String PEER = "00f067aa0ba902b7";

	private static final String CAME = "00-" + TRACE + "-" + PEER + "-01";

	private final ApplicationContextRunner runner = TestApplication
		.runner(MqttObservationAutoConfiguration.class, ObservationAutoConfiguration.class,
				MicrometerTracingAutoConfiguration.class, OpenTelemetrySdkAutoConfiguration.class,
				OpenTelemetryTracingAutoConfiguration.class)
		// As every SpringApplication has: tells the diagnostic context of spans.
		.withInitializer(
				(context) -> context.addApplicationListener(new OpenTelemetryEventPublisherBeansApplicationListener()))
		.withUserConfiguration(Spans.class, Handlers.class)
		.withPropertyValues("gobridge.mqtt.client-id=traced", "gobridge.mqtt.session.mode=ephemeral",
				"gobridge.mqtt.route.retry.initial-interval=1ms", "gobridge.mqtt.dead-letter.store=topic",
				"gobridge.mqtt.dead-letter.topic=dead", "management.tracing.sampling.probability=1.0");

	@AfterEach
	void forgetHooks() {
		Hooks.disableAutomaticContextPropagation();
	}

	@Test
	void whatAFutureOfAHandlerPublishesIsAPartOfItsTrace() {
		run(this.runner, (context, connection) -> futures(context, connection));
	}

	@Test
	void whatAFutureOfAHandlerOnAVirtualThreadPublishesIsAPartOfItsTrace() {
		run(this.runner.withPropertyValues("spring.threads.virtual.enabled=true"),
				(context, connection) -> futures(context, connection));
	}

	private static void futures(ApplicationContext context, ScriptedConnection connection) {
		Spans spans = context.getBean(Spans.class);
		handle(connection, "future");
		SpanData receive = spans.received("future");
		assertThat(receive.getParentSpanId()).isEqualTo(PEER);
		Spans.assertParent(spans.published("out/1"), receive);
		Spans.assertParent(spans.published("out/2"), receive);
		assertThat(traceparents(connection, "out/2")).containsExactly(Spans.traceparent(spans.published("out/2")));
		assertThat(seen(context, "future")).isEqualTo(diagnostics(receive, "future"));
		assertThat(seen(context, "future, later")).isEqualTo(diagnostics(receive, "future"));
	}

	@Test
	void whatAMonoOfAHandlerPublishesIsAPartOfItsTrace() {
		run(this.runner.withConfiguration(AutoConfigurations.of(ReactorAutoConfiguration.class))
			.withPropertyValues("spring.reactor.context-propagation=auto"), (context, connection) -> {
				Spans spans = context.getBean(Spans.class);
				handle(connection, "mono");
				SpanData receive = spans.received("mono");
				Spans.assertParent(spans.published("out/1"), receive);
				assertThat(seen(context, "mono, later")).isEqualTo(diagnostics(receive, "mono"));
			});
	}

	@Test
	void withoutThatTheObservationIsInTheContextOfReactor() {
		run(this.runner, (context, connection) -> {
			Spans spans = context.getBean(Spans.class);
			handle(connection, "mono");
			SpanData receive = spans.received("mono");
			Observation observation = context.getBean(Handlers.class).reactorContext
				.get(ObservationThreadLocalAccessor.KEY);
			assertThat(observation.getContextView()).isInstanceOf(MqttReceiveContext.class);
			assertThat(spans.published("out/1").getTraceId()).as("of a thread that nobody has told")
				.isNotEqualTo(receive.getTraceId());
		});
	}

	@Test
	void whatIsDoneAfterASettlementIsAPartOfTheTrace() {
		run(this.runner, (context, connection) -> {
			Spans spans = context.getBean(Spans.class);
			handle(connection, "settled");
			SpanData receive = spans.received("settled");
			Spans.assertParent(spans.published("out/1"), receive);
			assertThat(seen(context, "settled, later")).isEqualTo(diagnostics(receive, "settled"));
		});
	}

	@Test
	void eachAttemptIsASpanOfTheSameParent() {
		run(this.runner, (context, connection) -> {
			Spans spans = context.getBean(Spans.class);
			handle(connection, "retried");
			await().until(() -> spans.all(SpanKind.CONSUMER).size() == 2);
			assertThat(spans.all(SpanKind.CONSUMER)).extracting(SpanData::getTraceId).containsOnly(TRACE);
			assertThat(spans.all(SpanKind.CONSUMER)).extracting(SpanData::getParentSpanId).containsOnly(PEER);
			assertThat(spans.all(SpanKind.CONSUMER)).extracting((span) -> Spans.value(span, "mqtt.attempt"))
				.containsExactly("1", "2");
			assertThat(spans.all(SpanKind.CONSUMER)).extracting((span) -> span.getStatus().getDescription())
				.containsExactly("not yet", "");
		});
	}

	@Test
	void aFutureThatFailsIsTriedAgainAsAnAttemptOfItsOwn() {
		run(this.runner, (context, connection) -> {
			Spans spans = context.getBean(Spans.class);
			handle(connection, "later");
			await().until(() -> spans.all(SpanKind.CONSUMER).size() == 2);
			assertThat(spans.all(SpanKind.CONSUMER)).extracting(SpanData::getParentSpanId).containsOnly(PEER);
			assertThat(spans.all(SpanKind.CONSUMER)).extracting((span) -> span.getStatus().getDescription())
				.containsExactly("not yet", "");
			assertThat(seen(context, "later")).isEqualTo(diagnostics(spans.all(SpanKind.CONSUMER).get(1), "later"));
		});
	}

	@Test
	void aDeadLetterIsPublishedInTheTraceOfItsLastAttempt() {
		run(this.runner.withPropertyValues("gobridge.mqtt.route.retry.max-retries=0"), (context, connection) -> {
			Spans spans = context.getBean(Spans.class);
			handle(connection, "failing");
			SpanData dead = spans.published("dead");
			Spans.assertParent(dead, spans.received("failing"));
			assertThat(traceparents(connection, "dead")).containsExactly(Spans.traceparent(dead));
		});
	}

	@Test
	void aDeadLetterThatIsRedrivenGoesOnWithTheTrace() {
		run(this.runner.withPropertyValues("gobridge.mqtt.route.retry.max-retries=0",
				"gobridge.mqtt.dead-letter.store=embedded"), (context, connection) -> {
					Spans spans = context.getBean(Spans.class);
					handle(connection, "retried");
					spans.received("retried");
					DeadLetterStore store = context.getBean(SessionStores.class).deadLetters().iterator().next();
					DeadLetter letter = store.find(store.list(null, 1).get(0).id()).orElseThrow();
					context.getBean(SessionEngines.class).get("default").redrive().redrive(letter).join();
					SpanData again = spans.await("redrive",
							(span) -> Spans.value(span, "mqtt.redriven").equals("true"));
					assertThat(again.getTraceId()).isEqualTo(TRACE);
					assertThat(again.getParentSpanId()).isEqualTo(PEER);
					Spans.assertParent(spans.published("out/1"), again);
					assertThat(seen(context, "retried")).isEqualTo(diagnostics(again, "retried"));
				});
	}

	@Test
	void whoPassesOnTheUserPropertiesOfAMessageIsTheParentOfWhatComesNext() {
		run(this.runner, (context, connection) -> {
			Spans spans = context.getBean(Spans.class);
			connection.send(message("forwarded", 1).userProperty("tracestate", "a=1").userProperty("k", "v").build());
			connection.awaitPacket("PUBACK", acknowledges(1));
			SpanData publish = spans.published("out/1");
			Spans.assertParent(publish, spans.received("forwarded"));
			assertThat(properties(connection, "out/1")).containsExactlyInAnyOrder(Map.entry("k", "v"),
					Map.entry("traceparent", Spans.traceparent(publish)), Map.entry("tracestate", "a=1"));
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "own", "00-xyz", "00-00000000000000000000000000000000-0000000000000000-00",
			"ff-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", "00-4BF92F3577B34DA6A3CE929D0E0E4736-00-01" })
	void aTraceThatIsNoneBeginsANewOne(String traceparent) {
		run(this.runner, (context, connection) -> {
			Spans spans = context.getBean(Spans.class);
			connection.send(Packets.publish("retried")
				.qos(1, 1)
				.userProperty("traceparent", traceparent)
				.userProperty("tracestate", "\u0001,,=")
				.userProperty("baggage", "=,;\u00e4")
				.build());
			connection.awaitPacket("PUBACK", acknowledges(1));
			await().until(() -> spans.all(SpanKind.CONSUMER).size() == 2);
			assertThat(spans.all(SpanKind.CONSUMER)).extracting(SpanData::getParentSpanId)
				.containsOnly("0000000000000000");
		});
	}

	@Test
	void aMessageThatIsAsLargeAsMayBeGoesWithoutItsTrace() {
		byte[] connack = Packets.connack().with(Property.MAXIMUM_PACKET_SIZE, 60L).build();
		run(this.runner, Responder.connack(connack), (context, connection) -> {
			PublishResult result = context.getBean(MqttOperations.class).publish("large", "x".repeat(45)).join();
			assertThat(result.reasonCode()).isZero();
			assertThat(properties(connection, "large")).isEmpty();
			assertThat(context.getBean(Spans.class).published("large").getStatus())
				.extracting(StatusData::getStatusCode)
				.isNotEqualTo(StatusCode.ERROR);
		});
	}

	@Test
	void aMessageWithAsManyUserPropertiesAsAReceiverTakesGoesWithoutItsTrace() {
		run(this.runner, (context, connection) -> {
			UserProperties many = UserProperties.empty();
			for (int i = 0; i < 127; i++) {
				many = many.and("k" + i, "v");
			}
			MqttOperations mqtt = context.getBean(MqttOperations.class);
			mqtt.publish("127", "x", PublishOptions.builder().userProperties(many).build()).join();
			mqtt.publish("128", "x", PublishOptions.builder().userProperties(many.and("k", "v")).build()).join();
			assertThat(traceparents(connection, "127")).hasSize(1);
			assertThat(properties(connection, "128")).hasSize(128);
			assertThat(traceparents(connection, "128")).isEmpty();
		});
	}

	@Test
	void aWatcherThatFailsIsNoFailureOfAMessage() {
		run(this.runner.withBean(FailingHandler.class), (context, connection) -> {
			handle(connection, "future");
			assertThat(properties(connection, "out/2")).isNotNull();
			assertThat(connection.packets(PacketType.PUBLISH))
				.noneMatch((packet) -> packet.publish().topic().equals("dead"));
		});
	}

	@Test
	void theNamesOfHandlersCanBeReplaced() {
		run(this.runner.withBean(MqttReceiveObservationConvention.class, () -> new MqttReceiveObservationConvention() {

			@Override
			public String getContextualName(MqttReceiveContext context) {
				return "handle " + context.delivery().topic();
			}

		}), (context, connection) -> {
			handle(connection, "forwarded");
			context.getBean(Spans.class).await("own name", (span) -> span.getName().equals("handle forwarded"));
		});
	}

	@Test
	void observationsCanBeSwitchedOff() {
		run(this.runner.withPropertyValues("management.observations.enable.gobridge.mqtt=false"),
				(context, connection) -> {
					handle(connection, "future");
					assertThat(properties(connection, "out/2")).isEmpty();
					assertThat(context.getBean(Spans.class).all()).isEmpty();
					assertThat(seen(context, "future, later")).containsEntry("mqtt.route", "future");
				});
	}

	@Test
	void aPublishThatIsRefusedOrCancelledEndsItsObservation() {
		run(this.runner,
				(packet) -> (packet.type() == PacketType.PUBLISH) ? Optional.of(new byte[0]) : Optional.empty(),
				(context, connection) -> {
					Spans spans = context.getBean(Spans.class);
					MqttOperations mqtt = context.getBean(MqttOperations.class);
					assertThat(mqtt.publish("no/+/topic", "x")).isCompletedExceptionally();
					assertThat(spans.published("no/+/topic").getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
					mqtt.publish("unanswered", "x").cancel(true);
					assertThat(spans.published("unanswered").getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
				});
	}

	private static void run(ApplicationContextRunner runner,
			BiConsumer<ApplicationContext, ScriptedConnection> scenario) {
		run(runner, Responder.none(), scenario);
	}

	private static void run(ApplicationContextRunner runner, Responder responder,
			BiConsumer<ApplicationContext, ScriptedConnection> scenario) {
		try (ScriptedBroker broker = ScriptedBroker.run()
			.respondWith(responder.or(Responder.acknowledging()).or(Responder.standard()))) {
			runner.withPropertyValues("gobridge.mqtt.url=" + broker.url()).run((context) -> {
				awaitActive(context);
				scenario.accept(context, broker.accept());
			});
		}
	}

	private static Packets.Publish message(String topic, int packetId) {
		return Packets.publish(topic).qos(1, packetId).userProperty("traceparent", CAME);
	}

	private static void handle(ScriptedConnection connection, String topic) {
		connection.send(message(topic, 1).build());
		connection.awaitPacket("PUBACK", acknowledges(1));
	}

	private static Predicate<ReceivedPacket> acknowledges(int packetId) {
		return (packet) -> packet.type() == PacketType.PUBACK && packet.acknowledgement().packetId() == packetId;
	}

	private static List<Object> properties(ScriptedConnection connection, String topic) {
		return connection
			.awaitPacket(topic,
					(packet) -> packet.type() == PacketType.PUBLISH && packet.publish().topic().equals(topic))
			.publish()
			.properties()
			.all(Property.USER_PROPERTY);
	}

	private static List<String> traceparents(ScriptedConnection connection, String topic) {
		return properties(connection, topic).stream()
			.map((property) -> (Map.Entry<?, ?>) property)
			.filter((property) -> property.getKey().equals("traceparent"))
			.map((property) -> String.valueOf(property.getValue()))
			.toList();
	}

	private static Map<String, String> seen(ApplicationContext context, String where) {
		return Objects
			.requireNonNull(await().until(() -> context.getBean(Handlers.class).seen.get(where), Objects::nonNull));
	}

	private static Map<String, String> diagnostics(SpanData receive, String route) {
		return Map.of("traceId", receive.getTraceId(), "spanId", receive.getSpanId(), "mqtt.session", "default",
				"mqtt.route", route, "mqtt.topic", route);
	}

	static final class Handlers {

		final Map<String, Map<String, String>> seen = new ConcurrentHashMap<>();

		private final MqttOperations mqtt;

		private volatile boolean failed;

		private volatile ContextView reactorContext = Context.empty();

		Handlers(MqttOperations mqtt) {
			this.mqtt = mqtt;
		}

		private void see(String where) {
			Map<String, String> diagnostics = MDC.getCopyOfContextMap();
			this.seen.put(where, (diagnostics != null) ? diagnostics : Map.of());
		}

		@MqttRoute(id = "future", topic = "future")
		CompletionStage<?> future(String payload) {
			see("future");
			return this.mqtt.publish("out/1", "a").thenCompose((result) -> {
				see("future, later");
				return this.mqtt.publish("out/2", "b");
			});
		}

		@MqttRoute(id = "mono", topic = "mono")
		Mono<?> mono(String payload) {
			// Of a library that knows nothing of all this.
			Mono<String> answer = Mono
				.create((sink) -> new Thread(() -> sink.success("answer"), "of-a-library").start());
			return answer.flatMap((text) -> Mono.deferContextual((context) -> {
				see("mono, later");
				this.reactorContext = context;
				return Mono.fromFuture(this.mqtt.publish("out/1", text));
			}));
		}

		@MqttRoute(id = "settled", topic = "settled", ackMode = AckMode.MANUAL, concurrency = "1")
		void settled(MqttDelivery delivery, Acknowledgment acknowledgment) {
			// Nobody has asked for the first one's result before it is known.
			acknowledgment.acknowledge().thenRun(() -> {
				see("settled, later");
				this.mqtt.publish("out/1", "a");
			});
		}

		@MqttRoute(id = "retried", topic = "retried")
		void retried(String payload) {
			if (!this.failed) {
				this.failed = true;
				throw new IllegalStateException("not yet");
			}
			see("retried");
			this.mqtt.publish("out/1", "a");
		}

		@MqttRoute(id = "later", topic = "later")
		CompletionStage<?> later(String payload) {
			see("later");
			CompletionStage<?> outcome = this.failed ? CompletableFuture.completedFuture(null)
					: CompletableFuture.failedFuture(new IllegalStateException("not yet"));
			this.failed = true;
			return outcome;
		}

		@MqttRoute(id = "failing", topic = "failing")
		void failing(String payload) {
			throw new IllegalStateException("never");
		}

		@MqttRoute(id = "forwarded", topic = "forwarded")
		CompletionStage<?> forwarded(MqttDelivery delivery) {
			return this.mqtt.publish("out/1", delivery.payload(),
					PublishOptions.builder().userProperties(delivery.userProperties()).build());
		}

	}

	static final class FailingHandler implements CatchAllObservationHandler {

		@Override
		public void onStart(Observation.Context context) {
			throw new IllegalStateException("a watcher that fails");
		}

	}

}
