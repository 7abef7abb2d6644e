package io.gobridge.mqtt.router.inbox;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.inbox.queue.RouteHistory;
import io.gobridge.mqtt.inbox.queue.RouteHistory.Period;
import io.gobridge.mqtt.topic.TopicFilter;

/**
 * Decides which routes inherit an inbox backlog whose route (its owner) is missing or has
 * changed. A {@linkplain RoutePeers peer} is a route that ran at the same time as the
 * owner, and so got its own copies of the messages.
 * <p>
 * A record goes only to a route that subscribes to its topic, and that was no peer under
 * its present or a former id. Among those routes, the first of these rules that applies
 * chooses the heirs:
 * <ol>
 * <li>the route with the owner's id,
 * <li>the routes that name the owner in {@code formerly}, or to which an operator moves
 * the backlog,
 * <li>a new route that has the owner's filter, if there is exactly one such route. If the
 * owner still exists with narrower filters, any matching filter is enough. This rule
 * applies only if every peer still subscribes to the topic, since the new route could
 * otherwise be a peer under a new id. A route from a route provider never inherits in
 * this way, since it may belong to another user.
 * </ol>
 * Any other record stays in the inbox, stranded. For example, suppose that two routes
 * both got a message. The message is stranded if the two routes exchange their filters.
 * It is also stranded if the routes are merged into one, and the broker had sent each
 * route its own copy through a different filter.
 */
final class BacklogSuccession {

	private final QueueKey backlog;

	private final List<TopicFilter> filters;

	private final RoutePeers peers;

	private final RouteHistory history;

	private final Routes routes;

	/**
	 * The routes that may inherit, because they subscribe to some of the backlog's
	 * topics. Routes from a provider are left out, and so are peers whose filters have
	 * not changed. Neither is left out if it has the owner's id, or names the owner in
	 * {@code formerly}.
	 */
	private final List<Route> candidates;

	BacklogSuccession(QueueKey backlog, RouteHistory history, PeriodIndex periods, Routes routes) {
		this.backlog = backlog;
		this.filters = RoutePeers.parse(backlog.filters());
		this.peers = new RoutePeers(backlog, periods);
		this.history = history;
		this.routes = routes;
		Stream<Route> named = Stream.concat(Stream.of(backlog.route()), backlog.earlierOwners().stream())
			.flatMap((id) -> routes.knownAs(id).stream());
		this.candidates = Stream
			.concat(named, routes.changedSince(this.peers.lastWithAllFilters(), this.filters, periods).stream())
			.distinct()
			.filter((route) -> route.claims(backlog) || !(route.provided || this.peers.isUnchangedPeer(route.key)))
			.filter((route) -> route.filters.stream().anyMatch(this::mayInherit))
			.toList();
	}

	List<Route> candidates() {
		return this.candidates;
	}

	/**
	 * The ids of the peers that the application registers at run time, and has not
	 * registered yet.
	 */
	Stream<String> absentRuntimePeers() {
		return this.peers.onAnyTopic()
			.stream()
			.filter((peer) -> !peer.declared() && this.routes.knownAs(peer.id()).isEmpty())
			.map(Period::id);
	}

	/**
	 * The routes that inherit a record, or an empty list if the record stays stranded.
	 * @param waiting the keys for which the same record is being sorted
	 * @param mayInfer whether the record may go to a route that neither has the owner's
	 * id nor names the owner in {@code formerly}
	 */
	List<Route> heirs(String topic, List<QueueKey> waiting, boolean mayInfer) {
		List<Route> subscribers = this.candidates.stream().filter((route) -> route.subscribes(topic)).toList();
		if (subscribers.isEmpty()) {
			return List.of();
		}
		List<Period> peers = this.peers.on(topic);
		rememberRenamedPeers(subscribers, peers);
		List<Route> claimants = claimants(subscribers);
		if (claimants.isEmpty()) {
			return mayInfer ? inferHeir(topic, subscribers, peers) : List.of();
		}
		// These routes claim the backlog explicitly, by their id or by "formerly". The
		// mere suspicion that such a route is a peer does not keep it from inheriting.
		Set<String> mayHaveHandled = ids(peers.stream().filter((peer) -> !peer.suspected()).toList());
		for (QueueKey unhandled : waiting) {
			mayHaveHandled.remove(unhandled.route());
			mayHaveHandled.removeAll(unhandled.earlierOwners());
		}
		return claimants.stream()
			.filter((route) -> !route.isAnyOf(mayHaveHandled) && !hasSwappedIds(route, peers))
			.toList();
	}

	/**
	 * Records in the history which routes are peers under a new id. Otherwise such a
	 * route could inherit messages that it has already handled, once the old id is
	 * removed from its {@code formerly} setting.
	 */
	private void rememberRenamedPeers(List<Route> subscribers, List<Period> peers) {
		for (Route route : subscribers) {
			for (String id : route.formerly) {
				if (peers.stream().anyMatch((peer) -> peer.id().equals(id))) {
					this.history.suspect(route.key, id);
				}
			}
		}
	}

	private List<Route> claimants(List<Route> subscribers) {
		List<Route> namesake = subscribers.stream().filter((route) -> route.id().equals(this.backlog.route())).toList();
		return namesake.isEmpty() ? subscribers.stream().filter((route) -> route.claims(this.backlog)).toList()
				: namesake;
	}

	/**
	 * Whether the owner and a peer have exchanged their filters since the backlog was
	 * stored.
	 */
	private boolean hasSwappedIds(Route claimant, List<Period> peers) {
		if (!claimant.id().equals(this.backlog.route()) || claimant.hasFilters(this.backlog.filters())) {
			return false;
		}
		return peers.stream()
			.filter((peer) -> claimant.hasFilters(peer.filters()))
			.flatMap((peer) -> this.routes.knownAs(peer.id()).stream())
			.anyMatch((other) -> other.hasFilters(this.backlog.filters()));
	}

	private List<Route> inferHeir(String topic, List<Route> subscribers, List<Period> peers) {
		Set<String> peerIds = ids(peers);
		List<Route> newcomers = subscribers.stream().filter((route) -> !route.isAnyOf(peerIds)).toList();
		List<String> vanished = peerIds.stream().filter((id) -> !this.routes.subscribes(id, topic)).toList();
		if (!vanished.isEmpty()) {
			// A peer no longer subscribes to the topic, so any new route may be that peer
			// under a new id. Record this suspicion in the history, so that the new route
			// does not inherit even if the peer returns.
			newcomers.forEach((route) -> vanished.forEach((id) -> this.history.suspect(route.key, id)));
			return List.of();
		}
		List<Route> sameFilter = newcomers.stream()
			.filter((route) -> route.matching(topic).anyMatch(this.filters::contains))
			.toList();
		if (sameFilter.size() == 1) {
			return sameFilter;
		}
		// If since() is 0, the backlog is from version 1 of the inbox format, which
		// recorded only the peers with the same filter. A route with another filter may
		// then be an unrecorded peer, and must not inherit.
		boolean peersAreKnown = this.backlog.since() > 0;
		boolean single = newcomers.size() == 1 && newcomers.get(0).matching(topic).anyMatch(this::mayInherit);
		return (peersAreKnown && single) ? newcomers : List.of();
	}

	/**
	 * Whether a route with this filter may inherit. If some route has the owner's id as
	 * its present or former id, the filter need only overlap a filter of the backlog.
	 * Otherwise it must equal a filter of the backlog.
	 */
	private boolean mayInherit(TopicFilter filter) {
		if (this.routes.knownAs(this.backlog.route()).isEmpty()) {
			return this.filters.contains(filter);
		}
		return this.filters.stream().anyMatch(filter::intersects);
	}

	private static Set<String> ids(List<Period> periods) {
		Set<String> ids = new HashSet<>();
		periods.forEach((period) -> ids.add(period.id()));
		return ids;
	}

	/** A route that is not being removed. */
	record Route(QueueKey key, List<TopicFilter> filters, List<String> formerly, boolean deduplicates,
			boolean provided) {

		String id() {
			return this.key.route();
		}

		boolean claims(QueueKey backlog) {
			return id().equals(backlog.route()) || this.formerly.contains(backlog.route());
		}

		private boolean isAnyOf(Set<String> ids) {
			return ids.contains(id()) || this.formerly.stream().anyMatch(ids::contains);
		}

		private boolean hasFilters(List<String> filters) {
			return this.key.filters().containsAll(filters);
		}

		private boolean subscribes(String topic) {
			return matching(topic).findAny().isPresent();
		}

		private Stream<TopicFilter> matching(String topic) {
			return this.filters.stream().filter((filter) -> filter.matches(topic));
		}

	}

	/** The routes of a session, by their present and former ids and by their topics. */
	static final class Routes {

		private final List<Route> all;

		private final Map<String, List<Route>> byId = new HashMap<>();

		private final FilterIndex<Route> byTopics;

		private final Map<List<Object>, List<Route>> changed = new HashMap<>();

		Routes(Collection<Route> routes) {
			this.all = List.copyOf(routes);
			this.byTopics = new FilterIndex<>(this.all, Route::filters);
			for (Route route : routes) {
				Stream.concat(Stream.of(route.id()), route.formerly.stream())
					.forEach((id) -> this.byId.computeIfAbsent(id, (absent) -> new ArrayList<>(1)).add(route));
			}
		}

		List<Route> all() {
			return this.all;
		}

		/** Returns a copy in which one route has an additional former id. */
		Routes withFormerId(String route, String formerId) {
			List<Route> routes = new ArrayList<>();
			for (Route known : this.all) {
				List<String> formerly = new ArrayList<>(known.formerly);
				if (known.id().equals(route) && !formerly.contains(formerId)) {
					formerly.add(formerId);
				}
				routes.add(new Route(known.key, known.filters, formerly, known.deduplicates, known.provided));
			}
			return new Routes(routes);
		}

		List<Route> knownAs(String id) {
			return this.byId.getOrDefault(id, List.of());
		}

		/**
		 * The routes whose filters overlap the given filters. A route is left out if it
		 * was already running at {@code tick}, and has never had other filters. The
		 * result is cached, so that many routes with one filter are not checked again for
		 * every backlog.
		 */
		private List<Route> changedSince(long tick, List<TopicFilter> filters, PeriodIndex periods) {
			return this.changed.computeIfAbsent(List.of(tick, filters),
					(absent) -> this.byTopics.intersecting(filters)
						.stream()
						.filter((route) -> !periods.isUnchangedAt(tick, route.key))
						.toList());
		}

		private boolean subscribes(String id, String topic) {
			return knownAs(id).stream().anyMatch((route) -> route.subscribes(topic));
		}

	}

}
