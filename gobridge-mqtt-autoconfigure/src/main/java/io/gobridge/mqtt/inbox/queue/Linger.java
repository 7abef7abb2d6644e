package io.gobridge.mqtt.inbox.queue;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

import org.jspecify.annotations.Nullable;

/**
 * Lets the inbox's disk sync wait for more messages, but only for as many as the broker
 * is known to send. A broker does not disclose its in-flight window, and waiting while
 * that window is full would slow intake until the broker's queue overflows.
 * <p>
 * The largest batch (frame) synced so far shows that the window is at least that large. A
 * sync waits for half as many messages as that batch had, so the broker can send the
 * other half meanwhile. If too few messages arrive in time, the estimate is reset, since
 * the window may have shrunk. Only for the thread of the inbox, except for
 * {@link #arrived}.
 */
public final class Linger {

	/**
	 * The length of one wait. After each wait, the inbox checks whether a route will soon
	 * need the messages.
	 */
	private static final Duration TURN = Duration.ofMillis(1);

	static final int MAX_TURNS = 20;

	/**
	 * The estimate of the broker's window: the most QoS 1 and 2 messages in one frame,
	 * counted since a sync last gave up waiting for more.
	 */
	private volatile int widest;

	private volatile @Nullable Thread waiting;

	private int turns;

	/**
	 * Whether the sync should wait once more, given the number of unacknowledged
	 * messages.
	 */
	boolean wantsMore(int unacknowledged) {
		return this.turns < MAX_TURNS && !isEnough(unacknowledged);
	}

	private boolean isEnough(int unacknowledged) {
		return unacknowledged > 0 && 2 * unacknowledged >= this.widest;
	}

	/**
	 * Waits for one millisecond, or until enough messages have arrived.
	 * @param unacknowledged counts the messages that wait for the sync
	 */
	public void await(IntSupplier unacknowledged) {
		this.turns++;
		this.waiting = Thread.currentThread();
		if (!isEnough(unacknowledged.getAsInt())) {
			LockSupport.parkNanos(TURN.toNanos());
		}
		this.waiting = null;
	}

	/**
	 * Called when a message arrives. Ends the wait if enough messages are unacknowledged.
	 * For any thread.
	 */
	public void arrived(int unacknowledged) {
		Thread thread = this.waiting;
		if (thread != null && isEnough(unacknowledged)) {
			LockSupport.unpark(thread);
		}
	}

	/**
	 * Updates the estimate of the broker's window from the batch that is about to be
	 * synced.
	 */
	void ended(int unacknowledged) {
		this.widest = (this.turns < MAX_TURNS) ? Math.max(this.widest, unacknowledged) : unacknowledged;
		this.turns = 0;
	}

}
