package io.gobridge.mqtt.transport;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.gobridge.mqtt.transport.codec.OutboundBuffer;
import io.gobridge.mqtt.transport.codec.PacketEncoder;

/**
 * Sends all PINGREQ packets of one connection, and matches their answers. Thread-safe.
 * <p>
 * A PINGRESP has no identifier, so only the n-th answer proves that the broker has read
 * the n-th request. Mosquitto discards answers when too many packets wait for the socket,
 * and we cannot tell a discarded answer from a late one. So further requests are sent
 * until a waiting caller has its n-th answer. Each discarded answer thus makes callers
 * wait for one more round trip.
 */
final class Pings {

	private static final int REPEAT_SECONDS = 5;

	private final PacketQueue queue;

	private final Queue<Caller> callers = new ConcurrentLinkedQueue<>();

	/** The number of PINGREQ packets so far. Written under the packet queue's lock. */
	private volatile long requests;

	/** The number of PINGRESP packets so far. Only the reader thread uses it. */
	private long answers;

	private volatile int secondsSinceRequest;

	private volatile boolean silent;

	private volatile long bytesAheadOfNewest;

	/**
	 * The position in the outgoing byte stream of the first PINGREQ since data last
	 * arrived.
	 */
	private volatile long bytesAheadOfSilence;

	Pings(PacketQueue queue) {
		this.queue = queue;
	}

	/** Sends a PINGREQ for whose answer nobody waits. */
	void send() {
		this.queue.send(this::append);
	}

	/**
	 * Completes when the broker has read all packets queued so far, or the connection
	 * ends.
	 */
	CompletableFuture<Void> roundTrip() {
		CompletableFuture<Void> done = new CompletableFuture<>();
		boolean sent = this.queue.send((out) -> {
			this.callers.add(new Caller(this.requests + 1, done));
			append(out);
		});
		return sent ? done : CompletableFuture.completedFuture(null);
	}

	private void append(OutboundBuffer out) {
		this.requests++;
		this.secondsSinceRequest = 0;
		this.bytesAheadOfNewest = this.queue.totalAppended();
		if (!this.silent) {
			this.bytesAheadOfSilence = this.bytesAheadOfNewest;
			this.silent = true;
		}
		PacketEncoder.pingReq(out);
	}

	void answered() {
		this.answers = Math.min(this.answers + 1, this.requests);
		Caller oldest = this.callers.peek();
		if (oldest != null && oldest.request() <= this.answers) {
			this.callers.remove().done().complete(null);
		}
		else if (oldest != null) {
			send();
		}
	}

	void secondPassed() {
		if (!this.callers.isEmpty() && ++this.secondsSinceRequest >= REPEAT_SECONDS) {
			send();
		}
	}

	void bytesArrived() {
		this.silent = false;
	}

	/** Whether nothing at all has arrived since the last PINGREQ. */
	boolean isSilent() {
		return this.silent;
	}

	/**
	 * Whether the writer is still sending bytes that were queued before the newest
	 * PINGREQ. If several PINGREQ packets were sent since data last arrived, the first of
	 * them counts instead of the newest.
	 */
	boolean isWritingAhead() {
		return this.queue.totalWritten() < (this.silent ? this.bytesAheadOfSilence : this.bytesAheadOfNewest);
	}

	void close() {
		this.callers.forEach((caller) -> caller.done().complete(null));
	}

	private record Caller(long request, CompletableFuture<Void> done) {
	}

}
