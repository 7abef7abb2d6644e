package io.gobridge.mqtt.sample.fleet;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.sample.fleet.FleetController.Fleet;
import io.gobridge.mqtt.sample.fleet.FleetController.Replica;
import io.gobridge.mqtt.sample.fleet.FleetController.State;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.http.MediaType;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The sample as its command starts it: three processes, whose leader is killed. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = "fleet.restart-after=0s")
@DirtiesContext
@Tag("slow")
@Tag("promise")
class KilledLeaderTests {

	private final RestClient page;

	KilledLeaderTests(@LocalServerPort int port) {
		this.page = RestClient.create("http://127.0.0.1:" + port);
	}

	@Test
	void anotherReplicaLeadsAndEveryMessageHasItsRow(@Autowired ReplicaProcesses processes,
			@Autowired Publisher publisher, @Autowired Messages messages) {
		await().until(this::fleet, (fleet) -> isComplete(fleet) && leaders(fleet) > 0);
		assertThatExceptionOfType(HttpClientErrorException.UnsupportedMediaType.class)
			.isThrownBy(() -> kill(MediaType.TEXT_PLAIN));
		Map<String, Process> before = Map.copyOf(processes.all());

		Replica killed = kill(MediaType.APPLICATION_JSON);
		assertThat(before.get(killed.name()).exitValue()).as("SIGKILL").isEqualTo(128 + 9);
		await().until(this::fleet, KilledLeaderTests::isComplete);
		assertThat(fleet().replicas()).extracting(Replica::pid).doesNotContain(killed.pid());

		for (String topic : List.of(FleetRoutes.REPLICATED, FleetRoutes.SHARED)) {
			Publisher.Sent sent = publisher.sent(topic);
			assertThat(sent.last()).isPositive();
			await().untilAsserted(() -> assertThat(messages.count(topic, sent).missing()).as(topic).isZero());
		}
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(500));
	}

	private static boolean isComplete(Fleet fleet) {
		return fleet.replicas()
			.stream()
			.map(Replica::state)
			.sorted()
			.toList()
			.equals(List.of(State.LEADS, State.STANDS_BY, State.STANDS_BY));
	}

	/** How many replicas have handled messages as the leader. */
	private static long leaders(Fleet fleet) {
		return fleet.shares().stream().filter((share) -> share.topic().equals(FleetRoutes.REPLICATED)).count();
	}

	private Fleet fleet() {
		return this.page.get().uri("/fleet").retrieve().body(Fleet.class);
	}

	private Replica kill(MediaType type) {
		return this.page.post().uri("/fleet/kill-leader").contentType(type).retrieve().body(Replica.class);
	}

}
