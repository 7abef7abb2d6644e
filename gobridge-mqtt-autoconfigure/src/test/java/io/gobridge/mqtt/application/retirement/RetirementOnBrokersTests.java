package io.gobridge.mqtt.application.retirement;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import io.gobridge.mqtt.broker.BrokerKind;
import io.gobridge.mqtt.broker.BrokerMatrix;
import io.gobridge.mqtt.broker.Difference;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PacketTap;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.retire.FastClock;
import io.gobridge.mqtt.retire.RetirementState;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.session.event.MqttSessionRetiredEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * The session of a client identifier that is no longer used, at the brokers as they are.
 * It was used with MQTT 5, and is ended with what the broker is spoken to with here.
 */
@BrokerMatrix(value = BrokerKind.MOSQUITTO, full = { BrokerKind.MOSQUITTO_311, BrokerKind.HIVEMQ, BrokerKind.ARTEMIS })
@Timeout(600)
class RetirementOnBrokersTests {

	private static final Duration PATIENCE = Duration.ofSeconds(90);

	/** What waits takes longer than a grace window. */
	private static final int BACKLOG = 1500;

	/** More than the Receive Maximum. */
	private static final int JOBS = 300;

	/** Skips most of the delay before the retirement begins. */
	private static final int SPEED_AT_START = 30;

	private final FastClock clock = new FastClock(SPEED_AT_START);

	private final BrokerKind kind;

	private final TestBroker broker;

	@TempDir
	Path folder;

	RetirementOnBrokersTests(BrokerKind kind) {
		assumeTrue(kind.available(), () -> kind + " is not installed");
		assumeTrue(kind.protocolVersion() == 5 || kind == BrokerKind.MOSQUITTO_311, () -> kind + " has no MQTT 5");
		this.kind = kind;
		this.broker = start(kind);
	}

	/**
	 * The matrix's Mosquitto rewrites its database for each message, and nothing restarts
	 * it here. Its default queue is shorter than the backlog.
	 */
	private static TestBroker start(BrokerKind kind) {
		if (kind == BrokerKind.MOSQUITTO || kind == BrokerKind.MOSQUITTO_311) {
			return MosquittoBroker.builder().config("max_queued_messages 0").start();
		}
		return kind.start();
	}

	@AfterEach
	void stop() {
		this.broker.close();
	}

	@Test
	void whatWaitsIsKeptAndTheSessionIsGone() {
		MqttRouteDefinition old = TestEngine.route("old/#", (delivery) -> {
		});
		MqttRouteDefinition other = TestEngine.route("other/#", (delivery) -> {
		});
		MqttRouteDefinition jobs = MqttRouteDefinition.builder("jobs")
			.topic("jobs/#")
			.group(this.kind.has(Difference.NO_SHARED_SUBSCRIPTIONS) ? null : "workers")
			.handler((delivery) -> {
			})
			.build();
		try (PacketTap tap = PacketTap.to(this.broker.port());
				TestClient publisher = TestClient.connect(this.broker.port())) {
			TestEngine.version(tap.url(), "old", this.folder).routes(old, other, jobs).build().active().close();
			publish(publisher, "old/", BACKLOG);
			publish(publisher, "jobs/", JOBS);
			publisher.publish("other/1", this.kind.has(Difference.GRANTS_QOS_1) ? 1 : 2, "other");
			application(tap).run((context) -> {
				// The windows must fit the pace at which a real broker delivers.
				this.clock.setSpeed(1);
				assertThat(context).hasNotFailed();
				Retirements retirements = context.getBean(Retirements.class);
				await().atMost(PATIENCE).until(() -> state(retirements) == RetirementState.ENDED);
				MqttDeadLetters letters = context.getBean(MqttDeadLetters.class);
				assertThat(payloads(letters)).hasSize(BACKLOG + JOBS + 1).contains("other", "old/0", "jobs/0");
				Queue<MqttSessionRetiredEvent> events = context.getBean(Events.class).events;
				await().until(() -> !events.isEmpty());
				assertThat(events).singleElement().satisfies((event) -> assertThat(event.clientId()).isEqualTo("old"));
			});
			assertThat(isPresent()).isFalse();
			int connections = tap.passed().size();
			this.clock.setSpeed(SPEED_AT_START);
			application(tap).run((context) -> {
				Retirements retirements = context.getBean(Retirements.class);
				await().atMost(PATIENCE).until(() -> state(retirements) == RetirementState.ENDED);
				assertThat(context.getBean(Events.class).events).isEmpty();
			});
			assertThat(tap.passed().size() - connections).as("connections of the next start").isLessThanOrEqualTo(1);
		}
	}

	private static void publish(TestClient publisher, String prefix, int messages) {
		IntStream.range(0, messages)
			.mapToObj((i) -> publisher.publishAsync(prefix + i % 5, 1, (prefix + i).getBytes(StandardCharsets.UTF_8),
					(publish) -> {
					}))
			.toList()
			.forEach((sent) -> sent.join());
	}

	private static Set<String> payloads(MqttDeadLetters letters) {
		return letters.list(DeadLetterFilter.ALL.withSession("default/old"), null, 10_000)
			.stream()
			.map((metadata) -> letters.find(metadata.id()).orElseThrow())
			.peek((letter) -> assertThat(letter.metadata().code()).isEqualTo(DeadLetterCode.SUBSCRIPTION_REMOVED))
			.map((letter) -> new String(letter.delivery().payload(), StandardCharsets.UTF_8))
			.collect(Collectors.toSet());
	}

	private boolean isPresent() {
		Mqtt5BlockingClient client = MqttClient.builder()
			.useMqttVersion5()
			.identifier("old")
			.serverHost("127.0.0.1")
			.serverPort(this.broker.port())
			.buildBlocking();
		boolean present = client.connectWith().cleanStart(false).send().isSessionPresent();
		client.disconnect();
		return present;
	}

	private ApplicationContextRunner application(PacketTap tap) {
		return TestApplication.runner()
			.withBean(Events.class)
			.withBean(FastClock.class, () -> this.clock)
			.withPropertyValues("gobridge.mqtt.client-id=new", "gobridge.mqtt.url=" + tap.url(),
					"gobridge.mqtt.store.path=" + this.folder, "gobridge.mqtt.router.unmatched-grace=300ms",
					"gobridge.mqtt.retired[0].client-id=old",
					"gobridge.mqtt.session.protocol=" + ((this.kind.protocolVersion() == 5) ? "5" : "3.1.1"));
	}

	private static RetirementState state(Retirements retirements) {
		return retirements.statuses().get(0).state();
	}

	static class Events {

		final Queue<MqttSessionRetiredEvent> events = new ConcurrentLinkedQueue<>();

		@EventListener
		void retired(MqttSessionRetiredEvent event) {
			this.events.add(event);
		}

	}

}
