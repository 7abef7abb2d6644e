package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.route.key.MessageKeys.Key;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.TransactionTracker;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.core.BaseConnection;
import org.postgresql.jdbc.AutoSave;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.beans.factory.aot.AotServices;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.mock;

/**
 * Tests which actions of a handler prevent the commit of its de-duplication key on
 * PostgreSQL.
 */
@Tag("slow")
class CommitCheckTests {

	@AutoClose
	private final HikariDataSource pool = SharingApplication.pooled(DatabaseKind.POSTGRESQL.createEmpty());

	private DataSource database = this.pool;

	private void handle(Handler handler) throws Exception {
		JdbcTransactionManager manager = new JdbcTransactionManager(this.database);
		TransactionTracker.track(manager);
		try (JdbcDeduplication deduplication = new JdbcDeduplication(
				new StaticListableBeanFactory(Map.of("manager", manager)), "meters", (session) -> Duration.ofDays(1),
				(session) -> DeduplicationKeys.DIGEST, (session) -> Duration.ZERO, (connection) -> true,
				SessionClock.SYSTEM, () -> null)) {
			byte[] digest = Key.digest(new byte[1]);
			deduplication.open("default", null).transact(List.of(TestKeys.of(digest, digest)), false, (verdicts) -> {
				handler.run((ConnectionHolder) TransactionSynchronizationManager.getResource(this.database));
				return true;
			});
		}
	}

	private void catchAnError() {
		assertThatExceptionOfType(DataAccessException.class)
			.isThrownBy(() -> new JdbcTemplate(this.database).execute("create table result as select 1 / 0"));
	}

	private int keys() {
		return new JdbcTemplate(this.pool).queryForObject("select count(*) from GOBRIDGE_MESSAGE_KEY", Integer.class);
	}

	@Test
	void anErrorThatABeforeCommitCallbackCatchesPreventsTheCommit() {
		assertThatException().isThrownBy(() -> handle((transaction) -> TransactionSynchronizationManager
			.registerSynchronization(new TransactionSynchronization() {
				@Override
				public void beforeCommit(boolean readOnly) {
					catchAnError();
				}
			}))).withMessageContaining("an SQL error that the handler caught");

		assertThat(keys()).isZero();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aCaughtErrorPreventsTheCommitEvenIfThePoolHidesTheDriver(boolean hidden) throws Exception {
		if (hidden) {
			this.database = new DelegatingDataSource(this.pool) {
				@Override
				public Connection getConnection() throws SQLException {
					Connection connection = mock(Connection.class, delegatesTo(super.getConnection()));
					willThrow(new UnsupportedOperationException()).given(connection).unwrap(any());
					return connection;
				}
			};
		}

		assertThatException().isThrownBy(() -> handle((transaction) -> catchAnError()))
			.withMessageContaining("an SQL error that the handler caught");

		handle((transaction) -> {
		});
		assertThat(keys()).isOne();
	}

	@Test
	void theHandlersOwnRollbackPreventsTheCommit() {
		assertThatException().isThrownBy(() -> handle((transaction) -> {
			catchAnError();
			transaction.getConnection().rollback();
		})).withMessageContaining("an SQL error that the handler caught");
		assertThat(keys()).isZero();
	}

	@Test
	void theKeyIsStoredIfTheHandlerItselfCommits() throws Exception {
		handle((transaction) -> transaction.getConnection().commit());
		assertThat(keys()).isOne();
	}

	@Test
	void anErrorThatIsConfinedToASavepointAllowsTheCommit() throws Exception {
		handle((transaction) -> {
			Savepoint savepoint = transaction.createSavepoint();
			catchAnError();
			transaction.getConnection().rollback(savepoint);
		});

		assertThat(keys()).isOne();
	}

	@Test
	void anErrorThatTheDriversAutosaveConfinesAllowsTheCommit() throws Exception {
		handle((transaction) -> {
			transaction.getConnection().unwrap(PGConnection.class).setAutosave(AutoSave.ALWAYS);
			catchAnError();
		});

		assertThat(keys()).isOne();
	}

	@Test
	void aTimeoutAfterTheLastStatementPreventsTheCommit() {
		assertThatException().isThrownBy(() -> handle((transaction) -> transaction.setTimeoutInMillis(-1)))
			.withCauseInstanceOf(TransactionTimedOutException.class);

		assertThat(keys()).isZero();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aConnectionThatHasEndedIsAnOutage(boolean noticed) {
		assertThatException().isThrownBy(() -> handle((transaction) -> {
			int backend = transaction.getConnection().unwrap(PGConnection.class).getBackendPID();
			try (Connection other = this.pool.getConnection(); Statement statement = other.createStatement()) {
				statement.execute("select pg_terminate_backend(" + backend + ", 20000)");
			}
			if (noticed) {
				catchAnError();
			}
		})).matches(DatabaseFailures::isUnavailable);

		assertThat(keys()).isZero();
	}

	@Test
	void aNativeImageCanAskTheDriver() {
		RuntimeHints hints = new RuntimeHints();
		AotServices.factories()
			.load(RuntimeHintsRegistrar.class)
			.forEach((registrar) -> registrar.registerHints(hints, getClass().getClassLoader()));

		assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(BaseConnection.class, "getTransactionState"))
			.accepts(hints);
	}

	private interface Handler {

		void run(ConnectionHolder transaction) throws SQLException;

	}

}
