package io.gobridge.mqtt.router.settlement;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.zip.CRC32C;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.ProtocolVersion;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a PUBLISH that the broker sends again on the same connection because its
 * acknowledgement is late. MQTT 5 forbids this (section 4.4), but some brokers do it,
 * with or without DUP. One acknowledgement answers all copies: a second could acknowledge
 * the next message under that packet identifier.
 */
final class RetransmissionFilter {

	/** How long after an acknowledgement a retransmission may still be in transit. */
	private static final long CROSSING = Duration.ofSeconds(1).toNanos();

	private static final int IDENTIFIERS = 1 << 16;

	/** The unacknowledged message, or its fingerprint, by packet identifier. */
	private final AtomicReferenceArray<@Nullable Object> unacknowledged = new AtomicReferenceArray<>(IDENTIFIERS);

	private final SessionClock clock;

	/** With MQTT 5 it begins at the first retransmission, so others cost no hashing. */
	private volatile @Nullable History history;

	RetransmissionFilter(ProtocolVersion protocol, SessionClock clock) {
		this.clock = clock;
		this.history = (protocol != ProtocolVersion.MQTT_5) ? new History() : null;
	}

	@RunsOn(RunsOn.Kind.WIRE)
	boolean isRetransmission(MqttDelivery delivery, int packetId) {
		Object known = this.unacknowledged.getAcquire(packetId);
		History history = this.history;
		if (known == null) {
			return history != null && delivery.duplicate() && hasCrossedAcknowledgement(history, delivery, packetId);
		}
		if (!fingerprint(known).equals(Fingerprint.of(delivery))) {
			return false;
		}
		if (history == null) {
			history = new History();
			this.history = history;
		}
		history.checksums[packetId] = checksum(delivery);
		return true;
	}

	/**
	 * Matches once only. A wrong match loses nothing: the message stays unacknowledged,
	 * and its next copy is accepted.
	 */
	private boolean hasCrossedAcknowledgement(History history, MqttDelivery delivery, int packetId) {
		int last = history.checksums[packetId];
		history.checksums[packetId] = 0;
		return this.clock.nanoTime() - history.acknowledgedAt[packetId] < CROSSING && last == checksum(delivery);
	}

	@RunsOn(RunsOn.Kind.WIRE)
	void accepted(MqttDelivery delivery, int packetId) {
		History history = this.history;
		if (history != null) {
			history.checksums[packetId] = checksum(delivery);
		}
		this.unacknowledged.setRelease(packetId, delivery);
	}

	/** Called before the write, after which the broker may reuse the identifier. */
	void acknowledging(int packetId) {
		History history = this.history;
		if (history != null) {
			history.acknowledgedAt[packetId] = this.clock.nanoTime();
		}
		forget(packetId);
	}

	void forget(int packetId) {
		this.unacknowledged.setRelease(packetId, null);
	}

	/** Returns the bytes that {@link #compact} would free. */
	long weight(int packetId) {
		return (this.unacknowledged.getAcquire(packetId) instanceof MqttDelivery message)
				? InboundMemory.weight(message) : 0;
	}

	/** Replaces a message that no handler needs with its fingerprint. */
	void compact(int packetId) {
		if (this.unacknowledged.getAcquire(packetId) instanceof MqttDelivery message) {
			this.unacknowledged.compareAndSet(packetId, message, Fingerprint.of(message));
		}
	}

	private static ByteBuffer fingerprint(Object known) {
		return (known instanceof ByteBuffer digest) ? digest : Fingerprint.of((MqttDelivery) known);
	}

	private static int checksum(MqttDelivery delivery) {
		CRC32C crc = new CRC32C();
		crc.update(delivery.payload());
		return ((31 * delivery.topic().hashCode() + (int) crc.getValue()) << 1) | 1;
	}

	/** The last message under each packet identifier. */
	private static final class History {

		/** 0 for none; wire thread only. */
		final int[] checksums = new int[IDENTIFIERS];

		/** Published by clearing the identifier's unacknowledged message. */
		final long[] acknowledgedAt = new long[IDENTIFIERS];

	}

}
