package io.gobridge.mqtt.outbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.store.BrokerName;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.StoreRule;
import io.gobridge.mqtt.store.Tenants;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests publishers that hold all connections of the pool before the outbox's broker has
 * been read.
 */
@Tag("slow")
class OutboxBrokerTests {

	private static final int CONNECTIONS = 3;

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	private static final String OWN = "tcp://own";

	private static final String OTHER = "tcp://other";

	@AutoClose("shutdownNow")
	private final ExecutorService threads = Executors.newCachedThreadPool();

	@AutoClose
	private final HikariDataSource pool = new HikariDataSource();

	private DataSource source = this.pool;

	@ParameterizedTest
	@EnumSource
	void theyStoreInTheOutboxOfTheirBroker(DatabaseKind kind) {
		DataSource database = ownedBy(OWN, kind);
		connect(database);
		assertThat(publishOnAllConnections(false)).allSatisfy((stored) -> assertThat(stored).succeedsWithin(PATIENCE));
		assertThat(messagesIn(database)).isEqualTo(CONNECTIONS);
	}

	@Test
	void theyAreRefusedTheOutboxOfAnotherBroker() {
		DataSource database = ownedBy(OTHER, DatabaseKind.H2);
		connect(database);
		assertRefused("belongs to the broker " + OTHER);
		assertThat(messagesIn(database)).isZero();
	}

	@Test
	void aSchemaThatOnlyAConnectionOutsideThePoolReachesAdmitsNobody() throws SQLException {
		DataSource database = ownedBy(OTHER, DatabaseKind.POSTGRESQL);
		connect(ownedBy(OWN, DatabaseKind.POSTGRESQL));
		String schema = Tenants.schemaOf(database);
		this.source = new DelegatingDataSource(this.pool) {

			@Override
			public Connection getConnection() throws SQLException {
				return Tenants.use(super.getConnection(), schema);
			}

		};
		assertRefused("got no connection");
		assertThat(messagesIn(database)).isZero();
	}

	private static DataSource ownedBy(String broker, DatabaseKind kind) {
		DataSource database = kind.create();
		new JdbcTemplate(database).update("INSERT INTO GOBRIDGE_OUTBOX_BROKER (OUTBOX, ADDRESSES) VALUES (?, ?)",
				"commands", broker);
		return database;
	}

	private static OutboxRecord message() {
		return new OutboxRecord(UUID.randomUUID().toString(), Instant.now(), new OutboundPublish("commands",
				new byte[0], 1, false, false, null, null, null, null, UserProperties.empty()));
	}

	private static Integer messagesIn(DataSource database) {
		return new JdbcTemplate(database).queryForObject("SELECT COUNT(*) FROM GOBRIDGE_OUTBOX", Integer.class);
	}

	private void connect(DataSource database) {
		this.pool.setDataSource(database);
		this.pool.setMaximumPoolSize(CONNECTIONS);
	}

	private void assertRefused(String reason) {
		assertThat(publishOnAllConnections(true)).allSatisfy(
				(stored) -> assertThat(stored).failsWithin(PATIENCE).withThrowableThat().withMessageContaining(reason));
	}

	private List<CompletableFuture<Void>> publishOnAllConnections(boolean homeKnown) {
		JdbcStore store = new JdbcStore(this.source, this.threads);
		if (homeKnown) {
			store.home().ask().join();
		}
		JdbcOutbox outbox = new JdbcOutbox(store, "commands", 9, "", SessionClock.SYSTEM);
		outbox.sendsTo(new OutboxBroker("commands",
				new StoreRule("default", "", false, new BrokerName(OWN, null), StoreRule.Declaration.NONE, true)));
		TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(this.source));
		Phaser all = new Phaser(CONNECTIONS);
		return Stream.generate(() -> CompletableFuture.supplyAsync(() -> transaction.execute((status) -> {
			all.arriveAndAwaitAdvance();
			CompletableFuture<Void> stored = outbox.store(message());
			all.arriveAndAwaitAdvance();
			return stored;
		}), this.threads).thenCompose((stored) -> stored)).limit(CONNECTIONS).toList();
	}

}
