package io.gobridge.mqtt.documentation;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.application.HttpAnswer;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

import static io.gobridge.mqtt.documentation.RecipeShell.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/** Runs the steps of "Switch back" on the page "Migrating" with replicas. */
@EnabledIfMosquitto
@EnabledIf("io.gobridge.mqtt.store.PostgreSql#isInstalled")
@Tag("slow")
class ReplicaSwitchBackTests {

	private static final String FILTER = "sensors/+/temperature";

	private static final String DRAIN = "mqtt/default/drain";

	private static final String ROUTE = "mqtt/default/routes/temperatures";

	private static final String CONFIRMED = "{'confirm': 'telemetry', 'lastReplica': true}";

	@AutoClose
	private final PostgreSql database = PostgreSql.shared();

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	private final List<RunningRecipe> replicas = new ArrayList<>();

	@TempDir
	private Path folder;

	@AfterEach
	void stopReplicas() {
		this.replicas.forEach(RunningRecipe::close);
	}

	@Test
	void theLastReplicaEmptiesTheSharedInboxAndOutbox() throws Exception {
		RecipeShell.assumeInstalled(this.folder, "curl");
		this.device.subscribe("results", 1);
		RunningRecipe first = start(SessionState.ACTIVE);
		RunningRecipe last = start(SessionState.STANDBY);
		assertThat(post(first, ROUTE + "/pause", "{'persist': true}").status()).isEqualTo(200);
		publish("unreadable");
		publish("1");
		eventually().until(() -> get(first, DRAIN).json().path("backlog").asInt() == 2);

		try (TestClient old = TestClient.connect(this.broker.port())) {
			old.subscribe(FILTER, 1);
			first.close();
			publish("2");
			eventually().until(() -> post(last, ROUTE + "/resume", "{}").status() == 200);
			RecipeShell.run(this.folder,
					Recipe.block("migrating.md", "shell", "/drain").replace("localhost:8080", last.address()));
			publish("3");
			assertThat(get(last, "mqttdeadletters?format=lines").body()).contains("sensors/roof/temperature");
			Readings readings = last.bean(Readings.class);
			last.close();

			assertThat(readings.handled).containsExactly(1, 2);
			assertReceives(this.device, "1", "2");
			assertReceives(old, "2", "3");
		}
		try (TestClient former = TestClient.connect(this.broker.port(), "telemetry",
				(connect) -> connect.cleanStart(false))) {
			assertThat(former.unsubscribe(FILTER)).as("No subscription existed").isEqualTo(0x11);
		}
	}

	@Test
	void aReplicaRefusesADrainUnlessItHasBothConfirmations() {
		RunningRecipe leader = start(SessionState.ACTIVE);

		for (String body : List.of("{}", "{'confirm': 'telemetry'}", CONFIRMED.replace("true", "false"))) {
			HttpAnswer refusal = post(leader, DRAIN, body);
			assertThat(refusal.status()).isEqualTo(409);
			assertThat(refusal.json().path("message").asString()).contains("stop all other replicas",
					"\"lastReplica\": true");
		}
		assertThat(post(leader, DRAIN, "{'lastReplica': true}").status()).isEqualTo(400);
		assertThat(post(leader, DRAIN, CONFIRMED.replace("true", "'perhaps'")).status()).isEqualTo(400);

		assertIsReceiving(leader);
	}

	@Test
	void aTakeoverOrARestartEndsTheDrain() {
		RunningRecipe leader = start(SessionState.ACTIVE);
		RunningRecipe standby = start(SessionState.STANDBY);
		drain(leader);

		leader.close();
		awaitState(standby, SessionState.ACTIVE);
		assertIsReceiving(standby);

		drain(standby);
		standby.close();
		assertIsReceiving(start(SessionState.ACTIVE));
	}

	@Test
	void aDrainWaitsForADurablePublishThatWasOnlyJustStored() {
		try (TcpTap tap = TcpTap.to(this.broker.port());
				RunningRecipe leader = start(SessionState.ACTIVE, "gobridge.mqtt.url=" + tap.url())) {
			drain(leader);
			tap.stall();

			leader.bean(MqttTemplate.class).publishDurably("results", "last").stored().join();
			HttpAnswer progress = post(leader, DRAIN, CONFIRMED);
			tap.resume();

			assertThat(progress.body()).contains("DRAINING", "\"outbox\":1");
			drain(leader);
		}
	}

	private static void drain(RunningRecipe replica) {
		eventually().untilAsserted(() -> assertThat(post(replica, DRAIN, CONFIRMED).body()).contains("DRAINED"));
	}

	private void assertIsReceiving(RunningRecipe replica) {
		assertThat(get(replica, DRAIN).body()).contains("RECEIVING");
		publish("7");
		eventually().until(() -> replica.bean(Readings.class).handled.contains(7));
	}

	private static void assertReceives(TestClient client, String... payloads) {
		eventually().untilAsserted(
				() -> assertThat(client.messages()).extracting(TestClient.Received::payload).containsExactly(payloads));
	}

	private RunningRecipe start(SessionState expected, String... keys) {
		RunningRecipe replica = new RunningRecipe(RunningRecipe.replicated(this.database, Readings.class)
			.mqtt("url=" + this.broker.url(), "store.path=" + this.folder.resolve(".gobridge"))
			.properties("gobridge.mqtt.publish.outbox.store=jdbc",
					"management.endpoints.web.exposure.include=mqtt,mqttdeadletters")
			.properties(keys));
		this.replicas.add(replica);
		awaitState(replica, expected);
		return replica;
	}

	private static void awaitState(RunningRecipe replica, SessionState state) {
		eventually().untilAsserted(() -> assertThat(replica.bean(MqttSession.class).state()).isEqualTo(state));
	}

	private void publish(String payload) {
		this.device.publish("sensors/roof/temperature", 1, payload);
	}

	private static HttpAnswer get(RunningRecipe replica, String path) {
		return HttpAnswer.to(replica.port(), "GET", path, null, null);
	}

	private static HttpAnswer post(RunningRecipe replica, String path, String json) {
		return HttpAnswer.to(replica.port(), "POST", path, "application/json", json.replace('\'', '"'));
	}

	static class Readings {

		final List<Integer> handled = new CopyOnWriteArrayList<>();

		private final MqttTemplate mqtt;

		Readings(MqttTemplate mqtt) {
			this.mqtt = mqtt;
		}

		@MqttRoute(id = "temperatures", topic = FILTER)
		void handle(Integer reading) {
			this.handled.add(reading);
			this.mqtt.publishDurably("results", reading.toString());
		}

	}

}
