package io.gobridge.mqtt.router.lane;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

/**
 * The tasks of one {@link Lane} that wait behind their order key's {@link UnfinishedWork}
 * while the lane runs other keys. A key is forgotten once it has no tasks. Guarded by the
 * lane's lock.
 */
final class BusyKeys {

	private final Map<String, Key> keys = new HashMap<>(0);

	/** The keys whose work has ended. */
	private final Set<Key> free = new LinkedHashSet<>(0);

	private final UnfinishedWork unfinished;

	private final Consumer<Runnable> lane;

	private int size;

	/**
	 * Begins without keys.
	 * @param lane runs a change under the lane's lock, and then begins the tasks that the
	 * change has freed
	 */
	BusyKeys(UnfinishedWork unfinished, Consumer<Runnable> lane) {
		this.unfinished = unfinished;
		this.lane = lane;
	}

	/** Takes a task if it has to wait, and returns whether it did. */
	boolean defers(LaneTask task) {
		String name = (this.size == 0 && this.unfinished.isEmpty()) ? null : task.laneKey();
		if (name == null) {
			return false;
		}
		Key key = this.keys.get(name);
		if (key != null) {
			key.tasks.add(task);
			this.size++;
			return true;
		}
		CompletableFuture<?> work = this.unfinished.of(name);
		if (work != null) {
			key = new Key(name, task);
			this.keys.put(name, key);
			this.size++;
			freeAfter(key, work);
		}
		return work != null;
	}

	private void freeAfter(Key key, CompletableFuture<?> work) {
		key.work = work;
		work.whenComplete((result, failure) -> this.lane.accept(() -> {
			if (!key.tasks.isEmpty()) {
				this.free.add(key);
			}
		}));
	}

	boolean hasNext() {
		return !this.free.isEmpty();
	}

	/**
	 * Removes the next task whose wait is over.
	 * @return {@code null} if the task before it has left new work to wait for
	 */
	@Nullable LaneTask next() {
		Key key = this.free.iterator().next();
		CompletableFuture<?> work = this.unfinished.of(key.name);
		if (work != null) {
			this.free.remove(key);
			freeAfter(key, work);
			return null;
		}
		LaneTask task = key.tasks.remove();
		this.size--;
		forgetIfEmpty(key);
		return task;
	}

	private void forgetIfEmpty(Key key) {
		if (key.tasks.isEmpty()) {
			this.free.remove(key);
			this.keys.remove(key.name);
		}
	}

	/** How many tasks wait. */
	int size() {
		return this.size;
	}

	/** How many tasks wait with the order key of the given one. */
	int sizeAhead(LaneTask task) {
		Key key = (this.size > 0) ? this.keys.get(task.laneKey()) : null;
		return (key != null) ? key.tasks.size() : 0;
	}

	/**
	 * Returns the longest line whose last task can wait on disk, or {@code null} if there
	 * is none.
	 */
	@Nullable Line longestLine() {
		Key longest = null;
		for (Key key : this.keys.values()) {
			if (key.tasks.size() > ((longest != null) ? longest.tasks.size() : 0)
					&& key.tasks.getLast().waitingLimit() != Integer.MAX_VALUE) {
				longest = key;
			}
		}
		return (longest != null)
				? new Line(longest.name, List.copyOf(longest.tasks), Objects.requireNonNull(longest.work)) : null;
	}

	/** Removes tasks, and visits those of each key in their order. */
	void removeIf(Predicate<LaneTask> condition) {
		if (this.size > 0) {
			List.copyOf(this.keys.keySet()).forEach((name) -> removeIf(name, condition));
		}
	}

	void removeIf(String name, Predicate<LaneTask> condition) {
		Key key = this.keys.get(name);
		if (key == null) {
			return;
		}
		int before = key.tasks.size();
		key.tasks.removeIf(condition);
		this.size -= before - key.tasks.size();
		forgetIfEmpty(key);
	}

	/**
	 * The tasks that wait for one key.
	 *
	 * @param key the order key
	 * @param tasks its tasks, oldest first
	 * @param work what they wait for
	 */
	record Line(String key, List<LaneTask> tasks, CompletionStage<?> work) {

	}

	private static final class Key {

		private final String name;

		private final Deque<LaneTask> tasks = new ArrayDeque<>(1);

		private @Nullable CompletionStage<?> work;

		Key(String name, LaneTask first) {
			this.name = name;
			this.tasks.add(first);
		}

	}

}
