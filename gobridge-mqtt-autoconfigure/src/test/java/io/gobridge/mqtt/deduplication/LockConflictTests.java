package io.gobridge.mqtt.deduplication;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

import static io.gobridge.mqtt.deduplication.SharingApplication.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests handlers that read a row and then update it, at an isolation level that refuses
 * lost updates. MariaDB refuses them by default from 11.8 on.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class LockConflictTests {

	private static final String READ = "select readings from total";

	private static final String INCREMENT = "update total set readings = readings + 1";

	@AutoClose
	private static final MosquittoBroker BROKER = MosquittoBroker.run();

	@AutoClose
	private SharingApplication application;

	@TempDir
	Path folder;

	private DataSource database;

	private void start(DatabaseKind kind, boolean jpa, String... settings) {
		this.database = kind.createEmpty();
		HikariDataSource pool = SharingApplication.pooled(this.database);
		if (isMariaDb()) {
			pool.setConnectionInitSql("set innodb_snapshot_isolation = on");
		}
		else {
			pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
		}
		this.application = new SharingApplication(BROKER, pool, jpa, (context) -> {
		}, Stream.concat(Stream.of("preset=resilient", "store.path=" + this.folder), Stream.of(settings))
			.toArray(String[]::new));
		this.application.jdbc.execute("create table total (id int primary key, readings int)");
		this.application.jdbc.update("insert into total values (1, 0)");
	}

	/**
	 * Whether the server really is MariaDB. The MariaDB tests can also run on MySQL,
	 * which lacks {@code innodb_snapshot_isolation}.
	 */
	private boolean isMariaDb() {
		return "MariaDB".equals(new JdbcTemplate(this.database)
			.execute((Connection connection) -> connection.getMetaData().getDatabaseProductName()));
	}

	private void readAndUpdate(boolean jpa, Runnable between) {
		if (jpa) {
			EntityManager entities = SharedEntityManagerCreator
				.createSharedEntityManager(this.application.context.getBean(EntityManagerFactory.class));
			entities.createNativeQuery(READ).getSingleResult();
			between.run();
			entities.createNativeQuery(INCREMENT).executeUpdate();
		}
		else {
			this.application.jdbc.queryForObject(READ, Integer.class);
			between.run();
			this.application.jdbc.update(INCREMENT);
		}
	}

	private void updateElsewhere() {
		try (Connection other = this.database.getConnection(); Statement statement = other.createStatement()) {
			statement.execute(INCREMENT);
		}
		catch (SQLException ex) {
			throw new IllegalStateException(ex);
		}
	}

	@ParameterizedTest
	@CsvSource({ "MARIADB, false, 10, ''", "MARIADB, true, 10, payload.id", "MARIADB, false, 1, payload.id",
			"POSTGRESQL, true, 1, ''", "POSTGRESQL, false, 10, payload.id", "H2, false, 10, ''" })
	void fourLanesThatUpdateOneRowStoreEveryMessage(DatabaseKind kind, boolean jpa, int size, String key,
			CapturedOutput output) {
		int count = 100;
		start(kind, jpa, "routes.readings.concurrency=4", "routes.readings.transaction-size=" + size,
				"routes.readings.deduplicate-by=" + key,
				"route.retry.not-retryable=org.springframework.dao.NonTransientDataAccessException");
		this.application.script = (id, acknowledgment) -> readAndUpdate(jpa, Thread::yield);
		this.application.registry().pause("readings").join();
		range(1, count).stream()
			.map((id) -> this.application.send("d" + id % 23 + " {\"id\":" + id + "}", 1))
			.toList()
			.forEach(CompletableFuture::join);
		this.application.registry().resume("readings").join();
		MqttDeadLetters letters = this.application.context.getBean(MqttDeadLetters.class);
		await().atMost(Duration.ofMinutes(2)).until(() -> this.application.rows().size() + letters.count() >= count);
		assertThat(letters.count()).as("dead letters").isZero();
		assertThat(this.application.rows()).isEqualTo(range(1, count));
		assertThat(this.application.jdbc.queryForObject(READ, Integer.class)).isEqualTo(count);
		assertThat(output).doesNotContain("until the next start", "stored procedure");
	}

	@Test
	void aChangedRecordSuspendsSharingForAWhile(CapturedOutput output) {
		start(DatabaseKind.MARIADB, false);
		assumeTrue(isMariaDb());
		AtomicBoolean first = new AtomicBoolean(true);
		this.application.script = (id, acknowledgment) -> {
			if (id == 2 && first.getAndSet(false)) {
				readAndUpdate(false, this::updateElsewhere);
			}
		};
		this.application.deliver(3);
		this.application.awaitHandled(3);
		assertThat(this.application.rows()).isEqualTo(range(1, 3));
		assertThat(output).contains("one transaction per message for 60 s", "a shared transaction met a deadlock");
	}

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL, false, ''", "POSTGRESQL, false, payload.id", "MARIADB, false, ''",
			"MARIADB, false, payload.id", "MARIADB, true, payload.id" })
	void aConflictThatTheHandlerKeepsCatchingMakesNoDeadLetter(DatabaseKind kind, boolean jpa, String key) {
		start(kind, jpa, "routes.readings.deduplicate-by=" + key);
		// MySQL locks the row that is read, so the handler would wait for itself.
		assumeTrue(kind == DatabaseKind.POSTGRESQL || isMariaDb());
		this.application.script = (id, acknowledgment) -> {
			if (this.application.transactions().size() <= 4) {
				catchConflict(jpa);
			}
		};
		this.application.deliver(1);
		this.application.awaitHandled(1);
		assertThat(this.application.rows()).containsExactly(1);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aConflictAtTheCommitOfTheHandlersOwnTransactionIsRetried(boolean jpa) {
		start(DatabaseKind.POSTGRESQL, jpa);
		JdbcTemplate jdbc = this.application.jdbc;
		TransactionTemplate transaction = new TransactionTemplate(
				this.application.context.getBean(PlatformTransactionManager.class));
		transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		AtomicInteger reachedCommit = new AtomicInteger();
		Runnable writeSkew = () -> {
			jdbc.queryForObject(READ, Integer.class);
			jdbc.update("insert into handled values (1, 0)");
			if (reachedCommit.get() < 3) {
				transaction.executeWithoutResult((other) -> {
					this.application.rows();
					jdbc.update(INCREMENT);
				});
			}
			reachedCommit.incrementAndGet();
		};
		this.application.registry()
			.register(MqttRouteDefinition.builder("plain")
				.topic("plain")
				.handler((delivery) -> transaction.executeWithoutResult((status) -> writeSkew.run()))
				.build())
			.join();
		this.application.peer.publishAsync("plain", 1, new byte[1], (properties) -> {
		}).join();
		await().until(() -> this.application.registry().find("plain").snapshot().handled() == 1);
		assertThat(reachedCommit).hasValue(4);
		assertThat(this.application.rows()).containsExactly(1);
	}

	private void catchConflict(boolean jpa) {
		try {
			readAndUpdate(jpa, this::updateElsewhere);
		}
		catch (RuntimeException ex) {
			// The handler returns as if it had succeeded.
		}
	}

	@Test
	void theStoresRepeatAnOperationThatMeetsAChangedRecord() {
		this.database = DatabaseKind.MARIADB.createEmpty();
		assumeTrue(isMariaDb());
		JdbcTemplate jdbc = new JdbcTemplate(this.database);
		jdbc.execute("create table total (id int primary key, readings int) select 1 as id, 0 as readings");
		AtomicBoolean first = new AtomicBoolean(true);
		new JdbcStore(this.database, Runnable::run).update((template) -> {
			// Imitate the settings of a handler's connection, which a store may use after
			// the handler's commit.
			template.execute("set innodb_snapshot_isolation = on");
			template.execute("set session transaction isolation level repeatable read");
			template.execute("commit");
			template.queryForObject(READ, Integer.class);
			if (first.getAndSet(false)) {
				updateElsewhere();
			}
			template.update(INCREMENT);
		}).join();
		assertThat(jdbc.queryForObject(READ, Integer.class)).isEqualTo(2);
	}

}
