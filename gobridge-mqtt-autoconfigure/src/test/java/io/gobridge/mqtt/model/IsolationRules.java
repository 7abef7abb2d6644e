package io.gobridge.mqtt.model;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.gobridge.mqtt.model.HandlerFaults.Failure;
import io.gobridge.mqtt.session.SteppedClock;

/**
 * Checks the guarantees of {@code isolate-failures}: order per key (normally the topic),
 * a bound on running handlers, and dead letters only for failures of the message itself.
 * Where the engine has a choice, these rules allow each outcome.
 * <p>
 * A route infers an outage when most of its keys fail. It later tests that by giving up a
 * few messages of one key. If the key's next message succeeds, the key is cured, and the
 * route blames the exception on the messages.
 */
final class IsolationRules {

	private static final int KEYS_OF_AN_OUTAGE = 5;

	/** How long an inferred outage lasts before the route may test it. */
	private static final Duration DOUBT_AFTER = Duration.ofMinutes(5);

	private final Violations violations;

	private final Consumer<InboxEvent> events;

	private final SteppedClock clock;

	private final int maxRetries;

	/**
	 * Whether a waiting message may have been lost because its inbox file was unreadable.
	 */
	private final BooleanSupplier damaged;

	/** The state of each route in the current process. */
	private final Map<DeployedHandler, RouteState> routes = new HashMap<>();

	/**
	 * The messages that have failed often enough to become dead letters, in any process.
	 */
	private final Set<Work> exhausted = new HashSet<>();

	/**
	 * The failed messages that a later message of their key has overtaken, and that
	 * therefore count as given up.
	 */
	private final Set<Work> passed = new HashSet<>();

	private final Map<List<Object>, Integer> newestSuccess = new HashMap<>();

	IsolationRules(Violations violations, Consumer<InboxEvent> events, SteppedClock clock, int maxRetries,
			BooleanSupplier damaged) {
		this.damaged = damaged;
		this.violations = violations;
		this.events = events;
		this.clock = clock;
		this.maxRetries = maxRetries;
	}

	void processStarts(List<DeployedHandler> handlers) {
		this.routes.clear();
		handlers.forEach((handler) -> this.routes.put(handler, new RouteState(this.clock.nanoTime())));
	}

	/**
	 * Records that a route is removed or registered again, which makes it forget any
	 * outage.
	 */
	void routeChanges(DeployedHandler handler, boolean removed) {
		RouteState route = this.routes.get(handler);
		route.failedInARow.clear();
		route.removed = removed;
		if (!removed) {
			route.mayHaveTested = false;
			route.mayBlame = false;
		}
	}

	void enters(DeployedHandler handler, List<InboxMessage> messages) {
		RouteState route = this.routes.get(handler);
		// A route that is being removed retries failed futures beside its regular calls,
		// and so may exceed its concurrency.
		boolean unbounded = route.removed && !handler.keepsOrder();
		this.violations.unless(++route.running <= handler.concurrency || unbounded, "Concurrency: ", handler, " runs ",
				route.running, " calls");
		for (InboxMessage message : messages) {
			KeyState key = key(handler, message);
			this.violations.unless(!key.passed.contains(message), "Order: ", message, " for ", handler,
					" is tried again after a later message of its key");
			this.violations.unless(!key.running || !handler.keepsOrder(), "Order: ", message, " for ", handler,
					" begins while its key is in another call");
		}
		messages.forEach((message) -> key(handler, message).running = true);
	}

	void returns(DeployedHandler handler, List<InboxMessage> messages) {
		this.routes.get(handler).running--;
		messages.forEach((message) -> key(handler, message).running = false);
	}

	void succeeds(DeployedHandler handler, InboxMessage message) {
		RouteState route = this.routes.get(handler);
		KeyState key = key(handler, message);
		if (key.hasGivenUp && key.failures.keySet().stream().anyMatch((earlier) -> earlier != message)) {
			key.cured = true;
			route.mayBlame |= route.mayHaveTested;
		}
		passEarlierFailures(handler, message);
		key.failures.remove(message);
		checkOrderAcrossProcesses(handler, message);
		if (route.keys.values().stream().anyMatch((other) -> !other.failures.isEmpty())) {
			this.events.accept(InboxEvent.HANDLED_BESIDE_FAILING_KEY);
		}
		// The flag stays set if the route does not wait for the handler's futures, since
		// the engine may then see a failure only after a later success.
		if (handler.keepsOrder()) {
			key.hasGivenUp = false;
		}
		route.failedInARow.clear();
		route.successes++;
		if (route.keys.values().stream().allMatch((other) -> other.failures.isEmpty())) {
			route.lastWithoutFailures = this.clock.nanoTime();
			route.testsEarly = false;
		}
	}

	private void checkOrderAcrossProcesses(DeployedHandler handler, InboxMessage message) {
		boolean first = !message.servedDirectly.contains(handler) && !this.passed.contains(new Work(handler, message));
		if (first && handler.keepsOrder() && message.keepsItsPlace() && HandlingRules.isEntitled(handler, message)) {
			int newest = this.newestSuccess.merge(List.of(handler, message.topic), message.number, Math::max);
			this.violations.unless(newest == message.number, "Order: ", message, " for ", handler, " succeeds after ",
					newest);
		}
	}

	/**
	 * Records a failure that the engine can attribute to this message, unlike the failure
	 * of a whole batch.
	 */
	void fails(DeployedHandler handler, InboxMessage message, Failure failure) {
		RouteState route = this.routes.get(handler);
		KeyState key = key(handler, message);
		passEarlierFailures(handler, message);
		key.failures.putIfAbsent(message, 0);
		route.successesBefore.putIfAbsent(message, route.successes);
		if (failure == Failure.OUTAGE) {
			this.events.accept(InboxEvent.RECOGNISED_OUTAGE);
			return;
		}
		boolean singleAttempt = failure == Failure.NOT_RETRYABLE || (key.hasGivenUp && route.successes > 0);
		boolean usedUp = key.failures.merge(message, 1, Integer::sum) > this.maxRetries;
		route.testsEarly |= usedUp && failure == Failure.UNKNOWN && key.cured;
		boolean mayTest = route.testsEarly
				|| this.clock.nanoTime() - route.lastWithoutFailures >= DOUBT_AFTER.toNanos();
		route.mayHaveTested |= mayTest;
		if (!singleAttempt && !mayTest && !route.mayBlame && isInInferredOutage(handler, message)) {
			this.events.accept(InboxEvent.INFERRED_OUTAGE);
		}
		else if (usedUp || singleAttempt) {
			this.exhausted.add(new Work(handler, message));
			key.hasGivenUp = true;
			route.failedInARow.remove(key);
		}
		else {
			route.failedInARow.add(key);
		}
	}

	/**
	 * Whether the route must have inferred an outage. To be safe, each success is assumed
	 * to come from a different key, which is the strongest evidence against an outage.
	 */
	private boolean isInInferredOutage(DeployedHandler handler, InboxMessage message) {
		RouteState route = this.routes.get(handler);
		boolean waits = !handler.redelivers && handler.keepsOrder();
		return waits && route.failedInARow.size() >= KEYS_OF_AN_OUTAGE
				&& route.failedInARow.size() > 2 * (route.successes - route.successesBefore.get(message));
	}

	private void passEarlierFailures(DeployedHandler handler, InboxMessage message) {
		if (!handler.keepsOrder() || !message.keepsItsPlace()) {
			return;
		}
		KeyState key = key(handler, message);
		for (InboxMessage earlier : List.copyOf(key.failures.keySet())) {
			if (earlier.number < message.number && earlier.keepsItsPlace()) {
				Work work = new Work(handler, earlier);
				this.violations.unless(
						earlier.expires() || this.damaged.getAsBoolean() || this.exhausted.contains(work), "Order: ",
						message, " for ", handler, " passes the waiting ", earlier);
				key.failures.remove(earlier);
				key.passed.add(earlier);
				this.passed.add(work);
			}
		}
	}

	/**
	 * Checks that a dead letter's message has used up its retries with one of the given
	 * handlers.
	 */
	void givenUp(Set<DeployedHandler> lineage, InboxMessage message) {
		this.events.accept(InboxEvent.GIVEN_UP);
		this.violations.unless(
				lineage.stream().anyMatch((handler) -> this.exhausted.contains(new Work(handler, message))),
				"Dead letter: ", message, " for ", lineage, " has not used up its retries outside an outage");
	}

	/** Whether a message of the same key still fails, and so may hold this one back. */
	boolean isBehindLastingFailure(DeployedHandler handler, InboxMessage message, HandlerFaults faults) {
		return key(handler, message).failures.keySet()
			.stream()
			.anyMatch((failed) -> faults.lastingFailure(failed) != null
					&& (!failed.keepsItsPlace() || !failed.servedDirectly.contains(handler)));
	}

	private KeyState key(DeployedHandler handler, InboxMessage message) {
		return this.routes.get(handler).keys.computeIfAbsent(handler.keyOf(message.topic), (name) -> new KeyState());
	}

	private record Work(DeployedHandler handler, InboxMessage message) {
	}

	private static final class RouteState {

		private final Map<String, KeyState> keys = new HashMap<>();

		/** The keys that certainly count towards an outage. */
		private final Set<KeyState> failedInARow = new HashSet<>();

		private int successes;

		/**
		 * For each message, the route's number of successes when the message first
		 * failed.
		 */
		private final Map<InboxMessage, Integer> successesBefore = new HashMap<>();

		/**
		 * The time of the last success that left no failing message, or of the process's
		 * start.
		 */
		private long lastWithoutFailures;

		/**
		 * Whether the route may test without waiting, because a cured key has failed
		 * again.
		 */
		private boolean testsEarly;

		private boolean mayHaveTested;

		/**
		 * Whether the route may blame the messages, because a key was cured after a
		 * possible test. {@link FleetOutage} checks how many dead letters tests and blame
		 * may cause.
		 */
		private boolean mayBlame;

		private int running;

		private boolean removed;

		RouteState(long start) {
			this.lastWithoutFailures = start;
		}

	}

	private static final class KeyState {

		/** The messages that have failed, and how many retries each may have used. */
		private final Map<InboxMessage, Integer> failures = new HashMap<>();

		private final Set<InboxMessage> passed = new HashSet<>();

		/** Whether a message may have used up its retries since the last success. */
		private boolean hasGivenUp;

		/**
		 * Whether a message of this key has succeeded after an earlier one was given up.
		 * It is never reset: the route remembers a cure for messages that had already
		 * arrived, and the simulated messages share one arrival time.
		 */
		private boolean cured;

		private boolean running;

	}

}
