package io.gobridge.mqtt.store;

import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

import javax.sql.DataSource;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcRetryStore;
import io.gobridge.mqtt.deadletter.TestDeadLetters;
import io.gobridge.mqtt.deduplication.JdbcDeduplication;
import io.gobridge.mqtt.deduplication.TestKeys;
import io.gobridge.mqtt.engine.inventory.JdbcRecordStore;
import io.gobridge.mqtt.ledger.JdbcSubscriptionLedger;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.outbox.OutboxRecord;
import io.gobridge.mqtt.replica.volume.StoredInbox;
import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.transaction.TransactionTracker;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * PostgreSQL reports success for a commit whose wait for the synchronous standby is
 * cancelled. No store may rely on that commit, or on a row that it has left.
 */
@EnabledIfPostgreSql
@Tag("slow")
@Tag("promise")
@Timeout(120)
class CancelledCommitTests {

	@AutoClose
	private static PostgreSql server;

	private final DataSource database = server.dataSource();

	private final JdbcStore store = new JdbcStore(this.database, Runnable::run);

	private final JdbcTransactionManager manager = new JdbcTransactionManager(this.database);

	private final DeadLetter letter = TestDeadLetters.of("default", "readings", "readings/1", 10);

	@BeforeAll
	static void start() {
		server = PostgreSql.start();
		new JdbcTemplate(server.dataSource()).batchUpdate("CREATE USER inserter",
				"ALTER DEFAULT PRIVILEGES GRANT SELECT, INSERT ON TABLES TO inserter");
		new ResourceDatabasePopulator(new ClassPathResource(
				"io/gobridge/mqtt/store/jdbc/deduplication/postgresql/R__gobridge_deduplication_001.sql"))
			.execute(server.dataSource());
		TestDatabase.create(server.dataSource(), "postgresql");
	}

	@ParameterizedTest
	@ValueSource(strings = { "app", "inserter" })
	void aDeadLetterCountsAsWrittenOnlyOnceTheStandbyHasIt(String user) throws Exception {
		((PGSimpleDataSource) this.database).setUser(user);
		JdbcDeadLetterStore letters = new JdbcDeadLetterStore(this.store, System::nanoTime, "", true);
		long before = letters.count();
		assertFailsAndRetryWaits(() -> letters.write(this.letter).join());
		assertThat(letters.count()).isEqualTo(before + 1);
	}

	@Test
	void aStoredRetryCountsAsWrittenOnlyOnceTheStandbyHasIt() throws Exception {
		JdbcRetryStore retries = new JdbcRetryStore(this.store, "meters");
		assertFailsAndRetryWaits(() -> retries.add(this.letter, Instant.now()).join());
	}

	@Test
	void aHistoryOfTheLedgerCountsAsWrittenOnlyOnceTheStandbyHasIt() throws Exception {
		JdbcSubscriptionLedger ledger = new JdbcSubscriptionLedger(this.store);
		assertFailsAndRetryWaits(
				() -> ledger.remember(LedgerIdentity.of(ReleasedData.BROKER, "meters"), List.of()).join());
	}

	@ParameterizedTest
	@CsvSource({ "false,false,app", "false,true,app", "true,true,app", "false,true,inserter", "true,true,inserter" })
	void aMessageCountsAsADuplicateOnlyOnceTheStandbyHasItsKey(boolean shared, boolean tracked, String user)
			throws Exception {
		((PGSimpleDataSource) this.database).setUser(user);
		if (tracked) {
			TransactionTracker.track(this.manager);
		}
		try (JdbcDeduplication deduplication = new JdbcDeduplication(
				new StaticListableBeanFactory(Map.of("manager", this.manager)), "meters",
				(session) -> Duration.ofDays(1), (session) -> DeduplicationKeys.DIGEST, (session) -> Duration.ZERO,
				(connection) -> true, SessionClock.SYSTEM, () -> null)) {
			MessageKeys keys = deduplication.open("default", null);
			List<MessageKeys.Key> key = List.of(TestKeys.of(
					MessageKeys.Key.digest((shared + " " + tracked + user).getBytes(StandardCharsets.UTF_8)),
					MessageKeys.Key.digest()));
			assertThat(assertFailsAndRetryWaits(
					() -> shared ? keys.transactShared(key, List::copyOf) : keys.transact(key, false, List::copyOf)))
				.isEqualTo(List.of(MessageKeys.Verdict.DUPLICATE));
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aDurablePublishFailsAndAnImportThatFindsItsRowWaitsForTheStandby(boolean inTransaction) throws Exception {
		TransactionTracker.track(this.manager);
		JdbcRecordStore records = new JdbcRecordStore(this.database, this.database, this.database, "jdbc",
				SessionClock.SYSTEM);
		String name = "outbox-" + inTransaction;
		Outbox outbox = records.outbox(name);
		OutboxRecord message = new OutboxRecord(name, Instant.now(), new OutboundPublish("valves/1", new byte[0], 1,
				false, false, null, null, null, null, UserProperties.empty()));
		assertFailsAndRetryWaits(
				() -> (inTransaction ? new TransactionTemplate(this.manager).execute((status) -> outbox.store(message))
						: outbox.store(message))
					.join(),
				() -> records.outboxIds(name));
	}

	@Test
	void aStatementThatCommitsByItselfFailsWhenItsCommitIsCancelled() throws Exception {
		JdbcLease lease = new JdbcLease("outbox", System::nanoTime);
		this.store.call(lease::hold);
		JdbcStore selfCommitting = new JdbcStore(this.database, Runnable::run, () -> true);
		assertFailsAndRetryWaits(
				() -> selfCommitting.submitStatements((sql) -> JdbcLease.renew(sql, List.of(lease))).join());
	}

	@Test
	void anInboxCountsAFrameAsStoredOnlyOnceTheStandbyHasIt() throws Exception {
		StoredInbox.Tenure tenure = new StoredInbox(this.database, "meters").takeOver();
		Path file = Files.writeString(tenure.directory().resolve("file"), "first");
		tenure.writeBack();
		try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
			channel.write(StandardCharsets.UTF_8.encode("second"), channel.size());
		}
		Future<?> stored;
		try (WriteBlock block = WriteBlock.byAbsentStandby(this.database)) {
			stored = inBackground(Executors.callable(tenure::writeBack));
			// Cancel three commits, to cover the retries that find the row which the
			// first attempt has committed locally.
			for (int attempt = 0; attempt < 3; attempt++) {
				cancelCommit(block, stored);
			}
			awaitCommit(block, stored);
		}
		stored.get();
		assertThat(tenure.isOver()).isFalse();
		assertThat(Files.readString(file)).isEqualTo("firstsecond");
	}

	private Object assertFailsAndRetryWaits(Callable<?> write) throws Exception {
		return assertFailsAndRetryWaits(write, write);
	}

	private Object assertFailsAndRetryWaits(Callable<?> write, Callable<?> retry) throws Exception {
		Future<?> second;
		try (WriteBlock block = WriteBlock.byAbsentStandby(server.dataSource())) {
			Future<?> first = inBackground(write);
			cancelCommit(block, first);
			assertThatExceptionOfType(ExecutionException.class).isThrownBy(first::get);
			second = inBackground(retry);
			awaitCommit(block, second);
		}
		return second.get();
	}

	private static void cancelCommit(WriteBlock block, Future<?> write) {
		long connection = awaitCommit(block, write);
		block.cancel(connection);
		await().until(() -> !block.waitingCommits().contains(connection));
	}

	private static long awaitCommit(WriteBlock block, Future<?> write) {
		return await().atMost(Duration.ofMinutes(1))
			.failFast("The write has not waited for the standby", write::isDone)
			.until(block::waitingCommits, (waiting) -> !waiting.isEmpty())
			.get(0);
	}

	private static Future<?> inBackground(Callable<?> work) {
		FutureTask<?> task = new FutureTask<>(work);
		new Thread(task, "write").start();
		return task;
	}

}
