package io.gobridge.mqtt.chaos.replicated;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The violations that the {@link Checker} finds in a chaos round, and how often each
 * documented limit excused one.
 */
final class Verdict {

	private static final int EXAMPLES = 8;

	private final List<String> violations = new ArrayList<>();

	private final Map<Excuse, Integer> excuses = new EnumMap<>(Excuse.class);

	/** Records a violation of a rule, unless there are no cases. */
	void reject(int rule, String what, Collection<?> cases) {
		if (!cases.isEmpty()) {
			this.violations.add("Rule %d, %s: %d, such as %s".formatted(rule, what, cases.size(),
					cases.stream().limit(EXAMPLES).toList()));
		}
	}

	/** Counts a use of the excuse, or returns {@code false} if it is {@code null}. */
	boolean accept(Excuse excuse) {
		if (excuse != null) {
			this.excuses.merge(excuse, 1, Integer::sum);
		}
		return excuse != null;
	}

	List<String> violations() {
		return this.violations;
	}

	Map<Excuse, Integer> excuses() {
		return this.excuses;
	}

}
