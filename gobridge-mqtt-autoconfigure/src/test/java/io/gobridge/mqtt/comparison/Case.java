package io.gobridge.mqtt.comparison;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * A handler, its route and its messages.
 *
 * @param messages the numbers of the messages, in the order of sending. A repeated number
 * is a copy
 * @param keys how many order keys the messages have
 */
record Case(long seed, Platform platform, RouteSettings route, List<Step> steps, List<Integer> messages, int keys,
		Redrive redrive) {

	int keyOf(int message) {
		return message % this.keys;
	}

	boolean hasCopy(int message) {
		return Collections.frequency(this.messages, message) > 1;
	}

	Stream<Step> allSteps() {
		return this.steps.stream().flatMap(Step::flatten);
	}

	@Override
	public String toString() {
		return """
				Seed %d on %s
				  route:    %s
				  handler:  %s
				  messages: %s, order key = number %% %d, redrive %s""".formatted(this.seed, this.platform, this.route,
				this.steps, this.messages, this.keys, this.redrive);
	}

	enum Redrive {

		NONE, SINGLY, IN_BULK

	}

}
