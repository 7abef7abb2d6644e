package io.gobridge.mqtt.model;

import java.util.List;
import java.util.Random;

import io.gobridge.mqtt.harness.SilentLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

/**
 * Random interleavings of publishing, routes that come and go, connections, bad answers
 * and time. A run is given by its seed, and every build plays the same ones:
 * {@code -Dmodel.runs=10000} for more, and {@code -Dmodel.seed=...} for those that begin
 * with it.
 */
@Tag("slow")
@ExtendWith(SilentLog.class)
class RandomInterleavingTests {

	private static final int STEPS = 150;

	@Test
	void noMessageIsLostAndEveryCounterIsRight() {
		int runs = Integer.getInteger("model.runs", 500);
		long first = Long.getLong("model.seed", 1);
		System.out.println("Random interleavings: " + runs + " runs from seed " + first);
		for (long seed = first; seed < first + runs; seed++) {
			List<Step> script = Step.script(new Random(~seed), STEPS);
			if (!Run.play(seed, script, false).isEmpty()) {
				report(seed, script);
			}
		}
	}

	/** A removed filter, wanted again for a moment, outlasted its grace window. */
	@Test
	void messagesAreLateForOneGraceWindowOnly() {
		long seed = 13282;
		assertThat(Run.play(seed, Step.script(new Random(~seed), STEPS), false).isEmpty()).isTrue();
	}

	private static void report(long seed, List<Step> script) {
		List<Step> shrunk = Shrinking.shrink(script, (shorter) -> !Run.play(seed, shorter, false).isEmpty());
		Violations violations = Run.play(seed, shrunk, true);
		fail("Run %d (-Dmodel.seed=%d -Dmodel.runs=1): %s%n%s", seed, seed, violations.first(),
				String.join(System.lineSeparator(), violations.trace));
	}

}
