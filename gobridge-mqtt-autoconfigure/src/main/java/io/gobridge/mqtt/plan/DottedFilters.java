package io.gobridge.mqtt.plan;

import java.util.List;

import io.gobridge.mqtt.topic.InvalidTopicFilterException;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicTrie;
import org.jspecify.annotations.Nullable;

/**
 * Undoes RabbitMQ's rewriting of topics. RabbitMQ treats a dot as a level separator and
 * delivers {@code spBv1.0/g} as {@code spBv1/0/g}, which no longer matches the filter
 * that asked for it. Internal.
 */
public final class DottedFilters {

	private final TopicTrie<TopicFilter> known;

	private final TopicTrie<Dotted> rewritten;

	private DottedFilters(List<TopicFilter> filters) {
		TopicTrie.Builder<TopicFilter> known = TopicTrie.builder();
		TopicTrie.Builder<Dotted> rewritten = TopicTrie.builder();
		filters.forEach((filter) -> {
			known.add(filter, filter);
			TopicFilter slashed = rewrite(filter);
			if (slashed != null) {
				rewritten.add(slashed, new Dotted(filter.matchFilter()));
			}
		});
		this.known = known.build();
		this.rewritten = rewritten.build();
	}

	/**
	 * Creates an instance for the filters, or returns {@code null} if no filter has a
	 * dot.
	 */
	static @Nullable DottedFilters of(List<TopicFilter> filters) {
		return filters.stream().anyMatch((filter) -> rewrite(filter) != null) ? new DottedFilters(filters) : null;
	}

	/** Returns a filter as RabbitMQ spells it. */
	public static String withSlashes(String filter) {
		return filter.replace('.', '/');
	}

	private static @Nullable TopicFilter rewrite(TopicFilter filter) {
		if (filter.matchFilter().indexOf('.') < 0) {
			return null;
		}
		try {
			TopicFilter slashed = TopicFilter.of(withSlashes(filter.matchFilter()));
			return slashed.isShared() ? null : slashed;
		}
		catch (InvalidTopicFilterException ex) {
			// The rewritten filter is invalid. For example, "$queue.a" gets a reserved
			// prefix.
			return null;
		}
	}

	/**
	 * Returns the topic name with its dots restored, or {@code null} to leave it
	 * unchanged. On other brokers, {@code a/b} and {@code a.b} are different topics, so a
	 * name that a filter matches as received may be correct already. Such a name is
	 * restored only if the broker is known to rewrite topics, and every filter that
	 * matches it also matches the restored name.
	 */
	@Nullable String restore(String topic, boolean rewriting) {
		if (topic.indexOf('.') >= 0 || !this.rewritten.matchesAny(topic)) {
			return null;
		}
		for (Dotted dotted : this.rewritten.match(topic)) {
			String restored = dotted.restore(topic);
			if (this.known.match(topic).stream().allMatch((filter) -> rewriting && filter.matches(restored))) {
				return restored;
			}
		}
		return null;
	}

	private record Dotted(String filter) {

		/**
		 * Replaces the n-th slash of the topic with the n-th separator of the filter,
		 * which is a dot or a slash.
		 */
		String restore(String topic) {
			char[] restored = topic.toCharArray();
			int position = topic.indexOf('/');
			for (int i = 0; i < this.filter.length() && position >= 0; i++) {
				char separator = this.filter.charAt(i);
				if (separator == '.' || separator == '/') {
					restored[position] = separator;
					position = topic.indexOf('/', position + 1);
				}
			}
			return new String(restored);
		}

	}

}
