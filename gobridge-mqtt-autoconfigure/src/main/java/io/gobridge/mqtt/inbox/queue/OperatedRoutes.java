package io.gobridge.mqtt.inbox.queue;

import java.time.Instant;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * What orders need of the routes that read the inbox. Called on the thread of the inbox.
 */
public interface OperatedRoutes {

	Instant now();

	/**
	 * Takes messages away from a route, wherever they wait in memory.
	 * @return the sequence numbers of those that a handler keeps
	 */
	Set<Long> withdraw(String route, LongPredicate chosen);

	void discarded(long messages);

	void ended(BacklogOrder order);

}
