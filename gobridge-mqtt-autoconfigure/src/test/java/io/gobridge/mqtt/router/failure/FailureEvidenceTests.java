package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.session.SteppedClock;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class FailureEvidenceTests {

	/** Runs over during the tests, as a monotonic clock may. */
	private final SteppedClock clock = new SteppedClock(Long.MAX_VALUE - 1000);

	private final FailureEvidence evidence = new FailureEvidence(this.clock::nanoTime);

	@Test
	void fiveDifferentKeysInARowAreAnOutageUntilTheFirstSuccess() {
		failKeys(4);
		fail("0");
		this.evidence.failed("constraint", new FailureHistory(), false);
		assertThat(this.evidence.isOutage()).isFalse();
		fail("4");
		assertThat(this.evidence.isOutage()).isTrue();
		this.evidence.succeeded("other", true);
		fail("5");
		assertThat(this.evidence.isOutage()).isFalse();
	}

	@Test
	void brokenKeysDoNotCount() {
		breakKey("0", true);
		failKeys(5);
		assertThat(this.evidence.isOutage()).isFalse();
	}

	@Test
	void aMessageStopsCountingOnceFiveOthersHaveSucceeded() {
		FailureHistory message = fail("bad");
		IntStream.range(0, 4).forEach((i) -> this.evidence.succeeded("good", false));
		this.evidence.failed("bad", message, true);
		assertThat(this.evidence.isFailing()).isTrue();
		this.evidence.succeeded("good", false);
		this.evidence.failed("bad", message, true);
		assertThat(this.evidence.isFailing()).isFalse();
	}

	@Test
	void oldRetriesKeepTheirPolicyUntilFiveNewFailuresProveTheOutage() {
		List<FailureHistory> old = inferOutageFromOldRetries(false);
		assertThat(old).allMatch(this.evidence::predatesUnprovenOutage);
		assertThat(this.evidence.retriesUsedUp("old0", old.get(0), true)).isFalse();
		failKeys(3);
		assertThat(this.evidence.predatesUnprovenOutage(old.get(1))).isTrue();
		fail("old0");
		assertThat(old).noneMatch(this.evidence::predatesUnprovenOutage);
	}

	@Test
	void successesBetweenTwoOutagesAreNoEvidenceAgainstOldRetries() {
		assertThat(inferOutageFromOldRetries(true)).noneMatch(this.evidence::predatesUnprovenOutage);
	}

	private List<FailureHistory> inferOutageFromOldRetries(boolean afterOutage) {
		List<FailureHistory> old = IntStream.range(0, 4).mapToObj((i) -> fail("old" + i)).toList();
		IntStream.range(0, 5).forEach((i) -> this.evidence.succeeded("good", afterOutage));
		this.evidence.succeededAfter(this.evidence.firstFailures());
		if (afterOutage) {
			this.evidence.recovered();
		}
		FailureHistory latest = fail("good");
		IntStream.range(0, 4).forEach((i) -> this.evidence.failed("old" + i, old.get(i), true));
		assertThat(this.evidence.isOutage()).isTrue();
		assertThat(this.evidence.predatesUnprovenOutage(latest)).isFalse();
		return old;
	}

	@Test
	void aKeyIsBrokenOnlyIfOthersSucceededAndOnlyUntilItSucceeds() {
		assertThat(this.evidence.retriesUsedUp("a", fail("a"), true)).isFalse();
		breakKey("a", true);
		assertThat(this.evidence.isBroken("a")).isTrue();
		this.evidence.succeeded("a", false);
		assertThat(this.evidence.isBroken("a")).isFalse();
	}

	@Test
	void aBrokenKeyRestsUnlessItsMessageIsToBlame() {
		breakKey("a", true);
		this.clock.advance(Duration.ofMillis(499));
		assertThat(this.evidence.restLeft("a")).isEqualTo(Duration.ofMillis(1));
		assertThat(this.evidence.takeGiveUp("a", true)).isFalse();
		this.clock.advance(Duration.ofMillis(1));
		assertThat(this.evidence.takeGiveUp("a", false)).isTrue();
		assertThat(this.evidence.takeGiveUp("a", true)).isTrue();
		assertThat(this.evidence.takeGiveUp("a", true)).isFalse();
	}

	@Test
	void oneMessageIsTestedEveryFiveMinutes() {
		failKeys(5);
		for (int i = 0; i < 2; i++) {
			this.clock.advance(Duration.ofSeconds(299));
			fail("late" + i);
			assertThat(this.evidence.takeTest("0")).isFalse();
			this.clock.advance(Duration.ofSeconds(1));
			assertThat(this.evidence.takeTest("0")).isTrue();
			assertThat(this.evidence.takeTest("1")).isFalse();
		}
	}

	@Test
	void aLastRetryWaitsForThatOfTheLatestKey() {
		FailureHistory first = fail("a");
		first.retryTime = Duration.ofSeconds(4);
		this.clock.advance(Duration.ofSeconds(3));
		assertThat(this.evidence.lastRetryDelay("a", first)).isZero();
		fail("b");
		this.clock.advance(Duration.ofSeconds(1));
		assertThat(this.evidence.lastRetryDelay("a", first)).isEqualTo(Duration.ofSeconds(3));
		this.evidence.succeeded("c", false);
		assertThat(this.evidence.lastRetryDelay("a", first)).isZero();
	}

	@Test
	void manyFailuresDelayTheKeysThatWereNotServedDuringTheOutage() {
		this.evidence.succeeded("before", false);
		this.evidence.succeeded("during", true);
		this.evidence.succeeded("also", true);
		failKeys(FailureEvidence.UNDELAYED_KEYS - 1);
		assertThat(this.evidence.delays("before")).isFalse();
		fail("last");
		assertThat(this.evidence.delays("before")).isTrue();
		assertThat(this.evidence.delays("during")).isFalse();
		fail("also");
		assertThat(this.evidence.delays("during")).isTrue();
	}

	@Test
	void forgetsTheBrokenKeyThatWasSeenLeastRecently() {
		String prefix = "long/".repeat(100);
		breakKey("active", false);
		for (int i = 0; i < FailureEvidence.MAX_KEYS; i++) {
			this.evidence.restLeft("active");
			breakKey(prefix + i, false);
		}
		assertThat(this.evidence.isBroken(prefix + 0)).isFalse();
		assertThat(this.evidence.isBroken(prefix + 1)).isTrue();
		assertThat(this.evidence.isBroken("active")).isTrue();
	}

	private void breakKey(String key, boolean rests) {
		FailureHistory message = fail(key);
		this.evidence.succeeded("good", false);
		assertThat(this.evidence.retriesUsedUp(key, message, rests)).isTrue();
	}

	private void failKeys(int count) {
		IntStream.range(0, count).forEach((i) -> fail(Integer.toString(i)));
	}

	private FailureHistory fail(String key) {
		FailureHistory message = new FailureHistory();
		this.evidence.failed(key, message, true);
		return message;
	}

}
