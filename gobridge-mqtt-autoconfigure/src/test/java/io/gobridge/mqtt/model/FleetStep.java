package io.gobridge.mqtt.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import static io.gobridge.mqtt.model.Deployment.pick;

/**
 * One step of a {@link FleetRun}, in which devices send messages to one route. The
 * handler throws the same exception for bad messages and in outages. Once the route has
 * found bad messages to be the cause, it assumes so for an hour.
 *
 * @param action what happens
 * @param seed the step's own random seed, so that the step stays the same when a failing
 * script is shortened
 */
record FleetStep(Action action, long seed) {

	private static final List<Action> WITHOUT_OUTAGES = List.of(Action.RUNS, Action.RUNS, Action.RUNS,
			Action.BACKLOG_OF_RUNS, Action.READINGS, Action.HEARTBEATS, Action.PASS_TIME, Action.AWAIT_GOOD_MESSAGES,
			Action.PASS_AN_HOUR, Action.RESTART, Action.PAUSE);

	static List<FleetStep> withRuns(Random random) {
		List<FleetStep> script = new ArrayList<>();
		for (int i = 1 + random.nextInt(5); i > 0; i--) {
			script.add(new FleetStep(pick(WITHOUT_OUTAGES, random), random.nextLong()));
		}
		script.add(random.nextInt(2), new FleetStep(Action.RUNS, random.nextLong()));
		return script;
	}

	/**
	 * Returns a script that ends with an outage. Bad messages may come first, so that the
	 * route may still attribute the outage's exception to bad messages.
	 */
	static List<FleetStep> withOutage(Random random) {
		List<Action> actions = new ArrayList<>();
		if (random.nextInt(3) == 0) {
			actions.addAll(List.of(Action.RUNS, Action.AWAIT_GOOD_MESSAGES,
					pick(List.of(Action.READINGS, Action.PASS_AN_HOUR, Action.RESTART), random)));
		}
		actions.add(random.nextBoolean() ? Action.OUTAGE : Action.OUTAGE_WITH_LUCKY_CALL);
		return actions.stream().map((action) -> new FleetStep(action, random.nextLong())).toList();
	}

	enum Action {

		/**
		 * Each device sends several bad messages in a row, and then good messages or
		 * nothing.
		 */
		RUNS,

		/**
		 * Two or three sets of {@link #RUNS} arrive at once, as if queued at the broker.
		 */
		BACKLOG_OF_RUNS,

		/** Most devices send good messages. */
		READINGS,

		/** A few devices send good messages for a long time. */
		HEARTBEATS,

		PASS_TIME, AWAIT_GOOD_MESSAGES,

		/**
		 * Waits for over an hour, after which the route no longer attributes the
		 * exception to bad messages.
		 */
		PASS_AN_HOUR,

		RESTART, PAUSE,

		/**
		 * Every call on a busy route fails, with the same exception as for bad messages.
		 */
		OUTAGE,

		/**
		 * An {@link #OUTAGE} in which one message succeeds at its first attempt, while
		 * the route tests whether the outage is real.
		 */
		OUTAGE_WITH_LUCKY_CALL

	}

}
