package io.gobridge.mqtt.replica.volume;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.FaultyStatements;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.replica.lease.ManualLeases;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the background work of volumes that share a replica's connections. */
class WriteBackTests {

	private final DataSource database = DatabaseKind.H2.create();

	private final Set<Thread> writers = ConcurrentHashMap.newKeySet();

	private final SharedConnections connections = new SharedConnections(
			new FaultyStatements(this.database).source((rows) -> this.writers.add(Thread.currentThread())));

	private final List<Lease> leases = new ArrayList<>();

	@AfterEach
	void releaseLeases() {
		this.leases.forEach(Lease::release);
	}

	@Test
	void volumesHoldNoThreadOnceTheyAreWrittenBack() throws IOException {
		List<Path> files = new ArrayList<>();
		for (int i = 0; i < 20; i++) {
			files.add(open("client-" + i).resolve("file"));
		}
		this.writers.clear();

		for (Path file : files) {
			Files.writeString(file, "content");
		}

		awaitStoredFiles(20);
		await().untilAsserted(() -> assertThat(this.writers).isNotEmpty()
			.noneMatch((thread) -> thread.getName().endsWith("write-back")));
	}

	@Test
	void theRowsOfADeletedFileGoWithoutAFurtherUseOfTheVolume() throws IOException {
		Path file = Files.writeString(open("client").resolve("file"), "content");
		awaitStoredFiles(1);

		Files.delete(file);

		awaitStoredFiles(0);
	}

	@Test
	void aVolumeWhoseLeaseIsLockedDelaysNoOtherWriteBack() throws IOException, SQLException {
		Path locked = open("locked");
		Path other = open("other");
		try (Connection rival = this.database.getConnection(); Statement lock = rival.createStatement()) {
			rival.setAutoCommit(false);
			lock.executeUpdate("UPDATE GOBRIDGE_SESSION_LEASE SET BEAT = BEAT + 1 WHERE CLIENT_ID = 'locked'");

			Files.writeString(locked.resolve("file"), "content");
			Files.writeString(other.resolve("file"), "content");

			awaitStoredFiles(1);
		}
		awaitStoredFiles(2);
	}

	@Test
	void aWriteBackTakesAlongWhatWasWrittenWhileItWaitedForAConnection() throws Exception {
		Path file = open("client").resolve("file");
		try (OutputStream journal = Files.newOutputStream(file);
				StatementRunner one = runner();
				StatementRunner other = runner()) {
			one.awaitConnection();
			other.awaitConnection();
			journal.write("first".getBytes(StandardCharsets.UTF_8));
			await().until(() -> Thread.getAllStackTraces()
				.values()
				.stream()
				.anyMatch(
						(stack) -> Arrays.toString(stack).matches(".*SharedConnections.acquire.*InboxVolume.sync.*")));

			journal.write(" second".getBytes(StandardCharsets.UTF_8));
		}

		awaitStoredFiles(1);
		assertThat(new JdbcTemplate(this.database).queryForList("SELECT CONTENT FROM GOBRIDGE_INBOX WHERE FILE_ID > 0",
				byte[].class))
			.containsExactly("first second".getBytes(StandardCharsets.UTF_8));
	}

	private StatementRunner runner() {
		return new StatementRunner(this.connections, StatementRunner.TIMEOUT, SharedConnections.Use.STATEMENT);
	}

	private Path open(String client) throws IOException {
		ReplicaIdentity identity = new ReplicaIdentity(client, "test");
		Lease lease = ManualLeases.of(this.connections, identity, ManualLeases.take(this.database, identity, 0, null),
				SessionClock.SYSTEM);
		this.leases.add(lease);
		this.connections.addSession();
		return InboxVolume.open(lease).directory();
	}

	private void awaitStoredFiles(int count) {
		await().untilAsserted(() -> assertThat(new JdbcTemplate(this.database)
			.queryForObject("SELECT COUNT(*) FROM GOBRIDGE_INBOX WHERE FILE_ID > 0", Integer.class)).isEqualTo(count));
	}

}
