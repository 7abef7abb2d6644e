package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.JdbcSchemaMigrator;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.core.StatementCallback;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that no work waits for a silent PostgreSQL to answer a cancel request. */
@EnabledIfPostgreSql
@Tag("slow")
class UnansweredCancelTests {

	@AutoClose
	private final PostgreSql server = PostgreSql.shared();

	private final PGSimpleDataSource database = (PGSimpleDataSource) this.server.dataSource();

	@AutoClose
	private final TcpTap link = TcpTap.unrecorded(this.database.getPortNumbers()[0]);

	@AutoClose("shutdownNow")
	private final ExecutorService threads = Executors.newCachedThreadPool();

	UnansweredCancelTests() {
		this.database.setPortNumbers(new int[] { this.link.port() });
		this.database.setCancelSignalTimeout(120);
	}

	@Test
	void theConnectionOfAHandlerThatHangsIsAbortedWhileItsCancelIsUnanswered() throws SQLException {
		try (Connection connection = this.database.getConnection()) {
			this.link.stall();
			awaitEnd(this.threads.submit(() -> new ConnectionAbort(connection).abort(() -> {
			})));
			assertThat(connection.isClosed()).isTrue();
		}
	}

	@Test
	void aMigrationFailsWhileItsCancelIsUnanswered() throws SQLException {
		try (Connection connection = this.database.getConnection()) {
			connection.setNetworkTimeout(Runnable::run, 100);
			this.link.stall();
			Future<?> migration = this.threads.submit(() -> new JdbcSchemaMigrator("postgresql").migrate(connection));
			awaitEnd(migration);
			assertThat(migration).failsWithin(Duration.ZERO);
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aStatementOfAStoreFailsWhileTheCancelForItsQueryTimeoutIsUnanswered(boolean selfCommitting) {
		this.database.setSocketTimeout(4);
		JdbcStore store = new JdbcStore(this.database, this.threads, () -> selfCommitting);
		CompletableFuture<?> query = store.submitStatements((sql) -> {
			// Shortens the store's own query timeout.
			sql.setQueryTimeout(1);
			if (TransactionSynchronizationManager.getResource(this.database) instanceof ConnectionHolder transaction) {
				transaction.setTimeoutInSeconds(2);
			}
			return sql.execute((StatementCallback<Boolean>) (statement) -> {
				this.link.stall();
				return statement.execute("SELECT 1");
			});
		});
		awaitEnd(query);
		assertThat(query).isCompletedExceptionally();
	}

	/** Waits for work that has sent a cancel, which takes a second connection. */
	private void awaitEnd(Future<?> work) {
		await().atMost(Duration.ofSeconds(20)).until(() -> work.isDone() && this.link.connectionCount() > 1);
	}

}
