package io.gobridge.mqtt.application.routes;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterDirection;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.RedriveResult;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.route.InvalidRouteException;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.MqttHandler;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.result.ReturnValues;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.messaging.support.MessageBuilder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Return values of handlers on Mosquitto. The broker has an ACL and a packet size limit,
 * so that it refuses some replies.
 */
@EnabledIfMosquitto
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ReturnValueTests {

	private static final Map<String, Supplier<Object>> results = new ConcurrentHashMap<>();

	private static final List<String> calls = new CopyOnWriteArrayList<>();

	private static MosquittoBroker broker;

	private static TestClient peer;

	private static ConfigurableApplicationContext context;

	private static MqttOperations mqtt;

	private final String id = UUID.randomUUID().toString();

	@BeforeAll
	static void start(@TempDir Path store) {
		broker = MosquittoBroker.builder()
			.acl("topic readwrite in/#", "topic readwrite out/#")
			.config("max_packet_size 2000")
			.start();
		peer = TestClient.connect(broker.port());
		peer.subscribe("out/#", 2);
		context = application(store, Handlers.class, "url=" + broker.url());
		mqtt = context.getBean(MqttOperations.class);
		SessionAwait.awaitActive(context.getBean(MqttSession.class));
	}

	private static ConfigurableApplicationContext application(Path store, Class<?> handlers, String... keys) {
		return TestApplication.of(JacksonAutoConfiguration.class, TestApplication.Starter.class, handlers)
			.mqtt("preset=none", "client-id=" + UUID.randomUUID(), "store.path=" + store, "dead-letter.store=embedded",
					"route.retry.initial-interval=1ms", "route.retry-later.initial-interval=1ms",
					"shutdown.drain-timeout=2s", "reconnect.initial-delay=10ms", "reconnect.max-delay=50ms")
			.mqtt(keys)
			.properties("prefix=out", "spring.application.name=returns")
			.start()
			.context();
	}

	@AfterAll
	static void stop() {
		context.close();
		peer.close();
		broker.close();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 2 })
	void refusedReplyIsRetriedAloneAndKept(int qos) {
		send("plain", qos, "denied/" + this.id, (qos == 0) ? () -> "x".repeat(3000) : () -> "answer");
		DeadLetter letter = deadReply(context, DeadLetterCode.PUBLISH_REFUSED);
		assertThat(letter.metadata().attempts()).isEqualTo((qos == 0) ? 1 : 4);
		assertThat(letter.metadata().route()).isEqualTo("plain");
		assertThat(letter.delivery().topic()).isEqualTo("denied/" + this.id);
		assertThat(letter.delivery().correlationData()).containsExactly(7);
	}

	@Test
	void oversizedReplyIsKeptWhole() {
		send("plain", 1, "out/" + this.id, () -> "x".repeat(3000));
		assertThat(deadReply(context, DeadLetterCode.PUBLISH_REFUSED).delivery().payload()).hasSize(3000);
	}

	@Test
	void unconvertibleReplyIsKeptAsTextAndNotRedriven() {
		send("plain", 1, "out/" + this.id, () -> new Unconvertible("7"));
		DeadLetter letter = deadReply(context, DeadLetterCode.CONVERSION_FAILED);
		assertThat(letter.delivery().payload()).asString().isEqualTo("Unconvertible[value=7]");
		assertThat(context.getBean(MqttDeadLetters.class).redrive(letter.id()).join().outcome())
			.isEqualTo(RedriveResult.Outcome.FAILED);
	}

	static Stream<Named<Function<CompletableFuture<Void>, Object>>> work() {
		return Stream.of(Named.of("durable publish", (work) -> new DurablePublish(work, new CompletableFuture<>())),
				Named.of("durable publishes", (work) -> List.of(new DurablePublish(work, new CompletableFuture<>()))),
				Named.of("nested future", CompletableFuture::completedFuture), Named.of("optional", Optional::of),
				Named.of("list", (work) -> List.of("value", work)), Named.of("array", (work) -> new Object[] { work }),
				Named.of("map", (work) -> Map.of("key", List.of(work))), Named.of("stream", (work) -> Stream.of(work)),
				Named.of("message", (work) -> new GenericMessage<>(work)), Named.of("mono", Mono::just),
				Named.of("flux", (work) -> Flux.just(Mono.fromFuture(work))), Named.of("plain future", (work) -> {
					FutureTask<Void> task = new FutureTask<>(work::join);
					work.whenComplete((value, failure) -> task.run());
					return task;
				}));
	}

	@ParameterizedTest
	@MethodSource("work")
	void workThatFailsLaterFailsTheHandler(Function<CompletableFuture<Void>, Object> wrapper) {
		CompletableFuture<Void> work = new CompletableFuture<>();
		send("plain", 1, null, () -> wrapper.apply(work));
		until(() -> calls() > 0);
		work.completeExceptionally(new IllegalStateException("failed later"));
		assertThat(deadLetter(context).metadata().exceptionMessage()).contains("failed later");
		assertThat(calls()).isEqualTo(4);
	}

	@ParameterizedTest
	@MethodSource("work")
	void completedWorkIsHandled(Function<CompletableFuture<Void>, Object> wrapper) {
		handle("plain", null, () -> wrapper.apply(CompletableFuture.completedFuture(null)));
		assertThat(calls()).isOne();
	}

	@Test
	void durablePublishThatIsNotStoredFailsTheHandler() {
		send("durable", 1, null, () -> mqtt.publishDurably("out/durable", "x"));
		assertThat(deadLetter(context).metadata().exceptionMessage()).contains("has no outbox");
	}

	@Test
	void returnedLambdaFailsTheHandler() {
		send("plain", 1, null, () -> (Callable<String>) () -> "never called");
		assertThat(deadLetter(context).metadata().exceptionMessage()).contains("Call it");
	}

	@Test
	void failedFutureOfPublishFailsTheHandler() {
		send("plain", 1, null, () -> mqtt.publish("denied", "x"));
		assertThat(deadLetter(context).metadata().code()).isEqualTo(DeadLetterCode.HANDLER_FAILED);
		assertThat(calls()).isEqualTo(4);
	}

	@Test
	void timeoutOfStoredPublishIsSuccessUnlessItSkipsWork(@TempDir Path store) {
		try (ScriptedBroker silent = ScriptedBroker.run().autoRespond();
				ConfigurableApplicationContext other = application(store, Object.class, "url=" + silent.url(),
						"publish.outbox.store=embedded")) {
			DurablePublish publish = other.getBean(MqttOperations.class)
				.publishDurably("a", "x", PublishOptions.builder().timeout(Duration.ofSeconds(2)).build());
			handle("plain", null, publish::published);
			handle("plain", null,
					() -> List.of(publish.published().whenComplete((result, failure) -> calls.add("logged"))));
			assertThat(calls()).isEqualTo(2);
			send("plain", 1, null, () -> publish.published().thenRun(() -> calls.add("skipped")));
			assertThat(deadLetter(context).metadata().code()).isEqualTo(DeadLetterCode.HANDLER_FAILED);
		}
	}

	static Stream<Arguments> values() {
		return Stream.of(Arguments.of("a", List.of("a")), Arguments.of(Optional.of("a"), List.of("a")),
				Arguments.of(Optional.empty(), List.of()), Arguments.of(Mono.empty(), List.of()),
				Arguments.of(CompletableFuture.completedFuture("a"), List.of("a")),
				Arguments.of(Mono.just("a").publishOn(Schedulers.parallel()), List.of("a")),
				Arguments.of(Flux.range(0, 300), IntStream.range(0, 300).mapToObj(String::valueOf).toList()),
				Arguments.of(List.of(1, 2), List.of("[1,2]")),
				Arguments.of(CompletableFuture.completedFuture(new PublishResult("a", 1, 0, null)), List.of()),
				Arguments.of(List.of(new GenericMessage<>("a"), Mono.just("b")), List.of("a", "b")));
	}

	@ParameterizedTest(name = "{index}")
	@MethodSource("values")
	void sendToPublishesTheValue(Object value, List<String> expected) {
		handle("forward", null, () -> value);
		assertThat(received("out/a/" + this.id)).isEqualTo(expected);
		assertThat(received("out/b/" + this.id)).isEqualTo(expected);
	}

	@Test
	void responseTopicWinsUnlessItIsUnusable() {
		handle("forward", "out/" + this.id, () -> "answer");
		handle("forward", "$SYS/x", () -> "forwarded");
		assertThat(received("out/" + this.id)).containsExactly("answer");
		assertThat(received("out/a/" + this.id)).containsExactly("forwarded");
	}

	@Test
	void asynchronousValueNeedsSendTo(CapturedOutput output) {
		handle("bridge", "out/" + this.id, () -> CompletableFuture.completedFuture("offset"));
		handle("bridge", "out/" + this.id, () -> Mono.just("offset"));
		handle("respond", "out/" + this.id, () -> CompletableFuture.completedFuture("future"));
		handle("respond", "out/" + this.id, () -> Mono.just("mono"));
		assertThat(received("out/" + this.id)).containsExactly("future", "mono");
		assertThat(output.getAll().lines())
			.filteredOn((line) -> line.contains("Handlers.bridge") && line.contains("@SendTo"))
			.hasSize(1);
	}

	@Test
	void optionalWithoutSendToIsConvertedWhole() {
		handle("plain", "out/" + this.id, Optional::empty);
		assertThat(received("out/" + this.id)).containsExactly("null");
	}

	@Test
	void messageSuppliesTopicAndProperties() {
		handle("plain", null,
				() -> MessageBuilder.withPayload("a")
					.setHeader("mqtt_topic", "out/" + this.id)
					.setHeader("mqtt_qos", 2)
					.setHeader("contentType", "text/csv")
					.setHeader("code", 7)
					.build());
		assertThat(received("out/" + this.id)).containsExactly("a");
		assertThat(peer.messages()).filteredOn((message) -> message.topic().endsWith(this.id))
			.singleElement()
			.satisfies((message) -> {
				assertThat(message.qos()).isEqualTo(2);
				assertThat(message.publish().getContentType().orElseThrow()).hasToString("text/csv");
				assertThat(message.publish().getUserProperties().asList())
					.extracting((each) -> each.getName() + "=" + each.getValue())
					.containsExactly("code=7");
			});
	}

	@Test
	void sendToOnClassAppliesToHandlerMethods() {
		handle("class", null, () -> "a");
		assertThat(received("out/class/" + this.id)).containsExactly("a");
	}

	@Test
	void variableCannotSelectBrokerTopic() {
		results.put(this.id, () -> "a");
		peer.publish("in/strip/$CONTROL/" + this.id, 1, this.id);
		assertThat(deadReply(context, DeadLetterCode.CONVERSION_FAILED).metadata().exceptionMessage()).contains("$");
	}

	@Test
	void batchAnswersEachMessageAndRunsOnce() {
		Supplier<Object> result = () -> Arrays.asList("a", "b", null);
		send("batch", 1, "denied/" + this.id, result);
		send("batch", 1, null, result);
		send("batch", 1, null, result);
		assertThat(deadReply(context, DeadLetterCode.PUBLISH_REFUSED).delivery().payload()).asString().isEqualTo("a");
		assertThat(received("out/batch/" + this.id)).containsExactly("b");
	}

	@Test
	void batchResultWithAmbiguousTopicIsKept() {
		results.put(this.id, () -> "sum");
		Stream.of("", "2", "3").forEach((suffix) -> peer.publish("in/batch/" + this.id + suffix, 1, this.id));
		assertThat(deadReply(context, DeadLetterCode.CONVERSION_FAILED).metadata().exceptionMessage())
			.contains("one element per message");
	}

	@Test
	void redriveSucceedsWhenOnlyTheReplyFails() {
		send("plain", 1, "denied/" + this.id, () -> Mono.error(new IllegalStateException()));
		String letter = deadLetter(context).id();
		calls.clear();
		results.put(this.id, () -> "answer");
		assertThat(context.getBean(MqttDeadLetters.class).redrive(letter).join().outcome())
			.isEqualTo(RedriveResult.Outcome.HANDLED);
		deadReply(context, DeadLetterCode.PUBLISH_REFUSED);
	}

	@Test
	void storedRetrySucceedsWhenOnlyTheReplyFails() {
		handle("later", "denied/" + this.id, () -> (calls() <= 4) ? Mono.error(new IllegalStateException()) : "answer");
		assertThat(deadLetter(context).metadata().direction()).isEqualTo(DeadLetterDirection.OUT);
		assertThat(calls()).isEqualTo(5);
	}

	@Test
	void durableReplyBecomesOneDeadLetter(@TempDir Path store) {
		try (ConfigurableApplicationContext other = forwarder(store, "publish.outbox.store=embedded",
				"publish.outbox.default-durable=true")) {
			send("other", 1, "denied/" + this.id, () -> "answer");
			until(() -> handled(other) == 1);
			deadReply(other, DeadLetterCode.PUBLISH_REFUSED);
		}
	}

	@Test
	void stopKeepsReplyThatWaitsForRetry(@TempDir Path store, CapturedOutput output) {
		try (ConfigurableApplicationContext other = forwarder(store, "route.retry.initial-interval=1h",
				"shutdown.drain-timeout=30s")) {
			send("other", 1, "denied/" + this.id, () -> "answer");
			until(() -> output.getAll().contains("3600000 ms"));
			other.stop();
			assertThat(handled(other)).isOne();
			deadReply(other, DeadLetterCode.PUBLISH_REFUSED);
		}
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void replyThatEndsTheConnectionDoesNotRepeatTheHandler(int qos, @TempDir Path store) {
		// MQTT 3.1.1 announces no size limit: the broker just disconnects.
		try (ConfigurableApplicationContext other = forwarder(store, "session.protocol=3.1.1")) {
			for (int i = 0; i < 3; i++) {
				send("other", qos, null, () -> "x".repeat(3000));
			}
			until(() -> deadLetters(other).size() >= 3);
			results.put("last", () -> "last");
			peer.publish("in/other/last" + qos, qos, "last");
			until(() -> !received("out/last" + qos).isEmpty());
			assertThat(calls()).isEqualTo(3);
			assertThat(deadLetters(other)).hasSize(3)
				.allMatch((letter) -> letter.code() == DeadLetterCode.PUBLISH_UNCERTAIN);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "route.await-completion=true", "routes.other.await-completion=true" })
	void awaitCompletionHoldsTheLaneThroughRetries(String key, @TempDir Path store) {
		try (ConfigurableApplicationContext other = forwarder(store, key)) {
			CompletableFuture<String> first = new CompletableFuture<>();
			send("other", 1, null, () -> (calls() == 1) ? first : "1");
			results.put("second", () -> "2");
			peer.publish("in/other/" + this.id, 1, "second");
			// The PUBACK arrives behind both messages, so the session has read them
			// afterwards.
			other.getBean(MqttOperations.class).publish("out/barrier", "").join();
			until(() -> calls() == 1);
			first.completeExceptionally(new IllegalStateException());
			until(() -> handled(other) == 2);
			assertThat(received("out/" + this.id)).containsExactly("1", "2");
		}
	}

	@Test
	void returnedThreadIsAwaited() {
		Thread thread = new Thread(() -> calls.add(this.id));
		CompletableFuture<?> resolved = ReturnValues.resolve(thread);
		assertThat(resolved).isNotDone();
		thread.start();
		resolved.join();
		assertThat(calls()).isOne();
	}

	@Test
	@Tag("smoke")
	void longFluxIsPublishedInOrderWhileItRuns() {
		List<String> expected = IntStream.range(0, 200).mapToObj((i) -> i + "x".repeat(1000)).toList();
		CompletableFuture<String> end = new CompletableFuture<>();
		send("respond", 1, null,
				() -> Mono.just(MessageBuilder.withPayload(Flux.fromIterable(expected).concatWith(Mono.fromFuture(end)))
					.setHeader("mqtt_topic", "out/" + this.id)
					.build()));
		try {
			until(() -> received("out/" + this.id).size() > 100);
			assertThat(context.getBean(SessionEngines.class).get("default").router().snapshot().unsettled())
				.isPositive();
		}
		finally {
			end.complete(null);
		}
		until(() -> received("out/" + this.id).equals(expected));
		assertThat(calls()).isOne();
	}

	@Test
	void longFluxThatFailsFailsTheHandler() {
		send("respond", 1, "out/" + this.id,
				() -> Flux.just("x".repeat(1000)).repeat(70).concatWith(Mono.error(new IllegalStateException())));
		assertThat(deadLetter(context).metadata().code()).isEqualTo(DeadLetterCode.HANDLER_FAILED);
		assertThat(calls()).isEqualTo(4);
	}

	@Test
	void longFluxOfABatchKeepsItsOrigin() {
		for (int i = 0; i < 3; i++) {
			send("batch", 1, "out/" + this.id + i,
					() -> Stream.of("0", "1", "2").map((text) -> Flux.just(text.repeat(1000)).repeat(69)).toList());
		}
		for (String text : List.of("0", "1", "2")) {
			until(() -> received("out/" + this.id + text).equals(Collections.nCopies(70, text.repeat(1000))));
		}
		assertThat(calls()).isOne();
	}

	@Test
	void failedFluxPublishesNothing() {
		send("forward", 1, null, () -> Flux.just("a").concatWith(Mono.error(new IllegalStateException())));
		assertThat(deadLetter(context).metadata().code()).isEqualTo(DeadLetterCode.HANDLER_FAILED);
		assertThat(received("out/a/" + this.id)).isEmpty();
	}

	@Test
	void batchExceptionDoesNotAcknowledgeMessagesWithoutTheirResults() {
		for (int i = 0; i < 3; i++) {
			send("batch", 1, null, () -> switch (calls()) {
				case 1 -> throw new MqttBatchException(2, new IllegalStateException());
				case 2 -> List.of("a", "b");
				default -> List.of("c");
			});
		}
		until(() -> received("out/batch/" + this.id).equals(List.of("a", "b", "c")));
		assertThat(calls()).isEqualTo(3);
	}

	@Test
	void programmaticHandlerResolvesNestedWork() {
		context.getBean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder("lambda")
				.topic("in/lambda/+")
				.asyncHandler((delivery, acknowledgment) -> CompletableFuture.completedFuture(call(this.id)))
				.build())
			.join();
		send("lambda", 1, null, () -> mqtt.publishDurably("out/durable", "x"));
		assertThat(deadLetter(context).metadata().exceptionMessage()).contains("has no outbox");
	}

	@ParameterizedTest
	@ValueSource(strings = { "wildcard", "variable", "placeholder" })
	void invalidSendToIsRefused(String method) {
		MqttRouteDefinition route = MqttRouteDefinition.builder(method)
			.topic("in/invalid/{id}")
			.handler(new InvalidHandlers(), method)
			.build();
		assertThatThrownBy(() -> context.getBean(MqttRouteRegistry.class).register(route))
			.isInstanceOf(InvalidRouteException.class)
			.hasMessageContainingAll("@SendTo", "[id]");
	}

	@ParameterizedTest
	@CsvSource({ "true, in/other/a, 1", "false, in/other/a, 2", "true, in/other/b, 2" })
	void onlyTheSameRequestOfTheSameSessionSkipsTheHandler(boolean resumed, String topic, int expected,
			@TempDir Path store) {
		results.put(this.id, () -> "answer");
		try (ScriptedBroker scripted = ScriptedBroker.run().autoRespond();
				ConfigurableApplicationContext other = application(store, Forwarder.class, "url=" + scripted.url())) {
			SessionAwait.awaitActive(other.getBean(MqttSession.class));
			ScriptedConnection first = scripted.accept();
			first.send(Packets.publish("in/other/a").qos(1, 5).payload(this.id).build());
			first.expectPublish();
			assertThat(first.packets(PacketType.PUBACK)).isEmpty();
			scripted.respondWith(
					Responder.connack((resumed ? Packets.connack().sessionPresent() : Packets.connack()).build())
						.or(Responder.standard())
						.or(Responder.acknowledging()));
			first.close();
			ScriptedConnection second = scripted.accept();
			until(() -> !second.packets(PacketType.PUBLISH).isEmpty());
			second.send(Packets.publish(topic).qos(1, 5).duplicate().payload(this.id).build());
			second.expectPuback(5);
			assertThat(calls()).isEqualTo(expected);
		}
	}

	@Test
	void replyWaitsForTheDeadLetterStore(@TempDir Path store) {
		String topic = "in/dead/" + this.id;
		try (ConfigurableApplicationContext other = forwarder(store, "dead-letter.store=topic",
				"dead-letter.topic=" + topic)) {
			send("other", 1, "denied/" + this.id, () -> "answer");
			// The dead letter cannot be stored until its topic has a subscriber.
			until(() -> other.getBean(MqttSession.class).state() == SessionState.DEGRADED);
			assertThat(handled(other)).isZero();
			peer.subscribe(topic, 1);
			until(() -> handled(other) == 1);
			assertThat(received(topic)).containsExactly("answer");
			assertThat(calls()).isOne();
		}
	}

	private static ConfigurableApplicationContext forwarder(Path store, String... keys) {
		ConfigurableApplicationContext other = application(store, Forwarder.class,
				Stream.concat(Stream.of("url=" + broker.url()), Stream.of(keys)).toArray(String[]::new));
		SessionAwait.awaitActive(other.getBean(MqttSession.class));
		return other;
	}

	private void send(String route, int qos, @Nullable String responseTopic, Supplier<Object> result) {
		results.put(this.id, result);
		peer.publish("in/" + route + "/" + this.id, qos, this.id.getBytes(StandardCharsets.UTF_8),
				(publish) -> publish.responseTopic(responseTopic).correlationData(new byte[] { 7 }));
	}

	private void handle(String route, @Nullable String responseTopic, Supplier<Object> result) {
		until(() -> context.getBean(SessionEngines.class).get("default").router().isIdle());
		long before = handled(context);
		send(route, 1, responseTopic, result);
		until(() -> handled(context) > before);
	}

	private static long handled(ApplicationContext application) {
		return application.getBean(MqttRouteRegistry.class)
			.routes()
			.stream()
			.mapToLong(MqttRouteSnapshot::handled)
			.sum();
	}

	/** Returns the payloads that the broker has accepted for a topic so far. */
	private static List<String> received(String topic) {
		String marker = UUID.randomUUID().toString();
		peer.publish("out/marker", 2, marker);
		until(() -> peer.messages().stream().anyMatch((message) -> message.payload().equals(marker)));
		return peer.messages()
			.stream()
			.filter((message) -> message.topic().equals(topic))
			.map(TestClient.Received::payload)
			.toList();
	}

	private DeadLetter deadReply(ApplicationContext application, DeadLetterCode code) {
		DeadLetter letter = deadLetter(application);
		assertThat(calls()).as("handler calls").isOne();
		assertThat(letter.metadata().direction()).isEqualTo(DeadLetterDirection.OUT);
		assertThat(letter.metadata().code()).isEqualTo(code);
		return letter;
	}

	private DeadLetter deadLetter(ApplicationContext application) {
		until(() -> !deadLetters(application).isEmpty());
		assertThat(deadLetters(application)).hasSize(1);
		return application.getBean(MqttDeadLetters.class).find(deadLetters(application).get(0).id()).orElseThrow();
	}

	private List<DeadLetterMetadata> deadLetters(ApplicationContext application) {
		return application.getBean(MqttDeadLetters.class)
			.list(DeadLetterFilter.ALL, null, 100)
			.stream()
			.filter((letter) -> letter.topic().endsWith(this.id))
			.toList();
	}

	private int calls() {
		return Collections.frequency(calls, this.id);
	}

	private static void until(Callable<Boolean> condition) {
		await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(5)).until(condition);
	}

	private static Object call(String id) {
		calls.add(id);
		return results.get(id).get();
	}

	record Unconvertible(String value) {

		@Override
		public String value() {
			throw new IllegalStateException("Not readable");
		}

	}

	@Import(ClassHandlers.class)
	static class Handlers {

		@MqttRoute(id = "plain", topic = "in/plain/+", qos = 2)
		@MqttRoute(id = "later", topic = "in/later/+", onFailure = OnFailure.RETRY_LATER)
		Object plain(String id) {
			return call(id);
		}

		@MqttRoute("in/bridge/+")
		Object bridge(String id) {
			return call(id);
		}

		@MqttRoute("in/durable/+")
		DurablePublish durable(String id) {
			return (DurablePublish) call(id);
		}

		@MqttRoute("in/forward/{id}")
		@SendTo({ "out/a/{id}", "${prefix}/b/{id}" })
		Object forward(String id) {
			return call(id);
		}

		@MqttRoute("in/respond/+")
		@SendTo
		Object respond(String id) {
			return call(id);
		}

		@MqttRoute("in/strip/{*rest}")
		@SendTo("{*rest}")
		Object strip(String id) {
			return call(id);
		}

		@MqttRoute(topic = "in/batch/{id}", batchSize = "3", batchTimeout = "1m")
		@SendTo("out/batch/{id}")
		Object batch(List<String> ids) {
			return call(ids.get(0));
		}

	}

	@MqttRoute("in/class/{id}")
	@SendTo("out/class/{id}")
	static class ClassHandlers {

		@MqttHandler
		Object handle(String id) {
			return call(id);
		}

	}

	static class Forwarder {

		@MqttRoute(id = "other", topic = "in/other/{id}", qos = 2)
		@SendTo("out/{id}")
		Object forward(String id) {
			return call(id);
		}

	}

	static class InvalidHandlers {

		@SendTo("out/#")
		String wildcard() {
			return "a";
		}

		@SendTo("out/{other}")
		String variable() {
			return "a";
		}

		@SendTo("out/${id}")
		String placeholder() {
			return "a";
		}

	}

}
