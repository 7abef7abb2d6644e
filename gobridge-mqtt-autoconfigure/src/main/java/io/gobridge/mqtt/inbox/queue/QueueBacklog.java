package io.gobridge.mqtt.inbox.queue;

import java.time.Instant;
import java.util.Collection;
import java.util.Optional;

/**
 * A snapshot of the unfinished messages in one queue of the inbox.
 *
 * @param key their recipient, such as a route
 * @param messages how many there are
 * @param oldest when the oldest was received
 * @param read whether the queue has a reader
 */
public record QueueBacklog(QueueKey key, long messages, Instant oldest, boolean read) {

	/** The arrival time of the oldest message that may still reach a handler. */
	public static Optional<Instant> oldestArrival(Collection<QueueBacklog> backlogs) {
		return backlogs.stream()
			.filter((backlog) -> backlog.key().kind() != QueueKey.Kind.GIVEN_UP
					&& backlog.key().kind() != QueueKey.Kind.DEAD_LETTER)
			.map(QueueBacklog::oldest)
			.min(Instant::compareTo);
	}

}
