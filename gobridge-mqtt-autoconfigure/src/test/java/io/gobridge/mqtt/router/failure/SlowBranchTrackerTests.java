package io.gobridge.mqtt.router.failure;

import java.time.Duration;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SlowBranchTrackerTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final SlowBranchTracker branches = new SlowBranchTracker();

	@Test
	void twoSlowFailuresDelayTheirCommonBranchUntilASuccessInIt() {
		this.branches.failed("tenants/a/1/power", TIMEOUT);
		assertThat(this.branches.delays("tenants/a/2/power")).isFalse();
		this.branches.failed("tenants/a/2/power", TIMEOUT);
		assertThat(this.branches.delays("tenants/b/1/power")).isFalse();
		assertThat(this.branches.succeeded("tenants/b/1/power", () -> false)).isFalse();
		assertThat(this.branches.delays("tenants/a/3/power")).isTrue();
		assertThat(this.branches.succeeded("tenants/a/3/power", () -> false)).isTrue();
		assertThat(this.branches.delays("tenants/a/4/power")).isFalse();
	}

	@Test
	void quickFailuresDelayNothingUntilTheyAddUp() {
		for (int i = 0; i < 10; i++) {
			assertThat(this.branches.delays("meters/other")).isFalse();
			this.branches.failed("meters/" + i, Duration.ofMillis(100));
		}
		assertThat(this.branches.delays("meters/other")).isTrue();
	}

	@Test
	void ignoresBranchesBeyondItsBound() {
		for (int i = 0; i <= SlowBranchTracker.MAX_BRANCHES; i++) {
			this.branches.failed(i + "/a", TIMEOUT);
			this.branches.failed(i + "/b", TIMEOUT);
		}
		assertThat(this.branches.delays("0/c")).isTrue();
		assertThat(this.branches.delays(SlowBranchTracker.MAX_BRANCHES + "/c")).isFalse();
	}

}
