package io.gobridge.mqtt.topic;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Maps topic filters to values and finds all filters that match a topic (MQTT 5, section
 * 4.7). The cost of a lookup does not grow with the number of filters that do not match.
 * <p>
 * Immutable and thread-safe, even if the reference itself is published without
 * synchronization. To change the filters, build another trie and swap the reference.
 * <p>
 * A lookup uses neither recursion nor a stack, so that topics and filters with tens of
 * thousands of levels cannot overflow anything. It visits each node of the trie at most
 * once and goes back over a level of the topic at most as often as it went forward. It
 * allocates nothing unless several nodes match, which only happens with overlapping
 * filters.
 *
 * @param <V> the type of the values
 */
public final class TopicTrie<V> {

	private static final TopicTrie<?> EMPTY = TopicTrie.builder().build();

	// Final, so that every thread sees everything reachable from it.
	private final TrieNode<V> root;

	private TopicTrie(TrieNode<V> root) {
		this.root = root;
	}

	/**
	 * Returns a trie that matches nothing.
	 * @param <V> the type of the values
	 * @return an empty trie
	 */
	@SuppressWarnings("unchecked")
	public static <V> TopicTrie<V> empty() {
		return (TopicTrie<V>) EMPTY;
	}

	/**
	 * Returns a builder.
	 * @param <V> the type of the values
	 * @return a builder without filters
	 */
	public static <V> Builder<V> builder() {
		return new Builder<>();
	}

	/**
	 * Returns the values of all filters that match a topic. Values of equal bare filters
	 * are in the order they were added. The order between different filters is the same
	 * for every lookup of a topic, but otherwise undefined.
	 * @param topic the topic name of a PUBLISH packet
	 * @return the values, unmodifiable, empty if no filter matches
	 */
	public List<V> match(String topic) {
		return search(topic, Integer.MAX_VALUE);
	}

	/**
	 * Whether any filter matches a topic. Allocates nothing.
	 * @param topic the topic name of a PUBLISH packet
	 * @return whether a filter matches
	 */
	public boolean matchesAny(String topic) {
		return !search(topic, 1).isEmpty();
	}

	/**
	 * Collects the values of the filters that match a topic. At each level, the search
	 * tries the literal child before the '+' child. A node without a matching child links
	 * to the next '+' node to try. The search continues there, and moves back in the
	 * topic to that node's level.
	 * @param topic the topic name
	 * @param limit the search ends once this many distinct filters have matched
	 * @return the values
	 */
	private List<V> search(String topic, int limit) {
		int length = topic.length();
		if (length == 0) {
			return List.of();
		}
		boolean dollar = topic.charAt(0) == '$';
		List<V> found = List.of();
		int lists = 0;
		TrieNode<V> node = this.root;
		// The start of the level after those that led to the node: past the end of the
		// topic if there is none, at its end if that level is empty.
		int at = 0;
		while (true) {
			if (node.rest != null && !(dollar && at == 0)) {
				found = join(found, node.rest, lists++);
			}
			if (at > length && node.values != null) {
				found = join(found, node.values, lists++);
			}
			if (lists >= limit) {
				break;
			}
			if (at <= length) {
				TrieNode<V> child = node.literal(topic, at);
				if (child != null) {
					at += child.length() + 1;
					node = child;
					continue;
				}
				child = node.single;
				if (child != null && !(dollar && at == 0)) {
					at = TopicSyntax.levelEnd(topic, at) + 1;
					node = child;
					continue;
				}
			}
			TrieNode<V> next = node.next;
			if (next == null || dollar && next.depth == 1) {
				break;
			}
			for (int levels = node.depth - next.depth; levels > 0; levels--) {
				at = topic.lastIndexOf(TopicSyntax.SEPARATOR, at - 2) + 1;
			}
			node = next;
		}
		return (lists > 1) ? Collections.unmodifiableList(found) : found;
	}

	/**
	 * Whether a filter has topics in common with one that has a suitable value. Visits
	 * only what the levels of the filter lead to, not all filters.
	 * @param filter the filter; if it is shared, its bare filter counts
	 * @param condition whether a value is suitable. Asked about filters that intersect,
	 * and about a few that do not because of a {@code $} or an empty first level
	 * @return whether there is such a value
	 * @see TopicFilter#intersects(TopicFilter)
	 */
	public boolean anyIntersecting(TopicFilter filter, Predicate<? super V> condition) {
		String text = filter.matchFilter();
		Deque<Branch<V>> open = new ArrayDeque<>();
		open.push(new Branch<>(this.root, 0));
		while (!open.isEmpty()) {
			Branch<V> branch = open.pop();
			TrieNode<V> node = branch.node();
			int at = branch.at();
			boolean rest = text.startsWith("#", at);
			if (node.rest != null && node.rest.stream().anyMatch(condition) || (rest || at > text.length())
					&& node.values != null && node.values.stream().anyMatch(condition)) {
				return true;
			}
			if (at <= text.length()) {
				int next = rest ? at : TopicSyntax.levelEnd(text, at) + 1;
				if (rest || text.startsWith("+", at)) {
					node.forEachChild((child) -> open.push(new Branch<>(child, next)));
				}
				else {
					TrieNode<V> literal = node.literal(text, at);
					if (literal != null) {
						open.push(new Branch<>(literal, next));
					}
					if (node.single != null) {
						open.push(new Branch<>(node.single, next));
					}
				}
			}
		}
		return false;
	}

	/** The list of a single node is not copied. */
	private static <V> List<V> join(List<V> found, List<V> more, int lists) {
		return switch (lists) {
			case 0 -> more;
			case 1 -> append(append(new ArrayList<>(found.size() + more.size()), found), more);
			default -> append(found, more);
		};
	}

	/** Unlike {@code addAll}, this allocates no temporary array. */
	private static <V> List<V> append(List<V> target, List<V> values) {
		for (int i = 0; i < values.size(); i++) {
			target.add(values.get(i));
		}
		return target;
	}

	/**
	 * A node, and the start of the level of a filter that leads on from it.
	 */
	private record Branch<V>(TrieNode<V> node, int at) {
	}

	/**
	 * Collects filters and their values. Not thread-safe.
	 *
	 * @param <V> the type of the values
	 */
	public static final class Builder<V> {

		private final Set<Entry<V>> entries = new LinkedHashSet<>();

		private Builder() {
		}

		/**
		 * Adds a value for a filter. A filter may have several values. Adding the same
		 * pair again has no effect.
		 * @param filter the filter; if it is shared, its bare filter is matched
		 * @param value the value
		 * @return this builder
		 */
		public Builder<V> add(TopicFilter filter, V value) {
			this.entries.add(new Entry<>(filter, value));
			return this;
		}

		/**
		 * Builds a trie. The builder can still be used, and does not change that trie.
		 * @return a trie of everything added so far
		 */
		public TopicTrie<V> build() {
			TrieNode<V> root = TrieNode.root();
			Map<String, char[]> texts = new HashMap<>();
			for (Entry<V> entry : this.entries) {
				String filter = entry.filter().matchFilter();
				TrieNode<V> node = root.grow(filter, texts);
				if (filter.charAt(filter.length() - 1) == TopicSyntax.MULTI_LEVEL) {
					node.addRest(entry.value());
				}
				else {
					node.addValue(entry.value());
				}
			}
			TrieNode.freeze(root);
			return new TopicTrie<>(root);
		}

		private record Entry<V>(TopicFilter filter, V value) {
		}

	}

}
