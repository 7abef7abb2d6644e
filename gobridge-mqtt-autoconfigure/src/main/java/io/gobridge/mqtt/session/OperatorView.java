package io.gobridge.mqtt.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Selects the problems that an operator sees, hiding those that another current problem
 * has caused. A hidden problem is shown again if it outlasts its cause.
 */
final class OperatorView {

	private OperatorView() {
	}

	/** Returns the problems that no other problem explains, in their order. */
	static List<Problem> of(List<Problem> problems) {
		List<Problem> shown = new ArrayList<>();
		for (Problem problem : problems) {
			if (problems.stream().noneMatch((other) -> explains(other, problem))
					&& shown.stream().noneMatch((earlier) -> hasSameFault(earlier, problem))) {
				shown.add(problem);
			}
		}
		return shown;
	}

	/**
	 * Whether one problem is a cause of another. If both have a subject, it must be the
	 * same: the outage of one route explains nothing about another route.
	 */
	private static boolean explains(Problem cause, Problem problem) {
		return problem.kind().causes.contains(cause.kind()) && (cause.subject().isEmpty() || problem.subject().isEmpty()
				|| cause.subject().equals(problem.subject()));
	}

	private static boolean hasSameFault(Problem one, Problem other) {
		return one.fault != null && Objects.equals(one.fault, other.fault);
	}

}
