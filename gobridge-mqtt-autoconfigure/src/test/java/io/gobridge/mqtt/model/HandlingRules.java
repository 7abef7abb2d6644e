package io.gobridge.mqtt.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What the handlers of an {@link InboxRun} may get, and what they must. */
final class HandlingRules {

	private final Violations violations;

	private final Consumer<InboxEvent> events;

	private final Map<Work, Integer> successes = new HashMap<>();

	/** How many repeats the crashes so far excuse. */
	private final Map<Work, Integer> repeats = new HashMap<>();

	/** The successes that the journal need not have yet. */
	private final List<Work> inProgress = new ArrayList<>();

	/** The successes that no checkpoint need have yet. */
	private final List<Work> recent = new ArrayList<>();

	/** The recent successes that a crash has followed. */
	private final List<Work> dependOnJournal = new ArrayList<>();

	/** The successes that a stop without room for its checkpoint left to the journal. */
	private final List<Work> leftToJournal = new ArrayList<>();

	/** Whether the journal may have failed since the last certain checkpoint. */
	private boolean journalFailed;

	private final Set<Work> begun = new HashSet<>();

	/** Unlike the above, also those that have lost their place. */
	private final Set<Work> called = new HashSet<>();

	private final Map<Line, Integer> newest = new HashMap<>();

	/** Like the two above, for one process and including the stranded backlogs. */
	private final Set<Work> begunInProcess = new HashSet<>();

	private final Map<Line, Integer> newestInProcess = new HashMap<>();

	/** The message that must be redelivered before later ones. */
	private final Map<Line, Integer> left = new HashMap<>();

	private boolean routesChanged;

	HandlingRules(Violations violations, Consumer<InboxEvent> events) {
		this.violations = violations;
		this.events = events;
	}

	void processStarts() {
		this.begunInProcess.clear();
		this.newestInProcess.clear();
		this.left.clear();
		this.routesChanged = false;
	}

	/** A stranded backlog may now find an heir that has begun later messages. */
	void routesChange() {
		this.routesChanged = true;
	}

	void begins(DeployedHandler handler, InboxMessage message) {
		this.violations.trace(handler.id, " begins ", message);
		this.violations.unless(handler.subscribes(message.topic), "Foreign topic: ", handler.describe(), " gets ",
				message);
		this.violations.unless(!message.skippedFor.contains(handler), "Skipped: ", handler, " gets ", message);
		this.called.add(new Work(handler, message));
		// The journal is flushed before each call. A future is settled by another thread.
		this.inProgress.removeIf((work) -> !work.handler.asynchronous);
		if (message.keepsItsPlace()) {
			checkOrder(new Work(handler, message), new Line(handler, message.topic));
		}
	}

	private void checkOrder(Work work, Line line) {
		int number = work.message.number;
		if (this.begunInProcess.add(work) && !this.routesChanged) {
			checkNewest(this.newestInProcess, work, line);
		}
		if (this.begun.add(work) && isEntitled(work.handler, work.message)) {
			checkNewest(this.newest, work, line);
		}
		this.violations.unless(number <= this.left.getOrDefault(line, number), "Order: ", work, " passes the failed ",
				this.left.get(line));
		this.left.remove(line, number);
	}

	private void checkNewest(Map<Line, Integer> numbers, Work work, Line line) {
		int highest = numbers.merge(line, work.message.number, Math::max);
		this.violations.unless(highest == work.message.number, "Order: ", work, " comes after ", highest);
	}

	/** Whether nothing could have kept a message from a handler. */
	static boolean isEntitled(DeployedHandler handler, InboxMessage message) {
		return message.owedTo.contains(handler) && message.deployment >= handler.stableSince;
	}

	void leaves(DeployedHandler handler, InboxMessage message) {
		if (message.keepsItsPlace()) {
			this.left.merge(new Line(handler, message.topic), message.number, Math::min);
		}
	}

	/** Later messages may pass it from now on. */
	void skipRequested(InboxMessage message) {
		message.skips++;
		this.left.values().removeIf((number) -> number == message.number);
	}

	/** A handler must not get it, unless it has begun it or another copy may exist. */
	void discarded(DeployedHandler handler, InboxMessage message) {
		if (message.resends == 0 && !message.leftToBroker && isEntitled(handler, message)
				&& !this.called.contains(new Work(handler, message))) {
			message.skippedFor.add(handler);
		}
	}

	void succeeds(DeployedHandler handler, InboxMessage message) {
		this.violations.trace(handler.id, " has handled ", message);
		this.events.accept(InboxEvent.HANDLED);
		Work work = new Work(handler, message);
		int before = highest(this.successes, handler, message);
		int excused = message.resends + message.skips
				+ identities(handler).mapToInt((part) -> excusedRepeats(part, message)).sum();
		this.violations.unless(before <= excused, "Twice: ", work);
		if (before > 0) {
			this.events.accept(InboxEvent.REPEATED_AFTER_CRASH);
		}
		if (!message.owedTo.isEmpty() && handler.parts.stream().noneMatch(message.owedTo::contains)) {
			this.events.accept(InboxEvent.TAKEN_OVER);
		}
		this.successes.put(work, before + 1);
		this.inProgress.add(work);
		this.recent.add(work);
		message.outcomes.add(Set.copyOf(handler.lineage));
		message.servedDirectly.add(handler);
	}

	private static Stream<DeployedHandler> identities(DeployedHandler handler) {
		return Stream.concat(handler.parts.stream(), handler.splitFrom.stream());
	}

	private static int highest(Map<Work, Integer> counts, DeployedHandler handler, InboxMessage message) {
		return identities(handler).mapToInt((part) -> counts.getOrDefault(new Work(part, message), 0)).max().orElse(0);
	}

	private int excusedRepeats(DeployedHandler handler, InboxMessage message) {
		return this.repeats.getOrDefault(new Work(handler, message), 0);
	}

	/** How many successes no checkpoint need have yet. */
	int recentSuccesses() {
		return this.recent.size();
	}

	/** No thread has anything left to do. */
	void idle() {
		this.inProgress.clear();
	}

	/** A checkpoint has had its time, on a disk that worked. */
	void checkpointed() {
		this.leftToJournal.clear();
		finishAll();
	}

	/** A stop had no room for its checkpoint. That alone excuses no repeat. */
	void stoppedWithJournal() {
		this.leftToJournal.addAll(this.dependOnJournal);
		this.leftToJournal.addAll(this.recent);
		finishAll();
	}

	private void finishAll() {
		this.inProgress.clear();
		this.recent.clear();
		this.dependOnJournal.clear();
		this.journalFailed = false;
	}

	/** The journal may not have been written or replayed. */
	void journalFailed() {
		this.journalFailed = true;
		excuse(this.dependOnJournal);
	}

	/** A start could not read all that it needs to replay the journal. */
	void replayFailed() {
		journalFailed();
		excuse(this.leftToJournal);
	}

	/** The routes continue from the progress of any earlier moment. */
	void wentBack() {
		// Once for each copy that the inbox may have.
		this.called.forEach((work) -> this.repeats.merge(work, 1 + work.message.resends, Integer::sum));
		this.begunInProcess.clear();
		this.newestInProcess.clear();
		this.left.clear();
	}

	void crashed() {
		excuse(this.inProgress);
		this.dependOnJournal.addAll(this.recent);
		this.recent.clear();
		if (this.journalFailed) {
			excuse(this.dependOnJournal);
		}
	}

	private void excuse(List<Work> repeatable) {
		repeatable.forEach((work) -> this.repeats.merge(work, 1, Integer::sum));
		repeatable.clear();
	}

	/**
	 * Whether each handler that was owed a message has had it, or has passed it on to an
	 * heir or to a dead letter.
	 */
	static boolean isAccountedFor(InboxMessage message) {
		Set<DeployedHandler> served = new HashSet<>();
		message.outcomes.forEach(served::addAll);
		long missing = message.owedTo.stream()
			.filter((handler) -> !served.contains(handler))
			.map(DeployedHandler::successor)
			.distinct()
			.count();
		served.removeAll(message.owedTo);
		boolean inherited = missing <= served.size();
		return inherited && message.owedTo.stream()
			.filter((handler) -> isEntitled(handler, message))
			.allMatch(message.servedDirectly::contains);
	}

	private record Work(DeployedHandler handler, InboxMessage message) {

		@Override
		public String toString() {
			return this.message + " for " + this.handler;
		}

	}

	private record Line(DeployedHandler handler, String topic) {
	}

}
