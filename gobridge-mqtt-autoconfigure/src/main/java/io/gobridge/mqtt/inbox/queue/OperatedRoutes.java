package io.gobridge.mqtt.inbox.queue;

import java.time.Instant;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The operations on routes that the {@link BacklogOperator} needs to discard or move a
 * backlog. Called on the thread of the inbox.
 */
public interface OperatedRoutes {

	Instant now();

	/**
	 * Takes messages away from a route, wherever they wait in memory.
	 * @return the sequence numbers of the messages that cannot be withdrawn, as when a
	 * handler is running
	 */
	Set<Long> withdraw(String route, LongPredicate chosen);

	/** Like {@link #withdraw}, for messages that are not discarded. */
	Set<Long> takeBack(String route, LongPredicate chosen);

	/**
	 * Whether a paused route has begun a dead letter or stored retry that is unfinished.
	 */
	boolean finishesRedrives(String route);

	void discarded(long messages);

	void ended(BacklogOrder order);

}
