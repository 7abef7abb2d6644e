package io.gobridge.mqtt.plan;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicTrie;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens to a delivery that no handler takes. Its topic is covered if the
 * application still wants it, and removed if the broker may just be completing what it
 * had begun before its UNSUBACK (MQTT 5, section 3.10.4); otherwise the delivery is an
 * orphan. Immutable; to change it, build another and swap the reference.
 */
public final class Coverage {

	private static final Coverage UNKNOWN = new Coverage(List.of(), List.of(), Map.of());

	private final TopicTrie<String> held;

	private final TopicTrie<String> removed;

	private final TopicTrie<Displaced> displaced;

	private final @Nullable DottedFilters dotted;

	private final @Nullable DottedFilters dottedHeld;

	/** The held and the displaced filters. */
	private final Set<TopicFilter> subscriptions;

	/** Those that overlap another. Built at the first delivery, which may never come. */
	private volatile @Nullable TopicTrie<TopicFilter> overlapping;

	/** The router asks before it takes its lock, and again under it. */
	private volatile @Nullable Overlap lastOverlap;

	private Coverage(Collection<TopicFilter> held, Collection<TopicFilter> removed,
			Map<TopicFilter, Integer> displaced) {
		this.dotted = DottedFilters
			.of(Stream.of(held, removed, displaced.keySet()).flatMap(Collection::stream).toList());
		this.dottedHeld = (removed.isEmpty() && displaced.isEmpty()) ? null : DottedFilters.of(List.copyOf(held));
		this.subscriptions = new HashSet<>(held);
		this.subscriptions.addAll(displaced.keySet());
		this.held = trie(held);
		this.removed = trie(removed);
		TopicTrie.Builder<Displaced> builder = TopicTrie.builder();
		displaced.forEach((filter, identifier) -> builder.add(filter, new Displaced(filter.value(), identifier)));
		this.displaced = builder.build();
	}

	private static TopicTrie<String> trie(Collection<TopicFilter> filters) {
		TopicTrie.Builder<String> builder = TopicTrie.builder();
		filters.forEach((filter) -> builder.add(filter, filter.value()));
		return builder.build();
	}

	/**
	 * The coverage before the first plan: it is not known yet what the application wants,
	 * so nothing may be dropped.
	 * @return covers every topic
	 */
	public static Coverage unknown() {
		return UNKNOWN;
	}

	/**
	 * Creates a coverage from filters.
	 * @param held the filters of the plan, and subscribed ones whose removal the broker
	 * has not confirmed
	 * @param removed the filters whose removal was confirmed a moment ago
	 * @param displaced the filters of an older installation that are being removed, with
	 * their subscription identifiers, 0 if there is none
	 * @return the coverage
	 */
	public static Coverage of(Collection<TopicFilter> held, Collection<TopicFilter> removed,
			Map<TopicFilter, Integer> displaced) {
		return new Coverage(held, removed, displaced);
	}

	/**
	 * The topic of a delivery before the broker replaced its dots with slashes, as far as
	 * a filter spells them out.
	 * @param rewriting whether the broker is known to do so
	 * @return the topic, or {@code null} if it was not rewritten
	 */
	public @Nullable String restoredTopic(String topic, boolean rewriting) {
		// A removed filter must not take the messages of a wanted one.
		String wanted = (rewriting && this.dottedHeld != null) ? this.dottedHeld.restore(topic, true) : null;
		return (wanted == null && this.dotted != null) ? this.dotted.restore(topic, rewriting) : wanted;
	}

	/**
	 * Whether the application still wants the messages on a topic.
	 * @param topic the topic name
	 * @return whether a held filter matches it
	 */
	public boolean covers(String topic) {
		return this == UNKNOWN || this.held.matchesAny(topic);
	}

	/**
	 * The held filters that match a topic, to explain the decision.
	 * @param topic the topic name
	 * @return the filters, with {@code $share} prefix if shared; empty if nothing is
	 * known yet
	 */
	public List<String> coveredBy(String topic) {
		return this.held.match(topic);
	}

	/**
	 * The filter of an older installation that a delivery comes from, if that filter is
	 * being removed: the message was promised to a subscriber, so it must not be dropped.
	 * Meaningless if the topic is covered.
	 * @param topic the topic name
	 * @param subscriptionIdentifiers the subscription identifiers of the delivery, which
	 * distinguish several such filters
	 * @return the filter, with {@code $share} prefix if shared, or {@code null}
	 */
	public @Nullable String displacedBy(String topic, int[] subscriptionIdentifiers) {
		List<Displaced> candidates = this.displaced.match(topic);
		for (Displaced candidate : candidates) {
			for (int identifier : subscriptionIdentifiers) {
				if (candidate.identifier == identifier) {
					return candidate.filter;
				}
			}
		}
		return candidates.isEmpty() ? null : candidates.get(0).filter;
	}

	/**
	 * Whether a filter that matches a topic was removed a moment ago. Meaningless if the
	 * topic is covered.
	 * @param topic the topic name
	 * @return whether a removed filter matches it
	 */
	public boolean isRemoved(String topic) {
		return this.removed.matchesAny(topic);
	}

	/**
	 * The filters behind {@link #isRemoved}.
	 * @param topic the topic name
	 * @return the filters, with {@code $share} prefix if shared
	 */
	public List<String> removedOn(String topic) {
		return this.removed.match(topic);
	}

	/**
	 * Whether a filter is held or displaced, so that the broker may have it.
	 * @param filter the filter
	 * @return whether it may deliver
	 */
	public boolean hasSubscription(TopicFilter filter) {
		return this.subscriptions.contains(filter);
	}

	/**
	 * The subscriptions for which a broker may send copies of one message.
	 * @param topic the topic name
	 * @return the held and displaced filters that match it, if there are several and the
	 * topic is covered
	 */
	public List<TopicFilter> overlappingOn(String topic) {
		Overlap last = this.lastOverlap;
		if (last != null && last.topic.equals(topic)) {
			return last.filters;
		}
		TopicTrie<TopicFilter> known = this.overlapping;
		if (known == null) {
			TopicTrie.Builder<TopicFilter> builder = TopicTrie.builder();
			this.subscriptions.stream().filter(this::overlapsAnother).forEach((filter) -> builder.add(filter, filter));
			known = builder.build();
			this.overlapping = known;
		}
		List<TopicFilter> matching = known.match(topic);
		// The removal of each displaced filter watches its own dead letters.
		if (matching.size() < 2 || !covers(topic)) {
			return List.of();
		}
		this.lastOverlap = new Overlap(topic, matching);
		return matching;
	}

	private boolean overlapsAnother(TopicFilter filter) {
		return this.held.anyIntersecting(filter, (other) -> !other.equals(filter.value()))
				|| this.displaced.anyIntersecting(filter, (other) -> !other.filter.equals(filter.value()));
	}

	private record Overlap(String topic, List<TopicFilter> filters) {
	}

	private record Displaced(String filter, int identifier) {
	}

}
