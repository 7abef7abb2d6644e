package io.gobridge.mqtt.comparison;

import java.util.List;
import java.util.stream.Stream;

/**
 * One statement of a generated handler. What it does depends only on the message, and on
 * whether the application has been repaired, so that every call can be compared with one
 * call by plain Spring. Its {@code toString()} is what a failed case prints.
 */
interface Step {

	void run(Call call, int message) throws Exception;

	/** Runs in a batch handler that does each step for all its messages in turn. */
	default void runForAll(Call call, List<Integer> messages) throws Exception {
		for (int message : messages) {
			run(call, message);
		}
	}

	/** Returns this step, and the steps inside it. */
	default Stream<Step> flatten() {
		return Stream.of(this);
	}

	static void runAll(List<Step> steps, Call call, int message) throws Exception {
		for (Step step : steps) {
			step.run(call, message);
		}
	}

	static Stream<Step> flatten(Step outer, List<Step> inner) {
		return Stream.concat(Stream.of(outer), inner.stream().flatMap(Step::flatten));
	}

}
