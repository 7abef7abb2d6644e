package io.gobridge.mqtt.store;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.deadletter.TestDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.aop.AfterReturningAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that a dead-letter store recovers although its user may not update rows. */
@Tag("slow")
@Timeout(120)
class MissingPrivilegeTests {

	private static final String FIRST_OF_A_WRITE = "SELECT COUNT(*) FROM GOBRIDGE_DEAD_LETTER WHERE ID = ?";

	private final DeadLetter letter = TestDeadLetters.of("default", "readings", "readings/1", 10);

	@ParameterizedTest
	@EnumSource
	@EnabledIfMosquitto
	void aSessionRecoversWhenTheAnswerToTheCommitOfADeadLetterIsLost(DatabaseKind kind, @TempDir Path directory) {
		DataSource database = kind.create();
		AtomicInteger commits = new AtomicInteger();
		DataSource lossy = new DelegatingDataSource(restricted(kind, database)) {

			@Override
			public Connection getConnection() throws SQLException {
				AtomicBoolean writes = new AtomicBoolean();
				ProxyFactory proxy = new ProxyFactory(super.getConnection());
				proxy.addAdvice((AfterReturningAdvice) (result, method, arguments, target) -> {
					if (method.getName().equals("prepareStatement")
							&& arguments[0].toString().equals(FIRST_OF_A_WRITE)) {
						writes.set(true);
					}
					if (method.getName().equals("commit") && writes.get() && commits.incrementAndGet() == 1) {
						throw new SQLException("The answer is lost", "08006");
					}
				});
				return (Connection) proxy.getProxy();
			}

		};
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient device = TestClient.connect(broker.port())) {
			TestApplication.runner(MqttJdbcAutoConfiguration.class)
				.withBean(DataSource.class, () -> lossy)
				.withBean(Handler.class)
				.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.preset=resilient",
						"gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.store.path=" + directory,
						"gobridge.mqtt.dead-letter.store=jdbc", "gobridge.mqtt.jdbc.initialize-schema=never")
				.run((context) -> {
					MqttSession session = context.getBean(MqttSession.class);
					SessionAwait.awaitActive(session);
					device.publish("counts", 1, "no number");
					await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> assertThat(commits).hasValue(2));
					await().untilAsserted(() -> assertThat(session.snapshot().degradations()).isEmpty());
				});
		}
		assertThat(new JdbcTemplate(database).queryForList("SELECT ID FROM GOBRIDGE_DEAD_LETTER")).hasSize(1);
	}

	/**
	 * A commit waits for a semi-synchronous standby only if it has a binary log entry.
	 */
	@Test
	@EnabledIfMariaDb
	void aRepeatedWriteWithoutUpdateReachesTheBinaryLog() {
		try (MariaDb server = MariaDb.startWith("--log-bin")) {
			TestDatabase.create(server.dataSource(), MariaDb.platform());
			JdbcTemplate root = new JdbcTemplate(server.dataSource());
			JdbcDeadLetterStore letters = store(restricted(DatabaseKind.MARIADB, server.dataSource()));
			letters.write(this.letter).join();
			List<Map<String, Object>> sizes = root.queryForList("SHOW BINARY LOGS");
			letters.write(this.letter).join();
			assertThat(root.queryForList("SHOW BINARY LOGS")).isNotEqualTo(sizes);
			assertThat(letters.list(null, 10)).containsExactly(this.letter.metadata());
		}
	}

	@ParameterizedTest
	@EnumSource
	void theProbeOfTheStoreSucceedsExactlyIfTheUserMayInsert(DatabaseKind kind) {
		DataSource database = kind.create();
		assertThat(store(user(kind, database, "SELECT, INSERT")).probe()).isCompleted();
		assertThat(store(user(kind, database, "SELECT, DELETE")).probe()).isCompletedExceptionally();
		assertThat(store(database).count()).isZero();
	}

	private static JdbcDeadLetterStore store(DataSource database) {
		return new JdbcDeadLetterStore(new JdbcStore(database, Runnable::run), System::nanoTime, "", true);
	}

	private static DataSource restricted(DatabaseKind kind, DataSource database) {
		return user(kind, database, (kind == DatabaseKind.MARIADB) ? "SELECT, INSERT, DELETE" : "SELECT, INSERT");
	}

	/** Creates a user with the given privileges on the dead letters. */
	private static DataSource user(DatabaseKind kind, DataSource database, String privileges) {
		JdbcTemplate owner = new JdbcTemplate(database);
		String name = "user" + UUID.randomUUID().toString().substring(0, 8);
		String account = name + ((kind == DatabaseKind.MARIADB) ? "@'127.0.0.1'" : "");
		owner.execute("CREATE USER " + account + ((kind == DatabaseKind.H2) ? " PASSWORD ''" : ""));
		owner.execute("GRANT " + privileges + " ON GOBRIDGE_DEAD_LETTER TO " + account);
		for (String table : List.of("RETRY", "OUTBOX_LEASE", "SCHEMA_VERSION")) {
			owner.execute("GRANT ALL ON GOBRIDGE_" + table + " TO " + account);
		}
		if (database instanceof PGSimpleDataSource postgreSql) {
			owner.execute("GRANT USAGE ON SCHEMA " + postgreSql.getCurrentSchema() + " TO " + account);
			return new DriverManagerDataSource(postgreSql.getUrl(), name, "");
		}
		return new DriverManagerDataSource(((DriverManagerDataSource) database).getUrl().split("[?;]")[0], name, "");
	}

	static class Handler {

		@MqttRoute(id = "counts", topic = "counts")
		void count(int number) {
		}

	}

}
