package io.gobridge.mqtt.model;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * One step of an {@link InboxRun}. It can be taken in any state, so that a script can be
 * shrunk.
 *
 * @param action what happens
 * @param seed decides the details
 */
record InboxStep(Action action, int seed) {

	static List<InboxStep> script(Random random, int length) {
		// Each run lacks some faults, or they would hide each other.
		List<Action> weighted = Stream.of(Action.values())
			.filter((action) -> action.ordinal() <= Action.DEPLOY.ordinal() || random.nextInt(3) > 0)
			.flatMap((action) -> Collections.nCopies(action.weight, action).stream())
			.toList();
		return Stream.generate(() -> new InboxStep(weighted.get(random.nextInt(weighted.size())), random.nextInt()))
			.limit(length)
			.toList();
	}

	enum Action {

		PUBLISH(14), WORK(8), RUN_SOME_TASKS(8), COMPLETE_CALLS(4), PASS_TIME(8), PAUSE_OR_RESUME(3), HEAL(4),
		DEPLOY(6),

		KILL(2), KILL_LATER(4), FILL_VOLUME(2), BREAK_RANGE(3), BREAK_READS(1), BREAK_VOLUME(2), BREAK_LETTERS(2);

		private final int weight;

		Action(int weight) {
			this.weight = weight;
		}

	}

}
