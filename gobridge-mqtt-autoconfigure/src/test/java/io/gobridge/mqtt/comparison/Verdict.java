package io.gobridge.mqtt.comparison;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares the dead letters, calls and effects of a phase with those of plain Spring. */
final class Verdict {

	private final Case subject;

	private final RouteSettings route;

	private final Phase phase;

	private final Run.Effects effects;

	private final Reference reference;

	private final Map<Integer, Outcome> outcomes = new HashMap<>();

	Verdict(Case subject, Phase phase, Run.Effects effects, Reference reference) {
		this.subject = subject;
		this.route = subject.route();
		this.phase = phase;
		this.effects = effects;
		this.reference = reference;
	}

	/** Returns at most one finding for each message. */
	List<String> findings() {
		List<String> findings = new ArrayList<>();
		for (int message : this.subject.messages().stream().distinct().toList()) {
			String finding = judge(message, this.phase.callsWith(message));
			if (finding != null) {
				findings.add("%s message %d %s: %s; the route's calls %s".formatted(this.phase, message, finding,
						plain(message), describeCalls(message)));
			}
		}
		return findings;
	}

	private String judge(int message, List<Call> calls) {
		int given = Collections.frequency(this.phase.given(), message);
		if (given == 0 || calls.isEmpty()) {
			return (given > 0) ? "reached no handler" : calls.isEmpty() ? null : "was handled although not given";
		}
		Outcome plain = plain(message);
		int deadLetters = Collections.frequency(this.phase.deadLetters(), message);
		if (deadLetters != (plain.fails() ? given : 0)) {
			return plain.fails() ? "lacks a dead letter" : "is a dead letter";
		}
		if (!calls.stream().allMatch((call) -> isLastOrLeftNoMore(call, message, calls))) {
			return "has effects of a call that was repeated";
		}
		if (calls.stream().filter((call) -> !wasSpoiled(call)).count() > mostCalls(plain, given)) {
			return "was repeated too often";
		}
		List<String> left = this.effects.of(calls.getLast(), message);
		// The route refuses the commit of an undone transaction, and so ends the call
		// early.
		boolean endsEarly = plain.silentlyLost();
		return (endsEarly ? isWithin(left, plain.effects()) : left.equals(plain.effects())) ? null
				: "has other effects";
	}

	private int mostCalls(Outcome plain, int given) {
		int attempts = DocumentedDifferences.attempts(this.route, plain, this.phase.redrive());
		int uncounted = plain.spoilsOthers() ? DocumentedDifferences.hiddenGroups(this.subject) : 0;
		return (plain.fails() ? given : 1) * (attempts * plain.calls() + uncounted);
	}

	/** Whether the call had several messages, and may be repeated because of one. */
	private boolean wasSpoiled(Call call) {
		List<Integer> group = this.phase.groupOf(call);
		return group.size() > 1 && DocumentedDifferences.repeatsTheOthers(this.route, this.phase.redrive())
				&& group.stream().map(this::plain).anyMatch(Outcome::spoilsOthers);
	}

	private boolean isLastOrLeftNoMore(Call call, int message, List<Call> calls) {
		List<String> left = this.effects.of(call, message);
		if (left.isEmpty() || call == calls.getLast()) {
			return true;
		}
		if (plain(message).fails() && isWithin(left, plain(message).effects())) {
			return true;
		}
		if (wasSpoiled(call) && this.phase.groupOf(call).stream().map(this::plain).anyMatch(this::keepsRows)) {
			return true;
		}
		return this.route.hasTransaction()
				&& isWithin(left, this.reference.outsideTransaction(this.subject, message, this.phase.redrive()));
	}

	private boolean keepsRows(Outcome member) {
		return DocumentedDifferences.keepsRowsOfFailedBatch(this.route, member)
				|| DocumentedDifferences.commitsFailedBatch(this.route, member);
	}

	private static boolean isWithin(List<String> left, List<String> allowed) {
		return allowed.containsAll(left) && Set.copyOf(left).size() == left.size();
	}

	private Outcome plain(int message) {
		return this.outcomes.computeIfAbsent(message,
				(number) -> this.reference.handle(this.subject, number, this.phase.redrive()));
	}

	private List<String> describeCalls(int message) {
		return this.phase.callsWith(message)
			.stream()
			.map((call) -> "with " + this.phase.groupOf(call) + " left " + this.effects.of(call, message))
			.toList();
	}

}
