package io.gobridge.mqtt.comparison;

import java.util.List;
import java.util.SplittableRandom;

/** The random choices of one case. */
final class Dice {

	private final SplittableRandom random;

	Dice(long seed) {
		this.random = new SplittableRandom(seed);
	}

	boolean percent(int chance) {
		return this.random.nextInt(100) < chance;
	}

	int between(int least, int most) {
		return this.random.nextInt(least, most + 1);
	}

	<T> T oneOf(List<T> choices) {
		return choices.get(this.random.nextInt(choices.size()));
	}

	List<Integer> someOf(List<Integer> choices, int chance) {
		return choices.stream().filter((choice) -> percent(chance)).toList();
	}

}
