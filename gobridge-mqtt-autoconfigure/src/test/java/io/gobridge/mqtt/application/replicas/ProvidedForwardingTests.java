package io.gobridge.mqtt.application.replicas;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that an operator can reach a session from a topology provider through any
 * replica.
 */
@EnabledIfMosquitto
@Tag("slow")
class ProvidedForwardingTests extends OperatedSitesFixture {

	private static final String VIEW = "mqtt?view=leader";

	private OperatedReplica first;

	private OperatedReplica second;

	@BeforeEach
	void startBoth() {
		this.first = start();
		this.second = start();
		refresh(this.second);
	}

	private static JsonNode awaitView(OperatedReplica through) {
		return await().until(() -> through.viewer.get(VIEW), (answer) -> answer.status() == 200).json();
	}

	@Test
	void replicasThatLeadDifferentSessionsBothShowAndOperateAll() {
		add(this.first, SessionState.ACTIVE, "north");
		add(this.second, SessionState.ACTIVE, "south");
		add(this.first, SessionState.STANDBY, "south");
		add(this.second, SessionState.STANDBY, "north");

		for (OperatedReplica through : List.of(this.first, this.second)) {
			JsonNode sessions = awaitView(through).path("sessions");
			for (String site : List.of("north", "south")) {
				assertThat(sessions.path(site).path("state").asString()).isEqualTo("ACTIVE");
				through.operator.post("mqtt/" + site + "/routes/" + site + "/pause", null).expect(200);
			}
		}
		remove(this.second, "north");
		remove(this.first, "north");
		assertThat(awaitView(this.first).path("sessions").propertyNames()).containsExactly("south");
	}

	@Test
	void aStandbyListsSessionsAndProblemsThatOnlyItsLeaderKnows() {
		add(this.first, SessionState.ACTIVE, "north", "new");
		add(this.second, SessionState.STANDBY, "north");
		sites(this.first).failing = true;
		refresh(this.first);

		JsonNode view = awaitView(this.second);

		assertThat(view.at("/sessions/new/state").asString("")).isEqualTo("ACTIVE");
		assertThat(view.at("/application/degraded").toString()).contains("Replica ", "SQLException")
			.doesNotContain("s3cret");
	}

	@Test
	void aReplicaOperatesASessionThatItHasNotReadYet() {
		add(this.first, SessionState.ACTIVE, "new");
		sites(this.second).urls.putAll(sites(this.first).urls);

		await()
			.until(() -> this.second.operator.post("mqtt/new/routes/new/pause", null),
					(answer) -> answer.status() != 503)
			.expect(200);

		assertThat(this.first.viewer.get("mqtt/new").json().at("/routes/0/state").asString()).isEqualTo("PAUSED");
		this.second.viewer.get("mqtt/other").expect(404);
		sites(this.second).failing = true;
		assertThat(this.second.viewer.get("mqtt/other").unavailable("NOT_RUN")).contains("providers do not answer");
	}

	@Test
	void aSessionThatNeverGetsALeaderHoldsUpNeitherTheViewNorABulkRedrive() {
		String nowhere = "mqtt://127.0.0.1:" + Ports.free();
		List.of(this.first, this.second).forEach((replica) -> sites(replica).urls.put("down", nowhere));
		sites(this.first).handler = Integer::parseInt;
		add(this.first, SessionState.ACTIVE, "north");
		add(this.second, SessionState.STANDBY, "north");
		open(TestClient.connect(this.broker.port())).publish("north/1", 1, "1");
		this.second.operator.awaitDeadLetters(1);
		sites(this.first).handler = String::length;

		for (OperatedReplica through : List.of(this.first, this.second)) {
			await().untilAsserted(() -> assertThat(through.viewer.get("health/mqtt/down").expect(200).toString())
				.contains("DEGRADED", "cannot be reached"));
			assertThat(awaitView(through).at("/sessions/down/degraded")).isNotEmpty();
			through.viewer.get("mqttdeadletters/run").expect(200);
		}
		this.second.operator.post("mqttdeadletters", "{'action': 'redrive', 'session': 'down'}").unavailable("NOT_RUN");
		this.second.operator.post("mqttdeadletters", "{'action': 'redrive'}").expect(202);
		this.second.operator.awaitDeadLetters(0);
	}

	@Test
	void aReplicaRedrivesADeadLetterOfASessionThatItHasNotReadYet() {
		sites(this.first).handler = Integer::parseInt;
		add(this.first, SessionState.ACTIVE, "new");
		open(TestClient.connect(this.broker.port())).publish("new/1", 1, "1");
		String id = this.second.operator.awaitDeadLetters(1).at("/0/id").asString();
		List<String> handled = new CopyOnWriteArrayList<>();
		sites(this.first).handler = handled::add;
		sites(this.second).urls.putAll(sites(this.first).urls);

		this.second.operator.post("mqttdeadletters/" + id + "/redrive", null).expect(200);

		assertThat(handled).containsExactly("new/1");
	}

}
