package io.gobridge.mqtt.router.inbox;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.inbox.queue.QueueKey;

/**
 * Interns the queue keys under which the inbox stores messages that have no route. Safe
 * for any thread.
 */
final class WaitingKeyRegistry {

	private final Map<KindAndFilters, List<QueueKey>> known = new ConcurrentHashMap<>();

	List<QueueKey> of(QueueKey.Kind kind, List<String> filters) {
		return this.known.computeIfAbsent(new KindAndFilters(kind, filters),
				(absent) -> List.of(QueueKey.of(kind, filters)));
	}

	private record KindAndFilters(QueueKey.Kind kind, List<String> filters) {
	}

}
