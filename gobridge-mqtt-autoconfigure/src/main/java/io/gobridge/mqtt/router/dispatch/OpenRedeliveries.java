package io.gobridge.mqtt.router.dispatch;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the dead letters and stored retries that a session's routes are handling again
 * right now. They come from a store, so neither a connection nor the inbox knows of them.
 * Safe for any thread.
 */
public final class OpenRedeliveries {

	private final Set<RedriveSource> open = ConcurrentHashMap.newKeySet();

	void add(RedriveSource redelivery) {
		this.open.add(redelivery);
	}

	void remove(RedriveSource redelivery) {
		this.open.remove(redelivery);
	}

	public List<RedriveSource> all() {
		return List.copyOf(this.open);
	}

}
