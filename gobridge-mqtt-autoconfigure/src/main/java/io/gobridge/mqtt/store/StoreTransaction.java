package io.gobridge.mqtt.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

/**
 * The view that one operation has of the embedded store, and its changes. Tables are
 * named maps from text to bytes, sorted by key, and need not be created. Reads do not see
 * writes of the same operation: its changes take effect together when it returns, and not
 * at all if it throws.
 * <p>
 * Only valid on the thread and for the duration of the operation. Arrays are not copied.
 */
public final class StoreTransaction {

	private final StoreIndex index;

	private final List<Change> changes = new ArrayList<>();

	StoreTransaction(StoreIndex index) {
		this.index = index;
	}

	/**
	 * Reads a value.
	 * @param table the table
	 * @param key the key
	 * @return the value, or {@code null} if there is none
	 */
	public byte @Nullable [] get(String table, String key) {
		StoreIndex.Slot slot = this.index.table(table).get(key);
		return (slot != null) ? this.index.read(slot) : null;
	}

	/**
	 * Returns the size of a value, or 0 if there is none. Reads nothing from the disk.
	 */
	public int length(String table, String key) {
		StoreIndex.Slot slot = this.index.table(table).get(key);
		return (slot != null) ? slot.length : 0;
	}

	/** The size of all values and keys before this operation. */
	public long liveBytes() {
		return this.index.liveBytes();
	}

	/**
	 * Whether there is a value. Reads nothing from the disk.
	 * @param table the table
	 * @param key the key
	 * @return whether there is one
	 */
	public boolean contains(String table, String key) {
		return this.index.table(table).containsKey(key);
	}

	/**
	 * Returns how many keys a table has. Reads nothing from the disk.
	 * @param table the table
	 * @return the number of keys
	 */
	public int size(String table) {
		return this.index.table(table).size();
	}

	/**
	 * Counts the keys of the non-empty tables with a common prefix. Reads nothing from
	 * the disk.
	 * @param prefix the beginning of their names
	 * @return the sizes by the rest of the name
	 */
	public Map<String, Long> sizes(String prefix) {
		Map<String, Long> sizes = new TreeMap<>();
		this.index.tables().forEach((name, table) -> {
			if (name.startsWith(prefix) && !table.isEmpty()) {
				sizes.put(name.substring(prefix.length()), (long) table.size());
			}
		});
		return sizes;
	}

	/**
	 * Reads keys and values in the order of the keys.
	 * @param table the table
	 * @param after starts after this key, which need not exist
	 * @param visitor gets each key with its value and returns whether to continue
	 */
	public void forEachAfter(String table, String after, BiPredicate<String, byte[]> visitor) {
		NavigableMap<String, StoreIndex.Slot> rest = this.index.table(table).tailMap(after, false);
		for (var entry : rest.entrySet()) {
			if (!visitor.test(entry.getKey(), this.index.read(entry.getValue()))) {
				return;
			}
		}
	}

	/**
	 * Lists keys in their order. Reads nothing from the disk.
	 * @param table the table
	 * @param visitor gets each key and returns whether to continue
	 */
	public void forEachKey(String table, Predicate<String> visitor) {
		for (String key : this.index.table(table).keySet()) {
			if (!visitor.test(key)) {
				return;
			}
		}
	}

	/**
	 * Returns the last key. Reads nothing from the disk.
	 * @param table the table
	 * @return the last key, or {@code null} if there is none
	 */
	public @Nullable String lastKey(String table) {
		NavigableMap<String, StoreIndex.Slot> all = this.index.table(table);
		return all.isEmpty() ? null : all.lastKey();
	}

	/**
	 * Sets a value.
	 * @param table the table
	 * @param key the key
	 * @param value the value, which must not be changed afterwards
	 */
	public void put(String table, String key, byte[] value) {
		this.changes.add(new Change(table, key, value));
	}

	/**
	 * Removes a key. Does nothing if it does not exist.
	 * @param table the table
	 * @param key the key
	 */
	public void remove(String table, String key) {
		if (contains(table, key)) {
			this.changes.add(new Change(table, key, null));
		}
	}

	/**
	 * Removes all keys of a table.
	 * @param table the table
	 */
	public void clear(String table) {
		this.index.table(table).keySet().forEach((key) -> remove(table, key));
	}

	List<Change> changes() {
		return this.changes;
	}

	/**
	 * One change.
	 *
	 * @param table the table
	 * @param key the key
	 * @param value the new value, {@code null} to remove the key
	 */
	record Change(String table, String key, byte @Nullable [] value) {
	}

}
