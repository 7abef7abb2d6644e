package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.Releases;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;

import static io.gobridge.mqtt.application.replicas.Operator.ROUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a leader of this build answers the requests that a standby of the last
 * release forwards through the database, as it must during a rolling update.
 */
@EnabledIfMosquitto
@Timeout(180)
@Tag("slow")
@Tag("promise")
class ReleasedRequestsTests extends ResourceFixture {

	private static final String RELEASE = Releases.LAST;

	private final DataSource database = DatabaseKind.H2.createAsOf(RELEASE);

	private final JdbcTemplate sql = new JdbcTemplate(this.database);

	@Test
	void aWriteAndAReadAreAnsweredAsTheReleaseDid(@TempDir Path directory) throws IOException {
		MosquittoBroker broker = open(MosquittoBroker.run());
		Operator direct = open(new OperatedReplica(broker.url(), this.database, directory)).awaitState("default",
				SessionState.ACTIVE).operator;

		insert(true, 0, "pause/step-0");
		// Acts as the standby, which confirms a write (step 2) once the leader has
		// claimed it (step 1).
		await().until(() -> this.sql.update("UPDATE GOBRIDGE_OPERATOR_REQUEST SET STEP = 2 WHERE STEP = 1") == 1);
		assertAnswer("pause/step-3", "/id", "/topics", "/state", "/pause/persistent", "/pause/stored");

		open(TestClient.connect(broker.port())).publish("readings/1", 1, "21,5 °C");
		await("the backlog of the paused route")
			.until(() -> direct.get(ROUTE + "backlog").json().path("backlog").asInt(0) == 1);
		insert(false, 2, "export/step-2");
		assertAnswer("export/step-3", "/topic", "/qos", "/payload", "/masked");
	}

	private void insert(boolean write, int step, String request) throws IOException {
		this.sql.update(
				"INSERT INTO GOBRIDGE_OPERATOR_REQUEST (INBOX_ID, REQUEST_ID, LEASE_NUMBER, IS_WRITE, STEP, CONTENT) "
						+ "SELECT INBOX_ID, ?, LEASE_NUMBER, ?, ?, ? FROM GOBRIDGE_SESSION_LEASE",
				step, write, step, fixture(request));
	}

	/**
	 * Compares the leader's answer with the release's recorded answer. The body has
	 * timestamps and may gain fields, so only the values at the given JSON pointers must
	 * be equal.
	 */
	private void assertAnswer(String stored, String... pointers) throws IOException {
		List<String> released = lines(fixture(stored));
		List<String> answer = lines(awaitAnswer());
		assertThat(answer).hasSameSizeAs(released).startsWith(released.get(0));
		JsonNode expected = JsonMapper.shared().readTree(released.get(1));
		JsonNode body = JsonMapper.shared().readTree(answer.get(1));
		assertThat(body.propertyNames()).containsAll(expected.propertyNames());
		for (String pointer : pointers) {
			assertThat(body.at(pointer).toString()).as(pointer).isEqualTo(expected.requiredAt(pointer).toString());
		}
	}

	private byte[] awaitAnswer() {
		while (true) {
			byte[] part = await().until(() -> this.sql.queryForList(
					"SELECT CONTENT FROM GOBRIDGE_OPERATOR_REQUEST WHERE STEP > 2 AND MOD(STEP, 2) = 1", byte[].class),
					(parts) -> !parts.isEmpty())
				.get(0);
			if (part.length > 1) {
				this.sql.update("DELETE FROM GOBRIDGE_OPERATOR_REQUEST");
				return part;
			}
			// A part without content means that the leader is still working, as on a busy
			// machine. Asks for the next part.
			this.sql.update("UPDATE GOBRIDGE_OPERATOR_REQUEST SET STEP = STEP + 1, CONTENT = X''");
		}
	}

	private static List<String> lines(byte[] part) {
		return new String(part, StandardCharsets.UTF_8).lines().toList();
	}

	private byte[] fixture(String step) throws IOException {
		return new ClassPathResource("released-data/" + RELEASE + "/requests/" + step).getContentAsByteArray();
	}

}
