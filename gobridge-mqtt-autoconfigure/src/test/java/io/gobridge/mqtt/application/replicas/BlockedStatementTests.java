package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.WriteBlock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests that an SQL statement that times out also ends in the database server, where it
 * would otherwise keep occupying a connection.
 */
@ParameterizedClass
@ValueSource(strings = { "postgresql", "pgbouncer", "mariadb" })
@Tag("slow")
@Timeout(120)
class BlockedStatementTests {

	private static final String WRITE = "UPDATE counter SET n = n + 1";

	private static final Deque<AutoCloseable> SERVERS = new ArrayDeque<>();

	private static DataSource direct;

	/**
	 * The JDBC URL. Its socket timeout is short, since each test waits for that timeout.
	 */
	private static String url;

	@Parameter
	String server;

	@AutoClose
	private final HikariDataSource pool = new HikariDataSource();

	@BeforeParameterizedClassInvocation
	static void start(String server, @TempDir Path folder) throws IOException {
		if (server.equals("mariadb")) {
			assumeTrue(MariaDb.isInstalled(), "MariaDB is not installed");
			MariaDb mariaDb = MariaDb.startWith();
			SERVERS.push(mariaDb);
			direct = mariaDb.dataSource();
			url = mariaDb.url() + "&socketTimeout=3000";
		}
		else {
			assumeTrue(PostgreSql.isInstalled() && PgBouncer.isInstalled(), "PostgreSQL or PgBouncer is not installed");
			PostgreSql postgreSql = PostgreSql.start();
			SERVERS.push(postgreSql);
			PgBouncer bouncer = new PgBouncer(Metering.port(postgreSql), folder);
			SERVERS.push(bouncer);
			direct = postgreSql.dataSource();
			url = Metering.url(server.equals("pgbouncer") ? bouncer.port : Metering.port(postgreSql))
					+ "?user=app&prepareThreshold=0&socketTimeout=3";
		}
		new JdbcTemplate(direct).batchUpdate("CREATE TABLE counter (n INT)", "INSERT INTO counter VALUES (0)");
	}

	@AfterParameterizedClassInvocation
	static void stop() throws Exception {
		while (!SERVERS.isEmpty()) {
			SERVERS.pop().close();
		}
	}

	@BeforeEach
	void configurePool() {
		this.pool.setJdbcUrl(url);
	}

	@Test
	void aBlockedStatementOfAReplicaEndsInTheServerToo() {
		forEachBlock((block) -> {
			assertThatExceptionOfType(SQLException.class).isThrownBy(
					() -> StatementRunner.once(new DriverManagerDataSource(url), (runner) -> runner.update(WRITE)));
			await().until(block::busyConnections, List::isEmpty);
		});
	}

	@Test
	void aBlockedTransactionOfAStoreEndsInTheServerTooAndLeavesThePoolUsable() {
		this.pool.setMaximumPoolSize(1);
		JdbcStore store = new JdbcStore(this.pool, Runnable::run);
		forEachBlock((block) -> {
			assertThatExceptionOfType(StoreException.class).isThrownBy(() -> store.call((sql) -> sql.update(WRITE)))
				.extracting(StoreException::getKind)
				.isEqualTo(StoreException.Kind.UNAVAILABLE);
			assertThat(new JdbcTemplate(this.pool).queryForObject("SELECT 1", Integer.class)).isOne();
			await().until(block::busyConnections, List::isEmpty);
		});
	}

	@Test
	void aStatementOnASilentConnectionFailsWhileItsCancelIsStillUnanswered() throws SQLException {
		int port = URI.create(url.substring("jdbc:".length())).getPort();
		try (TcpTap link = TcpTap.unrecorded(port);
				StatementRunner runner = new StatementRunner(
						new DriverManagerDataSource(
								url.replace(":" + port, ":" + link.port()) + "&cancelSignalTimeout=0&connectTimeout=0"),
						StatementRunner.TIMEOUT, SharedConnections.Use.RENEWAL)) {
			runner.update(WRITE);
			link.stall();
			assertThatExceptionOfType(SQLException.class).isThrownBy(() -> runner.update(WRITE))
				.withRootCauseInstanceOf(SocketTimeoutException.class);
			link.resume();
			assertThat(runner.update(WRITE)).isOne();
		}
	}

	@Test
	@EnabledIfMosquitto
	void aHandlerIsNotCalledAgainWhileItsTimedOutStatementStillRuns(@TempDir Path directory) {
		AtomicInteger borrowed = new AtomicInteger();
		DataSource counted = new AbstractDriverBasedDataSource() {

			@Override
			protected Connection getConnectionFromDriver(Properties properties) throws SQLException {
				borrowed.incrementAndGet();
				return BlockedStatementTests.this.pool.getConnection();
			}

		};
		Counter counter = new Counter(new JdbcTemplate(counted), new AtomicInteger(), new AtomicInteger());
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient device = TestClient.connect(broker.port())) {
			TestApplication.runner()
				.withBean(DataSource.class, () -> counted)
				.withBean(Counter.class, () -> counter)
				.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.preset=resilient",
						"gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.store.path=" + directory)
				.run((context) -> {
					SessionAwait.awaitActive(context.getBean(MqttSession.class));
					try (WriteBlock block = WriteBlock.byLock(direct, WRITE)) {
						borrowed.set(0);
						device.publish("counts", 1, "one");
						// The route borrows a connection whenever it checks whether the
						// timed-out statement still runs. A premature retry would borrow
						// one too.
						EventSize.await("further uses of the pool").until(() -> borrowed.get() >= 4);
						assertThat(counter.calls()).hasValue(1);
						await().until(() -> block.busyConnections().size() == 1);
					}
					EventSize.await("the retry").until(() -> counter.successes().get() == 1);
				});
		}
	}

	private void forEachBlock(Consumer<WriteBlock> test) {
		try (WriteBlock block = WriteBlock.byLock(direct, WRITE)) {
			test.accept(block);
		}
		if (!this.server.equals("mariadb")) {
			try (WriteBlock block = WriteBlock.byAbsentStandby(direct)) {
				test.accept(block);
			}
		}
	}

	record Counter(JdbcTemplate jdbc, AtomicInteger calls, AtomicInteger successes) {

		@MqttRoute(topic = "counts")
		void count(String message) {
			this.calls.incrementAndGet();
			this.jdbc.update(WRITE);
			this.successes.incrementAndGet();
		}

	}

}
