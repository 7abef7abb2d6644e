package io.gobridge.mqtt.router.inbox;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicTrie;
import org.jspecify.annotations.Nullable;

/**
 * Finds the values whose topic filters overlap given filters, without scanning all
 * values. The index is built at the first query, since most instances are never queried.
 * For one thread at a time.
 */
final class FilterIndex<V> {

	private final List<V> values;

	private final Function<V, List<TopicFilter>> filters;

	private @Nullable TopicTrie<Place> places;

	FilterIndex(Collection<V> values, Function<V, List<TopicFilter>> filters) {
		this.values = List.copyOf(values);
		this.filters = filters;
	}

	/**
	 * The values with a filter that overlaps one of these filters, each once and in their
	 * original order.
	 */
	List<V> intersecting(List<TopicFilter> filters) {
		Set<Integer> found = new TreeSet<>();
		search(filters, (position) -> {
			found.add(position);
			return false;
		});
		return found.stream().map(this.values::get).toList();
	}

	boolean anyIntersecting(List<TopicFilter> filters, Predicate<V> condition) {
		return search(filters, (position) -> condition.test(this.values.get(position)));
	}

	private boolean search(List<TopicFilter> filters, IntPredicate ends) {
		for (TopicFilter filter : filters) {
			if (places().anyIntersecting(filter,
					(place) -> filter.intersects(place.filter) && ends.test(place.position))) {
				return true;
			}
		}
		return false;
	}

	private TopicTrie<Place> places() {
		TopicTrie<Place> known = this.places;
		if (known == null) {
			TopicTrie.Builder<Place> builder = TopicTrie.builder();
			for (int position = 0; position < this.values.size(); position++) {
				for (TopicFilter filter : this.filters.apply(this.values.get(position))) {
					builder.add(filter, new Place(position, filter));
				}
			}
			known = builder.build();
			this.places = known;
		}
		return known;
	}

	private record Place(int position, TopicFilter filter) {
	}

}
