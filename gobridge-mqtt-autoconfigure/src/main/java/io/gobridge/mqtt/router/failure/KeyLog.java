package io.gobridge.mqtt.router.failure;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * A bounded set of order keys (normally topics), each with the sequence number of its
 * latest event, such as a failure. Not thread-safe.
 */
final class KeyLog {

	/**
	 * How many keys a route remembers. Beyond this number, it forgets the key that it has
	 * seen least recently.
	 */
	static final int MAX_KEYS = 10_000;

	private static final int MAX_KEY_LENGTH = 128;

	private final Map<String, Long> numbers = new HashMap<>();

	private final NavigableMap<Long, String> keys = new TreeMap<>();

	/**
	 * Returns the key, or a hash in place of a long key, since a topic may be 64 KB long.
	 */
	static String id(String key) {
		return (key.length() <= MAX_KEY_LENGTH) ? key
				: UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)).toString();
	}

	void put(String key, long number) {
		remove(key);
		this.numbers.put(id(key), number);
		this.keys.put(number, id(key));
		if (this.keys.size() > MAX_KEYS) {
			this.numbers.remove(this.keys.pollFirstEntry().getValue());
		}
	}

	boolean remove(String key) {
		Long number = isEmpty() ? null : this.numbers.remove(id(key));
		return number != null && this.keys.remove(number) != null;
	}

	boolean contains(String key) {
		return !isEmpty() && this.numbers.containsKey(id(key));
	}

	boolean isAfter(String key, long number) {
		return this.numbers.getOrDefault(id(key), 0L) > number;
	}

	/** Supplies the sequence numbers, newest first, and then 0. */
	LongSupplier backwards() {
		Iterator<Long> numbers = this.keys.descendingKeySet().iterator();
		return () -> numbers.hasNext() ? numbers.next() : 0;
	}

	int size() {
		return this.numbers.size();
	}

	boolean isEmpty() {
		return this.numbers.isEmpty();
	}

}
