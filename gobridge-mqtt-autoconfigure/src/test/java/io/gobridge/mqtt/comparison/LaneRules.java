package io.gobridge.mqtt.comparison;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks where and when the application's code ran: only in the route's lanes, after the
 * lane's previous call, and in the order of the messages.
 */
final class LaneRules {

	private final Case subject;

	private final Phase phase;

	private final List<Activity> activities;

	LaneRules(Case subject, Phase phase) {
		this.subject = subject;
		this.phase = phase;
		this.activities = phase.calls().stream().flatMap((call) -> call.activities.stream()).toList();
	}

	/** Returns at most one finding for each rule. */
	List<String> findings() {
		return Stream.of(overlap(), strayListener(), reusedPayload(), overtaking(), oversizedGroup())
			.flatMap(Optional::stream)
			.map((finding) -> this.phase + ": " + finding)
			.toList();
	}

	private Optional<String> overlap() {
		for (Activity activity : this.activities) {
			List<Activity> running = this.activities.stream().filter(activity::beginsDuring).toList();
			if (running.stream().map(Activity::thread).distinct().count() >= this.subject.route().lanes()
					|| running.stream().anyMatch((other) -> keyOf(other) == keyOf(activity))) {
				return Optional.of(activity + " ran on another thread during " + running);
			}
		}
		return Optional.empty();
	}

	private int keyOf(Activity activity) {
		return this.subject.keyOf(activity.message());
	}

	private Optional<String> strayListener() {
		return this.phase.calls()
			.stream()
			.flatMap((call) -> call.activities.stream()
				.filter((activity) -> Activity.LISTENER.equals(activity.code()) && activity.thread() != call.thread))
			.findFirst()
			.map((listener) -> listener + " ran on another thread than its handler");
	}

	/** A handler may change its payloads, so each call needs new ones. */
	private Optional<String> reusedPayload() {
		Set<Payload> seen = new HashSet<>();
		return this.phase.calls()
			.stream()
			.flatMap((call) -> call.payloads.stream())
			.filter((payload) -> !seen.add(payload))
			.findFirst()
			.map((payload) -> "two calls got the same object for message " + payload.getNumber());
	}

	/** The last calls of an order key's live messages are in the order of sending. */
	private Optional<String> overtaking() {
		List<Integer> called = this.phase.calls().stream().flatMap((call) -> call.messages.stream()).toList();
		Map<Integer, Integer> previous = new HashMap<>();
		for (int message : this.phase.redrive() ? List.<Integer>of() : this.phase.given()) {
			if (!this.subject.hasCopy(message) && called.contains(message)) {
				Integer earlier = previous.put(this.subject.keyOf(message), message);
				if (earlier != null && called.lastIndexOf(earlier) > called.lastIndexOf(message)) {
					return Optional.of("message " + message + " overtook " + earlier + " in the calls " + called);
				}
			}
		}
		return Optional.empty();
	}

	private Optional<String> oversizedGroup() {
		return this.phase.calls()
			.stream()
			.map(this.phase::groupOf)
			.filter((group) -> group.size() > this.subject.route().size())
			.findFirst()
			.map((group) -> "the messages " + group + " were handled together");
	}

}
