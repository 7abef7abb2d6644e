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
 * share. The buffers never drain by themselves, and a failover loses the newest commits
 * of all sessions. So the oldest message of any session is evicted first, except that
 * each buffer keeps a minimum size ({@code floor}). Thread-safe; this monitor is taken
 * before a buffer's monitor.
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

	/** Numbers the messages of all buffers in one order. */
	long nextArrival() {
		return this.arrivals.incrementAndGet();
	}

	/** Counts bytes, or with a negative number gives them back. */
	void charge(long weight) {
		this.bytes.addAndGet(weight);
	}

	/**
	 * Evicts messages if a buffer's new message has exceeded the limit. That buffer is
	 * not reduced below its minimum size. So the total can stay above the limit while the
	 * other buffers refuse eviction, as they do while they wait for their recovery.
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
		 * The arrival number of the buffer's oldest message, if that message may be
		 * evicted for another session.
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
