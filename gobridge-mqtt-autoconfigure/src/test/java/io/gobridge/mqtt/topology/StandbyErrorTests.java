package io.gobridge.mqtt.topology;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.TestCertificates;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.SessionState;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that each replica can tell a user why a provided session is not connected. */
@Tag("slow")
@EnabledIfMosquitto
class StandbyErrorTests extends SiteFixture {

	private final List<RunningTopology> replicas = new ArrayList<>();

	private void startReplicas(int count, String protocol) {
		for (int i = 0; i < count; i++) {
			this.replicas
				.add(subscribed(start(with("replicated"), "session.protocol=" + protocol, "reconnect.max-delay=2s")));
		}
	}

	private void awaitSnapshots(String name, Consumer<List<SessionSnapshot>> check) {
		await().atMost(Duration.ofSeconds(80))
			.pollInterval(Duration.ofMillis(250))
			.untilAsserted(() -> check
				.accept(this.replicas.stream().map((replica) -> manager(replica).session(name).snapshot()).toList()));
	}

	private void awaitError(String name, String cause) {
		awaitSnapshots(name, (all) -> assertThat(all).allSatisfy((snapshot) -> {
			assertThat(snapshot.lastError()).contains(cause);
			assertThat(snapshot.degradations()).extracting(Degradation::text)
				.noneMatch((text) -> text.contains("lead"));
		}));
	}

	private void awaitNoError(String name) {
		awaitSnapshots(name, (all) -> assertThat(all).anyMatch((snapshot) -> snapshot.state() == SessionState.ACTIVE)
			.allMatch((snapshot) -> snapshot.lastError() == null));
	}

	@ParameterizedTest
	@ValueSource(strings = { "5", "3.1.1" })
	void everyReplicaNamesAWrongCertificateLoginOrAddress(String protocol) {
		try (MosquittoBroker mosquitto = MosquittoBroker.builder()
			.user("north", "old")
			.tlsListener(TestCertificates.in(this.directory).issue("broker", "localhost"))
			.start()) {
			site("certificate", "mqtts://localhost:" + mosquitto.tlsPort());
			site("login", mosquitto.url(), "username", "north", "password", "new");
			site("address", "mqtt://127.0.0.1:" + Ports.free());
			site("single", "mqtts://localhost:" + mosquitto.tlsPort(), "publish.own-connection", false);
			startReplicas(3, protocol);
			awaitError("certificate", "trusted authority");
			awaitError("login", "refused the login");
			awaitError("address", "Nothing accepts connections");
			awaitError("single", "trusted authority");
			mosquitto.changePassword("north", "new");
			mosquitto.restart();
			awaitNoError("login");
		}
	}

	/** With this setting of Mosquitto, a standby must not try a connection of its own. */
	@ParameterizedTest
	@ValueSource(strings = { "5", "3.1.1" })
	void aStandbyWithoutAConnectionShowsItsLeadersErrorUntilThatConnects(String protocol) {
		try (MosquittoBroker mosquitto = MosquittoBroker.builder()
			.persistent()
			.user("north", "secret")
			.listenerConfig("use_username_as_clientid true")
			.start()) {
			site("north", mosquitto.url(), "username", "north", "password", "secret");
			startReplicas(2, protocol);
			awaitNoError("north");
			mosquitto.changePassword("north", "other");
			mosquitto.restart();
			awaitError("north", "refused the login");
			for (RunningTopology replica : this.replicas) {
				MqttSessionParts parts = replica.bean(SessionEngines.class).get("north").parts();
				assertThat(parts.session().fullSnapshot().lastError())
					.isEqualTo("The broker refused the login: 0x87 Not authorized");
			}
			mosquitto.changePassword("north", "secret");
			mosquitto.restart();
			awaitNoError("north");
		}
	}

	@Test
	void aLeaderAnswersTheStoredRequestOfFormat2WithTheCustomersSentenceFirst() throws IOException {
		site("north", this.broker.url());
		RunningTopology leader = subscribed(start(with("replicated")), "north");
		JdbcTemplate sql = new JdbcTemplate(leader.bean(DataSource.class));
		sql.execute("drop table GOBRIDGE_LEDGER_FILTER");
		site("north", this.broker.url(), "username", "changed");
		leader.refresh().join();
		await().until(() -> !manager(leader).session("north").snapshot().errors().isEmpty());

		sql.update(
				"INSERT INTO GOBRIDGE_OPERATOR_REQUEST (INBOX_ID, REQUEST_ID, LEASE_NUMBER, IS_WRITE, STEP, CONTENT) "
						+ "SELECT INBOX_ID, 1, LEASE_NUMBER, FALSE, 2, ? FROM GOBRIDGE_SESSION_LEASE",
				fixture("request.json"));
		await().untilAsserted(() -> assertThat(
				sql.queryForList("SELECT CONTENT FROM GOBRIDGE_OPERATOR_REQUEST WHERE STEP = 3", byte[].class))
			.singleElement(InstanceOfAssertFactories.BYTE_ARRAY)
			.startsWith(fixture("answer.bin")));
	}

	private static byte[] fixture(String name) throws IOException {
		return new ClassPathResource("released-data/request-2/" + name).getContentAsByteArray();
	}

	@Test
	void aConnectedStandbyShowsThatItsLeaderHasFoundAnUnknownSession() {
		try (MosquittoBroker mosquitto = MosquittoBroker.run()) {
			PlainClient.connect(mosquitto.port(), "taken", false).close();
			site("north", mosquitto.url(), "client-id", "taken");
			startReplicas(2, "5");
			awaitSnapshots("north", (all) -> {
				assertThat(all).extracting(SessionSnapshot::state)
					.containsExactlyInAnyOrder(SessionState.MIGRATION_REQUIRED, SessionState.STANDBY);
				assertThat(all.get(0).lastError()).isEqualTo(all.get(1).lastError());
			});
		}
	}

}
