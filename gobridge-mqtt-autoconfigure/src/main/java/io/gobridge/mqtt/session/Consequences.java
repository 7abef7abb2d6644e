package io.gobridge.mqtt.session;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.session.Degradation.Reason;

/**
 * Hides the problems of a session that only follow from another problem. An operator is
 * shown the cause, since no other remedy helps while it lasts. A problem that outlasts
 * its cause is shown again. Internal.
 */
public final class Consequences {

	private static final Map<Reason, Set<Reason>> CAUSES = Map.of(Reason.WINDOW_FULL,
			Set.of(Reason.LEASE_LAPSED, Reason.INBOX_BLOCKED, Reason.OUTAGE, Reason.DEAD_LETTERS, Reason.STUCK_HANDLER,
					Reason.MESSAGES_WAIT),
			Reason.INBOX_BLOCKED, Set.of(Reason.LEASE_LAPSED), Reason.OUTAGE, Set.of(Reason.LEASE_LAPSED),
			Reason.DEAD_LETTERS, Set.of(Reason.LEASE_LAPSED), Reason.OUTBOX, Set.of(Reason.LEASE_LAPSED));

	private Consequences() {
	}

	/**
	 * Whether one of the given problems is a known cause of problems with this reason.
	 */
	public static boolean isExplained(Reason reason, List<Degradation> problems) {
		Set<Reason> causes = CAUSES.getOrDefault(reason, Set.of());
		return problems.stream().map(Degradation::reason).anyMatch(causes::contains);
	}

	/** Returns the problems that no other problem explains, in their order. */
	public static List<Degradation> removeFrom(List<Degradation> problems) {
		return problems.stream()
			.filter((problem) -> !isExplained(problem.reason(), problems) && !isPartOfAnother(problem, problems))
			.toList();
	}

	private static boolean isPartOfAnother(Degradation problem, List<Degradation> problems) {
		return switch (problem.reason()) {
			// The outage without a subject stands for many routes.
			case HOLD_LIMIT -> has(problems, Reason.OUTAGE, problem.subject()) || has(problems, Reason.OUTAGE, "");
			case INBOX_FILLING -> has(problems, Reason.INBOX_BLOCKED, "full");
			// A failing disk causes one problem for each kind of disk operation. Of the
			// problems with the same remedy, show only the first.
			case INBOX_BLOCKED -> problems.subList(0, problems.indexOf(problem))
				.stream()
				.anyMatch((other) -> other.reason() == problem.reason() && other.remedy().equals(problem.remedy()));
			default -> false;
		};
	}

	private static boolean has(List<Degradation> problems, Reason reason, String subject) {
		return problems.stream().anyMatch((other) -> other.reason() == reason && other.subject().equals(subject));
	}

}
