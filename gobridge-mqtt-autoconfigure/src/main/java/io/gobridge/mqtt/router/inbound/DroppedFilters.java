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
 * The filters that edits have dropped. The broker may deliver their queue long after its
 * UNSUBACK, and those messages were wanted. Guarded by the lock of the dispatcher.
 */
final class DroppedFilters {

	private static final int MAX_FILTERS = 10_000;

	/** The oldest first. */
	private final Set<TopicFilter> filters = new LinkedHashSet<>();

	private @Nullable TopicTrie<String> byTopic;

	/** Compares the routes before a change with the plan after it. */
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

	/** One of the filters that match a topic. */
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
