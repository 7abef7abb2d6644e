package io.gobridge.mqtt.router.failure;

import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.store.EnabledIfMariaDb;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * What counts as an outage, with the exceptions of real drivers and clients.
 */
@Tag("slow")
class OutageFailuresTests {

	private final OutageFailures failures = new OutageFailures(List.of(), false);

	@Test
	void aRefusedConnectionCountsBehindEachHttpClient() {
		String url = "http://127.0.0.1:" + Ports.free() + "/a-secret";
		assertThat(List.of(new JdkClientHttpRequestFactory(), new SimpleClientHttpRequestFactory()))
			.allSatisfy((client) -> {
				Throwable failure = catchThrowable(() -> RestClient.builder()
					.requestFactory(client)
					.build()
					.get()
					.uri(url)
					.retrieve()
					.toBodilessEntity());
				assertThat(this.failures.contains(failure)).isTrue();
				assertThat(OutageFailures.describe(failure)).contains("ResourceAccessException", "ConnectException")
					.doesNotContain("a-secret");
			});
	}

	@Test
	void otherExceptionsCountOnlyIfConfigured() {
		Exception timeout = new IllegalStateException(new SocketTimeoutException());
		assertThat(this.failures.contains(timeout)).isFalse();
		assertThat(new OutageFailures(List.of(InterruptedIOException.class), false).contains(timeout)).isTrue();
		assertThat(this.failures.contains(new UncheckedIOException(new NoRouteToHostException()))).isTrue();
	}

	@Test
	void subclassesOfSpringsExceptionsCountExceptForAMistakeOfTheApplication() {
		assertThat(this.failures.contains(new DataAccessResourceFailureException("a store of another kind") {
		})).isTrue();
		assertThat(this.failures.contains(new NestedTransactionNotSupportedException("no", new SQLException())))
			.isFalse();
	}

	@Test
	void aServerThatTakesNoWritesCountsButAnotherOptionDoesNot() {
		assertThat(List.of(new SQLException("running with the --read-only option", "HY000", 1290),
				new SQLException("read-only mode", "HY000", 1836), new SQLException("disk full", "53100"),
				new SQLException("read-only transaction", "25006")))
			.allMatch((failure) -> this.failures.contains(new IllegalStateException(failure)));
		assertThat(
				this.failures.contains(new SQLException("running with the --secure-file-priv option", "HY000", 1290)))
			.isFalse();
	}

	@Test
	void aClosedH2DatabaseCounts() {
		try (HikariDataSource pool = pool(TestDatabase.h2())) {
			inEachTransaction(pool,
					(transaction) -> assertThat(isOutage(transaction, pool, "select * from missing")).isFalse());
			assertThat(isOutage(new TransactionTemplate(new JdbcTransactionManager(pool)), pool, "shutdown immediately",
					"select 1"))
				.isTrue();
		}
	}

	@Test
	@EnabledIfPostgreSql
	void tellsAnOutageOfPostgreSqlFromAFailedStatement() {
		try (PostgreSql database = PostgreSql.start(); HikariDataSource pool = pool(database.dataSource())) {
			new JdbcTemplate(pool).execute("""
					create table item (id int primary key);
					create table fatal (id int);
					create function die() returns trigger language plpgsql as
						'begin perform pg_terminate_backend(pg_backend_pid()); return null; end';
					create constraint trigger at_commit after insert on fatal initially deferred
						for each row execute function die()""");
			inEachTransaction(pool, (transaction) -> {
				assertThat(List.of("insert into item values (1), (1)", "not sql",
						"set local statement_timeout = 1; select pg_sleep(5)",
						"do 'begin raise deadlock_detected; end'"))
					.noneMatch((sql) -> isOutage(transaction, pool, sql));
				assertThat(List.of("select pg_terminate_backend(pg_backend_pid())", "insert into fatal values (1)"))
					.allMatch((sql) -> isOutage(transaction, pool, sql));
				Throwable hidden = catchThrowable(() -> transaction.executeWithoutResult((status) -> {
					JdbcTemplate jdbc = new JdbcTemplate(pool);
					new JdbcTemplate(database.dataSource()).execute("select pg_terminate_backend("
							+ jdbc.queryForObject("select pg_backend_pid()", int.class) + ", 5000)");
					throw new IllegalStateException("replaced by the failed rollback");
				}));
				assertThat(this.failures.contains(hidden)).as("%s", hidden).isTrue();
			});
			inEachTransaction(pool, (transaction) -> {
				if (transaction.getTransactionManager() instanceof JpaTransactionManager) {
					database.stop();
					assertThat(isOutage(transaction, pool, "select 1")).isTrue();
				}
			});
			assertThat(isOutage(new TransactionTemplate(new JdbcTransactionManager(pool)), pool, "select 1"))
				.as("pool timeout")
				.isTrue();
			Throwable unpooled = catchThrowable(() -> new JdbcTemplate(database.dataSource()).execute("select 1"));
			assertThat(this.failures.contains(unpooled)).isTrue();
			assertThat(OutageFailures.describe(unpooled)).contains("CannotGetJdbcConnectionException",
					"SQL state 08001");
		}
	}

	@Test
	@EnabledIfMariaDb
	void tellsAnOutageOfMariaDbFromAStatementTimeout() {
		try (MariaDb database = MariaDb.start(); HikariDataSource pool = pool(database.dataSource())) {
			inEachTransaction(pool, (transaction) -> {
				assertThat(isOutage(transaction, pool,
						"set statement max_statement_time=0.01 for select count(*) from seq_1_to_10000000000 where seq % 7 = rand()"))
					.isFalse();
				assertThat(isOutage(transaction, pool, "kill connection_id()")).isTrue();
			});
		}
	}

	private static HikariDataSource pool(DataSource database) {
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(database);
		pool.setMaximumPoolSize(1);
		// Shorten Hikari's default timeout of 30 s.
		pool.setConnectionTimeout(1000);
		return pool;
	}

	private static void inEachTransaction(DataSource pool, Consumer<TransactionTemplate> test) {
		test.accept(new TransactionTemplate(new JdbcTransactionManager(pool)));
		LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
		jpa.setDataSource(pool);
		jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
		jpa.setPackagesToScan(OutageFailuresTests.class.getPackageName());
		jpa.afterPropertiesSet();
		try {
			test.accept(new TransactionTemplate(new JpaTransactionManager(jpa.getObject())));
		}
		finally {
			jpa.destroy();
		}
	}

	/**
	 * Runs statements of which one must fail, and returns whether that failure counts as
	 * an outage. In a JPA transaction, the statements go through Hibernate.
	 */
	private boolean isOutage(TransactionTemplate transaction, DataSource pool, String... statements) {
		Throwable failure = catchThrowable(() -> transaction.executeWithoutResult((status) -> {
			for (String sql : statements) {
				if (transaction.getTransactionManager() instanceof JpaTransactionManager jpa) {
					EntityManagerFactoryUtils.getTransactionalEntityManager(jpa.getEntityManagerFactory())
						.createNativeQuery(sql)
						.executeUpdate();
				}
				else {
					new JdbcTemplate(pool).execute(sql);
				}
			}
		}));
		assertThat(failure).isNotNull();
		return this.failures.contains(failure);
	}

}
