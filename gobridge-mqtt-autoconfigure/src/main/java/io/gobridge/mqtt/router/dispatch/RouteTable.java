package io.gobridge.mqtt.router.dispatch;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.AwaitedRoutes;
import io.gobridge.mqtt.plan.DemandOrigin;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicTrie;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of which routes want which topics. Looked up by the wire thread
 * for every delivery and swapped by reference.
 */
public final class RouteTable {

	private static final RouteTable EMPTY = new RouteTable(TopicTrie.<RouteDispatch>builder().build(),
			new OfFilters(Map.of(), Map.of(), Map.of(), SubscriptionPlan.empty()), Set.of(), Naming.UNKNOWN);

	private final TopicTrie<RouteDispatch> byTopic;

	private final OfFilters filters;

	private final Set<RouteDispatch> paused;

	private final Naming naming;

	private RouteTable(TopicTrie<RouteDispatch> byTopic, OfFilters filters, Set<RouteDispatch> paused, Naming naming) {
		this.byTopic = byTopic;
		this.filters = filters;
		this.paused = paused;
		this.naming = naming;
	}

	public static RouteTable empty() {
		return EMPTY;
	}

	/**
	 * The table of other routes. A route that is no longer wanted keeps the identifiers
	 * of its filters, which have left the plan, as long as it is in the table: what the
	 * broker still sends for them is for this route, and not a second copy for those
	 * whose filters overlap. An edited route keeps those of its dropped filters until
	 * they are wanted again, since the broker's queue follows its UNSUBACK.
	 */
	public RouteTable next(Collection<RouteDispatch> routes, SubscriptionPlan plan) {
		TopicTrie.Builder<RouteDispatch> byTopic = TopicTrie.builder();
		Map<String, List<RouteDispatch>> byFilter = new HashMap<>();
		Map<String, RouteDispatch> byId = new HashMap<>();
		for (RouteDispatch route : routes) {
			byId.put(route.route().id(), route);
			// Two templates may have the same filter.
			for (TopicFilter filter : new LinkedHashSet<>(route.route().registration().routedFilters())) {
				byTopic.add(filter, route);
				byFilter.computeIfAbsent(filter.value(), (value) -> new ArrayList<>(1)).add(route);
			}
		}
		Map<Integer, OfFilter> byIdentifier = new HashMap<>();
		for (WantedSubscription wanted : plan.subscriptions()) {
			List<RouteDispatch> owners = byFilter.get(wanted.filter().value());
			if (owners != null) {
				byIdentifier.put(wanted.identifier(), new OfFilter(wanted, true, List.copyOf(owners)));
			}
			else if (wanted.origin() == DemandOrigin.REPLY) {
				byIdentifier.put(wanted.identifier(), new OfFilter(wanted, true, List.of()));
			}
		}
		this.filters.byIdentifier.forEach((identifier, before) -> {
			String filter = before.subscription.filter().value();
			List<RouteDispatch> owners = byFilter.getOrDefault(filter, List.of());
			if (owners.isEmpty() && plan.get(filter) == null) {
				owners = stillReading(before, byId);
			}
			if (!owners.isEmpty()) {
				byIdentifier.putIfAbsent(identifier, new OfFilter(before.subscription, false, List.copyOf(owners)));
			}
		});
		return new RouteTable(byTopic.build(), new OfFilters(byIdentifier, byFilter, byId, plan), Set.of(),
				this.naming);
	}

	/** The present versions of a filter's routes, if an edit has dropped it. */
	private static List<RouteDispatch> stillReading(OfFilter dropped, Map<String, RouteDispatch> byId) {
		List<RouteDispatch> readers = new ArrayList<>(1);
		for (RouteDispatch earlier : dropped.routes) {
			RouteDispatch present = byId.get(earlier.route().id());
			if (present != null && present.route().registration().isVersionOf(earlier.route().registration())
					&& present.route().registration().droppedFilters().contains(dropped.subscription.filter())) {
				readers.add(present);
			}
		}
		return readers;
	}

	/**
	 * The routes that get a topic through some filters, even if edits have dropped those.
	 */
	public List<RouteDispatch> reading(String topic, List<String> filters) {
		return filters.isEmpty() ? List.of()
				: this.filters.byTopic()
					.match(topic)
					.stream()
					.filter((known) -> filters.contains(known.subscription.filter().value()))
					.flatMap((known) -> known.routes.stream())
					.distinct()
					.toList();
	}

	/** The provided routes that the table may lack. */
	public AwaitedRoutes awaited() {
		return this.filters.plan.awaited();
	}

	/** Whether a filter has a route, or is declared without one. */
	public boolean knows(String filter) {
		return this.filters.routes.containsKey(filter) || this.filters.plan.get(filter) != null;
	}

	/**
	 * Whether the copies of a message for these filters could reach the same route. The
	 * copy for a filter without a route goes to every route that matches its topic.
	 */
	public boolean mayRepeat(List<TopicFilter> subscriptions) {
		Set<String> ids = new HashSet<>();
		for (TopicFilter filter : subscriptions) {
			List<RouteDispatch> routes = this.filters.routes.get(filter.value());
			if (routes == null || !routes.stream().allMatch((route) -> ids.add(route.route().id()))) {
				return true;
			}
		}
		return false;
	}

	/**
	 * The same routes, with different ones paused.
	 */
	public RouteTable withPaused(Collection<RouteDispatch> paused) {
		return new RouteTable(this.byTopic, this.filters, Set.copyOf(paused), this.naming);
	}

	/**
	 * The same routes, with new knowledge about the broker.
	 */
	public RouteTable withNaming(Naming naming) {
		return new RouteTable(this.byTopic, this.filters, this.paused, naming);
	}

	/**
	 * The routes that want a delivery, whether or not they are paused.
	 */
	public List<RouteDispatch> wanting(MqttDelivery delivery, int[] identifiers) {
		String topic = delivery.topic();
		List<RouteDispatch> routes = certain(topic, identifiers);
		return (routes != null) ? routes : doubtful(delivery, topic, identifiers);
	}

	/**
	 * The routes that get a delivery now, when its identifiers alone decide. If filters
	 * overlap, and it is not known yet that the broker names all of them, no route gets
	 * the delivery without a second look.
	 * @return each route once; empty if the delivery has to wait or is to be looked at
	 */
	public List<RouteDispatch> certainTakers(MqttDelivery delivery, int[] identifiers) {
		List<RouteDispatch> routes = certain(delivery.topic(), identifiers);
		return (routes != null) ? running(routes) : List.of();
	}

	/**
	 * Whether a delivery may be for more routes than it names.
	 */
	public boolean isDoubtful(String topic, int[] identifiers) {
		return certain(topic, identifiers) == null;
	}

	/**
	 * Whether one of these routes is paused, so that its lane holds what it gets.
	 */
	public boolean isAnyPaused(List<RouteDispatch> routes) {
		return !this.paused.isEmpty() && !Collections.disjoint(this.paused, routes);
	}

	/**
	 * The routes that get a delivery now. If all of them are paused, none does: it waits
	 * with the deliveries that have no route. If one is running, it does not wait for the
	 * others, whose lanes hold their share.
	 */
	public List<RouteDispatch> running(List<RouteDispatch> routes) {
		return (this.paused.isEmpty() || !this.paused.containsAll(routes)) ? routes : List.of();
	}

	/**
	 * The routes that can take a stored retry or a dead letter, including paused ones.
	 * Its own route is among them even if an edit has dropped the topic.
	 */
	public List<RouteDispatch> matching(String topic, @Nullable String ownRoute) {
		List<RouteDispatch> routes = new ArrayList<>(matching(topic));
		RouteDispatch own = (ownRoute != null) ? this.filters.byId.get(ownRoute) : null;
		if (own != null
				&& own.route().registration().droppedFilters().stream().anyMatch((filter) -> filter.matches(topic))) {
			routes.add(own);
		}
		return distinct(routes);
	}

	/**
	 * The routes whose filters match a topic, including paused ones.
	 */
	public List<RouteDispatch> matching(String topic) {
		return distinct(this.byTopic.match(topic));
	}

	/**
	 * The routes that a delivery is for. If it names subscriptions, exactly their routes,
	 * so that a broker that sends one copy for each of several overlapping filters does
	 * not multiply messages; if the identifiers are unknown, all routes whose filters
	 * match.
	 * @param topic the topic name
	 * @param identifiers the subscription identifiers of the delivery
	 * @return each route once, or {@code null} if the broker may have left one out
	 */
	private @Nullable List<RouteDispatch> certain(String topic, int[] identifiers) {
		if (identifiers.length == 0) {
			return distinct(this.byTopic.match(topic));
		}
		if (identifiers.length == 1) {
			OfFilter named = named(topic, identifiers[0]);
			if (named == null || named.isOfReplies() && this.naming != Naming.COMPLETE) {
				return distinct(this.byTopic.match(topic));
			}
			return (this.naming == Naming.COMPLETE || isAlone(named)) ? named.routes : null;
		}
		Set<RouteDispatch> routes = new LinkedHashSet<>();
		for (int identifier : identifiers) {
			OfFilter named = named(topic, identifier);
			if (named != null && !named.isOfReplies()) {
				if (this.naming != Naming.COMPLETE && !isAlone(named)) {
					return null;
				}
				routes.addAll(named.routes);
			}
		}
		return routes.isEmpty() ? distinct(this.byTopic.match(topic)) : List.copyOf(routes);
	}

	/**
	 * The routes that a delivery names and, if the broker leaves some out, those of every
	 * filter that matches. A message sent because of a new subscription is for that one
	 * alone.
	 */
	private List<RouteDispatch> doubtful(MqttDelivery delivery, String topic, int[] identifiers) {
		Set<RouteDispatch> routes = new LinkedHashSet<>();
		for (int identifier : identifiers) {
			OfFilter named = named(topic, identifier);
			if (named != null) {
				routes.addAll(named.routes);
				if (this.naming == Naming.PARTIAL && (named.subscription.retainAsPublished() || !delivery.retained())) {
					lacking(named, topic, identifiers).forEach((lacking) -> routes.addAll(lacking.routes));
				}
			}
		}
		return List.copyOf(routes);
	}

	/**
	 * The wanted subscriptions that a delivery should have named too, or that another
	 * copy of it should name. Those at another QoS are not among them: a broker may drop
	 * a copy at QoS 0 and keep the one at QoS 1.
	 */
	public List<WantedSubscription> owed(String topic, int[] identifiers) {
		List<WantedSubscription> owed = new ArrayList<>();
		for (int identifier : identifiers) {
			OfFilter named = named(topic, identifier);
			if (named != null && named.wanted && !named.isOfReplies()) {
				for (OfFilter lacking : lacking(named, topic, identifiers)) {
					if (lacking.subscription.qos() == named.subscription.qos()) {
						owed.add(lacking.subscription);
					}
				}
			}
		}
		return owed;
	}

	/**
	 * Whether a delivery names several filters that overlap, and all that it could.
	 */
	public boolean namesAll(String topic, int[] identifiers) {
		boolean several = false;
		for (int identifier : identifiers) {
			OfFilter named = named(topic, identifier);
			if (named == null || !lacking(named, topic, identifiers).isEmpty()) {
				return false;
			}
			several |= identifiers.length > 1 && !isAlone(named);
		}
		return several;
	}

	private List<OfFilter> lacking(OfFilter named, String topic, int[] identifiers) {
		return this.filters.byTopic()
			.match(topic)
			.stream()
			.filter((other) -> named.overlaps(other)
					&& Arrays.stream(identifiers).noneMatch((identifier) -> identifier == other.identifier()))
			.toList();
	}

	/**
	 * An identifier only counts when its filter matches the topic: an older installation
	 * may have given the same number to another filter.
	 */
	private @Nullable OfFilter named(String topic, int identifier) {
		OfFilter known = this.filters.byIdentifier.get(identifier);
		return (known != null && known.subscription.filter().matches(topic)) ? known : null;
	}

	/**
	 * Whether no other filter may want what this one delivers. Determined at its first
	 * delivery, because few of many filters ever deliver between two changes of the
	 * table, and without looking at each of the others.
	 */
	private boolean isAlone(OfFilter filter) {
		Boolean known = filter.alone;
		if (known == null) {
			known = !this.filters.byTopic().anyIntersecting(filter.subscription.filter(), filter::overlaps);
			filter.alone = known;
		}
		return known;
	}

	/** A route with several filters may match one topic more than once. */
	private static List<RouteDispatch> distinct(List<RouteDispatch> routes) {
		return (routes.size() < 2) ? routes : List.copyOf(new LinkedHashSet<>(routes));
	}

	private static final class OfFilters {

		private final Map<Integer, OfFilter> byIdentifier;

		private final Map<String, List<RouteDispatch>> routes;

		private final Map<String, RouteDispatch> byId;

		private final SubscriptionPlan plan;

		/** Built when it is needed: many a table is replaced before that. */
		private volatile @Nullable TopicTrie<OfFilter> byTopic;

		OfFilters(Map<Integer, OfFilter> byIdentifier, Map<String, List<RouteDispatch>> routes,
				Map<String, RouteDispatch> byId, SubscriptionPlan plan) {
			this.byId = byId;
			this.routes = routes;
			this.plan = plan;
			this.byIdentifier = byIdentifier;
		}

		private TopicTrie<OfFilter> byTopic() {
			TopicTrie<OfFilter> known = this.byTopic;
			if (known == null) {
				TopicTrie.Builder<OfFilter> builder = TopicTrie.builder();
				this.byIdentifier.values().forEach((filter) -> builder.add(filter.subscription.filter(), filter));
				known = builder.build();
				this.byTopic = known;
			}
			return known;
		}

	}

	private static final class OfFilter {

		private final WantedSubscription subscription;

		/** Whether it is still in the plan. */
		private final boolean wanted;

		private final List<RouteDispatch> routes;

		private volatile @Nullable Boolean alone;

		OfFilter(WantedSubscription subscription, boolean wanted, List<RouteDispatch> routes) {
			this.subscription = subscription;
			this.wanted = wanted;
			this.routes = routes;
		}

		/**
		 * Whether it delivers replies, which are for whoever asked. If the broker names
		 * every filter of a message, these are for no route; otherwise a route whose
		 * filter matches gets them as well.
		 */
		private boolean isOfReplies() {
			return this.routes.isEmpty();
		}

		private int identifier() {
			return this.subscription.identifier();
		}

		/**
		 * Whether another filter may want what this one delivers, for another route. What
		 * a shared filter delivers is for nobody else, and no other subscription delivers
		 * its messages; what we have published ourselves is not for a filter with No
		 * Local.
		 */
		private boolean overlaps(OfFilter other) {
			WantedSubscription mine = this.subscription;
			WantedSubscription theirs = other.subscription;
			return other != this && other.wanted && !mine.filter().isShared() && !theirs.filter().isShared()
					&& (mine.noLocal() || !theirs.noLocal()) && !this.routes.containsAll(other.routes)
					&& mine.filter().intersects(theirs.filter());
		}

	}

}
