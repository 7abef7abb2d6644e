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
 * Groups the waiters of a {@link ProbeScheduler} by how alike their failures are. The
 * engine cannot know which routes share a dependency. But the longer the common beginning
 * of two {@link #pathOf paths}, the likelier that is. The tree decides only the order of
 * probes. Not thread-safe.
 *
 * @param <T> the type of the waiters
 */
final class CauseTree<T> {

	/** Bounds the memory. Pools and clients name themselves early in their messages. */
	private static final int MAX_WORDS = 16;

	private static final int MAX_TOPIC_LEVELS = 4;

	private static final int UNLIMITED = Boolean.FALSE.hashCode();

	private static final Pattern SEPARATORS = Pattern.compile("[\\s/]+");

	/**
	 * The branches by their hash, and the leaves by their waiter, in their turns' order.
	 */
	private final Map<Object, CauseTree<T>> children = new LinkedHashMap<>(2);

	private @Nullable T leaf;

	/**
	 * Describes a failure as hashes: of the kind of route, the interceptors' group, the
	 * exception's classes, the words of its message, and the levels of the topic.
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

	/** Whether a path belongs to a route that {@link Route#takesTurns() takes turns}. */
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
	 * Removes a waiter, and puts its branches behind their siblings.
	 * @return whether the tree had it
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
	 * Finds the suitable waiter that is nearest to a path. Among equally near waiters, as
	 * for an empty path, the branches take turns.
	 */
	@Nullable T nearest(int[] path, Predicate<T> suitable) {
		return nearest(path, 0, suitable);
	}

	/** The same among the routes that take no turns, without visiting the others. */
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
