package io.gobridge.mqtt.router.support;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import io.gobridge.mqtt.inbox.queue.FailoverMemory;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.runtime.HeapSize;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.Overdraft;
import org.jspecify.annotations.Nullable;

/**
 * The shares of the heap that messages may occupy, as one session sees them. All sessions
 * draw on common budgets for QoS 0, replies and batches. The other limits are split
 * evenly among the configured sessions. If a provider adds sessions at run time, these
 * other limits become common {@link MemoryBudget}s too. With many sessions, an even share
 * would be too small for a burst. Internal.
 */
public final class InboundMemory {

	private static final long HEAP = Runtime.getRuntime().maxMemory();

	/**
	 * The heap for unacknowledged QoS 1 and QoS 2 messages. Even with a heap of 128 MB,
	 * it has room for as many messages as the default Receive Maximum allows.
	 */
	private static final long UNACKNOWLEDGED_LIMIT = HEAP / 5 * 2;

	/**
	 * The heap for each buffer that holds neither unacknowledged messages nor QoS 0
	 * messages, such as the buffer of replies.
	 */
	private static final long BUFFER_LIMIT = HEAP / 16;

	private static final long QOS0_LIMIT = HEAP / 5;

	/** The heap for the converted payloads of running batches and shared transactions. */
	private static final long BATCH_LIMIT = HEAP / 3;

	/** How many routes with a running batch have a guaranteed part of that heap. */
	private static final int BATCH_FLOORS = 256;

	private static final long FAILOVER_LIMIT = Math.min(16L << 20, BUFFER_LIMIT);

	/** Approximate size of the objects that carry a message. */
	private static final int OVERHEAD = 512;

	/**
	 * Small messages are charged to the budget only once they add up to this many bytes,
	 * to keep atomic updates off the hot path.
	 */
	private static final int MINIMUM_CHARGE = 32 * 1024;

	/**
	 * The index of a counter in the middle of its array. A cache line of padding on
	 * either side prevents false sharing.
	 */
	private static final int PADDED = 16;

	private final Application application;

	private final boolean provided;

	/**
	 * The bytes that this session has charged to the application's QoS 0 budget. Guarded
	 * by this, like the next two fields.
	 */
	private long qos0Bytes;

	private long replyBytes;

	private boolean left;

	/** Creates the budgets of an application without a provider. */
	public InboundMemory(int sessions) {
		this(sessions, 0);
	}

	/**
	 * Creates the budgets of an application.
	 * @param maxProvidedSessions 0 without a provider
	 */
	public InboundMemory(int configuredSessions, int maxProvidedSessions) {
		this(new Application(configuredSessions, maxProvidedSessions), false);
	}

	private InboundMemory(Application application, boolean provided) {
		this.application = application;
		this.provided = provided;
	}

	/**
	 * Returns another session's view of the same budgets. That session counts as sharing
	 * the limits only once {@link #enter} is called on its view.
	 */
	public InboundMemory forSession(boolean provided) {
		return new InboundMemory(this.application, provided);
	}

	/** Counts this session among those that share the limits, once it has been built. */
	public void enter() {
		this.application.present.add(this);
	}

	/**
	 * Stops counting a closed session, and releases the bytes of its QoS 0 messages and
	 * replies.
	 */
	public synchronized void leave() {
		chargeQos0(-this.qos0Bytes);
		chargeReplies(-this.replyBytes);
		this.left = true;
		this.application.present.remove(this);
	}

	/**
	 * Whether the budgets are common to all sessions, because a provider may add and
	 * remove sessions.
	 */
	public boolean isCommon() {
		return this.application.maxProvided > 0;
	}

	/** Whether there are other sessions, or a provider may add some. */
	public boolean isShared() {
		return isCommon() || configuredSessions() > 1;
	}

	/** The number of configured sessions, or 1 if there is none. */
	public int configuredSessions() {
		return Math.max(1, this.application.configured);
	}

	/**
	 * Splits a limit among the sessions that there are now.
	 * @param bytes the limit of the application
	 * @return the limit of one session
	 */
	public long perSession(long bytes) {
		return bytes / this.application.sessions();
	}

	/**
	 * Returns the application's budget for a purpose.
	 * @param total the limit of the whole application. All sessions must pass the same
	 * value
	 */
	public MemoryBudget budget(Purpose purpose, long total) {
		Application all = this.application;
		if (!isCommon()) {
			return MemoryBudget.fixed(perSession(total));
		}
		return all.budgets.computeIfAbsent(purpose,
				(absent) -> MemoryBudget.common(total, (long) all.configured + all.maxProvided, all::sessions));
	}

	public MemoryBudget unacknowledged() {
		return budget(Purpose.UNACKNOWLEDGED, UNACKNOWLEDGED_LIMIT);
	}

	/** The budget for the messages that routes have read from their inboxes. */
	public MemoryBudget routeWindows() {
		return budget(Purpose.ROUTE_WINDOWS, UNACKNOWLEDGED_LIMIT / 2);
	}

	/**
	 * The budget for running batches, of which the routes of all sessions take shares.
	 */
	public MemoryBudget batches() {
		return this.application.batches;
	}

	/**
	 * The budget for tracking the messages of held keys, which wait on disk behind a
	 * failed message.
	 */
	public MemoryBudget heldKeys() {
		return budget(Purpose.HELD_KEYS, 4 * BUFFER_LIMIT);
	}

	/**
	 * Returns the memory for the session's failover buffer, a copy of the last
	 * acknowledged messages in case a database failover loses them.
	 * @param size {@code inbox.failover-buffer}, if it is set. All provided sessions
	 * inherit that property, so they share one buffer memory of this size
	 */
	public FailoverMemory failover(@Nullable Long size) {
		if (!isCommon() || (size != null && !this.provided)) {
			return new FailoverMemory((size != null) ? size : perSession(FAILOVER_LIMIT));
		}
		return this.application.failover.computeIfAbsent((size != null) ? size : FAILOVER_LIMIT, FailoverMemory::new);
	}

	/**
	 * The size limit of a frame, which is a group of messages that an inbox writes
	 * together. The limit is needed because a frame is copied several times on its way to
	 * the store.
	 */
	public long frameLimit() {
		return isCommon() ? copyLimit() : Long.MAX_VALUE;
	}

	public long bufferLimit() {
		return perSession(BUFFER_LIMIT);
	}

	/**
	 * The bytes that each step of writing dead letters may hold as copies. A single dead
	 * letter is written even if it is larger than this limit.
	 */
	public long copyLimit() {
		return bufferLimit() / 2;
	}

	public boolean hasRoomForReplies() {
		return this.application.replyBytes.get() < BUFFER_LIMIT;
	}

	/** Whether any queue would accept a QoS 0 message of this weight now. */
	public boolean hasRoomForQos0(int weight) {
		long free = this.application.freeForQos0.get();
		return free == QOS0_LIMIT || QOS0_LIMIT - free + weight <= free;
	}

	public synchronized void chargeReplies(long bytes) {
		if (!this.left) {
			this.replyBytes += bytes;
			this.application.replyBytes.addAndGet(bytes);
		}
	}

	private synchronized void chargeQos0(long bytes) {
		if (!this.left) {
			this.qos0Bytes += bytes;
			this.application.freeForQos0.addAndGet(-bytes);
		}
	}

	public static int weight(MqttDelivery delivery) {
		return HeapSize.of(OVERHEAD + delivery.estimatedSize());
	}

	public Account newAccount() {
		return new Account();
	}

	/** What a {@link #budget} is for. */
	public enum Purpose {

		UNACKNOWLEDGED, ROUTE_WINDOWS, HELD_KEYS, PUBLISHING, OUTBOX_CALLERS, RECORDED_TOPICS

	}

	/** The budgets and counters that all sessions share. */
	private static final class Application {

		final int configured;

		final int maxProvided;

		final Set<InboundMemory> present = ConcurrentHashMap.newKeySet();

		final Map<Purpose, MemoryBudget> budgets = new ConcurrentHashMap<>();

		/** Counts on several routes, so that each leaves half of the room to others. */
		final MemoryBudget batches = MemoryBudget.common(BATCH_LIMIT, BATCH_FLOORS, () -> BATCH_FLOORS);

		/** The shared memory of failover buffers, by its size in bytes. */
		final Map<Long, FailoverMemory> failover = new ConcurrentHashMap<>();

		final AtomicLong freeForQos0 = new AtomicLong(QOS0_LIMIT);

		final AtomicLong replyBytes = new AtomicLong();

		Application(int configured, int maxProvided) {
			this.configured = configured;
			this.maxProvided = maxProvided;
		}

		int sessions() {
			return Math.max(1, Math.max(this.configured, this.present.size()));
		}

	}

	/**
	 * The heap that one queue takes from the QoS 0 budget. A queue may grow only until it
	 * is as large as the free part of the budget, so a slow queue cannot starve the other
	 * queues. An empty queue always accepts a small message. It accepts a large one if
	 * that fits into the budget, or the budget is unused.
	 */
	public final class Account {

		public static final int REFUSED = -1;

		private final AtomicLong used = new AtomicLong();

		/**
		 * The bytes of small messages that are not charged yet. The counter is not
		 * synchronized, since a lost update only makes the estimate less exact.
		 */
		private final int[] uncharged = new int[2 * PADDED];

		/**
		 * Charges a message that enters the queue.
		 * @return the amount to {@link #release} when the message leaves the queue, or
		 * {@link #REFUSED}
		 */
		public int charge(MqttDelivery delivery) {
			int bytes = this.uncharged[PADDED] + weight(delivery);
			if (bytes < MINIMUM_CHARGE) {
				this.uncharged[PADDED] = bytes;
				return 0;
			}
			long held = this.used.get();
			long free = allowance();
			if (held + bytes > free && (held > 0 || (Overdraft.isLarge(bytes) && free < QOS0_LIMIT))) {
				return REFUSED;
			}
			this.uncharged[PADDED] = 0;
			this.used.addAndGet(bytes);
			chargeQos0(bytes);
			return bytes;
		}

		public void release(int bytes) {
			this.used.addAndGet(-bytes);
			if (bytes != 0) {
				chargeQos0(-bytes);
			}
		}

		public long allowance() {
			return InboundMemory.this.application.freeForQos0.get();
		}

	}

}
