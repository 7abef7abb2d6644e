package io.gobridge.mqtt.replica.lease;

import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.runtime.SessionClock;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LeaseExpiryDetectorTests {

	private static final LeaseRow HELD = new LeaseRow(1, 7, "leader", null);

	private final LeaseExpiryDetector expiry = new LeaseExpiryDetector(SessionClock.SYSTEM);

	private long millis;

	private boolean look(LeaseRow row, long after) {
		this.millis += after;
		return this.expiry.saw(row, TimeUnit.MILLISECONDS.toNanos(this.millis));
	}

	private long millisUntilItRunsOut(LeaseRow row) {
		long start = this.millis;
		boolean over = look(row, 0);
		while (!over) {
			over = look(row, 100);
		}
		return this.millis - start;
	}

	@Test
	void aFreeLeaseMayBeTakenAtTheFirstPoll() {
		assertThat(look(LeaseRow.ABSENT, 0)).isTrue();
		assertThat(look(new LeaseRow(4, 9, null, null), 0)).isTrue();
	}

	@Test
	void aLeaseRunsOutThreeSecondsAfterItsLastRenewal() {
		for (int i = 0; i < 29; i++) {
			assertThat(look(HELD, 100)).isFalse();
		}
		assertThat(millisUntilItRunsOut(new LeaseRow(1, 8, "leader", null))).isEqualTo(3000);
	}

	@Test
	void aFailedPollRestartsTheExpiryTimer() {
		for (int i = 0; i < 29; i++) {
			look(HELD, 100);
		}
		this.expiry.failed();
		assertThat(millisUntilItRunsOut(HELD)).isEqualTo(3000);
	}

	@Test
	void aLongGapBetweenPollsDoesNotMakeTheLeaseRunOut() {
		look(HELD, 0);
		assertThat(look(HELD, 60_000)).isFalse();
		assertThat(millisUntilItRunsOut(HELD)).isEqualTo(2500);
	}

}
