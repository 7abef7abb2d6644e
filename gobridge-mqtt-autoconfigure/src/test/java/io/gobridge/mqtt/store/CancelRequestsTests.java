package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.transaction.BlockedStatementException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

@Timeout(120)
class CancelRequestsTests {

	private final List<Thread> threads = new CopyOnWriteArrayList<>();

	private final List<String> sent = new CopyOnWriteArrayList<>();

	@Test
	void requestsAtTheBoundAreDroppedUntilOneIsAnswered() throws InterruptedException {
		CancelRequests requests = new CancelRequests(1, (thread) -> {
			this.threads.add(thread);
			thread.start();
			return true;
		});
		CompletableFuture<Void> answer = new CompletableFuture<>();
		requests.offer(answer::join);
		requests.offer(() -> this.sent.add("at the bound"));
		answer.complete(null);
		this.threads.get(0).join();
		requests.offer(() -> this.sent.add("afterwards"));
		this.threads.get(1).join();
		assertThat(this.sent).containsExactly("afterwards");
	}

	@Test
	void aRequestWhoseThreadStartsLateIsDroppedAndFreesItsPlace() throws InterruptedException {
		CancelRequests requests = new CancelRequests(1, this::postpone);
		requests.offer(() -> this.sent.add("late"));
		this.threads.get(0).start();
		this.threads.get(0).join();
		requests.offer(() -> this.sent.add("next"));
		assertThat(this.sent).isEmpty();
		assertThat(this.threads).hasSize(2);
	}

	/** With a bound of 0 the request has no place, and with 1 its thread never starts. */
	@ParameterizedTest
	@ValueSource(ints = { 0, 1 })
	@EnabledIfPostgreSql
	void aLateCommitIsDistrustedAndItsConnectionAbortedWithoutACancel(int bound) throws SQLException {
		try (PostgreSql database = PostgreSql.shared();
				Connection connection = database.dataSource().getConnection();
				Statement statement = connection.createStatement()) {
			connection.setNetworkTimeout(Runnable::run, 20);
			try (StatementDeadline deadline = new StatementDeadline(connection, database.dataSource(),
					new CancelRequests(bound, this::postpone))) {
				// Only the deadline is to pass, so that the statement succeeds.
				connection.setNetworkTimeout(Runnable::run, 0);
				await().untilAsserted(() -> {
					deadline.start(statement, true);
					statement.execute("SELECT pg_sleep(0.1)");
					assertThatExceptionOfType(BlockedStatementException.class)
						.isThrownBy(() -> deadline.confirmCommit(statement));
				});
			}
			assertThat(connection.isClosed()).isTrue();
		}
	}

	private boolean postpone(Thread thread) {
		this.threads.add(thread);
		return false;
	}

}
