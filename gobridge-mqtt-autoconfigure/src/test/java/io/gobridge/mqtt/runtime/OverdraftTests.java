package io.gobridge.mqtt.runtime;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests of {@link Overdraft}. */
class OverdraftTests {

	private static final long ALL = Runtime.getRuntime().maxMemory();

	private final Overdraft overdraft = Overdraft.RETRIES;

	private final Overdraft.Account first = this.overdraft.newAccount();

	private final Overdraft.Account second = this.overdraft.newAccount();

	@AfterEach
	void repay() {
		this.first.lowerTo(0);
		this.second.lowerTo(0);
	}

	@Test
	void aRefusedBorrowerIsToldOnceOfARepayment() {
		AtomicInteger told = new AtomicInteger();
		Runnable retry = told::incrementAndGet;
		assertThat(this.first.tryTake(ALL)).as("a loan beyond the limit").isTrue();
		assertThat(this.second.tryTake(1, retry)).isFalse();
		assertThat(this.second.tryTake(1, retry)).isFalse();

		this.first.repay(ALL - 1);
		this.first.repay(ALL);

		assertThat(told).hasValue(1);
		assertThat(this.first.held()).isZero();
		assertThat(this.second.tryTake(1, retry)).isTrue();
	}

	@Test
	void waitingThreadsAreServedInOrder() {
		List<Integer> served = new CopyOnWriteArrayList<>();
		this.first.tryTake(ALL);
		for (int i = 0; i < 5; i++) {
			int number = i;
			AtomicBoolean waits = new AtomicBoolean();
			new Thread(() -> {
				Overdraft.Account account = this.overdraft.newAccount();
				account.take(ALL, () -> {
					waits.set(true);
					return false;
				});
				served.add(number);
				account.lowerTo(0);
			}).start();
			await().untilTrue(waits);
		}
		assertThat(served).isEmpty();

		this.first.lowerTo(0);

		await().until(() -> served.size() == 5 && this.overdraft.hasRoom());
		assertThat(served).containsExactly(0, 1, 2, 3, 4);
	}

	@Test
	void aThreadThatGivesUpBorrowsNothingAndHoldsUpNobody() {
		this.first.tryTake(ALL);
		assertThat(this.second.take(1, () -> true)).isFalse();
		assertThat(this.second.held()).isZero();

		this.first.lowerTo(0);
		assertThat(this.first.take(1, () -> true)).isTrue();
	}

	@Test
	void aScopeHoldsItsLoanUntilItIsClosed() {
		this.overdraft.hold(ALL);
		assertThat(this.overdraft.hasRoom()).as("outside a scope").isTrue();

		Overdraft.Scope scope = this.overdraft.open();
		try (scope) {
			this.overdraft.hold(ALL);
			this.overdraft.hold(2 * ALL);
			assertThat(CompletableFuture.supplyAsync(() -> this.first.tryTake(1)).join()).isFalse();
		}
		assertThat(this.overdraft.hasRoom()).isTrue();
	}

	@Test
	void aClosedShareRepaysItsLoans() {
		MemoryBudget.Share share = MemoryBudget.fixed(1).newShare();
		share.overdraft(this.overdraft).tryTake(ALL);
		assertThat(this.overdraft.hasRoom()).isFalse();

		share.close();

		assertThat(this.overdraft.hasRoom()).isTrue();
	}

}
