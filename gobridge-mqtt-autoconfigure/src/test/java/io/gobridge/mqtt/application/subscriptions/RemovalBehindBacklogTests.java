package io.gobridge.mqtt.application.subscriptions;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.BrokerKind;
import io.gobridge.mqtt.broker.BrokerMatrix;
import io.gobridge.mqtt.broker.Difference;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.reconcile.BrokerType;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EmbeddedStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests that the messages of a removed topic filter are not lost when they wait at the
 * broker behind messages of other filters.
 */
@BrokerMatrix(value = BrokerKind.ARTEMIS, full = BrokerKind.RABBITMQ_4)
@Timeout(300)
@Tag("slow")
class RemovalBehindBacklogTests {

	private static TestBroker broker;

	private final BrokerKind kind;

	private final Set<String> handled = ConcurrentHashMap.newKeySet();

	private final Semaphore permits = new Semaphore(0);

	@TempDir
	Path folder;

	RemovalBehindBacklogTests(BrokerKind kind) {
		assumeTrue(kind.available(), kind::skipReason);
		assumeTrue(!kind.has(Difference.HIDES_THE_SESSION), () -> kind + " reports every session as lost");
		this.kind = kind;
		if (broker == null) {
			broker = kind.start();
		}
	}

	@AfterParameterizedClassInvocation
	static void stop() {
		if (broker != null) {
			broker.close();
			broker = null;
		}
	}

	@Test
	void queuedMessagesBecomeDeadLettersAfterARestartInTheMiddleOfTheBacklog() {
		assumeTrue(this.kind == BrokerKind.RABBITMQ_4, "Needs RabbitMQ 4: one queue and a window of 10");
		TestEngine.Version version = version("restart").grace(Duration.ofMillis(200));
		version.routes(route("kept/#"), route("old/#")).build().active().close();
		publish("kept/", 3000);
		List<String> removed = publish("old/", 30);
		try (TestEngine next = version.routes(route("kept/#")).build().started()) {
			// Lets the handler take one message per poll, so that a backlog remains after
			// the filter is unsubscribed.
			await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(50)).until(() -> {
				this.permits.release();
				return next.session().state() == SessionState.ACTIVE && this.handled.size() > 20;
			});
		}
		this.permits.release(10_000);
		try (TestEngine last = version.build().started()) {
			await().atMost(Duration.ofMinutes(1)).until(() -> this.handled.size() == 3000);
			last.awaitLedger("kept/#");
		}
		assertThat(deadLetters()).hasSameElementsAs(removed);
	}

	/**
	 * Artemis stops delivering for a subscription whose turn came while the Receive
	 * Maximum was used up.
	 */
	@Test
	void queuedMessagesBecomeDeadLettersWhenSeveralFiltersCompeteForASmallWindow() {
		TestEngine.Version version = version("small").receiveMaximum(20).grace(Duration.ofSeconds(3));
		version.routes(route("a/#"), route("b/#"), route("c/#"), route("v1.0/#")).build().active().close();
		publish("a/", 60);
		List<String> first = publish("b/", 60);
		List<String> second = publish("c/", 60);
		List<String> dotted = publish("v1.0/", 60);
		this.permits.release(10_000);
		try (TestEngine next = version.routes(route("a/#")).build().started()) {
			next.awaitLedger("a/#");
			assertThat(this.handled).hasSize(60);
			publish("v1.0/unsubscribed/", 1);
			publish("b/unsubscribed/", 1);
			List<String> marker = publish("a/marker/", 1);
			await().until(() -> this.handled.containsAll(marker) && next.engine().router().snapshot().unsettled() == 0);
		}
		// RabbitMQ 3.10 ignores the UNSUBSCRIBE, which the session notices only from a
		// further message. So the two late messages become dead letters too.
		int late = (this.kind == BrokerKind.RABBITMQ) ? 2 : 0;
		assertThat(Set.copyOf(deadLetters())).hasSize(180 + late)
			.containsAll(first)
			.containsAll(second)
			.containsAll(dotted);
	}

	/**
	 * While the remaining filter has a backlog, Artemis starves the removed filters, even
	 * after a reconnect.
	 */
	@ParameterizedTest
	@ValueSource(strings = { "a/live", "b/live" })
	void queuedMessagesBecomeDeadLettersAlthoughTrafficNeverPauses(String liveTopic) {
		assumeTrue(this.kind == BrokerKind.ARTEMIS, "Needs Artemis: it deletes a queue with its subscription");
		TestEngine.Version version = version("busy-" + liveTopic.charAt(0)).receiveMaximum(20)
			.grace(Duration.ofMillis(100));
		version.routes(route("a/#"), route("b/#"), route("c/#")).build().active().close();
		publish("a/", 400);
		List<String> removed = new ArrayList<>(publish("b/", 300));
		removed.addAll(publish("c/", 300));
		try (TestEngine next = version.routes(route("a/#")).build().started()) {
			publishUntil(liveTopic, () -> next.session().state() == SessionState.ACTIVE);
		}
		removed.removeAll(deadLetters());
		assertThat(removed.size()).as("lost").isZero();
	}

	/**
	 * Over MQTT 3.1.1, Artemis cannot be recognized by its CONNACK, so the broker type
	 * has to be configured.
	 */
	@Test
	void queuedMessagesBecomeDeadLettersOverMqtt311IfTheBrokerIsNamed() {
		assumeTrue(this.kind == BrokerKind.ARTEMIS, "Needs Artemis: it deletes a queue with its subscription");
		TestEngine.Version version = version("named").protocol(SessionProtocol.MQTT_3_1_1)
			.brokerType(BrokerType.ARTEMIS)
			.receiveMaximum(20)
			.grace(Duration.ofMillis(100));
		version.routes(route("n/a/#"), route("n/b/#"), route("n/c/#")).build().active().close();
		publish("n/a/", 100);
		List<String> removed = new ArrayList<>(publish("n/b/", 100));
		removed.addAll(publish("n/c/", 100));
		try (TestEngine next = version.routes(route("n/a/#")).build().started()) {
			publishUntil("n/a/live", () -> next.session().state() == SessionState.ACTIVE);
		}
		assertThat(deadLetters()).containsAll(removed);
	}

	/**
	 * With a Receive Maximum of 1, any traffic may hide queued messages on Artemis. So
	 * with that broker type, the removed filter must stay subscribed.
	 */
	@ParameterizedTest
	@CsvSource({ "MQTT_3_1_1,ARTEMIS,true", "MQTT_5,OTHER,false" })
	@ExtendWith(OutputCaptureExtension.class)
	void theBrokerTypeDecidesWhetherTrafficKeepsAFilter(SessionProtocol protocol, BrokerType type, boolean stays,
			CapturedOutput log) {
		assumeTrue(this.kind == BrokerKind.ARTEMIS, "Needs Artemis: its CONNACK is what the type overrides");
		TestEngine.Version version = version("typed-" + type).protocol(protocol)
			.brokerType(type)
			.receiveMaximum(1)
			.grace(Duration.ofMillis(100));
		version.routes(route(type + "/a"), route(type + "/b")).build().active().close();
		String warning = "'" + type + "/b' stays subscribed";
		try (TestEngine next = version.routes(route(type + "/a")).build().started()) {
			publishUntil(type + "/b",
					() -> next.session().state() == SessionState.ACTIVE || log.getOut().contains(warning));
			assertThat(log.getOut().contains(warning)).isEqualTo(stays);
		}
	}

	/**
	 * Guards against RabbitMQ 3.10, which ignores an UNSUBSCRIBE for a filter that an
	 * earlier connection has subscribed.
	 */
	@Test
	void aFilterWithLiveTrafficIsRemoved() {
		TestEngine.Version version = version("live").grace(Duration.ofSeconds(1));
		version.routes(route("stays/#"), route("goes/#")).build().active().close();
		try (TestEngine next = version.routes(route("stays/#")).build().started()) {
			publishUntil("goes/live", () -> next.session().state() == SessionState.ACTIVE);
			next.awaitLedger("stays/#");
		}
	}

	@ParameterizedTest
	@CsvSource({ "v2/0/#,v2.0/#,v2.0/", "v3.0/#,v3/0/#,v3.0/" })
	void aFilterSurvivesTheRemovalOfItsOtherSpelling(String before, String after, String prefix) {
		assumeTrue(this.kind == BrokerKind.RABBITMQ_4, "Needs RabbitMQ 4: a dot is a slash");
		TestEngine.Version version = version("respelled-" + prefix.charAt(1)).grace(Duration.ofMillis(200));
		version.routes(route(before)).build().active().close();
		this.permits.release(10_000);
		try (TestEngine next = version.routes(route(after)).build().started()) {
			next.awaitLedger(after);
			List<String> sent = publish(prefix, 1);
			await().untilAsserted(() -> assertThat(this.handled).containsAll(sent));
		}
	}

	private void publishUntil(String topic, BooleanSupplier done) {
		try (PlainClient client = PlainClient.connect(broker.port())) {
			await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(50)).until(() -> {
				client.publishAsync(topic, 1, "live", false).join();
				this.permits.release(4);
				return done.getAsBoolean();
			});
		}
		finally {
			this.permits.release(10_000);
		}
	}

	private TestEngine.Version version(String clientId) {
		return TestEngine.version(broker.url(), clientId, this.folder)
			.protocol((this.kind.protocolVersion() == 5) ? SessionProtocol.MQTT_5 : SessionProtocol.MQTT_3_1_1);
	}

	private MqttRouteDefinition route(String filter) {
		return TestEngine.route(filter, (delivery) -> {
			this.permits.acquire();
			this.handled.add(new String(delivery.payload(), StandardCharsets.UTF_8));
		});
	}

	private List<String> publish(String prefix, int count) {
		List<String> payloads = IntStream.range(0, count).mapToObj((number) -> prefix + number).toList();
		try (PlainClient client = PlainClient.connect(broker.port())) {
			payloads.stream()
				.map((payload) -> client.publishAsync(prefix + "x", 1, payload, false))
				.toList()
				.forEach(CompletableFuture::join);
		}
		return payloads;
	}

	private List<String> deadLetters() {
		try (EmbeddedStore files = new EmbeddedStore(this.folder)) {
			EmbeddedDeadLetterStore store = new EmbeddedDeadLetterStore(files, 10_000, "gobridge.mqtt.");
			return store.list(null, 10_000)
				.stream()
				.map((letter) -> store.find(letter.id()).orElseThrow().delivery().payload())
				.map((payload) -> new String(payload, StandardCharsets.UTF_8))
				.toList();
		}
	}

}
