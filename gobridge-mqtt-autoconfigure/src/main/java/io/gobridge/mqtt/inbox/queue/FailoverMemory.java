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
 * The heap of some failover buffers. They never drain by themselves, and a failover loses
 * the newest commits of all. So the oldest message makes room, whichever session has it,
 * except that each buffer keeps a floor. Thread-safe; its monitor is taken before that of
 * a buffer.
 */
public final class FailoverMemory {

	/**
	 * Room is made for one part in this many, so that few messages pay for the search.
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
	 * Restores the limit after a buffer has taken a message. Only while others offer
	 * nothing, as before their recovery, may its floor exceed the limit.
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
		 * The number of its oldest message, if that may make room for another session.
		 */
		OptionalLong oldestBeyond(long floor);

		/** Returns {@code false} if it holds no more than the floor. */
		boolean evictOldest(long floor);

	}

	private record Head(Buffer buffer, long arrival) {
	}

}
