package io.gobridge.mqtt.router.traffic;

import java.time.Instant;
import java.util.Arrays;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the list of a route's recent messages, which operators see. Any thread may
 * note the message's outcome here. The entry does not refer to the delivery, which would
 * otherwise stay in memory after it is handled.
 */
public final class Arrival {

	/** The placeholder for a message that is not recorded. It ignores the outcome. */
	public static final Arrival NONE = new Arrival();

	/** How many bytes of a payload are kept. */
	static final int PAYLOAD_BYTES = 1024;

	/** The sequence number of a message that is not in the inbox. */
	static final long UNSTORED = 0;

	/**
	 * The placeholder for the sequence number of a message that is still being written to
	 * the inbox. It sorts after the numbers of all stored messages.
	 */
	static final long BEING_STORED = Long.MAX_VALUE;

	/**
	 * The estimated bytes of this object, its slot in a list, and the object headers of
	 * topic and payload.
	 */
	private static final int OVERHEAD = 160;

	private final long id;

	private final String topic;

	private final int qos;

	private final boolean retained;

	private final long receivedAt;

	private final int payloadSize;

	private volatile byte @Nullable [] payload;

	private volatile long sequence;

	private ArrivalOutcome outcome = ArrivalOutcome.PENDING;

	private Arrival() {
		this.id = 0;
		this.topic = "";
		this.qos = 0;
		this.retained = false;
		this.receivedAt = 0;
		this.payloadSize = 0;
	}

	Arrival(long id, MqttDelivery message, int payloadSize, boolean keepsPayload, long sequence) {
		this.id = id;
		this.topic = message.topic();
		this.qos = message.qos();
		this.retained = message.retained();
		this.receivedAt = message.receivedAt().toEpochMilli();
		this.payloadSize = payloadSize;
		this.sequence = sequence;
		if (keepsPayload) {
			byte[] whole = message.payload();
			this.payload = Arrays.copyOf(whole, Math.min(whole.length, PAYLOAD_BYTES));
		}
	}

	/** Notes the outcome that the route has decided, replacing any earlier outcome. */
	public void ended(ArrivalOutcome outcome) {
		if (this != NONE) {
			synchronized (this) {
				this.outcome = outcome;
			}
		}
	}

	/** Notes an outcome, unless the message already has a final outcome. */
	public void unlessEnded(ArrivalOutcome outcome) {
		if (this != NONE) {
			synchronized (this) {
				this.outcome = this.outcome.isOpen() ? outcome : this.outcome;
			}
		}
	}

	/**
	 * Notes that the message was not handled: it is dropped at QoS 0, and otherwise left
	 * to the broker. The outcome of a message in the inbox is not changed, since the
	 * inbox delivers that message again.
	 */
	public void givenBack() {
		if (this.sequence == UNSTORED) {
			unlessEnded((this.qos == 0) ? ArrivalOutcome.DROPPED : ArrivalOutcome.LEFT);
		}
	}

	void numbered(long sequence) {
		this.sequence = sequence;
	}

	long sequence() {
		return this.sequence;
	}

	synchronized boolean isDiscarded() {
		return this.outcome == ArrivalOutcome.DISCARDED;
	}

	/** An upper bound of this entry's heap. It shrinks with {@link #forget}. */
	int weight() {
		byte[] kept = this.payload;
		return OVERHEAD + 2 * this.topic.length() + ((kept != null) ? kept.length : 0);
	}

	/**
	 * Drops the payload to free its memory. Removing this entry from the list is not
	 * enough for that, since a waiting delivery may still refer to the entry.
	 */
	void forget() {
		this.payload = null;
	}

	synchronized RecentMessage snapshot() {
		return new RecentMessage(this.id, this.topic, this.qos, this.retained, Instant.ofEpochMilli(this.receivedAt),
				this.payloadSize, this.payload, this.outcome);
	}

}
