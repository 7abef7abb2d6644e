package io.gobridge.mqtt.inbox.queue;

import java.util.Objects;

import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.RecordOwner;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.runtime.HeapSize;
import org.jspecify.annotations.Nullable;

/** A message that the inbox has handed to one reader. */
public final class InboxEntry {

	final RecordOwner owner;

	final long sequence;

	/** Its bytes on disk. */
	final int size;

	final long receivedAt;

	/** Its bytes in memory. */
	final int weight;

	final int checksum;

	/** Whether it was parked and has been read again. */
	final boolean recalled;

	/** Where its value is in its segment. Only for the thread of the inbox. */
	long at;

	private final QueueKey key;

	/** Dropped when settled, since the inbox looks at settlements only now and then. */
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
		this.weight = HeapSize.of(512 + delivery.estimatedSize());
		this.delivery = delivery;
	}

	/** The message; only until the entry is settled. */
	public MqttDelivery delivery() {
		return Objects.requireNonNull(this.delivery);
	}

	/** Its topic, or {@code null} once it is released. */
	@Nullable String topicIfHeld() {
		MqttDelivery held = this.delivery;
		return (held != null) ? held.topic() : null;
	}

	public QueueKey key() {
		return this.key;
	}

	/** Its place in the order of arrival. */
	public long sequence() {
		return this.sequence;
	}

	/** Returns whether it was not released before. */
	boolean release() {
		boolean first = this.delivery != null;
		this.delivery = null;
		return first;
	}

}
