package io.gobridge.mqtt.router.settlement;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the QoS 1 requests of one route whose handler has succeeded, until they are
 * acknowledged. Some brokers refuse a reply by disconnecting, and then redeliver the
 * request. Calling the handler again would produce the same reply and the same
 * disconnect, forever. For QoS 2, {@link Qos2Exchange} prevents the second call.
 */
public final class AnsweredRequests {

	/**
	 * The answered requests by packet identifier, so the map has at most 65,535 entries.
	 * After its connection has closed, an entry keeps only a fingerprint of the payload.
	 */
	private final Map<Integer, Entry> entries = new ConcurrentHashMap<>();

	/** The number of the connection (epoch) with which the broker's session began. */
	private final LongSupplier sessionStart;

	public AnsweredRequests(LongSupplier sessionStart) {
		this.sessionStart = sessionStart;
	}

	public void add(@Nullable Settlement settlement, MqttDelivery request, CompletableFuture<Void> sent) {
		if (!(settlement instanceof Receipt receipt) || request.qos() != 1) {
			return;
		}
		Entry entry = new Entry(receipt.epoch.number(), sent,
				() -> receipt.isAcknowledged() ? null : Fingerprint.of(request));
		this.entries.put(receipt.packetId, entry);
		receipt.result().thenRun(() -> {
			ByteBuffer fingerprint = entry.fingerprint().get();
			if (fingerprint == null) {
				this.entries.remove(receipt.packetId, entry);
			}
			else {
				this.entries.replace(receipt.packetId, entry, new Entry(entry.epoch(), sent, () -> fingerprint));
			}
		});
	}

	/**
	 * Recognizes the redelivery of an answered request.
	 * @param request a delivery whose handler is about to be called
	 * @return completes when it may be acknowledged; {@code null} if it needs the handler
	 */
	public @Nullable CompletableFuture<Void> resume(@Nullable Settlement settlement, MqttDelivery request) {
		if (this.entries.isEmpty() || !(settlement instanceof Receipt receipt)) {
			return null;
		}
		Entry entry = this.entries.remove(receipt.packetId);
		if (entry == null || !request.duplicate() || entry.epoch() < this.sessionStart.getAsLong()
				|| entry.sent().isCompletedExceptionally()
				|| !Fingerprint.of(request).equals(entry.fingerprint().get())) {
			return null;
		}
		add(receipt, request, entry.sent());
		// The acknowledgement also waits for the unsent replies to other requests. The
		// broker may disconnect because of one of those replies, and would then never
		// read an acknowledgement that was sent after that reply.
		return CompletableFuture.allOf(Stream
			.concat(Stream.of(entry.sent()),
					this.entries.values()
						.stream()
						.map(Entry::sent)
						.filter((sent) -> !sent.isDone())
						.map((sent) -> sent.exceptionally((ofAnotherRequest) -> null)))
			.toArray(CompletableFuture[]::new));
	}

	/**
	 * An answered request. The fingerprint is {@code null} once the request is
	 * acknowledged.
	 */
	private record Entry(long epoch, CompletableFuture<Void> sent, Supplier<@Nullable ByteBuffer> fingerprint) {
	}

}
