package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests what the leading replica writes again after its database has lost commits, as in
 * a failover.
 */
@EnabledIfMosquitto
@Tag("slow")
class RecoveryTests {

	private final DataSource database = DatabaseKind.H2.create();

	private final JdbcTemplate sql = new JdbcTemplate(this.database);

	private final List<String> handled = new CopyOnWriteArrayList<>();

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@TempDir
	Path directory;

	private FleetReplica leader() {
		return new FleetReplica(this.broker.url(), new DatabaseLink(this.database), this.directory, this.handled)
			.awaitLeading();
	}

	private List<String> ledger() {
		return this.sql.queryForList("SELECT FILTER FROM GOBRIDGE_LEDGER_FILTER ORDER BY FILTER", String.class);
	}

	private void loseRenewals() {
		this.sql.update("UPDATE GOBRIDGE_SESSION_LEASE SET BEAT = -1");
	}

	@Test
	void theLedgerGetsALostFilterAndALostPauseAgain() {
		try (FleetReplica leader = leader()) {
			MqttSessionParts parts = leader.engine().parts();
			parts.pauses().pausePersistently(parts.registry().find("readings")).join();
			List<String> recorded = ledger();
			this.sql.update("DELETE FROM GOBRIDGE_LEDGER_FILTER WHERE FILTER <> 'readings/+'");
			assertThat(ledger()).hasSizeLessThan(recorded.size() - 1);
			loseRenewals();
			await().untilAsserted(() -> assertThat(ledger()).isEqualTo(recorded));
		}
	}

	@Test
	void aStopGivesARecoveryItsDrainTimeout() throws Exception {
		FleetReplica leader = leader();
		MqttSessionParts parts = leader.engine().parts();
		parts.pauses().pauseTemporarily(parts.registry().find("readings"), false);
		this.sql.execute("CREATE TABLE REPLICATED AS SELECT * FROM GOBRIDGE_INBOX");
		try (TestClient device = TestClient.connect(this.broker.port())) {
			device.publish("readings/1", 1, "acknowledged");
		}
		await().until(() -> parts.router().backlog() == 1);
		leader.link.cut(true);
		await().until(() -> leader.problems().contains(Degradation.Reason.LEASE_LAPSED));
		this.sql.execute("DELETE FROM GOBRIDGE_INBOX; INSERT INTO GOBRIDGE_INBOX SELECT * FROM REPLICATED");
		this.sql.execute("ALTER TABLE GOBRIDGE_INBOX ADD CONSTRAINT FULL_DISK CHECK (FILE_ID < 2 * 4294967296)");
		leader.link.cut(false);
		await()
			.until(() -> this.sql.queryForObject("SELECT LEASE_NUMBER FROM GOBRIDGE_SESSION_LEASE", Long.class) == 2);

		CompletableFuture<Void> stop = CompletableFuture.runAsync(leader::close);
		// The stop must still be waiting after 4 s, which is longer than it would wait
		// for only the inbox's last write.
		await().during(Duration.ofSeconds(4)).until(() -> !stop.isDone());
		this.sql.execute("ALTER TABLE GOBRIDGE_INBOX DROP CONSTRAINT FULL_DISK");
		stop.get();

		assertThat(parts.losses().count(Loss.FAILOVER)).isZero();
		try (FleetReplica next = leader()) {
			await().until(() -> next.readings.calls.get() > 0 && this.handled.contains("acknowledged"));
		}
	}

	@Test
	void aLostResumeIsStoredAgain() {
		try (FleetReplica leader = leader()) {
			MqttSessionParts parts = leader.engine().parts();
			List<String> running = ledger();
			parts.pauses().pausePersistently(parts.registry().find("readings")).join();
			this.sql.execute("CREATE TABLE PAUSED AS SELECT * FROM GOBRIDGE_LEDGER_FILTER");
			parts.pauses().resume("readings").join();
			this.sql.update("MERGE INTO GOBRIDGE_LEDGER_FILTER SELECT * FROM PAUSED");
			assertThat(ledger()).hasSizeGreaterThan(running.size());
			loseRenewals();
			await().untilAsserted(() -> assertThat(ledger()).isEqualTo(running));
		}
	}

}
