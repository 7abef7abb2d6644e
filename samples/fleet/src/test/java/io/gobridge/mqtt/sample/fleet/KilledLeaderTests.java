package io.gobridge.mqtt.sample.fleet;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.sample.fleet.FleetController.Fleet;
import io.gobridge.mqtt.sample.fleet.FleetController.Replica;
import io.gobridge.mqtt.sample.fleet.FleetController.State;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The sample as its command starts it: three processes, whose leader is killed. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = "fleet.restart-after=0s")
@DirtiesContext
@Tag("slow")
@Tag("promise")
class KilledLeaderTests {

	private static final String ROUTE = "/actuator/mqtt/default/routes/replicated";

	private final String origin;

	private final RestClient page;

	KilledLeaderTests(@LocalServerPort int port) {
		this.origin = "http://127.0.0.1:" + port;
		this.page = RestClient.create(this.origin);
	}

	@Test
	void anotherReplicaLeadsAndEveryMessageHasItsRow(@Autowired ReplicaProcesses processes,
			@Autowired Publisher publisher, @Autowired Messages messages) {
		await().until(this::fleet, (fleet) -> isComplete(fleet) && leaders(fleet) > 0);
		assertThatExceptionOfType(HttpClientErrorException.UnsupportedMediaType.class)
			.isThrownBy(() -> kill(MediaType.TEXT_PLAIN));
		Map<String, Process> before = Map.copyOf(processes.all());
		assertThat(get("/", String.class)).contains("href=\"actuator/mqttconsole\"");
		assertThat(get("/actuator/mqttconsole", String.class)).contains("<html");
		assertThatExceptionOfType(HttpClientErrorException.Forbidden.class)
			.isThrownBy(() -> resume("http://other.example.org"));
		String leader = awaitOneView("RUNNING");

		Replica killed = kill(MediaType.APPLICATION_JSON);
		assertThat(before.get(killed.name()).exitValue()).as("SIGKILL").isEqualTo(128 + 9);
		await().until(this::fleet, KilledLeaderTests::isComplete);
		assertThat(fleet().replicas()).extracting(Replica::pid).doesNotContain(killed.pid());
		this.page.post()
			.uri(ROUTE + "/pause")
			.contentType(MediaType.APPLICATION_JSON)
			.body(Map.of("persist", true))
			.retrieve()
			.toBodilessEntity();
		assertThat(awaitOneView("PAUSED")).isNotEqualTo(leader);
		resume(this.origin);
		awaitOneView("RUNNING");

		for (String topic : List.of(FleetRoutes.REPLICATED, FleetRoutes.SHARED)) {
			Publisher.Sent sent = publisher.sent(topic);
			assertThat(sent.last()).isPositive();
			await().untilAsserted(() -> assertThat(messages.count(topic, sent).missing()).as(topic).isZero());
		}
	}

	/** Three replicas answer in turn with the same leader, whose name it returns. */
	private String awaitOneView(String routeState) {
		List<JsonNode> views = await().ignoreExceptionsInstanceOf(HttpServerErrorException.class)
			.until(() -> Stream.generate(() -> get("/actuator/mqtt?view=leader", JsonNode.class)).limit(3).toList(),
					(answers) -> values(answers, "/sessions/default/routes/0/state").equals(Set.of(routeState))
							&& values(answers, "/answeredBy").size() == 3);
		assertThat(views).allSatisfy((view) -> assertThat(view.path("sessions").propertyNames())
			.as("no session that differs between the replicas")
			.containsExactly("default"));
		Set<String> leaders = values(views, "/sessions/default/leaderName");
		assertThat(leaders).hasSize(1);
		return leaders.iterator().next();
	}

	private static Set<String> values(List<JsonNode> views, String pointer) {
		return views.stream().map((view) -> view.at(pointer).asString("")).collect(Collectors.toSet());
	}

	private void resume(String origin) {
		this.page.post().uri(ROUTE + "/resume").header(HttpHeaders.ORIGIN, origin).retrieve().toBodilessEntity();
	}

	private <T> T get(String path, Class<T> type) {
		return this.page.get().uri(path).retrieve().body(type);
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
		return get("/fleet", Fleet.class);
	}

	private Replica kill(MediaType type) {
		return this.page.post().uri("/fleet/kill-leader").contentType(type).retrieve().body(Replica.class);
	}

}
