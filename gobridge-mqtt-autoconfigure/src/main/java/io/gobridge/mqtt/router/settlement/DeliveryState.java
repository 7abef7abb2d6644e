package io.gobridge.mqtt.router.settlement;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * The states of a message on one route, and the allowed moves between them. The message's
 * source is the broker, the inbox or a store. To settle a message is to tell its source
 * that the route is done with it. {@code docs/architecture.md} has a diagram.
 */
public enum DeliveryState {

	/** The message waits in a queue or a batch for its handler. */
	QUEUED,

	/**
	 * The handler is running, or the stage that the handler returned has not completed.
	 */
	RUNNING,

	/** A handler that acknowledges manually has returned without doing so. */
	AWAITS_ACK,

	/**
	 * The handler has returned, but the transaction that the message shares with others
	 * is still open.
	 */
	AWAITS_COMMIT,

	/** The message has failed, and waits for a retry or for an outage to end. */
	WAITING,

	/**
	 * One thread has the right to settle the message, and has not told the message's
	 * source yet. A message stays in this state while its dead letter is written.
	 */
	SETTLING,

	/** The source was told that the route is done with the message. */
	SETTLED,

	/** The message was left to its source, which delivers it again if possible. */
	LEFT,

	/**
	 * An operator has skipped or discarded the message, so the handler's outcome is
	 * ignored.
	 */
	WITHDRAWN;

	private static final Map<DeliveryState, Set<DeliveryState>> MOVES = new EnumMap<>(DeliveryState.class);

	static {
		// A handler may settle at any time and on any thread, so every open state leads
		// to SETTLING. An operator may remove any message that the inbox still has, so
		// every other state leads to WITHDRAWN.
		MOVES.put(QUEUED, EnumSet.of(RUNNING, WAITING, SETTLING, WITHDRAWN));
		MOVES.put(RUNNING, EnumSet.of(AWAITS_ACK, AWAITS_COMMIT, WAITING, SETTLING, WITHDRAWN));
		MOVES.put(AWAITS_ACK, EnumSet.of(WAITING, SETTLING, WITHDRAWN));
		MOVES.put(AWAITS_COMMIT, EnumSet.of(QUEUED, RUNNING, WAITING, SETTLING, WITHDRAWN));
		MOVES.put(WAITING, EnumSet.of(RUNNING, SETTLING, WITHDRAWN));
		MOVES.put(SETTLING, EnumSet.of(SETTLED, LEFT, WITHDRAWN));
		MOVES.put(SETTLED, EnumSet.of(WITHDRAWN));
		MOVES.put(LEFT, EnumSet.of(WITHDRAWN));
		MOVES.put(WITHDRAWN, EnumSet.noneOf(DeliveryState.class));
	}

	boolean leadsTo(DeliveryState next) {
		return MOVES.getOrDefault(this, Set.of()).contains(next);
	}

	/** Whether the message can still be settled, since no thread has begun to. */
	public boolean isOpen() {
		return leadsTo(SETTLING);
	}

}
