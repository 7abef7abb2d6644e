package io.gobridge.mqtt.inbox.queue;

import java.util.Comparator;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import io.gobridge.mqtt.runtime.MemoryBudget;

/**
 * The memory limit that the {@link FailoverBuffer failover buffers} of several sessions
 * share. A buffer keeps its messages until they are evicted. A failover loses the newest
 * commits, whichever session wrote them, so the oldest message is the least likely to be
 * needed. The oldest message of all buffers is therefore evicted first, but no buffer is
 * reduced below a minimum size ({@code floor}). Thread-safe; this monitor is taken before
 * a buffer's monitor.
 */
public final class FailoverMemory {

	/**
	 * An eviction frees an extra {@code 1/STEPS} of the limit, so that the search for the
	 * oldest messages runs rarely.
	 */
	private static final int STEPS = 256;

	private final long maxBytes;

	private final Set<Buffer> buffers = ConcurrentHashMap.newKeySet();

	private final AtomicLong bytes = new AtomicLong();

	private final AtomicLong arrivals = new AtomicLong();

	public FailoverMemory(long maxBytes) {
		this.maxBytes = maxBytes;
	}

	void add(Buffer buffer) {
		this.buffers.add(buffer);
	}

	void remove(Buffer buffer) {
		this.buffers.remove(buffer);
	}

	/**
	 * Returns the number for a new message. All buffers share this counter, so that the
	 * ages of their messages can be compared.
	 */
	long nextArrival() {
		return this.arrivals.incrementAndGet();
	}

	/** Adds bytes to the total that is in use. A negative number frees bytes. */
	void charge(long weight) {
		this.bytes.addAndGet(weight);
	}

	/**
	 * Evicts messages if the limit is exceeded, after {@code taker} has added a message.
	 * The total can stay above the limit: {@code taker} is not reduced below its minimum
	 * size, and the other buffers refuse eviction while they wait for their recovery.
	 */
	void makeRoom(Buffer taker) {
		if (isExceeded()) {
			synchronized (this) {
				int sessions = this.buffers.size();
				long floor = (sessions > 1) ? MemoryBudget.floor(this.maxBytes, sessions) : 0;
				if (sessions > 1 && isExceeded()) {
					evictOldest(floor);
				}
				boolean evicted = true;
				while (evicted && isExceeded()) {
					evicted = taker.evictOldest(floor);
				}
			}
		}
	}

	private boolean isExceeded() {
		return this.bytes.get() > this.maxBytes;
	}

	private void evictOldest(long floor) {
		Queue<Head> heads = new PriorityQueue<>(Comparator.comparingLong(Head::arrival));
		this.buffers.forEach((buffer) -> offer(heads, buffer, floor));
		while (!heads.isEmpty() && this.bytes.get() > this.maxBytes - this.maxBytes / STEPS) {
			Buffer oldest = heads.remove().buffer();
			oldest.evictOldest(floor);
			offer(heads, oldest, floor);
		}
	}

	private static void offer(Queue<Head> heads, Buffer buffer, long floor) {
		buffer.oldestBeyond(floor).ifPresent((arrival) -> heads.add(new Head(buffer, arrival)));
	}

	/** Holds messages in the order of their {@link #nextArrival() numbers}. */
	interface Buffer {

		/**
		 * The arrival number of the buffer's oldest message, or empty if that message
		 * must not be evicted to make room for another session.
		 */
		OptionalLong oldestBeyond(long floor);

		/**
		 * Evicts the oldest message, or returns {@code false} if the buffer holds no more
		 * than the floor.
		 */
		boolean evictOldest(long floor);

	}

	private record Head(Buffer buffer, long arrival) {
	}

}
