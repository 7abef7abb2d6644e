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

import io.gobridge.mqtt.inbox.Address;
import io.gobridge.mqtt.inbox.Address.Kind;
import io.gobridge.mqtt.inbox.Sorter;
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
final class BacklogSorter implements Sorter {

	private static final Logger logger = LoggerFactory.getLogger(BacklogSorter.class);

	private final RouteTable table;

	private final Map<RouteDispatch, RouteFeed> feeds;

	private final Coverage coverage;

	private final boolean graceOver;

	private final WaitingAddresses waiting;

	private final boolean deadLetters;

	private final Consumer<MqttDelivery> orphans;

	/** The single route that is new to each filter of a missing route. */
	private final Map<Address, Map<TopicFilter, Address>> heirs = new HashMap<>();

	private final Map<Address, List<TopicFilter>> filters = new HashMap<>();

	/** The routes that are not being removed, by id. */
	private final Map<String, Address> routes = new HashMap<>();

	private final Set<Address> known = new HashSet<>();

	private final Set<List<String>> announced = new HashSet<>();

	/** Whether a missing route is not expected to appear any more. */
	private final Predicate<Address> gone;

	BacklogSorter(RouteTable table, Map<RouteDispatch, RouteFeed> feeds, Coverage coverage, boolean graceOver,
			Predicate<Address> gone, WaitingAddresses waiting, boolean deadLetters, Consumer<MqttDelivery> orphans) {
		this.table = table;
		this.feeds = feeds;
		this.coverage = coverage;
		this.graceOver = graceOver;
		this.waiting = waiting;
		this.deadLetters = deadLetters;
		this.orphans = orphans;
		this.gone = gone;
		for (RouteFeed feed : feeds.values()) {
			this.known.add(feed.address);
			if (!feed.isLeaving()) {
				this.routes.put(feed.address.route(), feed.address);
			}
		}
	}

	@Override
	public boolean concerns(Address address) {
		return switch (address.kind()) {
			case ROUTE -> namesake(address) != null || (this.gone.test(address) && !heirs(address).isEmpty());
			case COVERED, UNMATCHED -> true;
			case GIVEN_UP, DEAD_LETTER -> false;
		};
	}

	@Override
	public boolean knows(Address route) {
		return route.kind() != Kind.ROUTE || this.known.contains(route);
	}

	@Override
	public boolean mayGive(Address address, Address route) {
		if (route.kind() != Kind.ROUTE) {
			return false;
		}
		return switch (address.kind()) {
			case ROUTE -> route == namesake(address) || heirs(address).containsValue(route);
			case COVERED -> address.filters().isEmpty()
					|| filters(address).anyMatch((covering) -> filters(route).anyMatch(covering::intersects));
			case UNMATCHED -> true;
			case GIVEN_UP, DEAD_LETTER -> false;
		};
	}

	/** The route that has the id now. */
	private @Nullable Address namesake(Address address) {
		return this.routes.get(address.route());
	}

	private Map<TopicFilter, Address> heirs(Address missing) {
		return this.heirs.computeIfAbsent(missing, (absent) -> {
			Map<TopicFilter, Address> heirs = new LinkedHashMap<>();
			Address namesake = namesake(missing);
			for (String filter : missing.filters()) {
				List<Address> candidates = (namesake != null && namesake.filters().contains(filter)) ? List.of()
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

	private Stream<TopicFilter> filters(Address address) {
		return this.filters
			.computeIfAbsent(address, (absent) -> address.filters().stream().map(TopicFilter::of).toList())
			.stream();
	}

	@Override
	public @Nullable List<Address> sort(Address address, MqttDelivery message) {
		return switch (address.kind()) {
			case ROUTE -> sortStranded(address, message.topic());
			case COVERED, UNMATCHED -> sortWaiting(address, message);
			case GIVEN_UP, DEAD_LETTER -> null;
		};
	}

	private @Nullable List<Address> sortStranded(Address address, String topic) {
		Address namesake = namesake(address);
		if (namesake != null && filters(namesake).anyMatch((filter) -> filter.matches(topic))) {
			return List.of(namesake);
		}
		List<Address> heirs = heirs(address).entrySet()
			.stream()
			.filter((heir) -> heir.getKey().matches(topic))
			.map(Map.Entry::getValue)
			.distinct()
			.toList();
		if (!heirs.isEmpty()) {
			heirs.forEach((heir) -> announce(address.route(), heir));
			return heirs;
		}
		// An id that is generated at run time may belong to another handler by now.
		return (namesake != null && address.isDeclared()) ? List.of(namesake) : null;
	}

	private void announce(String missing, Address heir) {
		if (!this.announced.add(List.of(missing, heir.route()))) {
			return;
		}
		boolean deduplicates = this.feeds.values()
			.stream()
			.anyMatch((feed) -> feed.address == heir && feed.dispatch.route().definition().deduplicateBy() != null);
		logger.atLevel(deduplicates ? Level.WARN : Level.INFO)
			.log("Route '{}' takes over the backlog of route '{}', whose filter it has{}", heir.route(), missing,
					deduplicates ? ". It does not know that route's de-duplication keys, so what was repeated "
							+ "after a crash is handled again" : "");
	}

	private @Nullable List<Address> sortWaiting(Address address, MqttDelivery message) {
		String topic = message.topic();
		int[] identifiers = message.subscriptionIdentifiers().stream().mapToInt(Integer::intValue).toArray();
		List<Address> routes = wanting(message, identifiers);
		boolean wanted = address.kind() == Kind.COVERED;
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
				? this.waiting.of(Kind.GIVEN_UP, (displacedBy != null) ? List.of(displacedBy) : address.filters())
				: null;
	}

	/**
	 * As for a live message, a route counts until it has left the table. It reads before
	 * a successor with its id, which gets what it leaves, so only it is named.
	 */
	private List<Address> wanting(MqttDelivery message, int[] identifiers) {
		Map<String, Address> byId = new LinkedHashMap<>();
		for (RouteDispatch route : this.table.wanting(message, identifiers)) {
			RouteFeed feed = this.feeds.get(route);
			if (feed != null) {
				byId.merge(feed.address.route(), feed.address, (other, own) -> feed.isLeaving() ? own : other);
			}
		}
		return List.copyOf(byId.values());
	}

	@Override
	public void dropped(MqttDelivery message) {
		this.orphans.accept(message);
	}

}
