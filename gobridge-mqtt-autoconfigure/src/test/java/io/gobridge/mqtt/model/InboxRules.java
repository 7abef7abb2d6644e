package io.gobridge.mqtt.model;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

/**
 * Checks the inbox's guarantees across all simulated processes: an acknowledged message
 * reaches each route that wanted it, in order, and twice only after a crash or a
 * redelivery by the broker.
 * <p>
 * A {@link Copy} is one message as the broker delivers it, and a {@link Life} is one
 * process. The journal is the inbox's record of handled messages.
 */
final class InboxRules {

	private final Surroundings world;

	private final Violations violations;

	private final Map<Copy, History> histories = new LinkedHashMap<>();

	/** The highest message number whose handling has begun, by route and topic. */
	private final Map<List<String>, Integer> newest = new HashMap<>();

	/**
	 * The successful calls that a crash may repeat, since they may not be in the journal
	 * yet.
	 */
	private final Set<Work> recent = new HashSet<>();

	/**
	 * The {@link #recent} calls that reach the journal only when their route's handler
	 * thread next runs.
	 */
	private final Set<Work> awaitsLane = new HashSet<>();

	/** The successful calls, which must not be repeated. */
	private final Set<Work> finished = new HashSet<>();

	private final Set<Work> begun = new HashSet<>();

	private final Set<Work> succeeded = new HashSet<>();

	/**
	 * The calls whose message was left in the inbox, and must be redelivered before later
	 * messages of its topic.
	 */
	private final Set<Work> left = new HashSet<>();

	InboxRules(Surroundings world) {
		this.world = world;
		this.violations = world.violations;
	}

	void arrived(Life life, Copy copy) {
		Set<String> routes = life.registered()
			.stream()
			.filter((route) -> copy.filters.containsAll(route.filters)
					&& life.conversation.wanted.keySet().containsAll(route.filters))
			.map((route) -> route.id)
			.collect(Collectors.toSet());
		History history = this.histories.computeIfAbsent(copy, (first) -> new History(routes));
		history.routes.retainAll(routes);
		if (history.life != null) {
			history.resent = true;
			// A redelivery is stored again, unless it has QoS 2 and reaches the process
			// that stored the original.
			history.storedAgain |= copy.qos == 1 || history.life != life;
		}
		// A route that is being removed still gets messages, as does a new route with the
		// same id. Calls are tracked by route id, so a second call must be allowed.
		history.storedAgain |= life.routes.stream()
			.anyMatch((route) -> !route.registered && !route.isGone() && route.matches(copy.topic));
		history.life = life;
	}

	/**
	 * Records the acknowledgement of a message that a known topic filter matches. The
	 * broker may now forget it, so the inbox must not lose it.
	 */
	void acknowledged(Copy copy) {
		this.histories.get(copy).owed = true;
	}

	void begins(ModelRoute route, Copy copy) {
		History history = this.histories.get(copy);
		Work work = new Work(route.id, copy);
		this.left.remove(work);
		for (Work other : this.left) {
			boolean behind = other.route.equals(route.id) && other.copy.topic.equals(copy.topic)
					&& other.copy.number < copy.number;
			this.violations.unless(!behind || history.storedAgain, route, " passes ", other.copy, " with ", copy);
		}
		// A redelivery also reaches routes that were added after the first delivery. Its
		// order is not checked for those routes.
		if (this.begun.add(work) && (!history.resent || history.routes.contains(route.id))) {
			int newest = this.newest.merge(List.of(route.id, copy.topic), copy.number, Math::max);
			this.violations.unless(newest == copy.number, route, " has begun with copy ", newest, " before ", copy);
		}
	}

	void left(ModelRoute route, Copy copy) {
		this.violations.trace(route, " leaves ", copy);
		if (!this.histories.get(copy).storedAgain) {
			this.left.add(new Work(route.id, copy));
		}
	}

	void succeeds(ModelRoute route, Copy copy) {
		Work work = new Work(route.id, copy);
		this.violations.unless(this.finished.add(work) || this.histories.get(copy).storedAgain, route, " repeats ",
				copy);
		this.succeeded.add(work);
		this.recent.add(work);
	}

	/**
	 * Checks that no route wanted a message that became a dead letter because its topic
	 * filter was removed.
	 */
	void givenUp(Copy copy) {
		History history = this.histories.get(copy);
		this.violations.unless(history.routes.isEmpty(), "Dead letter, and stored for ", history.routes, ": ", copy);
	}

	/**
	 * Records that an asynchronous call completed while its route had queued messages, so
	 * the route's handler thread will write it to the journal.
	 */
	void awaitsLane(ModelRoute route, Copy copy) {
		this.awaitsLane.add(new Work(route.id, copy));
	}

	void lanesRan() {
		this.awaitsLane.clear();
	}

	/**
	 * Records that the inbox's thread is idle, so all successful calls except
	 * {@link #awaitsLane} are in the journal.
	 */
	void caughtUp() {
		this.recent.retainAll(this.awaitsLane);
	}

	void killed() {
		this.finished.removeAll(this.recent);
		this.awaitsLane.clear();
		this.recent.clear();
	}

	/**
	 * Checks, once the inbox is empty, that every acknowledged message has reached its
	 * routes or is a dead letter.
	 */
	void atRest() {
		this.histories.forEach((copy, history) -> {
			if (history.owed && !this.world.letters.keeps(copy)) {
				this.violations.unless(this.world.handled.contains(copy), "Acknowledged and lost: ", copy);
				for (String route : history.routes) {
					this.violations.unless(this.succeeded.contains(new Work(route, copy)), "Route ", route,
							" wanted and never got ", copy);
				}
			}
		});
	}

	private record Work(String route, Copy copy) {
	}

	private static final class History {

		/** The routes that wanted the message at each of its deliveries. */
		private final Set<String> routes;

		/** The process that received the message last. */
		private @Nullable Life life;

		private boolean resent;

		private boolean storedAgain;

		private boolean owed;

		private History(Set<String> routes) {
			this.routes = new HashSet<>(routes);
		}

	}

}
