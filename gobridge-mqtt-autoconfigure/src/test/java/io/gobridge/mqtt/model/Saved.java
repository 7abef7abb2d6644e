package io.gobridge.mqtt.model;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Copies a collection, and returns what restores it. */
final class Saved {

	private Saved() {
	}

	static <T> Runnable of(Collection<T> elements) {
		List<T> copy = List.copyOf(elements);
		return () -> {
			elements.clear();
			elements.addAll(copy);
		};
	}

	static <K, V> Runnable of(Map<K, V> entries) {
		Map<K, V> copy = new LinkedHashMap<>(entries);
		return () -> {
			entries.clear();
			entries.putAll(copy);
		};
	}

}
