package io.gobridge.mqtt.model;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One step of an {@link InboxRun}. Any step is valid in any state, so that a failing
 * script can be shortened by leaving steps out.
 *
 * @param action what happens
 * @param seed the seed for the step's random choices
 */
record InboxStep(Action action, int seed) {

	static List<InboxStep> script(Random random, int length, boolean preset) {
		// Half of the runs with the preset have no disk faults, which would leave little
		// time for handler failures.
		boolean healthyDisk = preset && random.nextBoolean();
		// Each run leaves out some kinds of fault at random, since faults can mask each
		// other.
		List<Action> weighted = Stream.of(Action.values())
			.filter((action) -> action.weight > 0)
			.filter((action) -> preset || action.ordinal() < Action.BREAK_DEVICE.ordinal())
			.filter((action) -> !healthyDisk || !Action.OF_DISK.contains(action))
			.filter((action) -> action.ordinal() <= Action.DEPLOY.ordinal() || random.nextInt(3) > 0)
			.flatMap((action) -> Collections.nCopies(action.weight, action).stream())
			.toList();
		return Stream.generate(() -> new InboxStep(weighted.get(random.nextInt(weighted.size())), random.nextInt()))
			.limit(length)
			.toList();
	}

	/** Extends a script with steps in which an operator skips a message. */
	static List<InboxStep> withSkips(List<InboxStep> script) {
		return script.stream()
			.flatMap((step) -> (step.seed % 3 != 0) ? Stream.of(step)
					: Stream.of(step, new InboxStep(Action.SKIP, step.seed + 1)))
			.toList();
	}

	/**
	 * Adds steps to a script in which an operator discards or moves a backlog, or skips a
	 * message.
	 */
	static List<InboxStep> withOrders(List<InboxStep> script) {
		List<Action> requests = List.of(Action.DISCARD, Action.DISCARD, Action.MOVE, Action.MOVE, Action.SKIP);
		return script.stream().flatMap((step) -> {
			int choice = Math.floorMod(step.seed, 2 * requests.size());
			return (choice >= requests.size()) ? Stream.of(step)
					: Stream.of(step, new InboxStep(requests.get(choice), step.seed + 1));
		}).toList();
	}

	/** Adds steps in which an operator begins or stops a replay. */
	static List<InboxStep> withReplays(List<InboxStep> script) {
		return script.stream()
			.flatMap((step) -> (Math.floorMod(step.seed >> 16, 6) != 0) ? Stream.of(step)
					: Stream.of(step, new InboxStep(Action.REPLAY, step.seed + 2)))
			.toList();
	}

	/**
	 * Adds steps in which an operator repairs rows, redrives dead letters, discards
	 * messages, or only replays them.
	 */
	static List<InboxStep> withRepairs(List<InboxStep> script) {
		List<Action> requests = List.of(Action.REPAIR, Action.REPAIR, Action.REPAIR, Action.REPAIR, Action.REDRIVE,
				Action.REDRIVE, Action.REDRIVE, Action.DISCARD, Action.DISCARD, Action.SKIP, Action.REPLAY);
		return script.stream().flatMap((step) -> {
			int choice = Math.floorMod(step.seed >> 16, 2 * requests.size());
			return (choice >= requests.size()) ? Stream.of(step)
					: Stream.of(step, new InboxStep(requests.get(choice), step.seed + 2));
		}).toList();
	}

	/** Replaces the disk faults of a script with failing SQL statements and kills. */
	static List<InboxStep> onDatabase(List<InboxStep> script) {
		return script.stream()
			.map((step) -> Action.OF_DISK.contains(step.action)
					? new InboxStep((step.seed % 3 == 0) ? Action.KILL_LATER : Action.FAIL_STATEMENTS, step.seed)
					: step)
			.toList();
	}

	/**
	 * Converts a script for a database, and adds failovers that lose the last commits.
	 */
	static List<InboxStep> withFailovers(List<InboxStep> script) {
		return onDatabase(script).stream().flatMap((step) -> switch (Math.floorMod(step.seed >> 8, 12)) {
			case 0 -> Stream.of(new InboxStep(Action.STALL_STANDBY, step.seed), step);
			case 1, 2 -> Stream.of(new InboxStep(Action.FAIL_OVER, step.seed), step);
			default -> Stream.of(step);
		}).toList();
	}

	enum Action {

		PUBLISH(14), WORK(8), RUN_SOME_TASKS(8), COMPLETE_CALLS(4), PASS_TIME(8), PAUSE_OR_RESUME(3), HEAL(4),
		DEPLOY(6),

		KILL(2), KILL_LATER(4), FILL_VOLUME(2), BREAK_RANGE(3), BREAK_READS(1), BREAK_VOLUME(2), BREAK_LETTERS(2),

		// The following actions occur only in runs with the resilient preset.

		BREAK_DEVICE(4), BREAK_TENANT(4), BREAK_DEPENDENCY(3), MEND_HANDLERS(3), AWAIT_HEALTHY_KEYS(4), PASS_MINUTES(1),
		REGISTER_AGAIN(2),

		// script() never picks the following actions. Methods such as withSkips() insert
		// them.
		SKIP(0), DISCARD(0), MOVE(0), REPLAY(0), REPAIR(0), REDRIVE(0), FAIL_STATEMENTS(0), STALL_STANDBY(0),
		FAIL_OVER(0);

		private static final Set<Action> OF_DISK = EnumSet.range(FILL_VOLUME, BREAK_VOLUME);

		private final int weight;

		Action(int weight) {
			this.weight = weight;
		}

		boolean isOfOperator() {
			return compareTo(SKIP) >= 0 && compareTo(REDRIVE) <= 0;
		}

	}

}
