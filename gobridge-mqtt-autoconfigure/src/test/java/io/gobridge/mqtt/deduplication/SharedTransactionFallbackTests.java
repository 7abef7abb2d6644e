package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.router.inbox.SkipResult;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.MariaDb;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.AutoSave;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

import static io.gobridge.mqtt.deduplication.SharingApplication.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/**
 * Tests that a route falls back to one transaction per message when sharing a transaction
 * between messages goes wrong.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class SharedTransactionFallbackTests {

	private static final String WARNING = "route 'readings' uses one transaction per message";

	@AutoClose
	private static final MosquittoBroker BROKER = MosquittoBroker.run();

	@AutoClose
	private SharingApplication application;

	@TempDir
	Path folder;

	private void start(DataSource database, String... settings) {
		this.application = new SharingApplication(BROKER, database, false, (context) -> {
		}, settings);
	}

	private void createTotals() {
		this.application.jdbc.execute("create table total (id int primary key, readings int)");
		range(0, 9).forEach((id) -> this.application.jdbc.update("insert into total values (?, 0)", id));
	}

	private void count(int total) {
		this.application.jdbc.update("update total set readings = readings + 1 where id = ?", total);
	}

	private void deliver(int first, int last) {
		this.application.deliver(range(first, last).stream().map((id) -> "a {\"id\":" + id + "}").toList());
		this.application.awaitHandled(last);
	}

	/**
	 * Makes the handler roll back once at the given message and then continue, as if it
	 * had caught a deadlock exception.
	 */
	private void loseTransactionOnceIn(int message) {
		AtomicBoolean first = new AtomicBoolean(true);
		this.application.script = (id, acknowledgment) -> {
			if (id == message && first.getAndSet(false)) {
				this.application.jdbc.execute("rollback");
				this.application.jdbc.update("insert into handled values (?, 0)", id);
			}
		};
	}

	@ParameterizedTest
	@ValueSource(strings = { "unsupported", "refused", "ignored" })
	void aDriverThatCannotReleaseSavepointsSharesNothing(String release, CapturedOutput output) {
		start(withRelease(DatabaseKind.MARIADB.createEmpty(), (call) -> switch (release) {
			case "unsupported" -> throw new SQLFeatureNotSupportedException("not supported", "0A000");
			case "refused" -> throw new SQLException("not supported");
			default -> null;
		}));

		deliver(1, 20);

		assertThat(this.application.rows()).isEqualTo(range(1, 20));
		assertThat(this.application.transactions()).allMatch((ids) -> ids.size() == 1);
		assertThat(output).containsOnlyOnce(WARNING + " until the next start").contains("release savepoints");
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void anUnknownDriverThatReleasesSavepointsShares(DatabaseKind kind, CapturedOutput output) {
		start(withRelease(kind.createEmpty(), MethodInvocation::proceed));

		deliver(1, 20);

		assertThat(this.application.rows()).isEqualTo(range(1, 20));
		assertThat(this.application.transactions()).containsExactly(range(1, 10), range(11, 20));
		assertThat(output).doesNotContain(WARNING);
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "payload.id" })
	void aDriverThatWrapsEachStatementInASavepointShares(String key, CapturedOutput output) throws SQLException {
		DataSource database = DatabaseKind.POSTGRESQL.createEmpty();
		database.unwrap(PGSimpleDataSource.class).setAutosave(AutoSave.ALWAYS);
		database.unwrap(PGSimpleDataSource.class).setCleanupSavepoints(true);
		start(database, "routes.readings.deduplicate-by=" + key, "route.transaction-idle-timeout=1m");
		Set<String> timeouts = ConcurrentHashMap.newKeySet();
		this.application.script = (id, acknowledgment) -> timeouts
			.add(this.application.jdbc.queryForObject("show idle_in_transaction_session_timeout", String.class));

		deliver(1, 20);

		assertThat(this.application.transactions()).containsExactly(range(1, 10), range(11, 20));
		assertThat(timeouts).containsExactly("1min");
		assertThat(output).doesNotContain(WARNING);

		loseTransactionOnceIn(23);
		deliver(21, 25);

		assertThat(this.application.rows()).isEqualTo(range(1, 25));
		assertThat(output).as("the guard still works").containsOnlyOnce(WARNING + " until the next start");
	}

	private static DataSource withRelease(DataSource database, MethodInterceptor release) {
		MethodInterceptor driver = (call) -> call.getMethod().getName().equals("getDriverName") ? "another driver"
				: call.proceed();
		MethodInterceptor connection = (call) -> switch (call.getMethod().getName()) {
			case "releaseSavepoint" -> release.invoke(call);
			case "getMetaData" -> proxy(DatabaseMetaData.class, call.proceed(), driver);
			default -> call.proceed();
		};
		return proxy(DataSource.class, database, (call) -> call.getMethod().getName().equals("getConnection")
				? proxy(Connection.class, call.proceed(), connection) : call.proceed());
	}

	private static <T> T proxy(Class<T> type, Object target, MethodInterceptor interceptor) {
		ProxyFactory factory = new ProxyFactory(type, interceptor);
		factory.setTarget(target);
		return type.cast(factory.getProxy());
	}

	@ParameterizedTest
	@CsvSource({ "H2, ''", "H2, payload.id", "POSTGRESQL, payload.id", "MARIADB, ''" })
	void aTransactionThatEndsDuringACallEndsSharingForGood(DatabaseKind kind, String key, CapturedOutput output) {
		start(kind.createEmpty(), "routes.readings.deduplicate-by=" + key);
		loseTransactionOnceIn(6);

		deliver(1, 12);
		this.application.clock.advance(Duration.ofDays(1));
		deliver(13, 15);

		assertThat(this.application.rows()).isEqualTo(range(1, 15));
		assertThat(this.application.transactions()).hasSize(1 + 15);
		assertThat(output).containsOnlyOnce(WARNING + " until the next start");
	}

	@Test
	void aCallThatIsRepeatedAfterACaughtErrorPublishesOnce(CapturedOutput output) {
		this.application = new SharingApplication(BROKER, DatabaseKind.POSTGRESQL.createEmpty(), true, (context) -> {
		});
		TransactionTemplate inner = new TransactionTemplate(
				this.application.context.getBean(PlatformTransactionManager.class));
		MqttTemplate mqtt = this.application.context.getBean(MqttTemplate.class);
		this.application.registry()
			.register(
					MqttRouteDefinition.builder("devices").topic("devices").transactionSize(10).handler((delivery) -> {
						int id = Integer.parseInt(new String(delivery.payload(), StandardCharsets.UTF_8));
						this.application.jdbc.update("insert into handled values (?, 0)", id);
						mqtt.publishDurably("stored", String.valueOf(id), PublishOptions.builder().qos(1).build());
						try {
							inner.executeWithoutResult((status) -> {
								throw new DuplicateKeyException("of the test");
							});
						}
						catch (DuplicateKeyException ex) {
							mqtt.publishDurably("stored", String.valueOf(-id), PublishOptions.builder().qos(1).build());
						}
					}).build())
			.join();

		range(1, 3)
			.forEach((id) -> mqtt.publish("devices", String.valueOf(id), PublishOptions.builder().qos(1).build()));

		await().until(() -> this.application.registry().find("devices").snapshot().handled() == 3);
		assertThat(this.application.rows()).containsExactly(1, 2, 3);
		await().untilAsserted(() -> assertThat(this.application.replies()).containsExactly(1, -1, 2, -2, 3, -3));
		assertThat(output).containsOnlyOnce("route 'devices' uses one transaction per message");
	}

	@Test
	void deadlocksBetweenLanesEndSharingForAWhile(CapturedOutput output) {
		start(DatabaseKind.POSTGRESQL.createEmpty(), "routes.readings.concurrency=4", "preset=resilient",
				"store.path=" + this.folder);
		createTotals();
		AtomicInteger deadlocks = new AtomicInteger();
		this.application.script = (id, acknowledgment) -> {
			try {
				count(id % 10);
			}
			catch (DataAccessException ex) {
				deadlocks.incrementAndGet();
				throw ex;
			}
		};
		this.application.registry().pause("readings").join();
		range(1, 400).stream()
			.map((id) -> this.application.send("d" + id % 23 + " {\"id\":" + id + "}", 1))
			.toList()
			.forEach(CompletableFuture::join);

		this.application.registry().resume("readings").join();

		await().until(() -> this.application.route().snapshot().handled() == 400 || deadlocks.get() > 8);
		assertThat(deadlocks).as("only among the transactions that were open at the first").hasValueBetween(1, 8);
		assertThat(this.application.rows()).isEqualTo(range(1, 400));
		assertThat(output).containsOnlyOnce(WARNING + " for 60 s").contains("deadlock");

		this.application.clock.advance(Duration.ofMinutes(1));
		deliver(401, 404);
		assertThat(this.application.transactions()).last().matches((ids) -> ids.size() > 1);
	}

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL, false", "POSTGRESQL, true", "MARIADB, false" })
	void aHandlerThatWaitsForTheLockOfAnEarlierMessageIsFreed(DatabaseKind kind, boolean inbox, CapturedOutput output) {
		start(kind.createEmpty(), "route.stuck-after=1s", "inbox.enabled=" + inbox, "store.path=" + this.folder);
		createTotals();
		TransactionTemplate separate = new TransactionTemplate(
				this.application.context.getBean(PlatformTransactionManager.class));
		separate.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		this.application.script = (id, acknowledgment) -> {
			separate.executeWithoutResult((status) -> count(0));
			count(0);
		};

		deliver(1, 12);

		assertThat(this.application.rows()).isEqualTo(range(1, 12));
		assertThat(this.application.transactions()).startsWith(range(1, 2), List.of(1), List.of(2)).hasSize(1 + 12);
		assertThat(output).containsOnlyOnce(WARNING + " for 60 s")
			.contains("REQUIRES_NEW")
			.doesNotContain("socketTimeout");
	}

	@Test
	void sharingResumesAfterACallHasWaitedForAnOperatorsLock(CapturedOutput output) throws SQLException {
		DataSource database = DatabaseKind.POSTGRESQL.createEmpty();
		start(database, "route.stuck-after=1s");
		createTotals();
		this.application.script = (id, acknowledgment) -> count((id == 2) ? 0 : 1);
		try (Connection operator = database.getConnection()) {
			operator.setAutoCommit(false);
			operator.createStatement().execute("update total set readings = -1 where id = 0");
			this.application.deliver(5);
			await().until(() -> output.toString().contains(WARNING));
		}
		this.application.awaitHandled(5);
		this.application.clock.advance(Duration.ofMinutes(1));
		deliver(6, 10);
		assertThat(this.application.rows()).isEqualTo(range(1, 10));
		assertThat(this.application.transactions()).last().matches((ids) -> ids.size() > 1);
	}

	@Test
	void aStuckFirstMessageKeepsItsTransaction(CapturedOutput output) {
		start(DatabaseKind.POSTGRESQL.createEmpty(), "route.stuck-after=100ms");
		this.application.script = (id, acknowledgment) -> await()
			.until(() -> this.application.healthProblems().toString().contains("readings/slow"));

		this.application.deliver(List.of("slow {\"id\":1}", "a {"));

		this.application.awaitHandled(1);
		assertThat(this.application.transactions()).containsExactly(List.of(1));
		assertThat(output).contains("REQUIRES_NEW").doesNotContain(WARNING);
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void skippingAMessageThatWaitsForARowLockFreesTheOthers(DatabaseKind kind, CapturedOutput output) throws Exception {
		assumeFalse(MariaDb.isMySql(), "MySQL ends the wait only at innodb_lock_wait_timeout, after 50 s");
		DataSource database = kind.createEmpty();
		start(database, "routes.readings.deduplicate-by=payload.id", "routes.readings.transaction-size=20",
				"inbox.enabled=true", "store.path=" + this.folder);
		createTotals();
		// With a unique index, repeating messages 1 to 5 would block on their uncommitted
		// rows in the hanging transaction.
		this.application.jdbc.execute("create unique index stored_id on handled (id)");
		this.application.script = (id, acknowledgment) -> count((id == 6) ? 0 : 1);
		try (Connection other = database.getConnection()) {
			other.setAutoCommit(false);
			other.createStatement().execute("update total set readings = -1 where id = 0");
			this.application.deliver(20);
			String waiting = (kind == DatabaseKind.POSTGRESQL)
					? "select count(*) from pg_stat_activity where wait_event_type = 'Lock' and query like 'update total%'"
					: "select count(*) from information_schema.processlist where info like 'update total%id = 0'";
			await().until(() -> this.application.jdbc.queryForObject(waiting, Integer.class) == 1);

			// Skips message 6. Its sequence number is 7, because deliver() sends an extra
			// message first.
			assertThat(this.application.router().skip("readings", 7).join()).isInstanceOf(SkipResult.Skipped.class);

			this.application.awaitHandled(19);
			assertThat(this.application.rows()).hasSize(19).doesNotContain(6);
			assertThat(output).doesNotContain(WARNING);
		}
	}

}
