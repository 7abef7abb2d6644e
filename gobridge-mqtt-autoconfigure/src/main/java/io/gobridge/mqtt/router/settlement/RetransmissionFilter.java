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
 * with or without DUP. One acknowledgement answers all copies: a second acknowledgement
 * could be taken for that of the next message with the same packet identifier.
 */
final class RetransmissionFilter {

	/** How long after an acknowledgement a retransmission may still be in transit. */
	private static final long CROSSING = Duration.ofSeconds(1).toNanos();

	/** How many packet identifiers a page covers. */
	private static final int PAGE = 256;

	/**
	 * The pages in use. Pages are allocated on demand, since all of them together would
	 * take a megabyte. Only the connection's reader thread sets the elements.
	 */
	private final AtomicReferenceArray<@Nullable Page> pages = new AtomicReferenceArray<>((1 << 16) / PAGE);

	private final SessionClock clock;

	/**
	 * Whether a message's checksum is kept after the message is acknowledged. With MQTT
	 * 5, checksums are kept only from the first retransmission on, so that no hashing is
	 * needed with a broker that follows the specification.
	 */
	private boolean keepsHistory;

	RetransmissionFilter(ProtocolVersion protocol, SessionClock clock) {
		this.clock = clock;
		this.keepsHistory = protocol != ProtocolVersion.MQTT_5;
	}

	private @Nullable Page page(int packetId) {
		return this.pages.getAcquire(packetId / PAGE);
	}

	@RunsOn(RunsOn.Kind.WIRE)
	boolean isRetransmission(MqttDelivery delivery, int packetId) {
		Page page = page(packetId);
		if (page == null) {
			return false;
		}
		int slot = packetId % PAGE;
		Object known = page.unacknowledged.getAcquire(slot);
		if (known == null) {
			History history = page.history;
			return history != null && delivery.duplicate() && hasCrossedAcknowledgement(history, delivery, slot);
		}
		if (!fingerprint(known).equals(Fingerprint.of(delivery))) {
			return false;
		}
		this.keepsHistory = true;
		page.remember(delivery, slot);
		return true;
	}

	/**
	 * Whether a packet repeats a message that was just acknowledged. If a new message is
	 * mistaken for a repeat, it is not lost. The packet stays unacknowledged, so the
	 * broker sends it again. That copy is accepted, since each acknowledged message is
	 * matched at most once.
	 */
	private boolean hasCrossedAcknowledgement(History history, MqttDelivery delivery, int slot) {
		int last = history.checksums[slot];
		history.checksums[slot] = 0;
		return history.isRecent(slot, this.clock.nanoTime()) && last == checksum(delivery);
	}

	@RunsOn(RunsOn.Kind.WIRE)
	void accepted(MqttDelivery delivery, int packetId) {
		Page page = page(packetId);
		if (page == null) {
			dropUnusedPages();
			page = new Page();
			this.pages.setRelease(packetId / PAGE, page);
		}
		if (this.keepsHistory) {
			page.remember(delivery, packetId % PAGE);
		}
		page.unacknowledged.setRelease(packetId % PAGE, delivery);
	}

	/**
	 * Frees the unused pages. No page can be filled meanwhile, since only the reader
	 * thread fills pages, and that thread is the caller.
	 */
	private void dropUnusedPages() {
		long now = this.clock.nanoTime();
		for (int i = 0; i < this.pages.length(); i++) {
			Page page = this.pages.getPlain(i);
			if (page != null && page.isUnused(now)) {
				this.pages.setRelease(i, null);
			}
		}
	}

	/**
	 * Called before an acknowledgement is written, since the broker may reuse the packet
	 * identifier right after.
	 */
	void acknowledging(int packetId) {
		Page page = page(packetId);
		History history = (page != null) ? page.history : null;
		if (history != null) {
			history.acknowledgedAt[packetId % PAGE] = this.clock.nanoTime();
		}
		forget(packetId);
	}

	void forget(int packetId) {
		Page page = page(packetId);
		if (page != null) {
			page.unacknowledged.setRelease(packetId % PAGE, null);
		}
	}

	/** Returns the bytes that {@link #compact} would free. */
	long weight(int packetId) {
		Page page = page(packetId);
		return (page != null && page.unacknowledged.getAcquire(packetId % PAGE) instanceof MqttDelivery message)
				? InboundMemory.weight(message) : 0;
	}

	/** Replaces a message that no handler needs with its fingerprint. */
	void compact(int packetId) {
		Page page = page(packetId);
		if (page != null && page.unacknowledged.getAcquire(packetId % PAGE) instanceof MqttDelivery message) {
			page.unacknowledged.compareAndSet(packetId % PAGE, message, Fingerprint.of(message));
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

	/** A range of packet identifiers. */
	private static final class Page {

		/** The unacknowledged messages, or their fingerprints. */
		final AtomicReferenceArray<@Nullable Object> unacknowledged = new AtomicReferenceArray<>(PAGE);

		volatile @Nullable History history;

		void remember(MqttDelivery delivery, int slot) {
			History known = this.history;
			if (known == null) {
				known = new History();
				this.history = known;
			}
			known.checksums[slot] = checksum(delivery);
		}

		boolean isUnused(long now) {
			History known = this.history;
			for (int slot = PAGE - 1; slot >= 0; slot--) {
				if (this.unacknowledged.getAcquire(slot) != null
						|| (known != null && known.checksums[slot] != 0 && known.isRecent(slot, now))) {
					return false;
				}
			}
			return true;
		}

	}

	/** The last message under each packet identifier of a page. */
	private static final class History {

		/**
		 * The checksum of each message, or 0 for none. Only the connection's reader
		 * thread uses them.
		 */
		final int[] checksums = new int[PAGE];

		/**
		 * When each message was acknowledged. The release write in {@code forget} makes
		 * the time visible to the reader thread.
		 */
		final long[] acknowledgedAt = new long[PAGE];

		boolean isRecent(int slot, long now) {
			return now - this.acknowledgedAt[slot] < CROSSING;
		}

	}

}
