package io.gobridge.mqtt.application.routes;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.gobridge.mqtt.application.Spans;
import org.jspecify.annotations.NullUnmarked;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PayloadFormatIndicator;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.TcpTap.Direction;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.integration.Mqtt;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinition.DeliveryHandler;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.session.SessionState;
import io.opentelemetry.sdk.trace.data.SpanData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.context.IntegrationFlowContext;
import org.springframework.integration.dsl.context.IntegrationFlowContext.IntegrationFlowRegistration;
import org.springframework.integration.mqtt.support.MqttHeaders;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests that the guarantees of a route hold without an inbox, with an inbox, and with
 * {@code preset=resilient}. Each test's route and topics are named after the test.
 */
@Timeout(120)
@EnabledIfMosquitto
@ParameterizedClass(name = "{0}")
@EnumSource(RouteContractTests.Source.class)
@Tag("slow")
@SuppressWarnings("removal")
class RouteContractTests {

	private static final int RECEIVE_MAXIMUM = 192;

	/**
	 * More messages than the inbox reads ahead into memory, and fewer than Mosquitto
	 * queues.
	 */
	private static final int BACKLOG = 800;

	private static ContractApplication application;

	@Parameter
	Source source;

	private final List<String> handled = Collections.synchronizedList(new ArrayList<>());

	private final Map<String, Integer> calls = new ConcurrentHashMap<>();

	private String id;

	@BeforeParameterizedClassInvocation
	static void start(Source source, @TempDir Path store) {
		application = new ContractApplication(store, source.keys);
	}

	@AfterParameterizedClassInvocation
	static void stop() {
		try (ContractApplication stopping = application) {
			stopping.awaitSettled();
		}
	}

	@BeforeEach
	void name(TestInfo test) {
		this.id = test.getTestMethod().orElseThrow().getName();
	}

	@AfterEach
	void nothingIsOwedToTheBroker() {
		application.awaitAcknowledged();
	}

	@Test
	void payloadAndPropertiesSurviveABacklog() {
		List<MqttDelivery> deliveries = new CopyOnWriteArrayList<>();
		register(route().qos(2).autoStartup(false).handler(Reading.class, (reading, context) -> {
			deliveries.add(context.delivery());
			this.handled.add(context.topicVariable("key") + " " + reading.number());
		}));
		Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);
		publishWithProperties(0);
		publish(1, BACKLOG, (number) -> "a", (number) -> "{\"number\":" + number + "}");
		publishWithProperties(BACKLOG);
		awaitStored(BACKLOG + 1);
		application.routes().resume(this.id).join();
		awaitHandled(BACKLOG + 1);
		assertThat(this.handled).hasSize(BACKLOG + 1).startsWith("Köln 0", "a 1").endsWith("Köln " + BACKLOG);
		assertThat(List.of(deliveries.get(0), deliveries.get(BACKLOG))).allSatisfy((delivery) -> {
			assertThat(delivery.topic()).isEqualTo(topic("Köln"));
			assertThat(delivery.qos()).isEqualTo(1);
			assertThat(delivery.contentType()).isEqualTo("application/json");
			assertThat(delivery.responseTopic()).isEqualTo("answers");
			assertThat(delivery.correlationData()).containsExactly(0, -1, 7);
			assertThat(delivery.payloadIsUtf8()).isTrue();
			assertThat(delivery.messageExpiry()).isBetween(Duration.ofMinutes(55), Duration.ofHours(1));
			assertThat(delivery.userProperties())
				.isEqualTo(UserProperties.empty().and("b", "1").and("a", "ü").and("b", ""));
			assertThat(delivery.subscriptionIdentifiers()).hasSize(1)
				.isEqualTo(deliveries.get(1).subscriptionIdentifiers());
			assertThat(delivery.session()).isEqualTo("default");
			assertThat(delivery.receivedAt()).isBetween(before, Instant.now());
		});
		assertThat(deliveries).noneMatch(MqttDelivery::duplicate).noneMatch(MqttDelivery::retained);
		assertThat(deliveries.get(BACKLOG - 1))
			.extracting(MqttDelivery::contentType, MqttDelivery::responseTopic, MqttDelivery::correlationData,
					MqttDelivery::messageExpiry)
			.containsOnlyNulls();
	}

	private void publishWithProperties(int number) {
		application.peer.publish(topic("Köln"), 1, bytes("{\"number\":" + number + "}"),
				(publish) -> publish.contentType("application/json")
					.responseTopic("answers")
					.correlationData(new byte[] { 0, -1, 7 })
					.payloadFormatIndicator(Mqtt5PayloadFormatIndicator.UTF_8)
					.messageExpiryInterval(3600)
					.userProperties(Mqtt5UserProperties.builder().add("b", "1").add("a", "ü").add("b", "").build()));
	}

	@Test
	void eachQosIsHandledOnce() {
		application.peer.publishRetained(topic("kept"), 1, "kept");
		register(route().qos(2)
			.handler((delivery) -> this.handled
				.add(text(delivery) + " " + delivery.qos() + (delivery.retained() ? " retained" : ""))));
		for (int qos = 0; qos <= 2; qos++) {
			application.peer.publish(topic("a"), qos, "live");
		}
		application.peer.publish(topic("a"), 1, "");
		awaitHandled(5);
		application.peer.publishRetained(topic("kept"), 2, "");
		awaitHandled(6);
		assertThat(this.handled).containsExactlyInAnyOrder("kept 1 retained", "live 0", "live 1", "live 2", " 1", " 2");
	}

	@Test
	void qos2IsNotRepeatedWhenItsAcknowledgementIsLost() {
		register(route().qos(2).handler(recording()));
		application.line.drop(Direction.TO_BROKER);
		application.peer.publish(topic("a"), 2, "once");
		awaitHandled(1);
		application.awaitAcknowledged();
		application.line.cutAll();
		application.line.resume();
		application.peer.publish(topic("a"), 2, "behind");
		await().until(() -> this.handled.contains("behind"));
		assertThat(this.handled).containsExactly("once", "behind");
	}

	@Test
	void retriesKeepTheOrder() {
		register(route().handler(failing("1", 3)));
		publish(4);
		awaitHandled(4);
		assertThat(this.handled).isEqualTo(numbers(0, 4));
		assertThat(this.calls).containsEntry("1", 4);
		assertThat(application.deadLetters(this.id)).isEmpty();
	}

	@Test
	void lastFailureIsADeadLetterThatCanBeRedriven() {
		register(route().handler(failing("1", 4)));
		publish(3);
		awaitHandled(2);
		DeadLetter letter = awaitDeadLetter("1", DeadLetterCode.HANDLER_FAILED);
		assertThat(letter.metadata().attempts()).isEqualTo(4);
		application.bean(MqttDeadLetters.class).redrive(letter.id()).join();
		assertThat(this.handled).containsExactly("0", "2", "1");
		assertThat(application.deadLetters(this.id)).isEmpty();
	}

	@Test
	void unconvertiblePayloadIsADeadLetter() {
		register(route().handler(Reading.class, (reading, context) -> this.handled.add("" + reading.number())));
		publish(0, 2, (number) -> "a", (number) -> (number == 0) ? "{" : "{\"number\":1}");
		awaitDeadLetter("{", DeadLetterCode.CONVERSION_FAILED);
		awaitHandled(1);
		assertThat(this.handled).containsExactly("1");
	}

	@Test
	void retryLaterLetsLaterMessagesPass() {
		register(route().onFailure(OnFailure.RETRY_LATER).handler(failing("0", 4)));
		publish(3);
		awaitHandled(3);
		assertThat(this.handled).containsExactlyInAnyOrder("0", "1", "2");
		assertThat(application.route(this.id).storedForLater()).isOne();
		assertThat(application.deadLetters(this.id)).isEmpty();
	}

	@Test
	void dropIsCounted() {
		register(route().onFailure(OnFailure.DROP).handler(failing("0", Integer.MAX_VALUE)));
		publish(2);
		awaitHandled(1);
		assertThat(application.route(this.id).dropped()).isOne();
		assertThat(application.deadLetters(this.id)).isEmpty();
	}

	@Test
	void redeliverKeepsTheOrderOfTheTopicAndLetsOthersPass() {
		List<Boolean> duplicates = new CopyOnWriteArrayList<>();
		DeliveryHandler handler = failing("2", 1);
		register(redelivering().autoStartup(false).handler((delivery) -> {
			if (text(delivery).equals("2")) {
				duplicates.add(delivery.duplicate());
			}
			handler.handle(delivery);
		}));
		publish(0, 10, (number) -> (number % 2 == 0) ? "even" : "odd", String::valueOf);
		application.routes().resume(this.id).join();
		awaitRedelivery();
		awaitHandled(10);
		assertThat(this.handled).filteredOn((text) -> Integer.parseInt(text) % 2 == 0)
			.containsExactly("0", "2", "4", "6", "8");
		assertThat(this.handled).filteredOn((text) -> Integer.parseInt(text) % 2 == 1)
			.containsExactly("1", "3", "5", "7", "9");
		assertThat(duplicates).containsExactly(false, true);
	}

	@Test
	void redeliverEndsAsADeadLetter() {
		register(redelivering().handler(failing("0", Integer.MAX_VALUE)));
		publish(3);
		awaitRedelivery();
		awaitDeadLetter("0", DeadLetterCode.HANDLER_FAILED);
		awaitHandled(2);
		assertThat(this.handled).containsExactly("1", "2");
		assertThat(this.calls).containsEntry("0", 2);
	}

	private MqttRouteDefinitionBuilder redelivering() {
		return route().onFailure(OnFailure.REDELIVER).retry(MqttRetry.DEFAULT.withMaxRetries(0));
	}

	/**
	 * Waits until the route has asked for a redelivery. Without an inbox, it then forces
	 * a reconnect: a broker redelivers only on a new connection, which the session would
	 * make only every 30 s.
	 */
	private void awaitRedelivery() {
		await().until(() -> application.route(this.id).redelivered() > 0);
		if (this.source == Source.BROKER) {
			application.session().reconnect().join();
		}
	}

	@Test
	void batchLargerThanTheWindowEndsWhenTheWindowIsFull() {
		List<Integer> sizes = new CopyOnWriteArrayList<>();
		register(route().batchSize(500)
			.batchTimeout(Duration.ofHours(1))
			.batchHandler(String.class, (texts, contexts) -> {
				sizes.add(texts.size());
				this.handled.addAll(texts);
			}));
		publish(4 * RECEIVE_MAXIMUM);
		awaitHandled(3 * RECEIVE_MAXIMUM + 1);
		// A last, incomplete batch is handled only when its route is unregistered. A
		// message to another route first shows that all of that batch has arrived.
		CompletableFuture<Void> behind = new CompletableFuture<>();
		register(MqttRouteDefinition.builder("behind").topic("batch/end").handler((delivery) -> behind.complete(null)));
		application.peer.publish("batch/end", 1, "");
		behind.join();
		application.routes().unregister(this.id).join();
		assertThat(this.handled).isEqualTo(numbers(0, 4 * RECEIVE_MAXIMUM));
		// Without an inbox, batches can be larger, since Mosquitto may exceed the Receive
		// Maximum.
		int largest = this.source.hasInbox() ? RECEIVE_MAXIMUM : 500;
		assertThat(sizes).allMatch((size) -> size <= largest).hasSizeLessThan(20);
	}

	@Test
	void batchEndsWithItsTimeout() {
		register(batches().batchHandler(String.class, (texts, contexts) -> this.handled.addAll(texts)));
		publish(3);
		awaitHandled(3);
		assertThat(this.handled).isEqualTo(numbers(0, 3));
	}

	@Test
	void batchesOfSeveralLanesKeepTheOrderOfEachTopic() {
		register(batches().concurrency(4)
			.autoStartup(false)
			.batchHandler(String.class, (texts, contexts) -> this.handled.addAll(texts)));
		publish(0, BACKLOG, (number) -> "t" + number % 7, String::valueOf);
		application.routes().resume(this.id).join();
		awaitHandled(BACKLOG);
		assertInOrder(BACKLOG, 7);
	}

	@Test
	void badElementOfABatchIsTheOnlyDeadLetter() {
		register(batches().batchHandler(String.class, (texts, contexts) -> {
			if (texts.contains("17")) {
				throw new IllegalStateException("bad");
			}
			this.handled.addAll(texts);
		}));
		publish(300);
		awaitHandled(299);
		awaitDeadLetter("17", DeadLetterCode.HANDLER_FAILED);
		assertThat(this.handled).isEqualTo(numbers(0, 300).stream().filter((text) -> !text.equals("17")).toList());
	}

	@Test
	void redeliveredElementOfABatchIsNotOvertaken() {
		register(batches().onFailure(OnFailure.REDELIVER)
			.retry(MqttRetry.DEFAULT.withMaxRetries(0))
			.batchHandler(String.class, (texts, contexts) -> {
				int bad = (application.route(this.id).redelivered() == 0) ? texts.indexOf("5") : -1;
				this.handled.addAll((bad >= 0) ? texts.subList(0, bad) : texts);
				if (bad >= 0) {
					throw new MqttBatchException(bad, new IllegalStateException("not yet"));
				}
			}));
		publish(20);
		awaitRedelivery();
		awaitHandled(20);
		assertThat(this.handled).isEqualTo(numbers(0, 20));
	}

	private MqttRouteDefinitionBuilder batches() {
		return route().batchSize(100).batchTimeout(Duration.ofMillis(50));
	}

	@Test
	void futuresAreUnsettledUpToTheReceiveMaximum() {
		Queue<CompletableFuture<Void>> futures = new ConcurrentLinkedQueue<>();
		AtomicInteger open = new AtomicInteger();
		AtomicInteger most = new AtomicInteger();
		register(route().concurrency(4).awaitCompletion(false).asyncHandler((delivery, acknowledgment) -> {
			CompletableFuture<Void> future = new CompletableFuture<>();
			most.accumulateAndGet(open.incrementAndGet(), Math::max);
			this.handled.add(text(delivery));
			futures.add(future);
			return future;
		}));
		publish(0, BACKLOG, (number) -> "t" + number % 7, String::valueOf);
		awaitStored(BACKLOG);
		awaitHandled(RECEIVE_MAXIMUM);
		await().until(() -> {
			for (CompletableFuture<Void> future = futures.poll(); future != null; future = futures.poll()) {
				open.decrementAndGet();
				future.complete(null);
			}
			return this.handled.size() >= BACKLOG && open.get() == 0;
		});
		// Without an inbox, more futures can be open, since Mosquitto may exceed the
		// Receive Maximum.
		assertThat(most).hasValueBetween(RECEIVE_MAXIMUM, this.source.hasInbox() ? RECEIVE_MAXIMUM : BACKLOG);
		assertInOrder(BACKLOG, 7);
	}

	@Test
	void failedFutureIsRetriedAndThenADeadLetter() {
		register(route().asyncHandler((delivery, acknowledgment) -> CompletableFuture.runAsync(() -> {
			this.calls.merge(text(delivery), 1, Integer::sum);
			throw new IllegalStateException("bad");
		})));
		publish(1);
		awaitDeadLetter("0", DeadLetterCode.HANDLER_FAILED);
		assertThat(this.calls).containsEntry("0", 4);
	}

	@Test
	void manualSettlementHasThreeOutcomes() {
		List<Acknowledgment> open = registerManual();
		publish(0, 3, String::valueOf, String::valueOf);
		awaitHandled(3);
		assertThat(open.get(0).acknowledge().join()).isEqualTo(SettlementResult.WRITTEN);
		assertThat(open.get(0).acknowledge().join()).isEqualTo(SettlementResult.ALREADY_SETTLED);
		assertThat(open.get(1).reject("no").join()).isEqualTo(SettlementResult.WRITTEN);
		awaitDeadLetter("1", DeadLetterCode.REJECTED);
		open.get(2).redeliver();
		awaitRedelivery();
		awaitHandled(4);
		assertThat(open.get(3).acknowledge().join()).isEqualTo(SettlementResult.WRITTEN);
		assertThat(this.handled).containsExactly("0", "1", "2", "2");
	}

	@Test
	void manualSettlementFollowsItsTransaction() {
		TransactionTemplate transaction = new TransactionTemplate(
				new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
		List<CompletableFuture<SettlementResult>> results = new CopyOnWriteArrayList<>();
		register(route().ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> transaction.executeWithoutResult((status) -> {
				results.add(acknowledgment.acknowledge());
				if (results.size() == 1) {
					throw new IllegalStateException("rolled back");
				}
			})));
		publish(1);
		await().until(() -> results.size() == 2);
		assertThat(results.get(1).join()).isEqualTo(SettlementResult.WRITTEN);
		assertThat(results.get(0).exceptionally((failure) -> null).join()).isNotEqualTo(SettlementResult.WRITTEN);
		assertThat(application.deadLetters(this.id)).isEmpty();
	}

	@Test
	void settlementSurvivesAReconnectOnlyWithTheInbox() {
		List<Acknowledgment> open = registerManual();
		publish(1);
		awaitHandled(1);
		awaitAcknowledgementsAtTheBroker();
		application.loseConnection();
		boolean inbox = this.source.hasInbox();
		assertThat(open.get(0).acknowledge().join())
			.isEqualTo(inbox ? SettlementResult.WRITTEN : SettlementResult.STALE);
		application.peer.publish(topic("a"), 1, "behind");
		await().until(() -> this.handled.contains("behind"));
		open.forEach(Acknowledgment::acknowledge);
		assertThat(this.handled).isEqualTo(inbox ? List.of("0", "behind") : List.of("0", "0", "behind"));
	}

	private List<Acknowledgment> registerManual() {
		List<Acknowledgment> open = new CopyOnWriteArrayList<>();
		register(route().ackMode(AckMode.MANUAL).handler((delivery, acknowledgment) -> {
			open.add(acknowledgment);
			this.handled.add(text(delivery));
		}));
		return open;
	}

	@Test
	void replyContinuesTheTraceOfItsRequest() {
		String trace = "0af7651916cd43dd8448eb211c80319c";
		String answers = "answers/" + this.id;
		application.peer.subscribe(answers, 1);
		register(route().handler(new Answering(), "answer"));
		application.peer.publish(topic("a"), 1, bytes("question"), (publish) -> publish.responseTopic(answers)
			.correlationData(bytes("7"))
			.userProperties(
					Mqtt5UserProperties.builder().add("traceparent", "00-" + trace + "-b7ad6b7169203331-01").build()));
		TestClient.Received reply = awaitReplies(answers, 1).get(0);
		assertThat(reply.payload()).isEqualTo("question answered");
		assertThat(reply.publish().getCorrelationData()).contains(ByteBuffer.wrap(bytes("7")));
		Spans spans = application.bean(Spans.class);
		SpanData received = spans.received(this.id);
		assertThat(received.getTraceId()).isEqualTo(trace);
		assertThat(received.getParentSpanId()).isEqualTo("b7ad6b7169203331");
		Spans.assertParent(spans.published(answers), received);
	}

	@Test
	void handlersRunWithoutTheBrokerAndTheirRepliesFollow() {
		assumeTrue(this.source.hasInbox(), "Without an inbox, the broker takes its messages back");
		String answers = "answers/" + this.id;
		application.peer.subscribe(answers, 1);
		Answering answering = new Answering();
		register(route().autoStartup(false).handler(answering, "answer"));
		numbers(0, 5).forEach((number) -> application.peer.publish(topic("a"), 1, bytes(number),
				(publish) -> publish.responseTopic(answers)));
		awaitStored(5);
		awaitAcknowledgementsAtTheBroker();
		application.line.refuse();
		try {
			application.line.cutAll();
			await().until(() -> application.session().state() == SessionState.RECONNECTING);
			application.routes().resume(this.id);
			await().until(() -> answering.calls.get() == 5);
		}
		finally {
			application.line.welcome();
		}
		assertThat(awaitReplies(answers, 5)).extracting(TestClient.Received::payload)
			.isEqualTo(numbers(0, 5).stream().map((number) -> number + " answered").toList());
		assertThat(answering.calls).hasValue(5);
	}

	private static List<TestClient.Received> awaitReplies(String topic, int count) {
		return await().until(
				() -> application.peer.messages().stream().filter((reply) -> reply.topic().equals(topic)).toList(),
				(replies) -> replies.size() >= count);
	}

	@Test
	void integrationFlowHasHeadersRetriesAndDeadLetters() {
		IntegrationFlowRegistration flow = application.bean(IntegrationFlowContext.class)
			.registration(IntegrationFlow.from(Mqtt.inboundRoute(topic("+")).routeId(this.id).payloadType(String.class))
				.handle((message) -> {
					if (message.getPayload().equals("1")) {
						throw new IllegalStateException("bad");
					}
					this.handled.add(message.getHeaders().get(MqttHeaders.RECEIVED_TOPIC) + " " + message.getPayload());
				})
				.get())
			.register();
		application.session().reconcile().join();
		publish(3);
		awaitHandled(2);
		assertThat(awaitDeadLetter("1", DeadLetterCode.HANDLER_FAILED).metadata().attempts()).isEqualTo(4);
		assertThat(this.handled).containsExactly(topic("a") + " 0", topic("a") + " 2");
		flow.destroy();
	}

	@Test
	void integrationFlowGetsBareValuesInTheirCharset() {
		IntegrationFlowRegistration flow = application.bean(IntegrationFlowContext.class)
			.registration(
					IntegrationFlow.from(Mqtt.inboundRoute(topic("+")).routeId(this.id).payloadType(Boolean.class))
						.handle((message) -> this.handled.add(message.getPayload().toString()))
						.get())
			.register();
		application.session().reconcile().join();
		application.peer.publish(topic("a"), 1, "ON");
		application.peer.publish(topic("a"), 1, "Off".getBytes(StandardCharsets.UTF_16LE),
				(publish) -> publish.contentType("text/plain; charset=UTF-16LE"));
		awaitHandled(2);
		assertThat(this.handled).containsExactly("true", "false");
		flow.destroy();
	}

	@Test
	void replyMayBeABareValue() {
		register(route().handler(new Answering(), "state"));
		assertThat(application.bean(MqttOperations.class).request(topic("a"), "state?", Source.class).join())
			.isEqualTo(Source.INBOX);
	}

	@Test
	void emptyPayloadThatTripsTheHandlerIsNotRetried() {
		Answering careless = new Answering();
		register(route().handler(careless, "count"));
		application.peer.publish(topic("a"), 1, "");
		assertThat(awaitDeadLetter("", DeadLetterCode.CONVERSION_FAILED).metadata().exceptionMessage())
			.contains("empty payload");
		assertThat(careless.calls).hasValue(1);
	}

	@Test
	void orderByKeepsTheOrderAcrossTopics() {
		register(MqttRouteDefinition.builder(this.id)
			.topic(topic("{site}/{sensor}"))
			.concurrency(4)
			.orderBy("{site}")
			.handler(recording()));
		publish(0, BACKLOG, (number) -> "site" + number % 5 + "/sensor" + number % 13, String::valueOf);
		awaitHandled(BACKLOG);
		assertInOrder(BACKLOG, 5);
	}

	@Test
	void overlappingRoutesEachGetAMessageOnce() {
		List<String> twin = new CopyOnWriteArrayList<>();
		List<String> wider = new CopyOnWriteArrayList<>();
		register(route().handler(failing("3", Integer.MAX_VALUE)));
		register(MqttRouteDefinition.builder(this.id + "Twin")
			.topic(topic("+"))
			.handler((delivery) -> twin.add(text(delivery))));
		register(MqttRouteDefinition.builder(this.id + "Wider")
			.topic(topic("#"))
			.handler((delivery) -> wider.add(text(delivery))));
		publish(300);
		await().until(() -> this.handled.contains("299") && twin.contains("299") && wider.contains("299"));
		assertThat(twin).isEqualTo(numbers(0, 300));
		assertThat(wider).isEqualTo(numbers(0, 300));
		assertThat(this.handled).hasSize(299);
		awaitDeadLetter("3", DeadLetterCode.HANDLER_FAILED);
	}

	@Test
	void pauseAndResumeUnderTrafficKeepTheOrder() {
		register(route().concurrency(2).handler(recording()));
		for (int from = 0; from < BACKLOG; from += 80) {
			CompletableFuture<?> first = publishAsync(from, from + 40, (number) -> "t" + number % 3, String::valueOf);
			application.routes().pause(this.id).join();
			CompletableFuture<?> second = publishAsync(from + 40, from + 80, (number) -> "t" + number % 3,
					String::valueOf);
			first.join();
			application.routes().resume(this.id).join();
			second.join();
		}
		awaitHandled(BACKLOG);
		assertInOrder(BACKLOG, 3);
	}

	@Test
	void routeThatIsReplacedUnderTrafficMissesNothing() {
		// A second route keeps the filter subscribed while the first is unregistered, so
		// that the broker keeps sending.
		List<String> all = new CopyOnWriteArrayList<>();
		register(route().handler(recording()));
		register(MqttRouteDefinition.builder(this.id + "Other")
			.topic(topic("+"))
			.handler((delivery) -> all.add(text(delivery))));
		List<String> promised = new ArrayList<>();
		for (int from = 0; from < BACKLOG; from += 100) {
			int last = from + 49;
			publish(from, last + 1, (number) -> "a", String::valueOf);
			await().until(() -> all.contains(Integer.toString(last)));
			promised.addAll(numbers(from, last + 1));
			CompletableFuture<?> sent = publishAsync(last + 1, from + 100, (number) -> "a", String::valueOf);
			application.routes().unregister(this.id).join();
			register(route().handler(recording()));
			sent.join();
		}
		application.peer.publish(topic("a"), 1, Integer.toString(BACKLOG));
		await().until(() -> this.handled.contains(Integer.toString(BACKLOG)) && all.size() > BACKLOG);
		assertThat(all).isEqualTo(numbers(0, BACKLOG + 1));
		assertThat(this.handled).containsAll(promised)
			.doesNotHaveDuplicates()
			.isSortedAccordingTo(Comparator.comparing(Integer::valueOf));
	}

	@Test
	void orderlyRestartInABacklogRepeatsNothing() {
		CompletableFuture<Void> begun = new CompletableFuture<>();
		register(route().autoStartup(false).handler((delivery) -> {
			this.handled.add(text(delivery));
			begun.complete(null);
			// Slows the first messages, so that the stop finds a backlog. The rest are
			// fast, to finish within the drain timeout.
			LockSupport.parkNanos((this.handled.size() < 50) ? 2_000_000 : 0);
		}));
		publish(BACKLOG);
		awaitStored(BACKLOG);
		application.routes().resume(this.id).join();
		begun.join();
		application.restart();
		await().until(() -> this.handled.contains(Integer.toString(BACKLOG - 1)));
		assertThat(this.handled).isEqualTo(numbers(0, BACKLOG));
	}

	@Test
	void qos0KeepsItsPlaceInABacklogAndThroughARestart() {
		assumePreset();
		register(route().autoStartup(false)
			.handler((delivery) -> this.handled.add(text(delivery) + " " + delivery.qos())));
		IntStream.range(0, 20).forEach((number) -> application.peer.publish(topic("a"), number % 2, "" + number));
		awaitStored(20);
		application.restart();
		application.routes().resume(this.id).join();
		awaitHandled(20);
		assertThat(this.handled)
			.isEqualTo(IntStream.range(0, 20).mapToObj((number) -> number + " " + number % 2).toList());
	}

	@Test
	void qos0IsRedeliveredAndThenADeadLetter() {
		assumePreset();
		register(redelivering().handler(failing("0", Integer.MAX_VALUE)));
		numbers(0, 2).forEach((number) -> application.peer.publish(topic("a"), 0, number));
		assertThat(awaitDeadLetter("0", DeadLetterCode.HANDLER_FAILED).delivery().qos()).isZero();
		awaitHandled(1);
		assertThat(this.calls).containsEntry("0", 2);
	}

	@Test
	void outageHoldsBackOnlyItsOrderKey() {
		assertOutageHoldsBackOnlyItsSite((route, handler) -> route.handler(handler));
	}

	@Test
	void outageOfABatchHoldsBackOnlyItsOrderKey() {
		assertOutageHoldsBackOnlyItsSite((route, handler) -> route.batchSize(20)
			.batchTimeout(Duration.ofMillis(50))
			.batchHandler(String.class, (texts, contexts) -> {
				for (int i = 0; i < contexts.size(); i++) {
					try {
						handler.handle(contexts.get(i).delivery());
					}
					catch (SQLException ex) {
						throw new MqttBatchException(i, ex);
					}
				}
			}));
	}

	/**
	 * Asserts that site 1 is served while the messages of site 0 wait out an outage, also
	 * through a restart. More of them wait than the route takes from the inbox at a time.
	 */
	private void assertOutageHoldsBackOnlyItsSite(
			BiFunction<MqttRouteDefinitionBuilder, DeliveryHandler, MqttRouteDefinitionBuilder> handling) {
		assumePreset();
		AtomicBoolean down = new AtomicBoolean(true);
		register(handling.apply(MqttRouteDefinition.builder(this.id).topic(topic("{site}/{sensor}")).orderBy("{site}"),
				(delivery) -> {
					if (down.get() && delivery.topic().startsWith(topic("site0/"))) {
						throw new SQLTransientConnectionException("No connection", "08001");
					}
					this.handled.add(text(delivery));
				}));
		publish(0, BACKLOG, (number) -> "site" + number % 2 + "/sensor" + number % 13, String::valueOf);
		awaitHandled(BACKLOG / 2);
		application.restart();
		down.set(false);
		awaitHandled(BACKLOG);
		application.awaitActive();
		assertInOrder(BACKLOG, 2);
		assertThat(application.deadLetters(this.id)).isEmpty();
	}

	private void assumePreset() {
		assumeTrue(this.source == Source.PRESET, "Only the preset promises this");
	}

	private MqttRouteDefinitionBuilder route() {
		return MqttRouteDefinition.builder(this.id).topic(topic("{key}"));
	}

	private String topic(String rest) {
		return this.id + "/" + rest;
	}

	private static void register(MqttRouteDefinitionBuilder route) {
		application.routes().register(route.build()).join();
	}

	private DeliveryHandler recording() {
		return (delivery) -> this.handled.add(text(delivery));
	}

	private DeliveryHandler failing(String payload, int times) {
		return (delivery) -> {
			String text = text(delivery);
			if (this.calls.merge(text, 1, Integer::sum) <= times && text.equals(payload)) {
				throw new IllegalStateException("bad");
			}
			this.handled.add(text);
		};
	}

	private void publish(int count) {
		publish(0, count, (number) -> "a", String::valueOf);
	}

	private void publish(int from, int to, IntFunction<String> key, IntFunction<String> payload) {
		publishAsync(from, to, key, payload).join();
	}

	private CompletableFuture<?> publishAsync(int from, int to, IntFunction<String> key, IntFunction<String> payload) {
		return CompletableFuture.allOf(IntStream.range(from, to)
			.mapToObj((number) -> application.peer.publishAsync(topic(key.apply(number)), 1,
					bytes(payload.apply(number)), (publish) -> {
					}))
			.toArray(CompletableFuture[]::new));
	}

	private void awaitHandled(int count) {
		await().untilAsserted(() -> assertThat(this.handled.size()).isGreaterThanOrEqualTo(count));
	}

	/** Waits until the inbox, if there is one, holds this many messages for the route. */
	private void awaitStored(int count) {
		if (this.source.hasInbox()) {
			await().until(() -> application.router().inbox().routes().get(this.id),
					(backlog) -> backlog != null && backlog.messages() == count);
		}
	}

	/**
	 * With an inbox, waits until the broker has read all acknowledgements. Cutting the
	 * connection earlier would make the broker repeat messages.
	 */
	private void awaitAcknowledgementsAtTheBroker() {
		if (this.source.hasInbox()) {
			application.awaitAcknowledged();
			application.bean(MqttOperations.class).publish("behind", "").join();
		}
	}

	private DeadLetter awaitDeadLetter(String payload, DeadLetterCode code) {
		List<DeadLetter> letters = await().until(() -> application.deadLetters(this.id), (found) -> !found.isEmpty());
		assertThat(letters).hasSize(1);
		assertThat(text(letters.get(0).delivery())).isEqualTo(payload);
		assertThat(letters.get(0).metadata().code()).isEqualTo(code);
		return letters.get(0);
	}

	/**
	 * Asserts that each number was handled once, and in order among the numbers with the
	 * same remainder modulo {@code keys}.
	 */
	private void assertInOrder(int count, int keys) {
		Function<String, Integer> key = (number) -> Integer.parseInt(number) % keys;
		assertThat(List.copyOf(this.handled).stream().collect(Collectors.groupingBy(key)))
			.isEqualTo(numbers(0, count).stream().collect(Collectors.groupingBy(key)));
	}

	private static List<String> numbers(int from, int to) {
		return IntStream.range(from, to).mapToObj(Integer::toString).toList();
	}

	private static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

	private static String text(MqttDelivery delivery) {
		return new String(delivery.payload(), StandardCharsets.UTF_8);
	}

	enum Source {

		BROKER("inbox.enabled=false"), INBOX("inbox.enabled=true", "inbox.route-window=192"),
		PRESET("preset=resilient", "inbox.route-window=192");

		private final String[] keys;

		Source(String... keys) {
			this.keys = keys;
		}

		boolean hasInbox() {
			return this != BROKER;
		}

	}

	record Reading(int number) {
	}

	static class Answering {

		final AtomicInteger calls = new AtomicInteger();

		String answer(String question) {
			this.calls.incrementAndGet();
			return question + " answered";
		}

		String state(String question) {
			return "inbox";
		}

		@NullUnmarked
		void count(Reading reading) {
			this.calls.incrementAndGet();
			this.calls.addAndGet(reading.number());
		}

	}

}
