package io.gobridge.mqtt.application.standby;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.support.JdbcTransactionManager;

import static io.gobridge.mqtt.application.standby.StoreContender.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests instances that wait for a locked store directory, but keep some of their records
 * in a database.
 */
@Timeout(180)
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
class StandbyDatabaseTests {

	private static MosquittoBroker broker;

	private static PostgreSql database;

	private final String id = UUID.randomUUID().toString();

	@TempDir
	Path store;

	@BeforeAll
	static void startServers() {
		broker = MosquittoBroker.run();
		database = PostgreSql.start();
		TestDatabase.create(database.dataSource(), "postgresql");
	}

	@AfterAll
	static void stopServers() {
		database.close();
		broker.close();
	}

	@Test
	void jdbcOutboxStoresAtOnceAndTheActiveInstanceSends() {
		String[] settings = { "ledger.store=jdbc", "publish.outbox.store=jdbc" };
		try (TestClient peer = TestClient.connect(broker.port());
				StoreContender active = start(settings).awaitState(SessionState.ACTIVE);
				StoreContender standby = start(settings).awaitState(SessionState.STANDBY)) {
			peer.subscribe(this.id, 1);
			standby.engine().template().publishDurably(this.id, "1").stored().join();
			await().until(() -> peer.count() == 1);
			assertThat(standby.bean(MqttDeadLetters.class).count()).isZero();
			assertThat(active.engine().session().state()).isEqualTo(SessionState.ACTIVE);
		}
	}

	@Test
	void inboxReceivesAfterATakeoverWithTheDatabaseDown() {
		try (DirectoryHolder holder = DirectoryHolder.of(this.store);
				TestClient peer = TestClient.connect(broker.port());
				StoreContender standby = start("publish.outbox.store=jdbc").route(this.id, true)) {
			standby.awaitState(SessionState.STANDBY);
			database.stop();
			try {
				holder.kill();
				await().until(() -> standby.health().getDetails().get("subscriptionsActive").equals(1L));
				peer.publish(this.id, 1, "1");
				await().until(() -> standby.handled.contains("1"));
			}
			finally {
				database.startAgain();
			}
		}
	}

	@Test
	void jdbcLedgerThatIsDownDelaysOnlyTheConnection() {
		try (DirectoryHolder holder = DirectoryHolder.of(this.store);
				StoreContender standby = start("ledger.store=jdbc").awaitState(SessionState.STANDBY)) {
			database.stop();
			try {
				holder.kill();
				standby.awaitState(SessionState.CONNECTING);
				await().until(() -> standby.engine().session().snapshot().lastError() != null);
				assertThat(DirectoryHolder.canLock(this.store)).isFalse();
			}
			finally {
				database.startAgain();
			}
			standby.awaitState(SessionState.ACTIVE);
		}
	}

	@Test
	void exclusiveSessionDoesNotWaitForTheDirectory() {
		try (DirectoryHolder holder = DirectoryHolder.of(this.store);
				StoreContender leader = start("session.mode=exclusive")) {
			leader.awaitState(SessionState.ACTIVE);
			holder.kill();
			assertThat(DirectoryHolder.canLock(this.store)).isTrue();
		}
	}

	private StoreContender start(String... settings) {
		List<String> all = new ArrayList<>(List.of("preset=resilient", "url=" + broker.url(), "client-id=" + this.id,
				"store.path=" + this.store, "dead-letter.store=jdbc"));
		all.addAll(List.of(settings));
		return new StoreContender(all.stream().map("gobridge.mqtt."::concat).toList(), Database.class);
	}

	@ImportAutoConfiguration(MqttJdbcAutoConfiguration.class)
	static class Database {

		@Bean
		DataSource dataSource() {
			return database.dataSource();
		}

		@Bean
		JdbcTransactionManager transactionManager(DataSource dataSource) {
			return new JdbcTransactionManager(dataSource);
		}

	}

}
