package io.gobridge.mqtt.router.dispatch;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The redrives of dead letters and the stored retries that are in progress on the routes
 * of a session. They are tracked here because neither a connection nor the inbox knows of
 * them. Safe for any thread.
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
