package io.gobridge.mqtt.router.inbound;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicTrie;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the topic filters that edits of routes have removed. The broker may deliver a
 * filter's queued messages long after its UNSUBACK, and those messages must not be taken
 * for orphans. Guarded by the lock of the dispatcher.
 */
final class DroppedFilters {

	private static final int MAX_FILTERS = 10_000;

	/** The removed filters, oldest first. */
	private final Set<TopicFilter> filters = new LinkedHashSet<>();

	private @Nullable TopicTrie<String> byTopic;

	/**
	 * Remembers each filter of an edited route that the new subscription plan no longer
	 * has. Forgets the filters that are in the plan again.
	 */
	void planned(Collection<RouteRegistration> before, SubscriptionPlan plan) {
		before.stream()
			.filter(RouteRegistration::isEdited)
			.forEach((route) -> this.filters.addAll(route.routedFilters()));
		this.filters.removeIf((filter) -> plan.get(filter.value()) != null);
		while (this.filters.size() > MAX_FILTERS) {
			this.filters.remove(this.filters.iterator().next());
		}
		this.byTopic = null;
	}

	/** Returns a removed filter that matches the topic, or {@code null}. */
	@Nullable String matching(String topic) {
		if (this.byTopic == null) {
			TopicTrie.Builder<String> trie = TopicTrie.builder();
			this.filters.forEach((filter) -> trie.add(filter, filter.value()));
			this.byTopic = trie.build();
		}
		List<String> matching = this.byTopic.match(topic);
		return matching.isEmpty() ? null : matching.get(0);
	}

}
