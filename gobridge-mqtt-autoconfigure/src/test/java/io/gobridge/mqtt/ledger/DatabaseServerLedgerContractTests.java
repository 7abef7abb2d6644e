package io.gobridge.mqtt.ledger;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.store.StoreException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * The part of the ledger's contract that needs a database server.
 */
abstract class DatabaseServerLedgerContractTests extends JdbcLedgerContractTests {

	abstract void stopServer();

	abstract void restartServer();

	/**
	 * Imitates a process that freezes, or loses its machine, in the middle of a ledger
	 * transaction.
	 */
	@Test
	void aChangeThatStandsStillHoldsNobodyUpForLong() {
		remember(SESSION, entry("a", 1));
		new ExclusiveLedger(ledger(), () -> true).read(SESSION).join();
		CountDownLatch wakes = new CountDownLatch(1);
		AtomicInteger asked = new AtomicInteger();
		CompletableFuture<?> still = new ExclusiveLedger(ledger(), () -> {
			if (asked.incrementAndGet() == 2) {
				// At the second leadership check, the transaction holds the database
				// lock.
				await(wakes);
			}
			return true;
		}).read(SESSION);
		Awaitility.await().until(() -> asked.get() == 2);
		try {
			SubscriptionLedger next = new ExclusiveLedger(second(), () -> true);
			assertThat(next.read(SESSION).orTimeout(20, TimeUnit.SECONDS).join()).isPresent();
		}
		finally {
			wakes.countDown();
		}
		assertThatExceptionOfType(CompletionException.class).isThrownBy(still::join)
			.withCauseInstanceOf(StoreException.class);
	}

	private static void await(CountDownLatch latch) {
		try {
			latch.await();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	@Test
	void aDatabaseThatGoesAndComesBackLosesNothing() {
		remember(SESSION, entry("a", 1));
		stopServer();
		try {
			// The read must fail, and not report the stored filters as empty or unknown.
			assertThatExceptionOfType(CompletionException.class).isThrownBy(() -> ledger().read(SESSION).join())
				.withCauseInstanceOf(StoreException.class)
				.withMessageContaining("jdbc:" + platform() + "://127.0.0.1")
				.withMessageContaining("can be reached")
				.satisfies((ex) -> assertThat(ex.toString()).doesNotContain("a secret"));
			assertThatExceptionOfType(CompletionException.class).isThrownBy(() -> remember(SESSION, entry("b", 2)));
		}
		finally {
			restartServer();
		}
		assertThat(entries(SESSION)).containsExactly(entry("a", 1));
		remember(SESSION, entry("b", 2));
		assertThat(entries(SESSION)).hasSize(2);
	}

}
