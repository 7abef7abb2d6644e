package io.gobridge.mqtt.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Which QoS 0 messages an {@link InboxRun} expects. Nothing acknowledges them, so they
 * are owed once the inbox has had its time, except for as many as were counted as
 * dropped.
 */
final class Qos0Expectation {

	private final List<InboxMessage> unconfirmed = new ArrayList<>();

	/** Messages that were confirmed together share a number of drops. */
	private final Map<InboxMessage, AtomicLong> drops = new HashMap<>();

	private long counted;

	/** Forgets what a killed process may not have stored. */
	void processStarts() {
		this.unconfirmed.clear();
		this.counted = 0;
	}

	void sent(InboxMessage message) {
		this.unconfirmed.add(message);
	}

	/**
	 * Each message so far is either stored or dropped.
	 * @param dropped how many this process has counted
	 * @return the messages that this was not known of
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

	/** Uses up one counted drop, if there is one for the message. */
	boolean explainsLossOf(InboxMessage message) {
		return mayBeDropped(message) && message.outcomes.isEmpty() && this.drops.get(message).getAndDecrement() > 0;
	}

}
