package io.gobridge.mqtt.application.delivery;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.BrokerKind;
import io.gobridge.mqtt.broker.BrokerMatrix;
import io.gobridge.mqtt.broker.Difference;
import io.gobridge.mqtt.broker.PacketTap;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * What the engine does with every broker, and what every broker does otherwise: just what
 * its {@link BrokerKind} declares.
 */
@BrokerMatrix(value = BrokerKind.MOSQUITTO,
		full = { BrokerKind.HIVEMQ, BrokerKind.ARTEMIS, BrokerKind.MOSQUITTO_311, BrokerKind.RABBITMQ,
				BrokerKind.RABBITMQ_4, BrokerKind.ACTIVEMQ, BrokerKind.MOQUETTE, BrokerKind.NATS })
@Timeout(300)
@Tag("slow")
@Tag("promise")
class BrokerContractTests {

	/** NATS delivers a message again only after 30 s. */
	private static final Duration REDELIVERY = Duration.ofSeconds(90);

	/** One for all tests. */
	private static @Nullable TestBroker running;

	private final BrokerKind kind;

	private final TestBroker broker;

	private PlainClient peer;

	private PacketTap tap;

	BrokerContractTests(BrokerKind kind) {
		assumeTrue(kind.available(), kind::skipReason);
		this.kind = kind;
		this.broker = (running != null) ? running : kind.start();
		running = this.broker;
	}

	@BeforeEach
	void connect() {
		this.peer = PlainClient.connect(this.broker.port());
		this.tap = PacketTap.to(this.broker.port());
	}

	@AfterEach
	void disconnect() {
		this.tap.close();
		this.peer.close();
	}

	@AfterParameterizedClassInvocation
	static void stop() {
		if (running != null) {
			running.close();
			running = null;
		}
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 2 })
	void receivesEachMessageOnce(int qos) {
		List<String> received = new CopyOnWriteArrayList<>();
		MqttRouteDefinition route = MqttRouteDefinition.builder("once")
			.topic("once/" + qos + "/#")
			.qos(2)
			.handler((delivery) -> {
				received.add(text(delivery.payload()));
			})
			.build();
		try (TestEngine engine = create("once-" + qos, UnaryOperator.identity(), route)) {
			engine.start();
			await().until(() -> engine.session().state().compareTo(SessionState.ACTIVE) >= 0);
			differs(Difference.GRANTS_QOS_1, engine.session().state() == SessionState.DEGRADED);
			List<String> sent = numbers(200);
			sent.forEach((text) -> this.peer.publish("once/" + qos + "/x", Math.min(qos, highestQos()), text));
			await().until(() -> received.size() >= sent.size());
			awaitSettled(engine);
			assertThat(received).containsExactlyInAnyOrderElementsOf(sent)
				.containsExactlyElementsOf(this.tap.delivered());
			differs(Difference.OUT_OF_ORDER, !received.equals(sent));
			assertThat(engine.session().snapshot().reconnects()).isZero();
		}
	}

	@Test
	void overlappingRoutesHandleNoCopyForEachOther() {
		List<String> exact = new CopyOnWriteArrayList<>();
		List<String> wild = new CopyOnWriteArrayList<>();
		try (TestEngine engine = engine("overlap", collect("overlap/1", exact), collect("overlap/+", wild))) {
			List<String> sent = numbers(20);
			sent.forEach((text) -> this.peer.publish("overlap/1", 1, text));
			this.peer.publish("overlap/2", 1, "end");
			await().until(() -> wild.contains("end"));
			awaitSettled(engine);
			List<ReceivedPacket.Publish> copies = deliveries().stream()
				.filter((publish) -> text(publish.payload()).equals("0"))
				.toList();
			differs(Difference.COPY_FOR_EACH_FILTER, copies.size() == 2);
			differs(Difference.ALL_IDENTIFIERS_ON_EACH_COPY, mqtt5() && copies.size() == 2,
					copies.stream().allMatch((copy) -> identifiers(copy) == 2));
			// Without an identifier of its own a copy is for both.
			int runs = (copies.size() == 2 && identifiers(copies.get(0)) != 1) ? 2 : 1;
			assertThat(exact).hasSize(sent.size() * runs).containsOnly(sent.toArray(String[]::new));
			assertThat(wild).hasSize(sent.size() * runs + 1).containsAll(sent);
		}
	}

	@Test
	void aTopicWithDotsReachesItsRoute() {
		assumeTrue(!this.kind.has(Difference.REFUSES_DOTS), () -> this.kind + " refuses such a topic");
		List<String> topics = new CopyOnWriteArrayList<>();
		try (TestEngine engine = engine("dots",
				route("spBv1.0/+/v2.1/#", (delivery) -> topics.add(delivery.topic())))) {
			this.peer.publish("spBv1.0/g/v2.1/node", 1, "x");
			await().until(() -> !topics.isEmpty());
			awaitSettled(engine);
			assertThat(topics).containsExactly("spBv1.0/g/v2.1/node");
			differs(Difference.REWRITES_DOTS, deliveries().get(0).topic().equals("spBv1/0/g/v2/1/node"));
		}
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void whatTheBrokerRefusesStopsNothingElse(CapturedOutput output) {
		assumeTrue(this.kind.has(Difference.REFUSES_DOTS) && this.kind.has(Difference.CLOSES_ON_QOS_2),
				() -> this.kind + " refuses none of it");
		List<String> received = new CopyOnWriteArrayList<>();
		this.peer.subscribe("refusal/out", 1);
		try (TestEngine engine = create("refusal", UnaryOperator.identity(), collect("refusal/v1.0", received),
				collect("refusal/a b", received), collect("refusal/in", received))) {
			engine.start();
			await().untilAsserted(() -> assertThat(engine.engine().reconciler().snapshot().problems()).hasSize(2));
			await().until(() -> engine.session().state() == SessionState.DEGRADED);
			Map.of("refusal/out", 2, "refusal/v1.0", 1).forEach((topic, qos) -> {
				CompletableFuture<?> refused = engine.template()
					.publish(topic, "refused", PublishOptions.builder().qos(qos).build());
				engine.template().publish("refusal/out", "behind", PublishOptions.builder().qos(1).build()).join();
				assertThatThrownBy(refused::join).hasMessageContaining("refuse a message by closing the connection");
			});
			assertThat(output).contains("refuse a publish by closing the connection");
			this.peer.publish("refusal/in", 1, "marker");
			await().until(() -> received.contains("marker") && this.peer.messages().size() >= 2);
			assertThat(this.peer.messages()).containsOnly("behind");
		}
	}

	@Test
	void aRouteForEverythingGetsNoTopicsOfTheBroker(@TempDir Path folder) {
		assumeTrue(this.kind.has(Difference.LEAKS_DOLLAR_TOPICS), () -> this.kind + " sends none");
		List<String> topics = new CopyOnWriteArrayList<>();
		try (TestEngine engine = TestEngine.version(this.tap.url(), "all", folder)
			.protocol(protocol())
			.routes(route("#", (delivery) -> topics.add(delivery.topic())))
			.build()
			.active()) {
			this.peer.publish("all/x", 1, "x");
			await()
				.until(() -> topics.contains("all/x") && !engine.engine().reconciler().orphans().orphans().isEmpty());
			engine.registry().unregister("#").join();
			assertThat(topics).noneMatch((topic) -> topic.startsWith("$"));
			assertThat(engine.session().snapshot().reconnects()).isZero();
		}
	}

	@Test
	void aTopicWithDotsReachesOverlappingRoutes() {
		assumeTrue(mqtt5(), "Over MQTT 3.1.1 nothing tells that the broker rewrites topics");
		List<String> dotted = new CopyOnWriteArrayList<>();
		List<String> wide = new CopyOnWriteArrayList<>();
		try (TestEngine engine = engine("both", collect("both/v1.0/#", dotted), collect("both/#", wide))) {
			for (String text : numbers(2)) {
				this.peer.publish("both/v1.0/x", 1, text);
				await().until(() -> wide.contains(text) && dotted.contains(text));
				engine.session().reconnect().join();
				engine.awaitActive();
			}
		}
	}

	@Test
	void aMessageOfAGroupIsHandledByOneInstance() {
		assumeTrue(mqtt5(), "MQTT 3.1.1 has no shared filters");
		List<String> one = new CopyOnWriteArrayList<>();
		List<String> other = new CopyOnWriteArrayList<>();
		if (this.kind.has(Difference.NO_SHARED_SUBSCRIPTIONS)) {
			try (TestEngine engine = create("member", UnaryOperator.identity(), member(one), collect("alone", other))) {
				engine.start();
				await().until(() -> engine.session().state() == SessionState.DEGRADED);
				assertThat(engine.engine().reconciler().snapshot().problems()).singleElement()
					.asString()
					.contains("0x9E");
				this.peer.publish("alone", 1, "marker");
				await().until(() -> other.contains("marker"));
			}
			return;
		}
		try (TestEngine first = engine("member-1", member(one));
				TestEngine second = engine("member-2", member(other))) {
			List<String> sent = numbers(100);
			sent.forEach((text) -> this.peer.publish("shared/" + text, 1, text));
			await().until(() -> one.size() + other.size() >= sent.size());
			awaitSettled(first);
			awaitSettled(second);
			List<String> all = new ArrayList<>(one);
			all.addAll(other);
			assertThat(all).containsExactlyInAnyOrderElementsOf(sent);
		}
	}

	/** Which is why a shared subscription keeps no device's order. */
	@Test
	void oneTopicOfOnePublisherIsSpreadOverTheMembersOfAGroup() {
		assumeTrue(mqtt5() && !this.kind.has(Difference.NO_SHARED_SUBSCRIPTIONS), "It has no shared filters");
		List<String> one = new CopyOnWriteArrayList<>();
		List<String> other = new CopyOnWriteArrayList<>();
		try (TestEngine first = engine("spread-1", member("spread", one));
				TestEngine second = engine("spread-2", member("spread", other))) {
			List<String> sent = numbers(200);
			sent.forEach((text) -> this.peer.publish("spread/device", 1, text));
			await().until(() -> one.size() + other.size() >= sent.size());
			awaitSettled(first);
			awaitSettled(second);
			assertThat(List.of(one, other)).noneMatch(List::isEmpty);
		}
	}

	@Test
	void caseB01AndB03WhatWasQueuedWhileTheApplicationWasAwayArrives() {
		CountDownLatch never = new CountDownLatch(1);
		try (TestEngine first = engine("away", (builder) -> builder.drainTimeout(Duration.ofMillis(100)),
				route("away/#", (delivery) -> never.await()))) {
			publish("away/x", 0, 100);
			awaitMarker(first);
		}
		finally {
			never.countDown();
		}
		int before = deliveries().size();
		publish("away/x", 100, 300);
		List<String> received = new CopyOnWriteArrayList<>();
		CountDownLatch release = new CountDownLatch(1);
		try (TestEngine engine = engine("away", (builder) -> builder.receiveMaximum(20), route("away/#", (delivery) -> {
			release.await();
			received.add(text(delivery.payload()));
		}))) {
			assertThat(engine.session().snapshot().connAck()).isNotNull()
				.extracting(ConnAck::sessionPresent)
				.isEqualTo(!this.kind.has(Difference.HIDES_THE_SESSION));
			awaitMarker(engine);
			differs(Difference.EXCEEDS_RECEIVE_MAXIMUM, mqtt5(), deliveries().size() - before > 20);
			release.countDown();
			await().atMost(REDELIVERY).until(() -> received.size() >= 300);
			awaitSettled(engine);
			assertThat(received).containsExactlyInAnyOrderElementsOf(numbers(300));
		}
	}

	private void publish(String topic, int from, int to) {
		IntStream.range(from, to)
			.forEach((number) -> this.peer.publish(topic, Math.min(1 + number % 2, highestQos()), "" + number));
	}

	/** The answer comes behind whatever the broker was willing to send before. */
	private static void awaitMarker(TestEngine engine) {
		engine.template().publish("marker", "marker", PublishOptions.builder().qos(1).build()).join();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void whatIsNotSettledComesAgainAfterAReconnect(int qos) {
		assumeTrue(!this.kind.has(Difference.RESENDS_ON_A_TIMER),
				() -> this.kind + " takes 30 s for that, which the test of an absent application waits for");
		String topic = "again/" + qos;
		List<String> received = new CopyOnWriteArrayList<>();
		CountDownLatch release = new CountDownLatch(1);
		MqttRouteDefinition route = route(topic, (delivery) -> {
			received.add(text(delivery.payload()));
			release.await();
		});
		// The handler does not end, so that a reconnect waits as long as it may.
		try (TestEngine engine = engine("again-" + qos, (builder) -> builder.drainTimeout(Duration.ofMillis(300)),
				route)) {
			numbers(5).forEach((text) -> this.peer.publish(topic, Math.min(qos, highestQos()), text));
			await().until(() -> received.size() == 1);
			engine.session().reconnect().join();
			await().until(() -> engine.router().snapshot().unsettled() > 0);
			release.countDown();
			await().until(() -> Set.copyOf(received).size() == 5);
			awaitSettled(engine);
			List<ReceivedPacket.Publish> copies = deliveries().stream()
				.filter((publish) -> text(publish.payload()).equals("0"))
				.toList();
			assertThat(copies).hasSize(2);
			assertThat(copies.get(1).duplicate()).isTrue();
			if (copies.get(0).qos() == 2) {
				assertThat(copies.get(1).packetId()).isEqualTo(copies.get(0).packetId());
			}
			List<String> expected = new ArrayList<>(numbers(5));
			if (copies.get(0).qos() == 1 || this.kind.has(Difference.HIDES_THE_SESSION)) {
				expected.add(0, "0");
			}
			assertThat(received).containsExactlyInAnyOrderElementsOf(expected);
			differs(Difference.OUT_OF_ORDER, !received.equals(expected));
		}
	}

	@Test
	void aRetainedMessageComesWithASubscription() {
		List<String> received = new CopyOnWriteArrayList<>();
		this.peer.publishRetained("retained/x", 1, "old");
		try (TestEngine engine = engine("retained", route("retained/#",
				(delivery) -> received.add(text(delivery.payload()) + (delivery.retained() ? " (retained)" : ""))))) {
			if (!this.kind.has(Difference.NO_RETAINED_FOR_WILDCARDS)) {
				// A broker may look for it only after the SUBACK.
				await().until(() -> !received.isEmpty());
			}
			this.peer.publishRetained("retained/x", 1, "new");
			if (this.kind.has(Difference.WITHHOLDS_RETAINED)) {
				// The same text without the flag stands in for the withheld publish.
				this.peer.publish("retained/x", 1, "new");
			}
			await().until(() -> received.contains("new"));
			engine.session().reconnect().join();
			engine.awaitActive();
			this.peer.publish("retained/x", 1, "marker");
			await().until(() -> received.contains("marker"));
			boolean came = received.get(0).startsWith("old");
			differs(Difference.NO_RETAINED_FOR_WILDCARDS, !came);
			differs(Difference.HIDES_RETAIN, came, received.get(0).equals("old"));
			List<String> expected = new ArrayList<>(List.of("new", "marker"));
			if (came) {
				expected.add(0, received.get(0));
				if (!mqtt5()) {
					// Every SUBSCRIBE of MQTT 3.1.1 asks for what is retained.
					expected.add(2, received.get(0).replace("old", "new"));
				}
			}
			assertThat(received).isEqualTo(expected);
		}
		finally {
			this.peer.publishRetained("retained/x", 1, "");
		}
	}

	@Test
	void theWillOfAConnectionThatBreaksIsPublished() {
		this.peer.subscribe("will/#", 1);
		breakConnection(null, (engine) -> {
			await().until(() -> engine.session().snapshot().reconnects() == 1);
			engine.awaitActive();
		});
		this.peer.publish("will/x", 1, "marker");
		await().until(() -> this.peer.messages().contains("marker"));
		boolean published = this.peer.messages().equals(List.of("gone", "marker"));
		differs(Difference.WILL_WAITS_FOR_THE_SESSION, !published);
		if (!published) {
			breakConnection(1L,
					(engine) -> await().until(() -> this.peer.messages().equals(List.of("marker", "gone"))));
		}
	}

	private void breakConnection(@Nullable Long delay, Consumer<TestEngine> then) {
		ConnectRequest.Will will = new ConnectRequest.Will("will/x", "gone".getBytes(StandardCharsets.UTF_8), 1, false,
				delay);
		try (TcpTap wire = TcpTap.to(this.broker.port());
				TestEngine engine = TestEngine.create(wire.url(), "will", (builder) -> protocol(builder).will(will))) {
			engine.start();
			engine.awaitActive();
			if (delay != null) {
				// Whoever is back in time has no will.
				wire.refuse();
			}
			wire.cutAll();
			then.accept(engine);
		}
	}

	@Test
	void whatIsAnnouncedIsRespected() {
		try (TestEngine engine = engine("limits")) {
			ConnAck ack = engine.session().snapshot().connAck();
			assertThat(ack).isNotNull();
			Long largest = ack.maximumPacketSize();
			if (largest != null && largest < 10_000_000) {
				assertThatThrownBy(() -> engine.template().publish("limits/x", new byte[largest.intValue()]).join())
					.hasMessageContaining(largest.toString());
			}
			List<CompletableFuture<?>> published = new ArrayList<>();
			for (int i = 0; i < 200; i++) {
				published.add(engine.template().publish("limits/x", "small"));
			}
			published.forEach(CompletableFuture::join);
			assertThat(engine.session().snapshot().reconnects()).isZero();
		}
	}

	@Test
	void publishesAtEveryQosAlsoFromAHandlerThatWaits() {
		this.peer.subscribe("out/#", highestQos());
		@SuppressWarnings("resource")
		TestEngine[] engine = new TestEngine[1];
		MqttRouteDefinition route = MqttRouteDefinition.builder("relay").topic("in/#").handler((delivery) -> {
			for (int qos = 0; qos <= 2; qos++) {
				engine[0].template()
					.publish("out/" + qos, delivery.payload(), PublishOptions.builder().qos(publishable(qos)).build())
					.get();
			}
		}).build();
		engine[0] = engine("relay", route);
		try {
			numbers(50).forEach((text) -> this.peer.publish("in/x", 1, text));
			await().until(() -> this.peer.messages().size() == 150);
			awaitSettled(engine[0]);
		}
		finally {
			engine[0].close();
		}
	}

	/** The broker gets a PUBREL for many identifiers that it does not know. */
	@Test
	void aBurstAtQos2ArrivesOnceAfterARestart() {
		assumeTrue(!this.kind.has(Difference.GRANTS_QOS_1), "It has no QoS 2");
		List<String> received = new CopyOnWriteArrayList<>();
		MqttRouteDefinition route = route("burst/#", (delivery) -> received.add(text(delivery.payload())));
		engine("burst", route).close();
		try (TestEngine engine = engine("burst", route)) {
			PublishOptions options = PublishOptions.builder().qos(2).timeout(REDELIVERY).build();
			List<String> sent = numbers(300);
			sent.stream()
				.map((text) -> engine.template().publish("burst/x", text, options))
				.toList()
				.forEach((result) -> assertThat(result).succeedsWithin(REDELIVERY));
			await().untilAsserted(() -> assertThat(received).containsExactlyInAnyOrderElementsOf(sent));
			assertThat(engine.session().snapshot().epoch()).isOne();
		}
	}

	@Test
	void aRemovedRouteGetsNothingMoreAndTheOthersContinue() {
		List<String> removed = new CopyOnWriteArrayList<>();
		List<String> kept = new CopyOnWriteArrayList<>();
		try (TestEngine engine = engine("removal", collect("removal/old", removed), collect("removal/kept", kept))) {
			this.peer.publish("removal/old", 1, "before");
			await().until(() -> removed.contains("before"));
			engine.registry().unregister("removal/old").join();
			this.peer.publish("removal/old", 1, "after");
			this.peer.publish("removal/kept", 1, "marker");
			await().until(() -> kept.contains("marker"));
			assertThat(this.tap.delivered()).containsExactly("before", "marker");
		}
	}

	@Test
	void anUnsubscribeForWhatIsNotThere() {
		assumeTrue(mqtt5(), "MQTT 3.1.1 has no reason codes");
		try (TestClient client = TestClient.connect(this.broker.port())) {
			differs(Difference.CONFIRMS_ANY_UNSUBSCRIBE, client.unsubscribe("never/subscribed") == 0);
		}
	}

	@Test
	void aSubscriptionThatNobodyKnowsOfLosesNothingOfTheOthers(@TempDir Path folder) {
		List<String> handled = new CopyOnWriteArrayList<>();
		TestEngine.Version version = TestEngine.version(this.broker.url(), "orphan", folder)
			.protocol(protocol())
			.routes(TestEngine.route("orphan/wanted", (delivery) -> handled.add(text(delivery.payload()))));
		version.build().active().close();
		PlainClient stranger = PlainClient.connect(this.broker.port(), "orphan", false);
		stranger.subscribe("orphan/stale", 1);
		stranger.close();
		this.peer.publish("orphan/stale", 1, "stale");
		this.peer.publish("orphan/wanted", 1, "wanted");
		try (TestEngine next = version.build().active()) {
			await().until(() -> handled.contains("wanted"));
			await().until(() -> next.engine().router().snapshot().unsettled() == 0);
		}
	}

	@Test
	void whoeverTakesTheSessionOverEndsTheConnectionAndItComesBack() {
		List<String> received = new CopyOnWriteArrayList<>();
		try (TestEngine engine = engine("taken", collect("taken/#", received))) {
			// The session is back within 20 ms, which may be ahead of the intruder's
			// CONNACK.
			CompletableFuture<Void> intruded = new CompletableFuture<>();
			this.tap.delayConnectsUntil(intruded);
			PlainClient intruder = PlainClient.connect(this.broker.port(), "taken", false);
			intruded.complete(null);
			await().until(() -> engine.session().snapshot().reconnects() == 1);
			engine.awaitActive();
			intruder.close();
			this.peer.publish("taken/x", 1, "marker");
			await().until(() -> received.contains("marker"));
			differs(Difference.SILENT_TAKE_OVER, mqtt5(), engine.session().snapshot().takeovers() == 0);
		}
	}

	@Test
	void nothingIsLostWhileTheBrokerRestarts() {
		assumeTrue(!this.kind.has(Difference.HANGS_ON_A_REPEATED_PUBLISH),
				() -> this.kind + " would answer nobody any more");
		List<String> received = new CopyOnWriteArrayList<>();
		try (TestEngine engine = engine("restart", collect("restart/#", received));
				TestEngine publisher = engine("restart-publisher")) {
			List<String> sent = numbers(1000);
			List<CompletableFuture<?>> published = new ArrayList<>();
			for (String text : sent) {
				PublishOptions options = PublishOptions.builder()
					.qos(publishable(1 + Integer.parseInt(text) % 2))
					// A busy machine takes long to start some brokers.
					.timeout(Duration.ofMinutes(3))
					.build();
				published.add(publisher.template().publish("restart/x", text, options));
			}
			await().until(() -> received.size() > 100);
			if (this.kind.has(Difference.CONFIRMS_WHILE_IT_STOPS)) {
				// Only a kill ends it without loss.
				this.broker.kill();
			}
			this.broker.restart();
			published.forEach(CompletableFuture::join);
			await().atMost(REDELIVERY).until(() -> Set.copyOf(received).size() == sent.size());
			awaitSettled(engine);
		}
	}

	@Test
	void stopsInTimeAndCanBeStartedAgain() throws Exception {
		List<String> received = new CopyOnWriteArrayList<>();
		TestEngine engine = engine("twice", (builder) -> builder.drainTimeout(Duration.ofMinutes(10)),
				collect("twice/#", received));
		this.peer.publish("twice/x", 1, "one");
		await().until(() -> received.contains("one"));
		CountDownLatch stopped = new CountDownLatch(1);
		engine.engine().stop().thenRun(stopped::countDown);
		assertThat(stopped.await(60, TimeUnit.SECONDS)).isTrue();
		assertThat(engine.session().state()).isEqualTo(SessionState.STOPPED);
		this.peer.publish("twice/x", 1, "two");
		try {
			engine.start();
			engine.awaitActive();
			this.peer.publish("twice/x", 1, "three");
			await().untilAsserted(() -> assertThat(received).containsExactly("one", "two", "three"));
		}
		finally {
			engine.close();
		}
	}

	private TestEngine engine(String clientId, MqttRouteDefinition... routes) {
		return engine(clientId, UnaryOperator.identity(), routes);
	}

	private TestEngine engine(String clientId, UnaryOperator<SessionSettings.Builder> settings,
			MqttRouteDefinition... routes) {
		TestEngine engine = create(clientId, settings, routes);
		engine.start();
		engine.awaitActive();
		return engine;
	}

	private TestEngine create(String clientId, UnaryOperator<SessionSettings.Builder> settings,
			MqttRouteDefinition... routes) {
		return TestEngine.create(this.tap.url(), clientId, (builder) -> settings.apply(protocol(builder)), routes);
	}

	private SessionSettings.Builder protocol(SessionSettings.Builder builder) {
		return builder.protocol(protocol());
	}

	private SessionProtocol protocol() {
		return mqtt5() ? SessionProtocol.MQTT_5 : SessionProtocol.MQTT_3_1_1;
	}

	private int highestQos() {
		return this.kind.has(Difference.GRANTS_QOS_1) ? 1 : 2;
	}

	/** A publish above the Maximum QoS that MQTT 5 announces is refused. */
	private int publishable(int qos) {
		return (mqtt5() || this.kind.has(Difference.CLOSES_ON_QOS_2)) ? Math.min(qos, highestQos()) : qos;
	}

	private boolean mqtt5() {
		return this.kind.protocolVersion() == 5;
	}

	private static void awaitSettled(TestEngine engine) {
		await().until(() -> engine.router().snapshot().unsettled() == 0);
	}

	private void differs(Difference difference, boolean observable, boolean observed) {
		if (observable) {
			differs(difference, observed);
		}
	}

	/** A broker that stops to differ fails too, so that the page stays true. */
	private void differs(Difference difference, boolean observed) {
		if (observed || !difference.sometimes()) {
			assertThat(this.kind.has(difference)).as("%s: %s", this.kind, difference).isEqualTo(observed);
		}
	}

	private List<ReceivedPacket.Publish> deliveries() {
		return this.tap.passed()
			.stream()
			.flatMap(List::stream)
			.filter((passed) -> passed.direction() == TcpTap.Direction.TO_CLIENT)
			.map(PacketTap.Passed::packet)
			.filter((packet) -> packet.type() == PacketType.PUBLISH)
			.map(ReceivedPacket::publish)
			.toList();
	}

	private static long identifiers(ReceivedPacket.Publish publish) {
		return publish.properties().all(Property.SUBSCRIPTION_IDENTIFIER).size();
	}

	private static MqttRouteDefinition member(List<String> into) {
		return member("shared", into);
	}

	private static MqttRouteDefinition member(String level, List<String> into) {
		return MqttRouteDefinition.builder("member").topic(level + "/#").group("g").handler((delivery) -> {
			into.add(text(delivery.payload()));
		}).build();
	}

	private MqttRouteDefinition collect(String topic, List<String> into) {
		return route(topic, (delivery) -> into.add(text(delivery.payload())));
	}

	private MqttRouteDefinition route(String topic, MqttRouteDefinition.DeliveryHandler handler) {
		return MqttRouteDefinition.builder(topic).topic(topic).qos(highestQos()).handler(handler).build();
	}

	private static String text(byte[] payload) {
		return new String(payload, StandardCharsets.UTF_8);
	}

	private static List<String> numbers(int count) {
		return IntStream.range(0, count).mapToObj(Integer::toString).toList();
	}

}
