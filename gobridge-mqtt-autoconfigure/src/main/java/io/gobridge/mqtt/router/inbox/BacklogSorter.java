package io.gobridge.mqtt.router.inbox;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.inbox.queue.QueueKey.Kind;
import io.gobridge.mqtt.inbox.queue.RecordSorter;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.dispatch.RouteTable;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Decides, for one state of the routes and the coverage, what becomes of the messages in
 * the inbox that no route reads. Used by the thread of the inbox.
 */
final class BacklogSorter implements RecordSorter {

	private static final Logger logger = LoggerFactory.getLogger(BacklogSorter.class);

	private final RouteTable table;

	private final Map<RouteDispatch, RouteFeed> feeds;

	private final Coverage coverage;

	private final boolean graceOver;

	private final WaitingKeyRegistry waiting;

	private final boolean deadLetters;

	private final Consumer<MqttDelivery> orphans;

	/** The single route that is new to each filter of a missing route. */
	private final Map<QueueKey, Map<TopicFilter, QueueKey>> heirs = new HashMap<>();

	private final Map<QueueKey, List<TopicFilter>> filters = new HashMap<>();

	/** The routes that are not being removed, by id. */
	private final Map<String, QueueKey> routes = new HashMap<>();

	private final Set<QueueKey> known = new HashSet<>();

	private final Set<List<String>> announced = new HashSet<>();

	/** Whether a missing route is not expected to appear any more. */
	private final Predicate<QueueKey> gone;

	BacklogSorter(RouteTable table, Map<RouteDispatch, RouteFeed> feeds, Coverage coverage, boolean graceOver,
			Predicate<QueueKey> gone, WaitingKeyRegistry waiting, boolean deadLetters, Consumer<MqttDelivery> orphans) {
		this.table = table;
		this.feeds = feeds;
		this.coverage = coverage;
		this.graceOver = graceOver;
		this.waiting = waiting;
		this.deadLetters = deadLetters;
		this.orphans = orphans;
		this.gone = gone;
		for (RouteFeed feed : feeds.values()) {
			this.known.add(feed.key);
			if (!feed.isLeaving()) {
				this.routes.put(feed.key.route(), feed.key);
			}
		}
	}

	@Override
	public boolean concerns(QueueKey key) {
		return switch (key.kind()) {
			case ROUTE -> namesake(key) != null || (this.gone.test(key) && !heirs(key).isEmpty());
			case COVERED, UNMATCHED -> true;
			case GIVEN_UP, DEAD_LETTER -> false;
		};
	}

	@Override
	public boolean knows(QueueKey route) {
		return route.kind() != Kind.ROUTE || this.known.contains(route);
	}

	@Override
	public boolean mayGive(QueueKey key, QueueKey route) {
		if (route.kind() != Kind.ROUTE) {
			return false;
		}
		return switch (key.kind()) {
			case ROUTE -> route == namesake(key) || heirs(key).containsValue(route);
			case COVERED -> key.filters().isEmpty()
					|| filters(key).anyMatch((covering) -> filters(route).anyMatch(covering::intersects));
			case UNMATCHED -> true;
			case GIVEN_UP, DEAD_LETTER -> false;
		};
	}

	/** The route that has the id now. */
	private @Nullable QueueKey namesake(QueueKey key) {
		return this.routes.get(key.route());
	}

	private Map<TopicFilter, QueueKey> heirs(QueueKey missing) {
		return this.heirs.computeIfAbsent(missing, (absent) -> {
			Map<TopicFilter, QueueKey> heirs = new LinkedHashMap<>();
			QueueKey namesake = namesake(missing);
			for (String filter : missing.filters()) {
				List<QueueKey> candidates = (namesake != null && namesake.filters().contains(filter)) ? List.of()
						: this.routes.values()
							.stream()
							.filter((route) -> route.filters().contains(filter) && !missing.hasPeer(route.route()))
							.toList();
				if (candidates.size() == 1) {
					heirs.put(TopicFilter.of(filter), candidates.get(0));
				}
			}
			return heirs;
		});
	}

	private Stream<TopicFilter> filters(QueueKey key) {
		return this.filters.computeIfAbsent(key, (absent) -> key.filters().stream().map(TopicFilter::of).toList())
			.stream();
	}

	@Override
	public @Nullable List<QueueKey> sort(QueueKey key, MqttDelivery message) {
		return switch (key.kind()) {
			case ROUTE -> sortStranded(key, message.topic());
			case COVERED, UNMATCHED -> sortWaiting(key, message);
			case GIVEN_UP, DEAD_LETTER -> null;
		};
	}

	private @Nullable List<QueueKey> sortStranded(QueueKey key, String topic) {
		QueueKey namesake = namesake(key);
		if (namesake != null && filters(namesake).anyMatch((filter) -> filter.matches(topic))) {
			return List.of(namesake);
		}
		List<QueueKey> heirs = heirs(key).entrySet()
			.stream()
			.filter((heir) -> heir.getKey().matches(topic))
			.map(Map.Entry::getValue)
			.distinct()
			.toList();
		if (!heirs.isEmpty()) {
			heirs.forEach((heir) -> announce(key.route(), heir));
			return heirs;
		}
		// An id that is generated at run time may belong to another handler by now.
		return (namesake != null && key.isDeclared()) ? List.of(namesake) : null;
	}

	private void announce(String missing, QueueKey heir) {
		if (!this.announced.add(List.of(missing, heir.route()))) {
			return;
		}
		boolean deduplicates = this.feeds.values()
			.stream()
			.anyMatch((feed) -> feed.key == heir && feed.dispatch.route().definition().deduplicateBy() != null);
		logger.atLevel(deduplicates ? Level.WARN : Level.INFO)
			.log("Route '{}' takes over the backlog of route '{}', whose filter it has{}", heir.route(), missing,
					deduplicates ? ". It does not know that route's de-duplication keys, so what was repeated "
							+ "after a crash is handled again" : "");
	}

	private @Nullable List<QueueKey> sortWaiting(QueueKey key, MqttDelivery message) {
		String topic = message.topic();
		int[] identifiers = message.subscriptionIdentifiers().stream().mapToInt(Integer::intValue).toArray();
		List<QueueKey> routes = wanting(message, identifiers);
		boolean wanted = key.kind() == Kind.COVERED;
		if (!routes.isEmpty()) {
			return routes;
		}
		if (this.coverage == Coverage.unknown()) {
			return null;
		}
		if (this.coverage.covers(topic)) {
			return wanted ? null : this.waiting.of(Kind.COVERED, this.coverage.coveredBy(topic));
		}
		String displacedBy = this.coverage.displacedBy(topic, identifiers);
		if (displacedBy == null && !this.graceOver && !this.coverage.isRemoved(topic)) {
			return null;
		}
		if (displacedBy == null && !wanted) {
			return List.of();
		}
		return this.deadLetters
				? this.waiting.of(Kind.GIVEN_UP, (displacedBy != null) ? List.of(displacedBy) : key.filters()) : null;
	}

	/**
	 * As for a live message, a route counts until it has left the table. It reads before
	 * a successor with its id, which gets what it leaves, so only it is named.
	 */
	private List<QueueKey> wanting(MqttDelivery message, int[] identifiers) {
		Map<String, QueueKey> byId = new LinkedHashMap<>();
		for (RouteDispatch route : this.table.wanting(message, identifiers)) {
			RouteFeed feed = this.feeds.get(route);
			if (feed != null) {
				byId.merge(feed.key.route(), feed.key, (other, own) -> feed.isLeaving() ? own : other);
			}
		}
		return List.copyOf(byId.values());
	}

	@Override
	public void dropped(MqttDelivery message) {
		this.orphans.accept(message);
	}

}
