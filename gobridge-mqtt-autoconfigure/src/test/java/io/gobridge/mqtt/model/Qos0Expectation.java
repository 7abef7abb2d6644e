package io.gobridge.mqtt.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks which QoS 0 messages must be handled in an {@link InboxRun}. They have no
 * acknowledgement, so they count as confirmed once the inbox has had time to store them.
 * Only as many may be missing as the process has counted as dropped.
 */
final class Qos0Expectation {

	private final List<InboxMessage> unconfirmed = new ArrayList<>();

	/**
	 * How many losses are still allowed. Messages that were confirmed together share one
	 * counter.
	 */
	private final Map<InboxMessage, AtomicLong> drops = new HashMap<>();

	private long counted;

	/** Forgets the unconfirmed messages, which a killed process may not have stored. */
	void processStarts() {
		this.unconfirmed.clear();
		this.counted = 0;
	}

	void sent(InboxMessage message) {
		this.unconfirmed.add(message);
	}

	/**
	 * Records that every message sent so far is either stored or counted as dropped.
	 * @param dropped the total of dropped messages that this process has counted
	 * @return the newly confirmed messages
	 */
	List<InboxMessage> confirm(long dropped) {
		List<InboxMessage> confirmed = List.copyOf(this.unconfirmed);
		if (dropped > this.counted) {
			AtomicLong shared = new AtomicLong(dropped - this.counted);
			confirmed.forEach((message) -> this.drops.put(message, shared));
		}
		this.unconfirmed.clear();
		this.counted = dropped;
		return confirmed;
	}

	boolean mayBeDropped(InboxMessage message) {
		return this.drops.containsKey(message);
	}

	/**
	 * Whether a counted drop can explain the loss of this message. Each drop explains
	 * only one loss.
	 */
	boolean explainsLossOf(InboxMessage message) {
		return mayBeDropped(message) && message.outcomes.isEmpty() && this.drops.get(message).getAndDecrement() > 0;
	}

}
