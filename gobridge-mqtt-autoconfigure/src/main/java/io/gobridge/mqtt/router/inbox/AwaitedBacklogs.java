package io.gobridge.mqtt.router.inbox;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.inbox.queue.RouteHistory;
import io.gobridge.mqtt.plan.AwaitedRoutes;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicTrie;

/**
 * Keeps storing messages in the inbox for awaited routes. A route is awaited if the
 * previous process had registered it at run time, and the route providers may still
 * supply it. Until the providers answer, a message may match both a running route and an
 * awaited route. Without this class, only the running route would get that message.
 * Guarded by the lock of the {@code InboundMessageDispatcher}.
 * <p>
 * The next process learns the awaited routes from the inbox's {@link RouteHistory}. A
 * provided route's SUBSCRIBE therefore waits until a checkpoint has stored that history,
 * unless the inbox fails or hangs.
 * <p>
 * In two cases, the next leader may still know a route's filter but not the route: a
 * crash or failover has lost that checkpoint, or a leader has opened the inbox and ended
 * before it activated its routes. Until the providers answer, the route then misses the
 * messages that go to a running route.
 */
public final class AwaitedBacklogs {

	private final RouteHistory history;

	/**
	 * The keys of the inbox queues of the awaited routes. The {@link RouteHistory}, which
	 * records when each route was registered, counts these routes as running only after
	 * the first {@link #update}.
	 */
	private List<QueueKey> keys;

	private boolean begun;

	private TopicTrie<QueueKey> byTopic = TopicTrie.<QueueKey>builder().build();

	AwaitedBacklogs(RouteHistory history) {
		this.history = history;
		this.keys = history.routesOfPreviousRun().stream().filter((key) -> !key.isDeclared()).toList();
	}

	/**
	 * Stops storing messages for the routes that are no longer awaited. Call this method
	 * before the given routes are added to the inbox. Otherwise the history would show an
	 * awaited route and its replacement as running at the same time.
	 */
	public void update(AwaitedRoutes awaited, Collection<RouteRegistration> routes) {
		if (this.keys.isEmpty()) {
			return;
		}
		Map<String, List<TopicFilter>> running = new HashMap<>();
		Set<String> renamed = new HashSet<>();
		for (RouteRegistration route : routes) {
			running.put(route.id(), route.routedFilters());
			renamed.addAll(route.formerly());
		}
		List<QueueKey> next = new ArrayList<>();
		for (QueueKey key : this.keys) {
			List<String> missing = new ArrayList<>(
					(awaited.includes(key.route()) && !renamed.contains(key.route())) ? key.filters() : List.of());
			// A route with this id may already be running, but in an older version with
			// other filters. Keep storing messages only for the filters that it lacks.
			missing.removeAll(running.getOrDefault(key.route(), List.of()).stream().map(TopicFilter::value).toList());
			if (this.begun && missing.equals(key.filters())) {
				next.add(key);
				continue;
			}
			this.history.end(key);
			if (!missing.isEmpty()) {
				next.add(this.history.begin(key.route(), missing, false, (older) -> false));
			}
		}
		this.keys = next;
		this.begun = true;
		TopicTrie.Builder<QueueKey> trie = TopicTrie.builder();
		next.forEach((key) -> RoutePeers.parse(key.filters()).forEach((filter) -> trie.add(filter, key)));
		this.byTopic = trie.build();
	}

	/**
	 * The keys of the awaited routes that want a topic, once for each matching filter.
	 */
	public List<QueueKey> matching(String topic) {
		return this.byTopic.match(topic);
	}

}
