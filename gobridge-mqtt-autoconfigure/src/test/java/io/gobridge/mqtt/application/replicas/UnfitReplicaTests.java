package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.UUID;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EnabledIfMariaDb;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a replica that cannot use its database or broker is not ready, and says why.
 */
@EnabledIfMosquitto
@Tag("slow")
class UnfitReplicaTests {

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@TempDir
	Path directory;

	@Test
	@EnabledIfMariaDb
	void aBinaryLogOfStatementsIsQuotedUntilItsFormatChanges() {
		try (MariaDb server = MariaDb.startWith("--log-bin", "--server-id=1", "--binlog-format=STATEMENT");
				FleetReplica replica = replica(server.dataSource(), "jdbc.initialize-schema=always")) {
			assertUnfit(replica, "BINLOG_FORMAT = STATEMENT", "binlog_format to MIXED or ROW");
			assertThatRuntimeException().as("the other stores")
				.isThrownBy(() -> new JdbcStore(server.dataSource(), Runnable::run)
					.call((sql) -> sql.update("DELETE FROM GOBRIDGE_DEAD_LETTER")))
				.withMessageContainingAll("BINLOG_FORMAT = STATEMENT", "MIXED or ROW")
				.withMessageNotContaining("can be reached");

			new JdbcTemplate(server.dataSource()).execute("SET GLOBAL binlog_format = 'MIXED'");
			await().until(replica.awaitLeading()::isReady);
		}
	}

	@Test
	@EnabledIfPostgreSql
	void aStandbyThatCanOnlyReadReplacesNoLeader() {
		PGSimpleDataSource database = (PGSimpleDataSource) DatabaseKind.POSTGRESQL.create();
		PGSimpleDataSource readOnly = new PGSimpleDataSource();
		readOnly.setUrl(database.getUrl());
		readOnly.setUser(database.getUser());
		readOnly.setOptions("-c default_transaction_read_only=on");
		try (FleetReplica leader = replica(database).awaitLeading(); FleetReplica standby = replica(readOnly)) {
			assertUnfit(standby, "25006", "written to");
			assertThat(leader.isReady()).isTrue();
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "UPDATE ON GOBRIDGE_SESSION_LEASE", "INSERT ON GOBRIDGE_INBOX", "DELETE ON GOBRIDGE_INBOX",
			"UPDATE ON GOBRIDGE_LEDGER" })
	void aStandbyThatLacksAPrivilegeReplacesNoLeader(String privilege) {
		String url = h2();
		DataSource database = new DriverManagerDataSource(url + ";DB_CLOSE_DELAY=-1");
		TestDatabase.create(database, "h2");
		JdbcTemplate sql = new JdbcTemplate(database);
		sql.execute("CREATE USER LIMITED PASSWORD 'limited'");
		sql.queryForList("SELECT TABLE_NAME FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_SCHEMA = 'PUBLIC'", String.class)
			.forEach((table) -> sql.execute("GRANT SELECT, INSERT, UPDATE, DELETE ON " + table + " TO LIMITED"));
		sql.execute("REVOKE " + privilege + " FROM LIMITED");
		try (FleetReplica leader = replica(database).awaitLeading();
				FleetReplica standby = replica(new DriverManagerDataSource(url, "LIMITED", "limited"))) {
			assertUnfit(standby, "90096", "privileges");
			sql.execute("GRANT " + privilege + " TO LIMITED");
			await().until(standby::isReady);
			assertThat(leader.isReady()).isTrue();
		}
	}

	@Test
	void aLeaderIsNotReadyWhileItCannotOpenTheInbox() {
		DataSource database = DatabaseKind.H2.create();
		JdbcTemplate sql = new JdbcTemplate(database);
		sql.execute("ALTER TABLE GOBRIDGE_INBOX ADD CONSTRAINT FULL_DISK CHECK (START_AT < 0)");
		try (FleetReplica replica = replica(database)) {
			await().until(() -> replica.problems().contains(Degradation.Reason.INBOX_BLOCKED));
			replica.awaitUnready();
			sql.execute("ALTER TABLE GOBRIDGE_INBOX DROP CONSTRAINT FULL_DISK");
			await().until(replica.awaitLeading()::isReady);
		}
	}

	@Test
	void aPasswordThatCannotBeCopiedFromThePoolAsksForTheUrl() {
		String url = h2() + ";DB_CLOSE_DELAY=-1";
		TestDatabase.create(new DriverManagerDataSource(url, "app", "hunter2"), "h2");
		HikariDataSource pool = new HikariDataSource() {

			@Override
			public String getPassword() {
				return "hunter2";
			}

		};
		pool.setJdbcUrl(url);
		pool.setUsername("app");
		TestApplication.runner(MqttJdbcAutoConfiguration.class)
			.withBean(DataSource.class, () -> pool)
			.withPropertyValues("gobridge.mqtt.preset=replicated", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.client-id=fleet", "gobridge.mqtt.jdbc.initialize-schema=never")
			.run((context) -> {
				await().untilAsserted(() -> assertThat(context.getBean(MqttSession.class).snapshot().degradations())
					.anySatisfy((problem) -> assertThat(problem.text()).contains("28000", "gobridge.mqtt.jdbc.url")
						.doesNotContain("can be reached", "hunter2")));
				assertThat(context.getBean(SessionEngines.class).isUnproven()).isTrue();
			});
	}

	/**
	 * Connects with TLS to a plain port. A load balancer with no broker behind it ends
	 * the handshake in the same way.
	 */
	@Test
	void aFailedHandshakeIsNotBlamedOnTheCredentials() {
		try (FleetReplica replica = new FleetReplica(this.broker.url().replaceFirst("^\\w+", "mqtts"),
				new DatabaseLink(DatabaseKind.H2.create()), this.directory, new ArrayList<>())) {
			assertUnfit(replica, "The TLS handshake failed", "load balancer");
			assertThat(replica.session.snapshot().degradations().get(0).text()).doesNotContain("credentials");
		}
	}

	private static String h2() {
		return "jdbc:h2:mem:" + UUID.randomUUID();
	}

	private FleetReplica replica(DataSource database, String... keys) {
		return new FleetReplica(this.broker.url(), new DatabaseLink(database), this.directory, new ArrayList<>(), keys);
	}

	private static void assertUnfit(FleetReplica replica, String reason, String remedy) {
		replica.awaitUnready();
		await().untilAsserted(() -> assertThat(replica.session.snapshot().degradations()).singleElement()
			.satisfies((problem) -> assertThat(problem.text()).contains(reason, remedy)));
		assertThat(replica.isReady()).as("ready").isFalse();
	}

}
