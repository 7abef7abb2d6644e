package io.gobridge.mqtt.router.failure;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.lane.Route;

/**
 * Groups the lanes and routes that wait for a probe in a {@link ProbeScheduler} (its
 * waiters) by how alike their failures are. The engine cannot know which routes share a
 * dependency, so it guesses: the longer the common prefix of two {@link #pathOf paths},
 * the likelier it is that the two failures come from the same dependency. The tree
 * decides only the order of probes. Not thread-safe.
 *
 * @param <T> the type of the waiters
 */
final class CauseTree<T> {

	/**
	 * How many words of an exception's message are used, to bound the memory. The name of
	 * the failing pool or client normally comes early in the message.
	 */
	private static final int MAX_WORDS = 16;

	private static final int MAX_TOPIC_LEVELS = 4;

	private static final int UNLIMITED = Boolean.FALSE.hashCode();

	private static final Pattern SEPARATORS = Pattern.compile("[\\s/]+");

	/**
	 * The child nodes, in the order in which they get a probe. The key of a branch is its
	 * hash, and the key of a leaf is its waiter.
	 */
	private final Map<Object, CauseTree<T>> children = new LinkedHashMap<>(2);

	private @Nullable T leaf;

	/**
	 * Returns the path of a failure in the tree. Its elements are hashes of, in this
	 * order: whether the route is limited by {@code LaneTurns}, the interceptors' group,
	 * the exception's classes, the first words of its message, and the first levels of
	 * the topic.
	 */
	static int[] pathOf(RoutedDelivery delivery, Throwable failure) {
		Stream<Object> kind = Stream.of(delivery.route().takesTurns(), delivery.group(),
				OutageFailures.describe(failure));
		Stream<String> words = SEPARATORS.splitAsStream(String.valueOf(OutageFailures.text(failure))).limit(MAX_WORDS);
		Stream<String> levels = Arrays.stream(delivery.delivery().topic().split("/")).limit(MAX_TOPIC_LEVELS);
		return Stream.concat(kind, Stream.concat(words, levels)).mapToInt(Object::hashCode).toArray();
	}

	/** The path of a route whose keys wait without having failed. */
	static int[] pathOf(Route route) {
		return new int[] { Boolean.hashCode(route.takesTurns()) };
	}

	/**
	 * Whether a path belongs to a route whose lanes are {@link Route#takesTurns()
	 * limited} by {@code LaneTurns}.
	 */
	static boolean isLimited(int[] path) {
		return path[0] != UNLIMITED;
	}

	void add(int[] path, T waiter) {
		CauseTree<T> node = this;
		for (int hash : path) {
			node = node.child(hash);
		}
		node.child(waiter).leaf = waiter;
	}

	private CauseTree<T> child(Object key) {
		return this.children.computeIfAbsent(key, (absent) -> new CauseTree<>());
	}

	/**
	 * Removes a waiter. Each branch on its path moves behind its siblings, so that other
	 * causes get the next probes.
	 * @return whether the tree contained the waiter
	 */
	boolean remove(int[] path, T waiter) {
		return remove(path, 0, waiter);
	}

	private boolean remove(int[] path, int level, T waiter) {
		if (level == path.length) {
			return this.children.remove(waiter) != null;
		}
		CauseTree<T> branch = this.children.remove(path[level]);
		boolean removed = branch != null && branch.remove(path, level + 1, waiter);
		if (branch != null && !branch.isEmpty()) {
			this.children.put(path[level], branch);
		}
		return removed;
	}

	boolean isEmpty() {
		return this.children.isEmpty();
	}

	List<T> all() {
		List<T> all = new ArrayList<>();
		collect(all);
		return all;
	}

	private void collect(List<T> waiters) {
		if (this.leaf != null) {
			waiters.add(this.leaf);
		}
		this.children.values().forEach((child) -> child.collect(waiters));
	}

	/**
	 * Finds the suitable waiter whose path has the longest common prefix with this path.
	 * Ties are broken round-robin among the branches. With an empty path, all waiters
	 * tie.
	 */
	@Nullable T nearest(int[] path, Predicate<T> suitable) {
		return nearest(path, 0, suitable);
	}

	/**
	 * Like {@link #nearest}, but searches only the routes that are not limited by
	 * {@code LaneTurns}.
	 */
	@Nullable T nearestUnlimited(int[] path, Predicate<T> suitable) {
		CauseTree<T> branch = this.children.get(UNLIMITED);
		return (branch != null) ? branch.nearest(path, 1, suitable) : null;
	}

	private @Nullable T nearest(int[] path, int level, Predicate<T> suitable) {
		if (this.leaf != null) {
			return suitable.test(this.leaf) ? this.leaf : null;
		}
		CauseTree<T> same = (level < path.length) ? this.children.get(path[level]) : null;
		T found = (same != null) ? same.nearest(path, level + 1, suitable) : null;
		for (var others = this.children.values().iterator(); found == null && others.hasNext();) {
			CauseTree<T> other = others.next();
			found = (other != same) ? other.nearest(path, path.length, suitable) : null;
		}
		return found;
	}

}
