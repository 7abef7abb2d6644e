package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import javax.sql.DataSource;

import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.Test;

import org.springframework.core.io.ClassPathResource;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * What the outbox in a database has to do besides.
 */
abstract class JdbcOutboxContractTests extends OutboxContractTests {

	private final SteppedClock clock = new SteppedClock();

	/**
	 * Returns a database with the tables.
	 */
	abstract DataSource dataSource();

	@Override
	Outbox open() {
		TestDatabase.clear(dataSource());
		return reopen();
	}

	@Override
	Outbox reopen() {
		return new JdbcOutbox(new JdbcStore(dataSource(), new SimpleAsyncTaskExecutor()), "app/default", ROOM,
				"gobridge.mqtt.", this.clock);
	}

	private TransactionTemplate transaction() {
		return new TransactionTemplate(new JdbcTransactionManager(dataSource()));
	}

	private CompletableFuture<Void> storing(String id, String topic) {
		return outbox().store(new OutboxRecord(id, Instant.EPOCH, message(topic)));
	}

	private List<String> read() {
		return topics(outbox().read(Set.of(), ROOM).join());
	}

	@Test
	void isStoredWithTheTransactionOfTheCaller() {
		CompletableFuture<Void> stored = transaction().execute((status) -> {
			CompletableFuture<Void> future = storing("a", "t");
			assertThat(future).isNotDone();
			assertThat(read()).as("not before the commit").isEmpty();
			return future;
		});
		assertThat(stored).isCompleted();
		assertThat(read()).containsExactly("t");
	}

	@Test
	void isNotStoredWhereTheCallerRollsBack() {
		CompletableFuture<Void> stored = transaction().execute((status) -> {
			status.setRollbackOnly();
			return storing("a", "t");
		});
		assertThatExceptionOfType(CompletionException.class).isThrownBy(stored::join)
			.withCauseInstanceOf(OutboxRolledBackException.class);
		assertThat(read()).isEmpty();
	}

	@Test
	void isNotStoredWhereTheCallerGoesBackBehindIt() {
		CompletableFuture<Void> stored = transaction().execute((status) -> {
			CompletableFuture<Void> kept = storing("before", "kept");
			Object savepoint = status.createSavepoint();
			CompletableFuture<Void> takenBack = storing("a", "t");
			status.rollbackToSavepoint(savepoint);
			assertThat(kept).isNotDone();
			return takenBack;
		});
		assertThatExceptionOfType(CompletionException.class).isThrownBy(stored::join)
			.withCauseInstanceOf(OutboxRolledBackException.class);
		assertThat(read()).containsExactly("kept");
	}

	@Test
	void aTransactionThatItIsNotAPartOfDoesNotMatter() {
		TransactionTemplate other = new TransactionTemplate(new JdbcTransactionManager(TestDatabase.h2()));
		CompletableFuture<Void> stored = other.execute((status) -> {
			status.setRollbackOnly();
			return storing("a", "t");
		});
		assertThat(stored).isCompleted();
		assertThat(read()).containsExactly("t");
	}

	@Test
	void aTransactionIsNotCommittedWithoutAMessageThatWasRefused() {
		JdbcTemplate template = new JdbcTemplate(dataSource());
		assertThatIllegalStateException().isThrownBy(() -> transaction().executeWithoutResult((status) -> {
			template.update("INSERT INTO GOBRIDGE_OUTBOX_LEASE (OUTBOX, HOLDER, RENEWAL) VALUES ('business', 'x', 1)");
			outbox().refused(new IllegalStateException("refused"));
		})).withMessage("refused");
		assertThat(template.queryForObject("SELECT COUNT(*) FROM GOBRIDGE_OUTBOX_LEASE WHERE OUTBOX = 'business'",
				Long.class))
			.isZero();
	}

	@Test
	void whatIsCommittedLaterIsReadLaterAndNotLeftOut() throws Exception {
		TransactionTemplate separate = transaction();
		separate.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		transaction().executeWithoutResult((status) -> {
			storing("first", "early position");
			separate.executeWithoutResult((inner) -> storing("second", "late position"));
			assertThat(read()).containsExactly("late position");
		});
		Set<String> taken = Set.of(outbox().read(Set.of(), ROOM).join().get(1).key());
		assertThat(topics(outbox().read(taken, ROOM).join())).containsExactly("early position");
	}

	@Test
	void isTakenOverWhenItIsNotRenewedForALease() {
		Outbox other = reopen();
		assertThat(outbox().hold().join()).isTrue();
		assertThat(other.hold().join()).isFalse();
		this.clock.advance(JdbcLease.DURATION.minusSeconds(1));
		assertThat(outbox().hold().join()).isTrue();
		this.clock.advance(Duration.ofSeconds(2));
		assertThat(other.hold().join()).as("was renewed").isFalse();
		this.clock.advance(JdbcLease.DURATION);
		assertThat(other.hold().join()).isTrue();
		assertThat(outbox().hold().join()).isFalse();
		outbox().release().join();
		assertThat(other.hold().join()).as("not released by another one").isTrue();
		other.release().join();
		assertThat(outbox().hold().join()).isTrue();
	}

	@Test
	void aMessageThatGetsTheNumberOfALostRowIsNotTakenForIt() {
		store("lost");
		Outbox.Entry lost = outbox().read(Set.of(), ROOM).join().get(0);
		JdbcTemplate sql = new JdbcTemplate(dataSource());
		long number = sql.queryForObject("SELECT ID FROM GOBRIDGE_OUTBOX", Long.class);
		sql.update("DELETE FROM GOBRIDGE_OUTBOX");
		store("later");
		sql.update("UPDATE GOBRIDGE_OUTBOX SET ID = ?", number);
		assertThat(topics(outbox().read(Set.of(lost.key()), ROOM).join())).containsExactly("later");
		outbox().remove(List.of(lost.key())).join();
		outbox().confirm(List.of(lost.key())).join();
		outbox().fail(lost, MqttPublishException.refused("lost", 0x87, null)).join();
		assertThat(read()).containsExactly("later");
	}

	@Test
	void aRowThatIsGoneIsUncertainAndTheSenderSaysThatItLeavesReceipts() {
		assertThat(outbox().hold().join()).isTrue();
		assertThat(
				new JdbcTemplate(dataSource()).queryForObject("SELECT HOLDER FROM GOBRIDGE_OUTBOX_LEASE", String.class))
			.endsWith(" receipts-1");
		assertThat(StoredFailure.decode("t", outbox().outcomes(List.of("gone")).join().get("gone")).getKind())
			.isEqualTo(MqttPublishException.Kind.UNCERTAIN);
	}

	@Test
	void aConfirmationThatNobodyFetchesHasNoPayloadAndIsDeletedAfterAMinute() {
		JdbcTemplate sql = new JdbcTemplate(dataSource());
		String sizes = "SELECT OCTET_LENGTH(CONTENT) FROM GOBRIDGE_OUTBOX";
		outbox().confirm(List.of(store("sent").id())).join();
		this.clock.advance(Duration.ofSeconds(59));
		outbox().hold().join();
		assertThat(sql.queryForList(sizes, Integer.class)).containsExactly(0);
		this.clock.advance(Duration.ofSeconds(2));
		outbox().hold().join();
		assertThat(sql.queryForList(sizes, Integer.class)).isEmpty();
	}

	@Test
	void receiptsOfFormat1AreRead() {
		new ResourceDatabasePopulator(new ClassPathResource("released-data/outbox-receipt-1/rows.sql"))
			.execute(dataSource());
		assertThat(read()).isEmpty();
		assertThat(outbox().outcomes(List.of("confirmed", "gone")).join())
			.isEqualTo(Map.of("confirmed", "", "gone", StoredFailure.VANISHED));
	}

	@Test
	void tellsTheOthersWhatBecameOfTheirMessages() {
		store("confirmed");
		store("waiting");
		store("refused");
		List<Outbox.Entry> all = outbox().read(Set.of(), ROOM).join();
		Outbox sending = reopen();
		sending.confirm(List.of(all.get(0).key())).join();
		sending.fail(all.get(2), MqttPublishException.refused("refused", 0x87, "no\0 way")).join();
		List<String> ids = all.stream().map((entry) -> entry.record().id()).toList();
		Map<String, String> outcomes = outbox().outcomes(ids).join();
		assertThat(outcomes).containsOnlyKeys(ids.get(0), ids.get(2)).containsEntry(ids.get(0), "");
		MqttPublishException failure = StoredFailure.decode("refused", outcomes.getOrDefault(ids.get(2), ""));
		assertThat(failure.getReasonCode()).isEqualTo(0x87);
		assertThat(failure.getReasonString()).isEqualTo("no  way");
		assertThat(outbox().size().join().records()).as("the failed one is not sent any more").isOne();
		assertThat(read()).containsExactly("waiting");
		// It is told once.
		assertThat(new JdbcTemplate(dataSource()).queryForObject("SELECT COUNT(*) FROM GOBRIDGE_OUTBOX", Long.class))
			.isOne();
	}

	@Test
	void missingTablesAreNamed() {
		JdbcTemplate template = new JdbcTemplate(dataSource());
		template.execute("ALTER TABLE GOBRIDGE_OUTBOX RENAME TO MOVED_AWAY");
		try {
			assertThatExceptionOfType(CompletionException.class).isThrownBy(() -> store("secret/topic"))
				.withCauseInstanceOf(StoreException.class)
				.withMessageContaining("gobridge.mqtt.jdbc.initialize-schema")
				.withMessageNotContaining("secret");
		}
		finally {
			template.execute("ALTER TABLE MOVED_AWAY RENAME TO GOBRIDGE_OUTBOX");
		}
		store("t");
		assertThat(read()).containsExactly("t");
	}

}
