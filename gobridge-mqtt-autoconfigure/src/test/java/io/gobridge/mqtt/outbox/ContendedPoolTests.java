package io.gobridge.mqtt.outbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.datasource.DelegatingDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how often the senders of many outboxes have to wait for their pool. */
class ContendedPoolTests {

	private final List<Connection> borrowed = new ArrayList<>();

	private final Queue<Runnable> storeTasks = new ArrayDeque<>();

	private final JdbcStore store = new JdbcStore(new DelegatingDataSource(DatabaseKind.H2.create()) {

		@Override
		public Connection getConnection() throws SQLException {
			Connection connection = super.getConnection();
			ContendedPoolTests.this.borrowed.add(connection);
			return connection;
		}

	}, this.storeTasks::add);

	@Test
	void oneBorrowedConnectionServesAllSendersThatWait() throws SQLException {
		List<CompletableFuture<?>> results = new ArrayList<>();
		for (int i = 0; i < 40; i++) {
			Outbox outbox = outbox("customer-" + i);
			results.addAll(List.of(outbox.hold(), outbox.read(Set.of(), 1), outbox.remove(List.of("sent")),
					outbox.outcomes(List.of("awaited"))));
		}
		this.storeTasks.forEach(Runnable::run);
		assertThat(results).allSatisfy((result) -> assertThat(result).isCompleted());
		assertThat(this.borrowed.size()).isOne();
		assertThat(this.borrowed.get(0).isClosed()).isTrue();
	}

	@Test
	void aSenderThatNeverRestsStillReturnsItsConnection() throws SQLException {
		CompletableFuture<?> reads = read(outbox("busy"), 100);
		this.storeTasks.remove().run();
		assertThat(reads).isNotDone();
		assertThat(this.borrowed.get(0).isClosed()).isTrue();
	}

	@Test
	void aBrokenConnectionFailsOnlyOneOperationAndUndoesNoEarlierOne() {
		CompletableFuture<Boolean> earlier = outbox("first").hold();
		CompletableFuture<?> broken = this.store
			.submitJointly((sql) -> sql.queryForList("SELECT ABORT_SESSION(SESSION_ID())"));
		CompletableFuture<Boolean> rival = outbox("first").hold();
		this.storeTasks.forEach(Runnable::run);
		assertThat(earlier).isCompletedWithValue(true);
		assertThat(broken).isCompletedExceptionally();
		assertThat(rival).isCompletedWithValue(false);
	}

	@Test
	void theHoldOfARestartedSenderDoesNotOvertakeItsRelease() {
		Outbox restarted = outbox("first");
		restarted.hold();
		restarted.release();
		restarted.hold();
		this.storeTasks.forEach(Runnable::run);
		CompletableFuture<Boolean> rival = outbox("first").hold();
		this.storeTasks.forEach(Runnable::run);
		assertThat(rival).isCompletedWithValue(false);
	}

	private static CompletableFuture<?> read(Outbox outbox, int times) {
		CompletableFuture<?> first = outbox.read(Set.of(), 1);
		return (times == 1) ? first : first.thenCompose((none) -> read(outbox, times - 1));
	}

	private Outbox outbox(String name) {
		return new JdbcOutbox(this.store, name, 100, "gobridge.mqtt.", SessionClock.SYSTEM);
	}

}
