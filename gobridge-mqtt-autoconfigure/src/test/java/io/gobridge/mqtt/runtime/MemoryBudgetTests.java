package io.gobridge.mqtt.runtime;

import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class MemoryBudgetTests {

	private static final long TOTAL = 800_000;

	private int sessions = 200;

	private final MemoryBudget budget = MemoryBudget.common(TOTAL, 200, () -> this.sessions);

	private final MemoryBudget.Share share = this.budget.newShare();

	@Test
	void oneOfManySessionsMayBorrowAsMuchAsItLeaves() {
		assertThat(this.share.reserve(0, TOTAL)).isEqualTo(1_000 + 300_000);
		assertThat(this.budget.newShare().limit()).isEqualTo(1_000 + 150_000);
	}

	@Test
	void theOnlySessionLeavesOnlyTheFloors() {
		this.sessions = 1;
		assertThat(this.share.limit()).isEqualTo(TOTAL - 199 * 1_000);
	}

	@Test
	void sessionsThatAllTakeWhatTheyCanGetTheirFloorsAndStayWithinTheTotal() {
		LongSummaryStatistics granted = IntStream.range(0, 200)
			.parallel()
			.mapToLong((session) -> this.budget.newShare().reserve(0, TOTAL))
			.summaryStatistics();
		assertThat(granted.getMin()).isEqualTo(1_000);
		assertThat(granted.getSum()).isLessThanOrEqualTo(TOTAL);
	}

	@Test
	void aClosedShareReturnsItsLoanAndIgnoresLateChanges() {
		MemoryBudget.Share other = this.budget.newShare();
		long whole = other.limit();
		this.share.add(100_000);
		this.share.close();
		this.share.add(-50_000);
		this.share.add(200_000);
		assertThat(other.limit()).isEqualTo(whole);
	}

	@Test
	void theSharesOfAFixedBudgetAreIndependent() {
		MemoryBudget fixed = MemoryBudget.fixed(100);
		fixed.newShare().add(500);
		assertThat(fixed.newShare().limit()).isEqualTo(100);
	}

}
