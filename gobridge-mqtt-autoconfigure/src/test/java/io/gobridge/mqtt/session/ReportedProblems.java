package io.gobridge.mqtt.session;

import java.util.List;

/** Reads a list of problems whole, including those that an operator is spared. */
public final class ReportedProblems {

	private ReportedProblems() {
	}

	/** Returns the problems that degrade health, but not the state. */
	public static List<Degradation> ofHealth(Degradations degradations) {
		return degradations.list()
			.reported()
			.stream()
			.filter((problem) -> problem.kind().effect == ProblemKind.Effect.HEALTH)
			.map(Problem::show)
			.toList();
	}

	/** Returns the oldest problem of a kind, or {@code null}. */
	public static Problem first(Degradations degradations, ProblemKind kind) {
		return degradations.list().reported().stream().filter((any) -> any.kind() == kind).findFirst().orElse(null);
	}

}
