package io.gobridge.mqtt.router.support;

import java.util.concurrent.atomic.AtomicLong;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.runtime.HeapSize;

/**
 * The shares of the heap that inbound messages and their replies may occupy. All sessions
 * of an application use one instance. They draw on common budgets for QoS 0 and for
 * replies; the other limits are split evenly, so that no session waits for another.
 * Internal.
 */
public final class InboundMemory {

	private static final long HEAP = Runtime.getRuntime().maxMemory();

	/** For QoS 1 and QoS 2. A full default window still fits with a heap of 128 MB. */
	private static final long UNACKNOWLEDGED_LIMIT = HEAP / 5 * 2;

	/** For each buffer outside the window and the QoS 0 budget. */
	private static final long BUFFER_LIMIT = HEAP / 16;

	private static final long QOS0_LIMIT = HEAP / 5;

	/** Approximate size of the objects that carry a message. */
	private static final int OVERHEAD = 512;

	/** Small messages are charged together, to keep atomic updates off the hot path. */
	private static final int MINIMUM_CHARGE = 32 * 1024;

	/** Index in the middle of an array that fills a cache line on either side. */
	private static final int PADDED = 16;

	private final AtomicLong free = new AtomicLong(QOS0_LIMIT);

	private final AtomicLong replyBytes = new AtomicLong();

	private final int sessions;

	public InboundMemory() {
		this(1);
	}

	/**
	 * Creates the budgets of an application.
	 * @param sessions the number of its sessions
	 */
	public InboundMemory(int sessions) {
		this(sessions, 0);
	}

	/** Creates the budgets of an application whose providers may add sessions. */
	public InboundMemory(int configured, int maxProvided) {
		this.sessions = Math.max(1, configured);
	}

	/**
	 * Splits a limit among the sessions.
	 * @param bytes the limit of the application
	 * @return the limit of one session
	 */
	public long perSession(long bytes) {
		return bytes / this.sessions;
	}

	public long unacknowledgedLimit() {
		return perSession(UNACKNOWLEDGED_LIMIT);
	}

	public long bufferLimit() {
		return perSession(BUFFER_LIMIT);
	}

	/** For each step that copies dead letters; it may be exceeded by one. */
	public long copyLimit() {
		return bufferLimit() / 2;
	}

	public boolean hasRoomForReplies() {
		return this.replyBytes.get() < BUFFER_LIMIT;
	}

	public void chargeReplies(long bytes) {
		this.replyBytes.addAndGet(bytes);
	}

	public static int weight(MqttDelivery delivery) {
		return HeapSize.of(OVERHEAD + delivery.estimatedSize());
	}

	public Account newAccount() {
		return new Account();
	}

	/**
	 * What one queue holds. It may take as much as it leaves free for the others, and
	 * always one message, so a slow queue cannot starve the rest.
	 */
	public final class Account {

		public static final int REFUSED = -1;

		private final AtomicLong used = new AtomicLong();

		/** Unsynchronized: a lost update only blurs the estimate. */
		private final int[] uncharged = new int[2 * PADDED];

		/**
		 * Charges a message that enters the queue.
		 * @return the amount to {@link #release} when it leaves, or {@link #REFUSED}
		 */
		public int charge(MqttDelivery delivery) {
			int bytes = this.uncharged[PADDED] + weight(delivery);
			if (bytes < MINIMUM_CHARGE) {
				this.uncharged[PADDED] = bytes;
				return 0;
			}
			long held = this.used.get();
			if (held > 0 && held + bytes > allowance()) {
				return REFUSED;
			}
			this.uncharged[PADDED] = 0;
			this.used.addAndGet(bytes);
			InboundMemory.this.free.addAndGet(-bytes);
			return bytes;
		}

		public void release(int bytes) {
			this.used.addAndGet(-bytes);
			InboundMemory.this.free.addAndGet(bytes);
		}

		public long allowance() {
			return InboundMemory.this.free.get();
		}

	}

}
