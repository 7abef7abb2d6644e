package io.gobridge.mqtt.router.failure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.store.EnabledIfMariaDb;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.PostgreSql;
import io.r2dbc.pool.ConnectionPool;
import io.r2dbc.pool.ConnectionPoolConfiguration;
import io.r2dbc.spi.Connection;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.ds.PGSimpleDataSource;
import reactor.core.publisher.Mono;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.r2dbc.core.DatabaseClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Tests which errors of real databases count as an outage, such as a read-only server, a
 * changed password or an exhausted pool.
 */
@EnabledIfPostgreSql
@Timeout(120)
@Tag("slow")
class DatabaseOutageTests {

	@AutoClose
	private static PostgreSql database;

	private static JdbcTemplate admin;

	private static int port;

	private final OutageFailures failures = new OutageFailures(List.of(), false);

	@BeforeAll
	static void start() {
		database = PostgreSql.start();
		admin = new JdbcTemplate(database.dataSource());
		port = ((PGSimpleDataSource) database.dataSource()).getPortNumbers()[0];
		admin.execute("create table item (id int primary key)");
	}

	@Test
	void aReadOnlyPostgreSqlCounts() {
		admin.execute("create user reader superuser; alter user reader set default_transaction_read_only = on");
		String insert = "insert into item values (1)";
		assertThat(isOutage(() -> jdbc(url(port) + "reader").execute(insert))).isTrue();
		assertThat(isOutage(() -> execute(r2dbc("reader@127.0.0.1:" + port), insert))).isTrue();
	}

	@Test
	void aChangedPasswordCounts() throws IOException {
		admin.execute("create user device password 'new'");
		Path rules = Path.of(Objects.requireNonNull(admin.queryForObject("show hba_file", String.class)));
		Files.writeString(rules, "host all device 127.0.0.1/32 scram-sha-256\n" + Files.readString(rules));
		admin.execute("select pg_reload_conf()");
		String url = url(port) + "device&password=old";
		await().until(() -> catchThrowable(() -> jdbc(url).execute("select 1")) != null);
		assertThat(poolTimeoutIsOutage(url)).isTrue();
		assertThat(isOutage(() -> execute(r2dbc("device:old@127.0.0.1:" + port), "select 1"))).isTrue();
	}

	@Test
	void aPoolTimeoutCountsWhateverStateItHasCopied() {
		assertThat(poolTimeoutIsOutage(url(port).replace("/postgres?", "/dropped?") + "app")).isTrue();
	}

	@Test
	void r2dbcTellsARejectedRowFromALostConnection() {
		ConnectionFactory connections = r2dbc("app@127.0.0.1:" + port);
		assertThat(List.of("do 'begin raise exception ''rejected''; end'", "insert into item values (2), (2)",
				"not sql", "set statement_timeout = 1; select pg_sleep(5)"))
			.noneMatch((sql) -> isOutage(() -> execute(connections, sql)));
		assertThat(isOutage(() -> execute(connections, "select pg_terminate_backend(pg_backend_pid())"))).isTrue();
		assertThat(isOutage(() -> execute(r2dbc("app@127.0.0.1:" + Ports.free()), "select 1"))).isTrue();
		assertThat(isOutage(() -> execute(r2dbc("nobody@127.0.0.1:" + port), "select 1"))).isTrue();
	}

	@Test
	void anExhaustedR2dbcPoolCounts() {
		ConnectionPool pool = new ConnectionPool(ConnectionPoolConfiguration.builder(r2dbc("app@127.0.0.1:" + port))
			.initialSize(1)
			.maxSize(1)
			.maxAcquireTime(Duration.ofMillis(300))
			.build());
		Connection taken = Objects.requireNonNull(pool.create().retry().block());
		try {
			assertThat(isOutage(() -> execute(pool, "select 1"))).isTrue();
			assertThat(isOutage(() -> pool.create().block())).isTrue();
		}
		finally {
			Mono.from(taken.close()).block();
			pool.dispose();
		}
	}

	@Test
	void anUnknownHostCounts() {
		assertThat(List.of("jdbc:postgresql://database.invalid/meters", "jdbc:mariadb://database.invalid/meters"))
			.allMatch((url) -> isOutage(() -> new DriverManagerDataSource(url).getConnection()));
		ConnectionFactory connections = r2dbc("app@database.invalid");
		assertThat(isOutage(() -> execute(connections, "select 1"))).isTrue();
		assertThat(isOutage(() -> Mono.from(connections.create()).block())).isTrue();
	}

	@Test
	void aSocketTimeoutTurnsASilentConnectionIntoAnOutageThatEnds() {
		try (TcpTap tap = TcpTap.to(port); HikariDataSource pool = new HikariDataSource()) {
			pool.setJdbcUrl(url(tap.port()) + "app&socketTimeout=1");
			pool.setMaximumPoolSize(1);
			JdbcTemplate jdbc = new JdbcTemplate(pool);
			assertThat(isOutage(() -> jdbc.execute((Statement statement) -> {
				tap.drop(TcpTap.Direction.TO_BROKER);
				return statement.execute("select 1");
			}))).isTrue();
			tap.resume();
			assertThat(jdbc.queryForObject("select 1", Integer.class)).isOne();
		}
	}

	@Test
	@EnabledIfMariaDb
	void aReadOnlyMariaDbAndAChangedPasswordCount() {
		try (MariaDb mariaDb = MariaDb.start()) {
			JdbcTemplate root = new JdbcTemplate(mariaDb.dataSource());
			root.execute("create table item (id int)");
			root.execute("create user device@'127.0.0.1' identified by 'old'");
			root.execute("grant insert on item to device@'127.0.0.1'");
			String url = mariaDb.url().replace("user=root", "user=device&password=old");
			assertThat(isOutage(() -> jdbc(url).execute("signal sqlstate '45000'"))).isFalse();
			root.execute("set global read_only = 1");
			try {
				assertThat(isOutage(() -> jdbc(url).execute("insert into item values (1)"))).isTrue();
			}
			finally {
				root.execute("set global read_only = 0");
			}
			root.execute("alter user device@'127.0.0.1' identified by 'new'");
			assertThat(poolTimeoutIsOutage(url)).isTrue();
		}
	}

	/**
	 * Whether Hikari's timeout counts as an outage when no Spring exception wraps it, as
	 * in a query of Spring Data JPA.
	 */
	private boolean poolTimeoutIsOutage(String url) {
		try (HikariDataSource pool = new HikariDataSource()) {
			pool.setJdbcUrl(url);
			pool.setInitializationFailTimeout(-1);
			// Shorten Hikari's default timeout of 30 s.
			pool.setConnectionTimeout(500);
			return isOutage(pool::getConnection);
		}
	}

	private boolean isOutage(ThrowingCallable call) {
		Throwable failure = catchThrowable(call);
		assertThat(failure).isNotNull();
		return this.failures.contains(failure);
	}

	private static String url(int serverPort) {
		return "jdbc:postgresql://127.0.0.1:" + serverPort + "/postgres?user=";
	}

	private static JdbcTemplate jdbc(String url) {
		return new JdbcTemplate(new DriverManagerDataSource(url));
	}

	private static ConnectionFactory r2dbc(String authority) {
		return ConnectionFactories.get("r2dbc:postgresql://" + authority + "/postgres");
	}

	private static void execute(ConnectionFactory connections, String sql) {
		DatabaseClient.create(connections).sql(sql).then().block();
	}

}
