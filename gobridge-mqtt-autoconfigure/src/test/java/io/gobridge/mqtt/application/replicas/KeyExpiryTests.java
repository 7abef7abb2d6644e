package io.gobridge.mqtt.application.replicas;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that de-duplication keys expire while different replicas lead the sessions. Keys
 * must stay while an older message waits in any session's inbox, so each leader records
 * its backlog in the database.
 */
@EnabledIfMosquitto
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class KeyExpiryTests extends ResourceFixture {

	private static final String DEDUPLICATE = "routes.readings.deduplicate-by=payload";

	/** With a retention this short, expired keys are deleted every second. */
	private static final String RETENTION = "route.deduplication-retention=1s";

	private static final String SCHEMA = "jdbc.initialize-schema=always";

	private final MosquittoBroker broker = open(MosquittoBroker.run());

	private final TestClient device = open(TestClient.connect(this.broker.port()));

	@TempDir
	Path directory;

	private FleetReadings site;

	@ParameterizedTest
	@EnumSource
	void keysExpireWhileEachReplicaLeadsOneOfTwoSessions(DatabaseKind kind) {
		this.site = open(new FleetReadings(kind.create(), this.directory));
		split();
		this.device.publish("readings/1", 1, "1");
		this.site.awaitReadings(1);
		// Adds a key, since the reading's own may not be committed yet, and an empty
		// table would prove nothing.
		addKey(System.currentTimeMillis());
		await().untilAsserted(() -> assertThat(keys()).isEmpty());
	}

	@Test
	void theBacklogOfAnotherLeaderKeepsItsKeysAndIsNamed(CapturedOutput output) {
		this.site = open(new FleetReadings(DatabaseKind.POSTGRESQL.create(), this.directory));
		assertBacklogKeepsKeys(split(), output);
	}

	@Test
	void theBacklogOfASessionThatAReplicaLacksKeepsItsKeys(CapturedOutput output) {
		this.site = open(new FleetReadings(DatabaseKind.POSTGRESQL.create(), this.directory));
		FleetReplica leader = replica(DEDUPLICATE).awaitLeading();
		awaitRecord();
		this.site.replica(open(MosquittoBroker.run()).url(), DEDUPLICATE, RETENTION, "client-id=another")
			.awaitLeading();
		assertBacklogKeepsKeys(leader, output);
	}

	@Test
	void aLeaderThatRecordsNothingKeepsAllKeysAndIsNamed(CapturedOutput output) {
		this.site = open(new FleetReadings(DatabaseKind.POSTGRESQL.create(), this.directory));
		FleetReplica former = replica(DEDUPLICATE).awaitLeading();
		awaitRecord();
		former.close();
		// A replica without de-duplication does not record its
		// backlog.
		FleetReplica silent = replica().awaitLeading();
		addKey(1_000);
		withTwoSessions().awaitStandby();
		await().until(() -> output.getAll().contains("no leader of session 'default' has recorded its backlog"));
		assertThat(keys()).containsExactly(1_000L);
		silent.close();
		await().untilAsserted(() -> assertThat(keys()).isEmpty());
	}

	@Test
	void theLeaderOfAllSessionsDeletesKeysWithoutTheTableOfTheRecords(CapturedOutput output) {
		this.site = open(new FleetReadings(DatabaseKind.POSTGRESQL.create(), this.directory));
		replica(DEDUPLICATE).awaitLeading();
		this.site.sql.execute("DROP TABLE GOBRIDGE_OUTBOX_LEASE");
		await().until(() -> output.getAll().contains("Grant access to GOBRIDGE_OUTBOX_LEASE"));
		addKey(System.currentTimeMillis());
		await().untilAsserted(() -> assertThat(keys()).isEmpty());
	}

	private void assertBacklogKeepsKeys(FleetReplica leader, CapturedOutput output) {
		MqttSessionParts parts = leader.bean(SessionEngines.class).get("default").parts();
		parts.pauses().pausePersistently(parts.registry().find("readings")).join();
		long before = System.currentTimeMillis() - 1;
		this.device.publish("readings/1", 1, "1");
		await().until(() -> parts.router().backlog() == 1);
		long needed = System.currentTimeMillis() + 1;
		addKey(before);
		addKey(needed);
		await().untilAsserted(() -> assertThat(keys()).containsExactly(needed));
		// Each replica's warning shows that its cleanup has run and has spared the key.
		await().until(() -> output.getAll().contains("an older message waits in session 'default'")
				&& output.getAll().contains(", as its leader has recorded"));
		assertThat(keys()).containsExactly(needed);
		parts.pauses().resume("readings").join();
		await().untilAsserted(() -> assertThat(keys()).isEmpty());
	}

	/**
	 * Starts two replicas that each lead one of two sessions, and returns the leader of
	 * the default session.
	 */
	private FleetReplica split() {
		FleetReplica first = withTwoSessions().awaitLeading();
		SessionEngine moved = first.bean(SessionEngines.class).get("added");
		SessionAwait.awaitActive(moved.session());
		SessionEngine.await(moved.stop());
		SessionAwait.awaitActive(withTwoSessions().bean(SessionEngines.class).session("added"));
		moved.start();
		return first;
	}

	private FleetReplica withTwoSessions() {
		return replica(DEDUPLICATE, "sessions.added.preset=replicated", "sessions.added.url=" + this.broker.url(),
				"sessions.added.store.path=" + this.directory, "sessions.added.subscriptions[0].filter=unused");
	}

	private FleetReplica replica(String... keys) {
		return this.site.replica(this.broker.url(),
				Stream.concat(Stream.of(RETENTION, SCHEMA), Stream.of(keys)).toArray(String[]::new));
	}

	private void awaitRecord() {
		await().until(() -> !this.site.sql.queryForList("SELECT * FROM GOBRIDGE_OUTBOX_LEASE").isEmpty());
	}

	private void addKey(long expiresAt) {
		byte[] digest = ByteBuffer.allocate(32).putLong(expiresAt).array();
		this.site.sql.update("INSERT INTO GOBRIDGE_MESSAGE_KEY VALUES (?, ?, 0, ?)", digest, digest, expiresAt);
	}

	private List<Long> keys() {
		return this.site.sql.queryForList("SELECT EXPIRES_AT FROM GOBRIDGE_MESSAGE_KEY", Long.class);
	}

}
