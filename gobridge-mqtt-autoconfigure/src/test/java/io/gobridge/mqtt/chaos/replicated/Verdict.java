package io.gobridge.mqtt.chaos.replicated;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** What the {@link Checker} finds in a history. */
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

	/** Counts the excuse, and returns whether there is one. */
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
