package io.gobridge.mqtt.router.failure;

import java.util.stream.IntStream;

import io.gobridge.mqtt.session.SteppedClock;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class FailureEvidenceTests {

	/** A clock that overflows during the tests, as {@code System.nanoTime()} may. */
	private final SteppedClock clock = new SteppedClock(Long.MAX_VALUE - 1000);

	private final FailureEvidence evidence = new FailureEvidence(this.clock::nanoTime);

	@Test
	void fewerThanFiveKeysAreNoOutage() {
		FailureHistory first = fail("first");
		failKeys(3);
		fail("0");
		this.evidence.failed("constraint", new FailureHistory(), false);
		assertThat(this.evidence.isOutage(first)).isFalse();
		fail("3");
		assertThat(this.evidence.isOutage(first)).isTrue();
	}

	@Test
	void anOutageNeedsMoreThanTwiceAsManyKeysAsHaveSucceeded() {
		FailureHistory first = fail("first");
		failKeys(5);
		IntStream.range(0, 100).forEach((i) -> this.evidence.succeeded("good" + i % 2));
		assertThat(this.evidence.isOutage(first)).isTrue();
		this.evidence.succeeded("third");
		assertThat(this.evidence.isOutage(first)).isFalse();
		fail("seventh");
		assertThat(this.evidence.isOutage(first)).isTrue();
	}

	@Test
	void keysThatFailedEarlierCountTogetherWithTheSuccessesSince() {
		failKeys(4);
		this.evidence.succeeded("a");
		this.evidence.succeeded("b");
		FailureHistory latest = fail("latest");
		assertThat(this.evidence.isOutage(latest)).isTrue();
		this.evidence.succeeded("c");
		assertThat(this.evidence.isOutage(latest)).isFalse();
	}

	@Test
	void furtherFailuresOfBrokenKeysDoNotCount() {
		IntStream.range(0, 10).forEach((i) -> breakKey(Integer.toString(i)));
		IntStream.range(0, 10).forEach((i) -> this.evidence.succeeded("good" + i));
		failKeys(10);
		assertThat(this.evidence.isOutage(fail("new"))).isFalse();
	}

	@Test
	void anOutageEndsOnceWhenItLosesItsMajority() {
		IntStream.range(0, 6).forEach((i) -> {
			FailureHistory message = fail("bad" + i);
			message.inferred = true;
			this.evidence.beginWait("bad" + i, message);
		});
		this.evidence.succeeded("a");
		this.evidence.succeeded("b");
		assertThat(this.evidence.endOutage(false)).isFalse();
		this.evidence.succeeded("c");
		assertThat(this.evidence.endOutage(false)).isTrue();
		assertThat(this.evidence.endOutage(false)).isFalse();
	}

	@Test
	void aKeyIsBrokenOnlyIfOthersSucceededAndOnlyUntilItSucceeds() {
		this.evidence.retriesUsedUp("a", fail("a"));
		assertThat(this.evidence.isBroken("a")).isFalse();
		breakKey("a");
		assertThat(this.evidence.isBroken("a")).isTrue();
		this.evidence.succeeded("a");
		assertThat(this.evidence.isBroken("a")).isFalse();
	}

	@Test
	void manyFailuresDelayTheKeysThatWereNotServedDuringTheOutage() {
		this.evidence.succeeded("before");
		fail("first");
		this.evidence.succeeded("during");
		this.evidence.succeeded("also");
		failKeys(FailureEvidence.UNDELAYED_KEYS - 1);
		assertThat(this.evidence.delays() && !this.evidence.isServed("before")).isFalse();
		fail("last");
		assertThat(this.evidence.delays() && !this.evidence.isServed("before")).isTrue();
		assertThat(this.evidence.delays() && !this.evidence.isServed("during")).isFalse();
		fail("also");
		assertThat(this.evidence.delays() && !this.evidence.isServed("during")).isTrue();
	}

	@Test
	void forgetsTheBrokenKeyThatWasSeenLeastRecently() {
		String prefix = "long/".repeat(100);
		breakKey("active");
		for (int i = 0; i < KeyLog.MAX_KEYS; i++) {
			fail("active");
			breakKey(prefix + i);
		}
		assertThat(this.evidence.isBroken(prefix + 0)).isFalse();
		assertThat(this.evidence.isBroken(prefix + 1)).isTrue();
		assertThat(this.evidence.isBroken("active")).isTrue();
	}

	private void breakKey(String key) {
		FailureHistory message = fail(key);
		this.evidence.succeeded("good");
		this.evidence.retriesUsedUp(key, message);
		assertThat(this.evidence.isBroken(key)).isTrue();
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
