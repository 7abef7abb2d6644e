package io.gobridge.mqtt.router.support;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import io.gobridge.mqtt.inbox.queue.FailoverMemory;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.runtime.HeapSize;
import io.gobridge.mqtt.runtime.MemoryBudget;
import org.jspecify.annotations.Nullable;

/**
 * The shares of the heap that messages may occupy, as one session sees them. All sessions
 * draw on common budgets for QoS 0 and for replies. The other limits are split evenly
 * among configured sessions. With a provider they are common {@link MemoryBudget}s, since
 * an even part of so many would hold no burst. Internal.
 */
public final class InboundMemory {

	private static final long HEAP = Runtime.getRuntime().maxMemory();

	/** For QoS 1 and QoS 2. A full default window still fits with a heap of 128 MB. */
	private static final long UNACKNOWLEDGED_LIMIT = HEAP / 5 * 2;

	/** For each buffer outside the window and the QoS 0 budget. */
	private static final long BUFFER_LIMIT = HEAP / 16;

	private static final long QOS0_LIMIT = HEAP / 5;

	private static final long FAILOVER_LIMIT = Math.min(16L << 20, BUFFER_LIMIT);

	/** Approximate size of the objects that carry a message. */
	private static final int OVERHEAD = 512;

	/** Small messages are charged together, to keep atomic updates off the hot path. */
	private static final int MINIMUM_CHARGE = 32 * 1024;

	/** Index in the middle of an array that fills a cache line on either side. */
	private static final int PADDED = 16;

	private final Application application;

	private final boolean provided;

	/** This session's part of the common counts. Guarded by this, like the next two. */
	private long qos0Bytes;

	private long replyBytes;

	private boolean left;

	public InboundMemory() {
		this(1);
	}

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

	/** The same budgets for a further session, which counts once it {@link #enter}s. */
	public InboundMemory forSession(boolean provided) {
		return new InboundMemory(this.application, provided);
	}

	/** The session has been built. */
	public void enter() {
		this.application.present.add(this);
	}

	/** The session is closed, and its waiting messages and replies go with it. */
	public synchronized void leave() {
		chargeQos0(-this.qos0Bytes);
		chargeReplies(-this.replyBytes);
		this.left = true;
		this.application.present.remove(this);
	}

	/** Whether sessions may come and go. */
	public boolean isCommon() {
		return this.application.maxProvided > 0;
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
	 * @param total the limit of the application, which all sessions name alike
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

	/** For the messages that routes have read from their inboxes. */
	public MemoryBudget routeWindows() {
		return budget(Purpose.ROUTE_WINDOWS, UNACKNOWLEDGED_LIMIT / 2);
	}

	/** For keeping track of the messages of held keys. */
	public MemoryBudget heldKeys() {
		return budget(Purpose.HELD_KEYS, 4 * BUFFER_LIMIT);
	}

	/**
	 * Returns the room for the session's failover buffer.
	 * @param size {@code inbox.failover-buffer}, if it is set. All provided sessions
	 * inherit that key, so they share its bytes
	 */
	public FailoverMemory failover(@Nullable Long size) {
		if (!isCommon() || (size != null && !this.provided)) {
			return new FailoverMemory((size != null) ? size : perSession(FAILOVER_LIMIT));
		}
		return this.application.failover.computeIfAbsent((size != null) ? size : FAILOVER_LIMIT, FailoverMemory::new);
	}

	/** For a frame, which an inbox copies several times while it waits for its store. */
	public long frameLimit() {
		return isCommon() ? copyLimit() : Long.MAX_VALUE;
	}

	public long bufferLimit() {
		return perSession(BUFFER_LIMIT);
	}

	/** For each step that copies dead letters; it may be exceeded by one. */
	public long copyLimit() {
		return bufferLimit() / 2;
	}

	public boolean hasRoomForReplies() {
		return this.application.replyBytes.get() < BUFFER_LIMIT;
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

	/** What all sessions share. */
	private static final class Application {

		final int configured;

		final int maxProvided;

		final Set<InboundMemory> present = ConcurrentHashMap.newKeySet();

		final Map<Purpose, MemoryBudget> budgets = new ConcurrentHashMap<>();

		/** By their sizes. */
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
