package io.gobridge.mqtt.inbox;

import java.util.Objects;
import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/** A message that the inbox has handed to one reader. */
public final class InboxEntry {

	final InboxQueue queue;

	final long sequence;

	/** Its bytes on disk. */
	final int size;

	final long receivedAt;

	/** Its bytes in memory. */
	final int weight;

	/** Dropped when settled, since the inbox looks at settlements only now and then. */
	private @Nullable MqttDelivery delivery;

	InboxEntry(InboxQueue queue, long sequence, int size, long receivedAt, MqttDelivery delivery) {
		this.queue = queue;
		this.sequence = sequence;
		this.size = size;
		this.receivedAt = receivedAt;
		this.weight = 512 + delivery.estimatedSize();
		this.delivery = delivery;
	}

	/** The message; only until the entry is settled. */
	public MqttDelivery delivery() {
		return Objects.requireNonNull(this.delivery);
	}

	public Address address() {
		return this.queue.address;
	}

	/** Returns whether it was not released before. */
	boolean release() {
		boolean first = this.delivery != null;
		this.delivery = null;
		return first;
	}

}
