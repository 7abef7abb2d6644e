package io.gobridge.mqtt.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks the handler calls of an {@link InboxRun}: each handler gets the acknowledged
 * messages that it had subscribed to (is "owed"), in order for each topic, and twice only
 * where a fault explains it.
 * <p>
 * The inbox records handled messages first in its journal, and later in a checkpoint. A
 * crash may repeat a successful call that is in neither.
 */
final class HandlingRules {

	private final Violations violations;

	private final Consumer<InboxEvent> events;

	private final Map<Work, Integer> successes = new HashMap<>();

	/** How many repeats of each call are allowed because of the faults so far. */
	private final Map<Work, Integer> repeats = new HashMap<>();

	/** The successful calls that may not be in the journal yet. */
	private final List<Work> inProgress = new ArrayList<>();

	/** The successful calls that may not be in a checkpoint yet. */
	private final List<Work> recent = new ArrayList<>();

	/**
	 * The successful calls that were {@link #recent} at a crash. Only the journal
	 * prevents their repetition.
	 */
	private final List<Work> dependOnJournal = new ArrayList<>();

	/**
	 * The successful calls that only the journal records, because a stop had no disk
	 * space for its checkpoint.
	 */
	private final List<Work> leftToJournal = new ArrayList<>();

	/**
	 * Whether the journal may have failed since the last checkpoint that is known to be
	 * written.
	 */
	private boolean journalFailed;

	private final Set<Work> begun = new HashSet<>();

	/**
	 * All calls that have begun. Unlike {@link #begun}, it includes messages whose order
	 * is not checked, such as redelivered ones.
	 */
	private final Set<Work> called = new HashSet<>();

	private final Map<Line, Integer> newest = new HashMap<>();

	/**
	 * Like {@link #begun}, but only for the current process. Within a process, the order
	 * is also checked for messages inherited from another route's backlog.
	 */
	private final Set<Work> begunInProcess = new HashSet<>();

	private final Map<Line, Integer> newestInProcess = new HashMap<>();

	/**
	 * For each handler and topic, the failed message that must be redelivered before
	 * later messages.
	 */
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

	/**
	 * Ends the order check within this process. After a change of routes, a handler may
	 * inherit an old backlog although it has begun later messages.
	 */
	void routesChange() {
		this.routesChanged = true;
	}

	void begins(DeployedHandler handler, InboxMessage message) {
		this.violations.trace(handler.id, " begins ", message);
		this.violations.unless(handler.subscribes(message.topic), "Foreign topic: ", handler.describe(), " gets ",
				message);
		this.violations.unless(!message.skippedFor.contains(handler), "Skipped: ", handler, " gets ", message);
		this.called.add(new Work(handler, message));
		// The journal is flushed before each call, so earlier successes are now recorded.
		// Asynchronous ones may not be, since another thread completes them.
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

	/**
	 * Whether this very handler must get the message: it subscribed when the message was
	 * acknowledged, and no later deployment could have separated it from its backlog.
	 */
	static boolean isEntitled(DeployedHandler handler, InboxMessage message) {
		return message.owedTo.contains(handler) && message.deployment >= handler.stableSince;
	}

	void leaves(DeployedHandler handler, InboxMessage message) {
		if (message.keepsItsPlace() && !message.expires()) {
			this.left.merge(new Line(handler, message.topic), message.number, Math::min);
		}
	}

	/**
	 * Records an operator's request to skip a message, which later messages may now
	 * overtake.
	 */
	void skipRequested(InboxMessage message) {
		message.skips++;
		this.left.values().removeIf((number) -> number == message.number);
	}

	/**
	 * Records that an operator has discarded a message. The handler must no longer get
	 * it, unless a call has already begun or the inbox may have a second copy.
	 */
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

	/** How many successful calls may not be in a checkpoint yet. */
	int recentSuccesses() {
		return this.recent.size();
	}

	/**
	 * Records that all threads are idle, so every successful call must be in the journal.
	 */
	void idle() {
		this.inProgress.clear();
	}

	/**
	 * Records that a checkpoint must have been written, after a graceful stop or enough
	 * time on a healthy disk.
	 */
	void checkpointed() {
		this.leftToJournal.clear();
		finishAll();
	}

	/**
	 * Records a stop that had no disk space for its checkpoint. The journal must still
	 * prevent repeats.
	 */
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

	/**
	 * Records that writing or replaying the journal may have failed, which allows repeats
	 * of the calls that depend on it.
	 */
	void journalFailed() {
		this.journalFailed = true;
		excuse(this.dependOnJournal);
	}

	/**
	 * Records that a start could not read all files needed to replay the journal, which
	 * allows repeats.
	 */
	void replayFailed() {
		journalFailed();
		excuse(this.leftToJournal);
	}

	/** Records a database failover, after which any earlier call may be repeated. */
	void wentBack() {
		// Allows one repeat for each copy of the message that the inbox may have.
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
	 * Whether the message was handled or became a dead letter for each handler that was
	 * owed it, directly or through a route that inherited that handler's backlog.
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
