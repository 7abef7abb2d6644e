package io.gobridge.mqtt.router.inbox;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.gobridge.mqtt.inbox.Address;
import io.gobridge.mqtt.inbox.Address.Kind;
import io.gobridge.mqtt.inbox.Sorter;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.dispatch.RouteTable;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Decides, for one state of the routes and the coverage, what becomes of the messages in
 * the inbox that no route reads. The same rules apply to a message that arrives.
 */
final class BacklogSorter implements Sorter {

	private final RouteTable table;

	private final Map<RouteDispatch, RouteFeed> feeds;

	private final Coverage coverage;

	private final boolean graceOver;

	private final WaitingAddresses waiting;

	private final boolean deadLetters;

	private final Consumer<MqttDelivery> orphans;

	/** The routes that are new to each filter of a missing route. */
	private final Map<Address, Map<TopicFilter, List<Address>>> heirs = new HashMap<>();

	BacklogSorter(RouteTable table, Map<RouteDispatch, RouteFeed> feeds, Coverage coverage, boolean graceOver,
			WaitingAddresses waiting, boolean deadLetters, Consumer<MqttDelivery> orphans) {
		this.table = table;
		this.feeds = feeds;
		this.coverage = coverage;
		this.graceOver = graceOver;
		this.waiting = waiting;
		this.deadLetters = deadLetters;
		this.orphans = orphans;
	}

	@Override
	public boolean concerns(Address address) {
		return switch (address.kind()) {
			// One that is registered at run time may still return.
			case ROUTE -> (address.isDeclared() || this.graceOver) && !heirs(address).isEmpty();
			case COVERED, UNMATCHED -> true;
			case GIVEN_UP -> false;
		};
	}

	@Override
	public boolean mayInherit(Address route, Address address) {
		return address.kind() == Kind.ROUTE && !address.isDeclared() && !this.graceOver
				&& heirs(address).containsValue(List.of(route));
	}

	private Map<TopicFilter, List<Address>> heirs(Address missing) {
		return this.heirs.computeIfAbsent(missing, (absent) -> {
			Map<TopicFilter, List<Address>> heirs = new LinkedHashMap<>();
			for (String filter : missing.filters()) {
				List<Address> candidates = this.feeds.values()
					.stream()
					.filter((feed) -> !feed.dispatch.route().isRemoved())
					.map((feed) -> feed.address)
					.filter((route) -> route.filters().contains(filter) && !missing.hasPeer(route.route()))
					.toList();
				if (candidates.size() == 1) {
					heirs.put(TopicFilter.of(filter), candidates);
				}
			}
			return heirs;
		});
	}

	@Override
	public @Nullable List<Address> sort(Address address, MqttDelivery message) {
		if (address.kind() == Kind.ROUTE) {
			List<Address> heirs = heirs(address).entrySet()
				.stream()
				.filter((heir) -> heir.getKey().matches(message.topic()))
				.flatMap((heir) -> heir.getValue().stream())
				.distinct()
				.toList();
			return heirs.isEmpty() ? null : heirs;
		}
		return (address.kind() != Kind.GIVEN_UP) ? sortWaiting(address, message) : null;
	}

	private @Nullable List<Address> sortWaiting(Address address, MqttDelivery message) {
		String topic = message.topic();
		int[] identifiers = message.subscriptionIdentifiers().stream().mapToInt(Integer::intValue).toArray();
		List<Address> routes = this.table.wanting(message, identifiers)
			.stream()
			.map(this.feeds::get)
			.filter((feed) -> feed != null && !feed.dispatch.route().isRemoved())
			.map((feed) -> feed.address)
			.toList();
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

	@Override
	public void dropped(MqttDelivery message) {
		this.orphans.accept(message);
	}

}
