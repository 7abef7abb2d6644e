package io.gobridge.mqtt.replica.lease;

import java.time.Instant;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LeaseHistoryTests {

	private final LeaseHistory history = new LeaseHistory();

	private long second;

	private boolean saw(long number, long renewals, String holder) {
		return this.history.saw(row(number, renewals, holder), Instant.ofEpochSecond(++this.second));
	}

	private static LeaseRow row(long number, long renewals, String holder) {
		return new LeaseRow(number, (7L << Integer.SIZE) + renewals, holder, null);
	}

	@Test
	void lostRenewalsHaveTheTimesAtWhichTheyWereSeen() {
		IntStream.of(4, 8, 12, 16, 17).forEach((renewals) -> saw(3, renewals, "a"));
		assertThat(saw(3, 9, "a")).as("its leader may recover").isFalse();
		assertThat(this.history.lostBy(row(3, 9, "a")))
			.isEqualTo(new LostRenewals(Instant.ofEpochSecond(2), Instant.ofEpochSecond(5)));
		assertThat(this.history.lostBy(row(3, 17, "a"))).isNull();
	}

	@Test
	void nothingIsLostAfterARecoveryOrAStandbyThatCaughtUp() {
		saw(3, 20, "a");
		saw(3, 9, "a");
		saw(3, 21, "a");
		assertThat(this.history.lostBy(row(3, 21, "a"))).isNull();
		saw(3, 15, "a");
		saw(4, 0, "a");
		assertThat(this.history.lostBy(row(4, 0, "a"))).isNull();
	}

	@Test
	void aLostRecoveryCountsOnlyIfItsLeaderDoesNotRepeatIt() {
		saw(3, 20, "a");
		saw(4, 2, "a");
		assertThat(saw(3, 9, "a")).isFalse();
		assertThat(this.history.lostBy(row(3, 9, "a"))).isNotNull();
		assertThat(saw(5, 0, "a")).isFalse();
		assertThat(this.history.lostBy(row(5, 0, "a"))).isNull();
	}

	@Test
	void aLostChangeOfLeaderIsReportedOnce() {
		saw(3, 20, "a");
		saw(4, 5, "b");
		saw(5, 5, "a");
		assertThat(saw(3, 9, "a")).isTrue();
		assertThat(saw(3, 9, "a")).isFalse();
		assertThat(this.history.lostBy(row(3, 9, "a"))).isNull();
	}

	@Test
	void aLeaseNumberThatAnotherReplicaReusesIsALostChangeOfLeader() {
		saw(4, 5, "b");
		assertThat(saw(4, 9, "c")).isTrue();
	}

	@Test
	void anOrderlyHandoverLosesNothing() {
		saw(3, 20, "a");
		assertThat(saw(3, 21, null)).isFalse();
		assertThat(this.history.lostBy(row(3, 21, null))).isNull();
		assertThat(saw(4, 0, "b")).isFalse();
	}

}
