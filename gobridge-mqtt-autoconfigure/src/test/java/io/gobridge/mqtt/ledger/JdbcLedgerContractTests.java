package io.gobridge.mqtt.ledger;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreException.Kind;
import io.gobridge.mqtt.store.TestDatabase;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Test;

import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * What the ledger in a database has to do besides.
 */
abstract class JdbcLedgerContractTests extends SubscriptionLedgerContractTests {

	/**
	 * Returns a database with the tables.
	 */
	abstract DataSource dataSource();

	String platform() {
		return "postgresql";
	}

	@Override
	SubscriptionLedger open() {
		TestDatabase.clear(dataSource());
		return reopen();
	}

	@Override
	SubscriptionLedger reopen() {
		return new JdbcSubscriptionLedger(new JdbcStore(dataSource(), new SimpleAsyncTaskExecutor()));
	}

	@Override
	SubscriptionLedger second() {
		return reopen();
	}

	@Test
	void whoHadTheHistoryChangesNothingWhenAnotherHasTakenItOver() {
		SubscriptionLedger first = new ExclusiveLedger(ledger(), () -> true);
		first.read(SESSION).join();
		first.remember(SESSION, List.of(entry("a", 1))).join();
		SubscriptionLedger second = new ExclusiveLedger(second(), () -> true);
		assertThat(second.read(SESSION).join()).isPresent();
		assertDisplaced(first.remember(SESSION, List.of(entry("b", 2))));
		assertDisplaced(first.forget(SESSION, List.of(TopicFilter.of("a"))));
		assertDisplaced(first.speaks(SESSION, LedgerHistory.MQTT_3_1_1));
		first.seen(SESSION, new LastSeen(Instant.EPOCH, 5)).join();
		second.remember(SESSION, List.of(entry("c", 3))).join();
		LedgerHistory history = ledger().read(SESSION).join().orElseThrow();
		assertThat(history.entries()).containsExactlyInAnyOrder(entry("a", 1), entry("c", 3));
		assertThat(history.lastSeen()).isNull();
	}

	/**
	 * A process that was stopped asks before, and is at it when its time is over.
	 */
	@Test
	void aChangeThatIsUnderWayWhenItsTimeEndsIsNotMade() {
		AtomicInteger asked = new AtomicInteger();
		SubscriptionLedger late = new ExclusiveLedger(ledger(), () -> asked.getAndIncrement() % 4 != 3);
		// Asked by the ledger, then by the database: both times it is ours.
		late.read(SESSION).join();
		assertDisplaced(late.remember(SESSION, List.of(entry("a", 1))));
		assertThat(asked).hasValue(4);
		assertThat(ledger().read(SESSION).join()).isEmpty();
	}

	@Test
	void whoIsStoppedBeforeTakingTheHistoryOverDoesNotTakeItFromTheNext() {
		SubscriptionLedger next = new ExclusiveLedger(ledger(), () -> true);
		next.read(SESSION).join();
		AtomicInteger asked = new AtomicInteger();
		assertDisplaced(new ExclusiveLedger(second(), () -> asked.getAndIncrement() == 0).read(SESSION));
		next.remember(SESSION, List.of(entry("a", 1))).join();
		assertThat(entries(SESSION)).containsExactly(entry("a", 1));
	}

	private static void assertDisplaced(CompletableFuture<?> change) {
		assertThatExceptionOfType(CompletionException.class).isThrownBy(change::join)
			.withCauseInstanceOf(StoreException.class)
			.withMessageContaining("this instance does not lead the session");
	}

	@Test
	void whatIsRememberedStaysWhenTheCallerRollsBack() {
		SubscriptionLedger direct = new JdbcSubscriptionLedger(new JdbcStore(dataSource(), Runnable::run));
		new TransactionTemplate(new JdbcTransactionManager(dataSource())).executeWithoutResult((status) -> {
			direct.remember(SESSION, List.of(entry("a", 1))).join();
			status.setRollbackOnly();
		});
		assertThat(entries(SESSION)).containsExactly(entry("a", 1));
	}

	@Test
	void aChangeThatFailsHalfwayChangesNothingAndShowsNothing() {
		remember(OTHER, entry("a", 1));
		JdbcTemplate template = new JdbcTemplate(dataSource());
		template
			.execute("ALTER TABLE GOBRIDGE_LEDGER_FILTER ADD CONSTRAINT NARROW CHECK (SUBSCRIPTION_IDENTIFIER < 5)");
		try {
			CompletableFuture<Void> refused = ledger().remember(SESSION,
					List.of(entry("secret/a", 1), entry("secret/b", 5), entry("secret/c", 2)));
			assertThatExceptionOfType(CompletionException.class).isThrownBy(refused::join)
				.withCauseInstanceOf(StoreException.class)
				.satisfies((ex) -> assertThat(ex.getCause()).hasMessageContaining("jdbc:")
					.hasMessageContaining("mysql".equals(platform()) ? "SQLState HY000, 3819" : "SQLState 23")
					.hasMessageNotContaining("secret")
					.hasMessageNotContaining(SESSION.key())
					.hasNoCause());
			assertThat(ledger().read(SESSION).join()).isEmpty();
		}
		finally {
			template.execute("ALTER TABLE GOBRIDGE_LEDGER_FILTER DROP CONSTRAINT NARROW");
		}
		remember(SESSION, entry("secret/b", 5));
		assertThat(entries(SESSION)).hasSize(1);
	}

	@Test
	void aMissingColumnIsNamedWithTheMigrationsThatAddIt() {
		remember(SESSION, entry("a", 1));
		new JdbcTemplate(dataSource()).execute("ALTER TABLE GOBRIDGE_LEDGER DROP COLUMN PROTOCOL_LEVEL");
		try {
			assertThatExceptionOfType(CompletionException.class).isThrownBy(() -> ledger().read(SESSION).join())
				.withCauseInstanceOf(StoreException.class)
				.withMessageContaining("store/jdbc/migration");
		}
		finally {
			new JdbcTemplate(dataSource()).execute("ALTER TABLE GOBRIDGE_LEDGER ADD COLUMN PROTOCOL_LEVEL SMALLINT");
		}
		assertThat(entries(SESSION)).containsExactly(entry("a", 1));
	}

	@Test
	void aProtocolOfALaterVersionIsRefused() {
		remember(SESSION, entry("a", 1));
		ledger().speaks(SESSION, 6).join();
		assertThatExceptionOfType(CompletionException.class).isThrownBy(() -> ledger().read(SESSION).join())
			.withCauseInstanceOf(StoreException.class)
			.withMessageContaining("later version");
	}

	@Test
	void missingTablesAreNamedAndNeedNoRestart() {
		remember(SESSION, entry("a", 1));
		JdbcTemplate template = new JdbcTemplate(dataSource());
		template.execute("ALTER TABLE GOBRIDGE_LEDGER RENAME TO MOVED_AWAY");
		try {
			assertThatExceptionOfType(CompletionException.class).isThrownBy(() -> ledger().read(SESSION).join())
				.withCauseInstanceOf(StoreException.class)
				.satisfies((ex) -> assertThat(ex.getCause()).isInstanceOfSatisfying(StoreException.class,
						(cause) -> assertThat(cause.getKind()).isEqualTo(Kind.UNAVAILABLE)))
				.withMessageContaining("jdbc:")
				.withMessageContaining("gobridge.mqtt.jdbc.initialize-schema");
		}
		finally {
			template.execute("ALTER TABLE MOVED_AWAY RENAME TO GOBRIDGE_LEDGER");
		}
		assertThat(entries(SESSION)).containsExactly(entry("a", 1));
	}

}
