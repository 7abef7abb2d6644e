package io.gobridge.mqtt.router.inbox;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.gobridge.mqtt.inbox.queue.QueueBacklog;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.inbox.queue.RouteHistory;
import io.gobridge.mqtt.inbox.queue.RouteHistory.Period;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Finds the peers of an inbox backlog: the other routes that have their own copies of its
 * messages, and may have handled them. The backlog's owner is the route for which it was
 * stored. A route is a peer if it ran on the same topics and at the same time as the
 * owner or an earlier owner. A route that has taken over the backlog of a peer is a peer
 * too.
 * <p>
 * Time is counted in ticks, the logical clock of the {@link RouteHistory}.
 */
final class RoutePeers {

	/**
	 * The periods in which the owner was registered, from the time at which the backlog
	 * began.
	 */
	private final List<Subscriber> owner = new ArrayList<>();

	/**
	 * The periods in which the owner or an earlier owner subscribed to topics of the
	 * backlog.
	 */
	private final List<Period> owners = new ArrayList<>();

	private final QueueKey backlog;

	private final List<TopicFilter> filters;

	private final PeriodIndex history;

	private final long lastWithAllFilters;

	/**
	 * The periods of other routes on the backlog's topics. Computed lazily, since they
	 * are not needed if the backlog's own route is registered again.
	 */
	private @Nullable List<Subscriber> others;

	RoutePeers(QueueKey backlog, PeriodIndex history) {
		this.backlog = backlog;
		this.filters = parse(backlog.filters());
		this.history = history;
		for (Period period : history.of(backlog.route())) {
			if (isRelevant(period)) {
				this.owner.add(new Subscriber(period));
			}
		}
		Stream.concat(Stream.of(backlog.route()), backlog.earlierOwners().stream())
			.flatMap((id) -> history.of(id).stream())
			.filter((period) -> period.last() >= backlog.since() && sharesTopics(period))
			.forEach(this.owners::add);
		this.lastWithAllFilters = lastTick(
				this.owner.stream().filter((own) -> own.period.filters().containsAll(backlog.filters())));
	}

	/**
	 * The periods of the peers that may have received a copy of a message on this topic.
	 */
	List<Period> on(String topic) {
		long last = lastTick(this.owner.stream().filter((own) -> own.matches(topic)));
		List<Period> peers = new ArrayList<>();
		Set<String> ids = new HashSet<>();
		for (Subscriber other : others()) {
			if (ranBeside(other.period, last) && other.matches(topic)) {
				peers.add(other.period);
				ids.add(other.period.id());
			}
		}
		for (Subscriber heir : others()) {
			if (!Collections.disjoint(heir.period.takenFrom(), ids) && heir.matches(topic)) {
				peers.add(heir.period);
			}
		}
		return peers;
	}

	/**
	 * The routes that ran at the same time as the owner, on any of the backlog's topics.
	 */
	List<Period> onAnyTopic() {
		long last = lastTick(this.owner.stream());
		return others().stream().map(Subscriber::period).filter((other) -> ranBeside(other, last)).toList();
	}

	/** The last tick at which the owner had all filters of the backlog. */
	long lastWithAllFilters() {
		return this.lastWithAllFilters;
	}

	/**
	 * Whether a route is a peer, and still has the filters that it had when it last ran
	 * together with the owner. Periods that began after {@link #lastWithAllFilters()} are
	 * ignored.
	 */
	boolean isUnchangedPeer(QueueKey route) {
		List<Period> periods = this.history.of(route.route());
		for (int i = periods.size() - 1; i >= 0; i--) {
			Period period = periods.get(i);
			if (isOfAnotherRoute(period) && ranBeside(period, this.lastWithAllFilters) && sharesTopics(period)) {
				return period.filters().equals(route.filters());
			}
		}
		return false;
	}

	private List<Subscriber> others() {
		List<Subscriber> known = this.others;
		if (known == null) {
			known = this.history.intersecting(this.filters)
				.stream()
				.filter(this::isOfAnotherRoute)
				.map(Subscriber::new)
				.toList();
			this.others = known;
		}
		return known;
	}

	private boolean isRelevant(Period period) {
		return period.last() >= this.backlog.since() && !period.takenFrom().contains(this.backlog.route());
	}

	private boolean isOfAnotherRoute(Period period) {
		return isRelevant(period) && !period.id().equals(this.backlog.route())
				&& !this.backlog.earlierOwners().contains(period.id());
	}

	private boolean sharesTopics(Period period) {
		return period.filters().equals(this.backlog.filters()) || intersect(this.filters, parse(period.filters()));
	}

	/**
	 * Whether another route ran at the same time as the owner or an earlier owner, and
	 * was registered no later than the tick {@code last}.
	 */
	private boolean ranBeside(Period other, long last) {
		if (other.isTakeover() || other.first() > last) {
			return false;
		}
		// An owner was running at the two ticks that the backlog's key records. Check
		// those ticks too, since the history may have lost the owner's periods.
		return other.overlaps(this.backlog.since(), this.backlog.since())
				|| other.overlaps(this.backlog.registeredAt(), this.backlog.registeredAt())
				|| this.owners.stream().anyMatch((own) -> other.overlaps(own.first(), own.last()));
	}

	/** Forgets the routes that can be neither owner nor peer of a backlog. */
	static void prune(RouteHistory history, List<QueueBacklog> backlogs) {
		Map<String, Long> lastTicks = new HashMap<>();
		history.periods().forEach((period) -> lastTicks.merge(period.id(), period.last(), Math::max));
		List<QueueKey> keys = backlogs.stream()
			.map(QueueBacklog::key)
			.filter((key) -> key.kind() == QueueKey.Kind.ROUTE)
			.toList();
		Map<String, Long> oldest = new HashMap<>();
		keys.forEach((key) -> oldest.merge(key.route(), key.since(), Math::min));
		FilterIndex<QueueKey> byTopics = new FilterIndex<>(keys, (key) -> parse(key.filters()));
		history.retain((period) -> period.last() >= oldest.getOrDefault(period.id(), Long.MAX_VALUE)
				|| byTopics.anyIntersecting(parse(period.filters()),
						(key) -> mayBePeer(period, key, lastTicks.getOrDefault(key.route(), key.registeredAt()))));
	}

	private static boolean mayBePeer(Period period, QueueKey backlog, long lastTick) {
		return period.last() >= backlog.since() && (period.isTakeover() || period.first() <= lastTick);
	}

	private long lastTick(Stream<Subscriber> own) {
		return own.mapToLong((subscriber) -> subscriber.period.last()).reduce(this.backlog.registeredAt(), Math::max);
	}

	static List<TopicFilter> parse(List<String> filters) {
		return filters.stream().map(TopicFilter::of).toList();
	}

	static boolean intersect(List<TopicFilter> some, List<TopicFilter> others) {
		return some.stream().anyMatch((filter) -> others.stream().anyMatch(filter::intersects));
	}

	private record Subscriber(Period period, List<TopicFilter> filters) {

		Subscriber(Period period) {
			this(period, parse(period.filters()));
		}

		boolean matches(String topic) {
			return this.filters.stream().anyMatch((filter) -> filter.matches(topic));
		}

	}

}
