package io.gobridge.mqtt.model;

import java.util.List;
import java.util.Random;

import io.gobridge.mqtt.harness.SilentLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

/**
 * Random lives of a durable session: processes that are killed and started again as other
 * versions of the application, a ledger and a dead-letter store that fail, a broker that
 * answers badly and loses what it had. A run is given by its seed, and every build plays
 * the same ones: {@code -Dmodel.runs=10000} for more, and {@code -Dmodel.seed=...} for
 * those that begin with it.
 */
@Tag("slow")
@ExtendWith(SilentLog.class)
class RandomLivesTests {

	private static final int STEPS = 160;

	@ParameterizedTest(name = "inbox = {0}")
	@ValueSource(booleans = { false, true })
	void whatWasPromisedIsKeptAndWhatIsLeftOverGoes(boolean inbox) {
		int runs = Integer.getInteger("model.runs", inbox ? 100 : 200);
		long first = Long.getLong("model.seed", 1);
		System.out.println("Random lives: " + runs + " runs from seed " + first);
		for (long seed = first; seed < first + runs; seed++) {
			List<LifeStep> script = LifeStep.script(new Random(~seed), STEPS);
			if (!LifeRun.play(seed, script, inbox, false).isEmpty()) {
				report(seed, script, inbox);
			}
		}
	}

	/**
	 * Messages of a removed filter were lost that the broker sent only when the filter
	 * was forgotten, as others had used up our Receive Maximum, or that another filter
	 * still covered while it was being removed too.
	 */
	@ParameterizedTest
	@ValueSource(longs = { 16342007441914L, 20263188615320L })
	void nothingIsForgottenTooEarly(long seed) {
		assertThat(LifeRun.play(seed, LifeStep.script(new Random(~seed), STEPS), false, false).isEmpty()).isTrue();
	}

	/**
	 * Waiting messages were kept from a route that was being removed, and later reached
	 * another one behind newer messages. Nor may both it and its successor get them.
	 */
	@ParameterizedTest
	@ValueSource(longs = { 24849015225754L, 25622871758981L, 1006363L, 1001730L })
	void waitingMessagesLeaveTheInboxOnceAndInOrder(long seed) {
		assertThat(LifeRun.play(seed, LifeStep.script(new Random(~seed), STEPS), true, false).isEmpty()).isTrue();
	}

	/**
	 * A message of a removed filter is dropped, and retransmitted when a new route wants
	 * its topic. The next message then gets its packet identifier.
	 */
	@Test
	void aRetransmissionIsOwedNoAcknowledgementOfItsOwn() {
		long seed = 1068239515030L;
		assertThat(LifeRun.play(seed, LifeStep.script(new Random(~seed), STEPS), false, false).isEmpty()).isTrue();
	}

	/** The broker grants the same lower QoS three times, and would then grant all. */
	@Test
	void anAcceptedDowngradeEndsWithItsRecheck() {
		long seed = 1068239050627L;
		assertThat(LifeRun.play(seed, LifeStep.script(new Random(~seed), STEPS), false, false).isEmpty()).isTrue();
	}

	/** A future completes, and the kill comes before its route's lane has had a turn. */
	@Test
	void aKillMayRepeatWhatAWaitingLaneWouldHaveRecorded() {
		long seed = 7602;
		assertThat(LifeRun.play(seed, LifeStep.script(new Random(~seed), STEPS), true, false).isEmpty()).isTrue();
	}

	/** A record is for a route and its successor, and the route ends before the sync. */
	@Test
	void aRouteThatIsRegisteredAgainGetsANewRecordOnce() {
		long seed = 2362;
		assertThat(LifeRun.play(seed, LifeStep.script(new Random(~seed), STEPS), true, false).isEmpty()).isTrue();
	}

	private static void report(long seed, List<LifeStep> script, boolean inbox) {
		List<LifeStep> shrunk = Shrinking.shrink(script,
				(shorter) -> !LifeRun.play(seed, shorter, inbox, false).isEmpty());
		Violations violations = LifeRun.play(seed, shrunk, inbox, true);
		fail("Run %d (-Dmodel.seed=%d -Dmodel.runs=1): %s%n%s", seed, seed, violations.first(),
				String.join(System.lineSeparator(), violations.trace));
	}

}
