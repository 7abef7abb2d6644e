package io.gobridge.mqtt.comparison;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.comparison.Case.Redrive;
import io.gobridge.mqtt.comparison.RouteSettings.Annotation;
import io.gobridge.mqtt.comparison.RouteSettings.Grouping;

/** Makes the case of a seed. */
final class CaseGenerator {

	/** With five failing order keys, a route would infer an outage, and wait. */
	static final int MOST_KEYS = 4;

	private CaseGenerator() {
	}

	static Case generate(long seed) {
		Dice dice = new Dice(seed);
		Platform platform = Platform.values()[Math.floorMod(seed, Platform.values().length)];
		RouteSettings route = route(dice);
		Redrive redrive = dice.oneOf(List.of(Redrive.NONE, Redrive.SINGLY, Redrive.IN_BULK, Redrive.IN_BULK));
		List<Integer> numbers = IntStream.rangeClosed(1, dice.between(3, (route.size() > 1) ? 12 : 6)).boxed().toList();
		List<Step> steps = new StepGenerator(dice, platform, route, numbers, redrive != Redrive.NONE).handler();
		List<Integer> messages = new ArrayList<>(numbers);
		for (int copy : dice.someOf(numbers, route.deduplicates() ? 20 : 0)) {
			messages.add(dice.between(messages.indexOf(copy) + 1, messages.size()), copy);
		}
		return new Case(seed, platform, route, steps, messages, dice.between(1, MOST_KEYS), redrive);
	}

	private static RouteSettings route(Dice dice) {
		Annotation annotation = dice.percent(40) ? Annotation.NONE
				: dice.oneOf(List.of(Annotation.TRANSACTIONAL, Annotation.ROLLBACK_FOR_EXCEPTION));
		Grouping grouping = dice.oneOf(List.of(Grouping.NONE, Grouping.NONE, Grouping.NONE, Grouping.SHARED_TRANSACTION,
				Grouping.SHARED_TRANSACTION, Grouping.BY_MESSAGE, Grouping.NAMING_THE_INDEX, Grouping.BY_STEP,
				Grouping.BY_STEP));
		int size = (grouping != Grouping.NONE) ? dice.oneOf(List.of(2, 3, 5, 20)) : 1;
		return new RouteSettings(annotation, grouping, size, dice.percent(30), dice.oneOf(List.of(1, 1, 2, 8)),
				dice.oneOf(List.of(0, 1, 1, 2)));
	}

}
