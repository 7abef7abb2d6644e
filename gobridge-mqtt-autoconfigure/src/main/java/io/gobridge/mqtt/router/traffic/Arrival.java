package io.gobridge.mqtt.router.traffic;

import java.time.Instant;
import java.util.Arrays;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * One of a route's recent messages. Whoever decides about the message notes the outcome
 * here, on any thread. It does not refer to the delivery, whose memory would then outlast
 * its settlement.
 */
public final class Arrival {

	/** Stands for a message that is not recorded, and ignores its outcome. */
	public static final Arrival NONE = new Arrival();

	/** How many bytes of a payload are kept. */
	static final int PAYLOAD_BYTES = 1024;

	/** The sequence number of a message that is not in the inbox. */
	static final long UNSTORED = 0;

	/** That of one on its way there, which sorts behind all that are stored. */
	static final long BEING_STORED = Long.MAX_VALUE;

	/** This object, its place in a list, and the headers of topic and payload. */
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

	/** The route has decided about the message, which replaces what was assumed. */
	public void ended(ArrivalOutcome outcome) {
		if (this != NONE) {
			synchronized (this) {
				this.outcome = outcome;
			}
		}
	}

	/** Notes an outcome unless the route has decided already. */
	public void unlessEnded(ArrivalOutcome outcome) {
		if (this != NONE) {
			synchronized (this) {
				this.outcome = this.outcome.isOpen() ? outcome : this.outcome;
			}
		}
	}

	/** The route has let the message go unhandled. One in the inbox stays open. */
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

	/** An upper bound of its heap, until it is {@link #forget forgotten}. */
	int weight() {
		byte[] kept = this.payload;
		return OVERHEAD + 2 * this.topic.length() + ((kept != null) ? kept.length : 0);
	}

	/** Drops its payload. A delivery that waits may refer to it beyond its list. */
	void forget() {
		this.payload = null;
	}

	synchronized RecentMessage snapshot() {
		return new RecentMessage(this.id, this.topic, this.qos, this.retained, Instant.ofEpochMilli(this.receivedAt),
				this.payloadSize, this.payload, this.outcome);
	}

}
