package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

import javax.sql.DataSource;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.store.StoreException.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/**
 * Tests the stores where databases and their drivers differ.
 */
@Timeout(120)
@Tag("slow")
class DatabaseBehaviorTests {

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void leaseIsTakenOverFromAHolderSuspendedDuringRenewal(DatabaseKind kind) {
		DataSource database = kind.create();
		JdbcStore store = new JdbcStore(database, new SimpleAsyncTaskExecutor());
		AtomicLong time = new AtomicLong();
		JdbcLease first = new JdbcLease("outbox", time::get);
		JdbcLease second = new JdbcLease("outbox", time::get);
		assertThat(store.submit(first::hold).join()).isTrue();
		assertThat(store.submit(second::hold).join()).isFalse();
		CompletableFuture<Boolean> locked = new CompletableFuture<>();
		CompletableFuture<Boolean> resumed = new CompletableFuture<>();
		CompletableFuture<Boolean> renewal = store.submit((template) -> {
			locked.complete(first.hold(template));
			return resumed.join();
		});
		try {
			assertThat(locked).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(true);
			time.addAndGet(JdbcLease.DURATION.toNanos());
			assertThat(store.submit(second::hold)).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(true);
		}
		finally {
			resumed.complete(true);
		}
		assertThatExceptionOfType(CompletionException.class).isThrownBy(renewal::join)
			.withCauseInstanceOf(StoreException.class);
	}

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL, SHOW idle_in_transaction_session_timeout", "MARIADB, SELECT @@wait_timeout" })
	void pooledConnectionKeepsItsIdleTimeout(DatabaseKind kind, String query) throws SQLException {
		try (Connection connection = kind.create().getConnection()) {
			DataSource pool = new SingleConnectionDataSource(connection, true);
			JdbcTemplate application = new JdbcTemplate(pool);
			String before = application.queryForObject(query, String.class);
			JdbcStore store = new JdbcStore(pool, Runnable::run);
			JdbcLease lease = new JdbcLease("outbox", () -> 0);
			store.call((template) -> lease.hold(template) && lease.hold(template));
			assertThat(application.queryForObject(query, String.class)).as("after a commit").isEqualTo(before);
			assertThatIllegalStateException().isThrownBy(() -> store.call((template) -> {
				lease.hold(template);
				throw new IllegalStateException();
			}));
			assertThat(application.queryForObject(query, String.class)).as("after a rollback").isEqualTo(before);
		}
	}

	@ParameterizedTest
	@EnumSource
	void valueTooLongForItsColumnIsNotTakenForAnOutage(DatabaseKind kind) {
		JdbcStore store = new JdbcStore(kind.create(), Runnable::run);
		JdbcLease lease = new JdbcLease("x".repeat(201), () -> 0);
		assertThat(catchThrowableOfType(StoreException.class, () -> store.call(lease::hold)).getKind())
			.isEqualTo(Kind.TOO_LARGE);
	}

	@ParameterizedTest
	@EnumSource
	void deadLetterIdOutsideAsciiIsNotFound(DatabaseKind kind) {
		DeadLetterStore store = new JdbcDeadLetterStore(new JdbcStore(kind.create(), Runnable::run), () -> 0, "", true);
		assertThat(store.find("ä")).isEmpty();
		assertThat(store.delete("ä")).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "HY000, 3819, Check constraint is violated, refused the data",
			"S1009, 0, Connection is read-only, readOnly = true" })
	void refusalOfMySqlIsNotTakenForAnOutage(String state, int code, String message, String explanation) {
		UncategorizedSQLException failure = new UncategorizedSQLException("", null,
				new SQLException(message, state, code));
		assertThat(new JdbcFailures(DatabaseKind.H2.createEmpty()).of(failure)).hasMessageContaining(explanation);
	}

}
