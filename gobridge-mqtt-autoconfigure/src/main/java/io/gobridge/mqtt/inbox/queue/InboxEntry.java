package io.gobridge.mqtt.inbox.queue;

import java.util.Objects;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.RecordOwner;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable.LeftOut;
import io.gobridge.mqtt.runtime.HeapSize;
import org.jspecify.annotations.Nullable;

/** A message that the inbox has handed to one reader. */
public final class InboxEntry {

	final RecordOwner owner;

	final long sequence;

	/** The size of the record on disk, in bytes. */
	final int size;

	final long receivedAt;

	/** The estimated size of the message on the heap, in bytes. */
	final int weight;

	final int checksum;

	/**
	 * Whether this entry was read from disk again, after the message had been parked
	 * (dropped from memory).
	 */
	final boolean recalled;

	/**
	 * The offset of the encoded message in its segment file. Only for the thread of the
	 * inbox.
	 */
	long at;

	/** The bytes that the reader has borrowed from an overdraft for this entry. */
	int overdrawn;

	volatile @Nullable LeftOut leftOut;

	private final QueueKey key;

	/**
	 * The message, or {@code null} after {@link #release()}. Clearing it frees the
	 * payload at once, although the inbox keeps a settled entry until its next periodic
	 * run.
	 */
	private @Nullable MqttDelivery delivery;

	InboxEntry(RecordOwner owner, QueueKey key, InboxRecord<?> record, MqttDelivery delivery, boolean recalled) {
		this.owner = owner;
		this.key = key;
		this.recalled = recalled;
		this.at = record.at();
		this.checksum = record.checksum();
		this.sequence = record.sequence();
		this.size = record.size();
		this.receivedAt = record.receivedAt();
		this.weight = weightOf(delivery.estimatedSize());
		this.delivery = key.isReplay() ? StoredDelivery.of(delivery).replayedBy(key.replay()) : delivery;
	}

	/** The heap that the entry of a message of this size takes. */
	static int weightOf(int size) {
		return HeapSize.of(512 + size);
	}

	/**
	 * The message. It is available only until the entry is settled, parked or released.
	 */
	public MqttDelivery delivery() {
		return Objects.requireNonNull(this.delivery);
	}

	/** The message's topic, or {@code null} once the entry is released. */
	@Nullable String topicIfHeld() {
		MqttDelivery held = this.delivery;
		return (held != null) ? held.topic() : null;
	}

	/**
	 * Keeps the message from its route's replays. Call it before the entry is settled.
	 */
	public void leaveOutOfReplays(LeftOut reason) {
		this.leftOut = reason;
	}

	public QueueKey key() {
		return this.key;
	}

	/** The message's position in the order of arrival. */
	public long sequence() {
		return this.sequence;
	}

	/** Drops the message from memory, and returns whether this was the first release. */
	boolean release() {
		boolean first = this.delivery != null;
		this.delivery = null;
		return first;
	}

}
