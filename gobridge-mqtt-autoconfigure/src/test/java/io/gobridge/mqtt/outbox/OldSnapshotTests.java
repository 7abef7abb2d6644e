package io.gobridge.mqtt.outbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.deadletter.JdbcRetryStore;
import io.gobridge.mqtt.deadletter.RetryPoll;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.MeteredDatabase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests polling the outbox and the retry store while a long transaction makes PostgreSQL
 * keep deleted rows, which makes each poll slow. Each page that the server reads advances
 * the test's clock.
 */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class OldSnapshotTests {

	private static final int DELETED = 30_000;

	private static final Duration PAGE = Duration.ofMillis(2);

	private final SteppedClock waited = new SteppedClock();

	private final SessionClock clock = new SessionClock() {

		@Override
		public long nanoTime() {
			return OldSnapshotTests.this.waited.nanoTime() + busyNanos();
		}

		@Override
		public Instant now() {
			return OldSnapshotTests.this.waited.now();
		}

	};

	private final List<String> sent = new ArrayList<>();

	private MeteredDatabase database;

	private Connection report;

	private JdbcOutbox outbox;

	@AfterEach
	void close() throws SQLException {
		if (this.report != null) {
			this.report.close();
			this.database.close();
		}
	}

	@Test
	void anIdleOutboxTakesAtMostATenthOfABackendAndNamesTheCause(CapturedOutput output) throws SQLException {
		openOutbox();
		store(DELETED + 1, "last");
		pollUntilSent("last");
		assertThat(busyShare(this::poll)).isLessThanOrEqualTo(0.1);
		assertThat(output.getAll()).containsOnlyOnce("A poll of GOBRIDGE_OUTBOX takes").contains("pg_stat_activity");
	}

	@Test
	void anEmptyRetryStoreTakesAtMostATenthOfABackend(CapturedOutput output) throws SQLException {
		keepDeleted("GOBRIDGE_RETRY", "n, 'app', 't', 0, 0, 0, REPEAT('x', 400)::bytea");
		RetryStore retries = new JdbcRetryStore(this.database.store,
				new RetryPoll(() -> this.database.store, this.clock::nanoTime), "app");
		assertThat(busyShare(() -> {
			this.waited.advance(Duration.ofSeconds(10));
			retries.take(Instant.EPOCH, Instant.EPOCH, Instant.EPOCH, 1).join();
		})).isLessThanOrEqualTo(0.1);
		assertThat(output).contains("A poll of GOBRIDGE_RETRY takes");
	}

	/**
	 * Even an empty outbox must be read again, because the session reports the failure
	 * until a read succeeds.
	 */
	@Test
	void aFailedReadOfAnEmptyOutboxIsRepeated() {
		JdbcTemplate jdbc = new JdbcTemplate(DatabaseKind.H2.create());
		JdbcOutbox empty = new JdbcOutbox(new JdbcStore(jdbc.getDataSource(), Runnable::run), "app", 10, "",
				this.waited);
		jdbc.execute("ALTER TABLE GOBRIDGE_OUTBOX RENAME TO AWAY");
		assertThat(empty.read(Set.of(), 1)).isCompletedExceptionally();
		jdbc.execute("ALTER TABLE AWAY RENAME TO GOBRIDGE_OUTBOX");
		empty.recentSize().join();
		assertThat(empty.isWorthReading()).isTrue();
		empty.read(Set.of(), 1).join();
		assertThat(empty.isWorthReading()).isFalse();
	}

	@Test
	void theMessagesOfAnotherInstanceAreFoundByTheNextPoll() throws SQLException {
		openOutbox();
		store(DELETED + 1, "first");
		pollUntilSent("first");
		for (int next = 2; next < 6; next++) {
			poll();
			store(DELETED + next, "m" + next);
			poll();
			assertThat(this.sent).endsWith("m" + next);
		}
	}

	@Test
	void aPositionThatCommitsLateOrRepeatsIsNeitherSkippedNorOvertaken() throws SQLException {
		openOutbox();
		store(DELETED + 5, "first");
		pollUntilSent("first");
		poll();
		store(DELETED + 1, "late");
		store(DELETED + 6, "behind");
		pollUntilSent("behind");
		poll();
		store(7, "repeated");
		pollUntilSent("repeated");
		assertThat(this.sent).containsExactly("first", "late", "behind", "repeated");
	}

	@Test
	void anOutboxThatAnotherInstanceEmptiesDoesNotSeemFull() throws SQLException {
		openOutbox();
		for (int number = 0; number < 12; number++) {
			assertThat(this.outbox.store(new OutboxRecord("own", Instant.EPOCH, OutboxContractTests.message("t"))))
				.isCompleted();
			this.database.sql.update("DELETE FROM GOBRIDGE_OUTBOX WHERE MESSAGE = 'own'");
			poll();
		}
	}

	private void keepDeleted(String table, String values) throws SQLException {
		this.database = new MeteredDatabase(DatabaseKind.POSTGRESQL, table);
		this.report = this.database.source.getConnection();
		this.report.setAutoCommit(false);
		this.report.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
		this.report.createStatement().execute("SELECT 1");
		this.database.sql.update("INSERT INTO " + table + " SELECT " + values + " FROM generate_series(1, ?) n",
				DELETED);
		this.database.sql.update("DELETE FROM " + table);
		this.database.sql.execute("VACUUM ANALYZE " + table);
	}

	private void openOutbox() throws SQLException {
		keepDeleted("GOBRIDGE_OUTBOX", "n, 'app', n, 't', 0, 0, NULL, REPEAT('x', 200)::bytea");
		this.outbox = new JdbcOutbox(this.database.store, "app", 10, "", this.clock);
		poll();
		poll();
	}

	private void store(long position, String id) {
		this.database.sql.update("INSERT INTO GOBRIDGE_OUTBOX VALUES (?, 'app', ?, 't', 0, 0, NULL, ?)", position, id,
				OutboxCodec.encode(new OutboxRecord(id, Instant.EPOCH, OutboxContractTests.message("t"))));
	}

	/**
	 * Polls the outbox as a session does every second, and records the messages found as
	 * sent.
	 */
	private void poll() {
		this.waited.advance(DurableOutbox.LOOK_INTERVAL);
		this.outbox.recentSize().join();
		if (this.outbox.isWorthReading()) {
			List<String> keys = this.outbox.read(Set.of(), 10).join().stream().map(Outbox.Entry::key).toList();
			this.sent.addAll(keys);
			this.outbox.remove(keys).join();
		}
	}

	private void pollUntilSent(String id) {
		for (int polls = 0; polls < 200 && !this.sent.contains(id); polls++) {
			poll();
		}
		assertThat(this.sent).contains(id);
	}

	private double busyShare(Runnable poll) {
		long start = this.clock.nanoTime();
		long busy = busyNanos();
		for (int polls = 0; polls < 200; polls++) {
			poll.run();
		}
		return (double) (busyNanos() - busy) / (this.clock.nanoTime() - start);
	}

	private long busyNanos() {
		return this.database.pagesRead() * PAGE.toNanos();
	}

}
