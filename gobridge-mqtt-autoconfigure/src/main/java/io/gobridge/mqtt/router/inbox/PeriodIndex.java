package io.gobridge.mqtt.router.inbox;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.inbox.queue.RouteHistory.Period;
import io.gobridge.mqtt.topic.TopicFilter;

/**
 * A snapshot of the periods in which routes were registered, indexed by route id and by
 * topic filter. For one thread at a time.
 */
final class PeriodIndex {

	private final List<Period> periods;

	private final FilterIndex<Period> byTopics;

	/** The periods by route id, filled at the first look-up. */
	private final Map<String, List<Period>> byId = new HashMap<>();

	PeriodIndex(List<Period> periods) {
		this.periods = periods;
		this.byTopics = new FilterIndex<>(periods, (period) -> RoutePeers.parse(period.filters()));
	}

	List<Period> of(String id) {
		if (this.byId.isEmpty()) {
			this.periods.forEach(
					(period) -> this.byId.computeIfAbsent(period.id(), (absent) -> new ArrayList<>(1)).add(period));
		}
		return this.byId.getOrDefault(id, List.of());
	}

	/**
	 * Whether a route was running at the given tick of the history's logical clock, and
	 * never had other filters.
	 */
	boolean isUnchangedAt(long tick, QueueKey route) {
		List<Period> own = of(route.route());
		return own.stream().allMatch((period) -> period.filters().equals(route.filters()))
				&& own.stream().anyMatch((period) -> !period.isTakeover() && period.overlaps(tick, tick));
	}

	List<Period> intersecting(List<TopicFilter> filters) {
		return this.byTopics.intersecting(filters);
	}

}
