package io.gobridge.mqtt.application.instances;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Shows which member of a shared subscription gets the messages that were sent to a
 * member whose connection has failed.
 */
@Tag("slow")
class SharedSubscriptionFailureTests {

	private static final List<String> JOBS = IntStream.range(0, 20).mapToObj(Integer::toString).toList();

	private final Set<String> ofTheSurvivor = ConcurrentHashMap.newKeySet();

	private final Set<String> ofTheFailed = ConcurrentHashMap.newKeySet();

	@Test
	@EnabledIfMosquitto
	@Tag("smoke")
	void mosquittoKeepsAFailedMembersMessagesUntilItReturns() {
		try (MosquittoBroker broker = MosquittoBroker.run(); TcpTap tap = TcpTap.to(broker.port())) {
			withAFailedMember(broker, tap, () -> {
				await().until(() -> this.ofTheSurvivor.size() == JOBS.size() / 2);
				tap.welcome();
				await().until(() -> this.ofTheFailed.size() == JOBS.size() / 2);
				assertThat(this.ofTheSurvivor).doesNotContainAnyElementsOf(this.ofTheFailed);
			});
		}
	}

	@Test
	void hiveMqGivesAFailedMembersMessagesToTheOtherMember() {
		try (HiveMqBroker broker = HiveMqBroker.builder().inMemory().start(); TcpTap tap = TcpTap.to(broker.port())) {
			withAFailedMember(broker, tap,
					() -> await().untilAsserted(() -> assertThat(this.ofTheSurvivor).hasSameElementsAs(JOBS)));
		}
	}

	/**
	 * Publishes the jobs while one member receives nothing, although the broker still
	 * considers it connected. Then cuts that member's connection, and runs the check.
	 */
	private void withAFailedMember(TestBroker broker, TcpTap tap, Runnable check) {
		try (TestEngine survivor = TestEngine.start(broker.url(), "survivor", route(this.ofTheSurvivor));
				TestEngine failed = TestEngine.start(tap.url(), "failed", route(this.ofTheFailed));
				TestClient publisher = TestClient.connect(broker.port())) {
			tap.drop(TcpTap.Direction.TO_CLIENT);
			JOBS.forEach((job) -> publisher.publish("jobs", 1, job));
			tap.refuse();
			tap.cutAll();
			await().until(() -> failed.session().state() == SessionState.RECONNECTING);
			tap.resume();
			check.run();
			survivor.awaitActive();
		}
	}

	private static MqttRouteDefinition route(Set<String> handled) {
		return MqttRouteDefinition.builder("jobs")
			.topic("jobs")
			.group("workers")
			.handler((delivery) -> handled.add(new String(delivery.payload(), StandardCharsets.UTF_8)))
			.build();
	}

}
