package io.gobridge.mqtt.route.transaction;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.session.SteppedClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for how long a route stops sharing transactions between messages after an
 * obstacle such as a deadlock.
 */
@ExtendWith(OutputCaptureExtension.class)
class TransactionSharingTests {

	private final SteppedClock clock = new SteppedClock();

	private final TransactionSharing sharing = new TransactionSharing("totals", this.clock);

	private long minutesAfterDeadlock() {
		this.sharing.suspend(SharingObstacle.LOCK_CONFLICT);
		// A second report of the same deadlock, as from a concurrent handler, must not
		// lengthen the pause.
		this.sharing.suspend(SharingObstacle.LOCK_CONFLICT);
		long minutes = 0;
		for (; !this.sharing.isActive() && minutes < 100; minutes++) {
			this.clock.advance(Duration.ofMinutes(1));
		}
		return minutes;
	}

	@Test
	void pausesGrowUpToAnHourAndStartOverAfterAQuietOne(CapturedOutput output) {
		List<Long> pauses = new ArrayList<>();
		for (int i = 0; i < 8; i++) {
			pauses.add(minutesAfterDeadlock());
		}
		this.clock.advance(Duration.ofHours(1));
		pauses.add(minutesAfterDeadlock());

		assertThat(pauses).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L, 1L);
		assertThat(output).containsOnlyOnce("route 'totals' uses one transaction per message");
	}

	@Test
	void anObstacleThatDoesNotPassOutlastsOnesThatDo() {
		this.sharing.suspend(SharingObstacle.CAUGHT_ERROR);
		this.sharing.suspend(SharingObstacle.ENDED_IN_CALL);
		this.sharing.suspend(SharingObstacle.LOCK_CONFLICT);

		this.clock.advance(Duration.ofDays(365));

		assertThat(this.sharing.suspension().obstacle()).isEqualTo(SharingObstacle.ENDED_IN_CALL);
		assertThat(this.sharing.suspension().until()).isNull();
	}

}
