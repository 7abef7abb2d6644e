package io.gobridge.mqtt.router.settlement;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * Where a message is on its way through one route, and where it may go from there. The
 * diagram in {@code docs/architecture.md} shows the same table.
 */
public enum DeliveryState {

	/** In a lane or a batch, without a call. */
	QUEUED,

	/** Its handler has it, or the stage that the handler returned has not completed. */
	RUNNING,

	/** A handler that acknowledges manually has returned without doing so. */
	AWAITS_ACK,

	/** It has had its call in a shared transaction that is still open. */
	AWAITS_COMMIT,

	/** It has failed, and waits for a retry or for an outage to end. */
	WAITING,

	/**
	 * One thread has the right to settle it, and has not told its source yet. That lasts
	 * while a dead letter is written.
	 */
	SETTLING,

	/** Its source was told that the route is done with it. */
	SETTLED,

	/** Left to its source, which delivers it again if it can. */
	LEFT,

	/** Taken away by an operator, so that no outcome of it counts. */
	WITHDRAWN;

	private static final Map<DeliveryState, Set<DeliveryState>> MOVES = new EnumMap<>(DeliveryState.class);

	static {
		// A handler may settle at any time and on any thread, so every open state
		// leads to SETTLING. The inbox may withdraw a record that it still has,
		// whatever the route has made of it.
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

	/** Whether the right to settle is still free. */
	public boolean isOpen() {
		return leadsTo(SETTLING);
	}

}
