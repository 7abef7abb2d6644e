package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.RedriveResult;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.dao.DataAccessException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static io.gobridge.mqtt.deduplication.SharingApplication.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests transactions that several messages share, from the broker to the handler's rows,
 * on each database and transaction manager.
 */
@ParameterizedClass(name = "{0}, jpa={1}, keys={2}")
@CsvSource({ "POSTGRESQL, false, true", "POSTGRESQL, true, false", "MARIADB, false, false", "MARIADB, false, true" })
@EnabledIfMosquitto
@Tag("slow")
class SharedTransactionTests {

	@AutoClose
	private static final MosquittoBroker BROKER = MosquittoBroker.run();

	private final AtomicBoolean first = new AtomicBoolean(true);

	@AutoClose
	private SharingApplication application;

	@Parameter(0)
	DatabaseKind kind;

	@Parameter(1)
	boolean jpa;

	@Parameter(2)
	boolean keys;

	@BeforeEach
	void start() {
		this.application = new SharingApplication(BROKER, this.kind.createEmpty(), this.jpa, (context) -> {
		}, "routes.readings.deduplicate-by=" + (this.keys ? "payload.id" : ""));
	}

	@Test
	void waitingMessagesShareTransactionsThatEndAtTheirSizeOrAfterFiftyMilliseconds() {
		List<Integer> earlierRows = new CopyOnWriteArrayList<>();
		this.application.script = (id, acknowledgment) -> earlierRows
			.add(this.application.jdbc.queryForObject("select count(*) from handled where id < ?", Integer.class, id));
		this.application.deliver(25);
		this.application.awaitHandled(25);
		assertThat(earlierRows).as("what each call sees, also of JPA").isEqualTo(range(0, 24));
		assertThat(this.application.transactions()).containsExactly(range(1, 10), range(11, 20), range(21, 25));

		this.application.script = (id, acknowledgment) -> this.application.clock.advance(Duration.ofMillis(20));
		this.application.deliver(range(26, 33).stream().map((id) -> "a {\"id\":" + id + "}").toList());
		this.application.awaitHandled(33);

		assertThat(this.application.transactions()).endsWith(range(26, 28), range(29, 31), range(32, 33));
		assertThat(this.application.rows()).isEqualTo(range(1, 33));
		await().untilAsserted(() -> assertThat(this.application.replies()).isEqualTo(range(1, 33)));
	}

	@Test
	void aFailureRepeatsTheCalledMessagesSinglyAndCostsThemNoAttempt() {
		this.application.script = (id, acknowledgment) -> {
			if (id == 3) {
				throw new SQLException("checked, so Spring alone would commit");
			}
		};

		this.application.deliver(6);

		this.application.awaitHandled(5);
		DeadLetterMetadata letter = this.application.awaitDeadLetters(1).get(0);
		assertThat(letter.attempts()).isEqualTo(2);
		assertThat(this.application.transactions()).containsExactly(range(1, 3), List.of(1), List.of(2), List.of(3),
				List.of(3), range(4, 6));
		assertThat(this.application.rows()).containsExactly(1, 2, 4, 5, 6);
		await().untilAsserted(() -> assertThat(this.application.replies()).containsExactly(1, 2, 4, 5, 6));

		this.application.script = (id, acknowledgment) -> {
		};
		assertThat(this.application.context.getBean(MqttDeadLetters.class).redrive(letter.id()).join().outcome())
			.isEqualTo(RedriveResult.Outcome.HANDLED);
		assertThat(this.application.rows()).isEqualTo(range(1, 6));
	}

	@Test
	void rollbackOnlyARejectionAndAnUnreadableMessageEachCostOnlyThatMessage() {
		this.application.script = (id, acknowledgment) -> {
			if (id == 2) {
				TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
			}
			if (id == 4) {
				acknowledgment.reject("out of range");
			}
		};

		this.application.deliver(List.of("a {\"id\":1}", "a {\"id\":2}", "a {\"id\":3}", "a {\"id\":4}", "a {\"id\":5}",
				"a {", "a {\"id\":6}"));

		this.application.awaitHandled(4);
		this.application.awaitDeadLetters(3);
		assertThat(this.application.rows()).containsExactly(1, 3, 5, 6);
	}

	@Test
	void aFailingAfterCommitCallbackRepeatsNothingAndSparesTheOthers() {
		List<Integer> notified = new CopyOnWriteArrayList<>();
		this.application.script = (id, acknowledgment) -> TransactionSynchronizationManager
			.registerSynchronization(new TransactionSynchronization() {
				@Override
				public void afterCommit() {
					notified.add(id);
					throw new IllegalStateException("the mail server is down");
				}
			});

		this.application.deliver(11);

		this.application.awaitHandled(11);
		assertThat(this.application.transactions()).containsExactly(range(1, 10), List.of(11));
		assertThat(notified).isEqualTo(range(1, 11));
		assertThat(this.application.rows()).isEqualTo(range(1, 11));
	}

	@Test
	void anErrorThatTheLastHandlerCatchesUndoesNoEarlierMessage() {
		catchAnErrorInTheLastOf(4);
	}

	@Test
	void anErrorThatALoneHandlerCatchesLosesNoMessage() {
		catchAnErrorInTheLastOf(1);
	}

	private void catchAnErrorInTheLastOf(int count) {
		this.application.jdbc.execute("create table account (id int primary key, balance int)");
		range(1, 2).forEach((id) -> this.application.jdbc.update("insert into account values (?, 0)", id));
		List<DataAccessException> caught = new CopyOnWriteArrayList<>();
		this.application.script = (id, acknowledgment) -> {
			try {
				if (id == count && this.first.getAndSet(false)) {
					failStatement();
				}
			}
			catch (DataAccessException ex) {
				caught.add(ex);
			}
		};

		this.application.deliver(count);

		if (count == 1 && this.kind == DatabaseKind.POSTGRESQL) {
			assertThat(this.application.awaitDeadLetters(1).getFirst().exceptionMessage()).contains("ON CONFLICT");
			assertThat(this.application.rows()).isEmpty();
			return;
		}
		this.application.awaitHandled(count);
		assertThat(caught).hasSize(1);
		assertThat(this.application.rows()).isEqualTo(range(1, count));
		assertThat(this.application.transactions()).hasSize(1 + count);
	}

	/**
	 * Runs a statement whose failure aborts the handler's whole transaction. On MariaDB
	 * that takes a deadlock with a larger transaction, because the smaller one is rolled
	 * back.
	 */
	private void failStatement() throws SQLException {
		if (this.kind == DatabaseKind.POSTGRESQL) {
			this.application.jdbc.update("insert into account values (1, 0)");
			return;
		}
		this.application.jdbc.update("update account set balance = 1 where id = 1");
		try (Connection other = this.application.jdbc.getDataSource().getConnection();
				Statement statement = other.createStatement()) {
			other.setAutoCommit(false);
			statement.execute("insert into account with recursive numbers (n) as "
					+ "(select 10 union all select n + 1 from numbers where n < 500) select n, 0 from numbers");
			statement.execute("update account set balance = 2 where id = 2");
			CompletableFuture<Void> crossing = CompletableFuture.runAsync(() -> {
				try {
					statement.execute("update account set balance = 2 where id = 1");
				}
				catch (SQLException ex) {
					throw new IllegalStateException(ex);
				}
			}, (task) -> new Thread(task).start());
			try {
				this.application.jdbc.update("update account set balance = 1 where id = 2");
			}
			finally {
				crossing.join();
				other.rollback();
			}
		}
	}

	@Test
	void copiesInOneTransactionAndBehindItsEndAreHandledOnce() {
		assumeTrue(this.keys);
		this.application.script = (id, acknowledgment) -> this.application.clock
			.advance(Duration.ofMillis((id == 2) ? 50 : 0));

		this.application.deliver(List.of("a {\"id\":1}", "a {\"id\":1}", "a {\"id\": 1}", "a {\"id\":2}",
				"a {\"id\":3}", "a {\"id\":3}", "a {\"id\":2}", "a {\"id\":4}"));

		this.application.awaitHandled(4);
		assertThat(this.application.awaitDeadLetters(1))
			.extracting(DeadLetterMetadata::code, DeadLetterMetadata::attempts)
			.containsExactly(tuple(DeadLetterCode.KEY_REUSED, 1));
		await().until(() -> this.application.route().duplicates() == 3);
		assertThat(this.application.transactions()).containsExactly(range(1, 2), range(3, 4));
		assertThat(this.application.rows()).isEqualTo(range(1, 4));
	}

}
