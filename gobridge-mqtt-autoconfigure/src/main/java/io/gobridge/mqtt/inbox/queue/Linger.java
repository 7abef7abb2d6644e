package io.gobridge.mqtt.inbox.queue;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

import org.jspecify.annotations.Nullable;

/**
 * Delays the inbox's disk sync, so that one sync covers more messages. The sync must wait
 * only for as many messages as the broker's window allows, and a broker does not disclose
 * its window. Waiting while the window is full would slow down the intake until the
 * broker's queue overflows.
 * <p>
 * The window is at least as large as the largest batch (frame) synced so far, which
 * therefore serves as the estimate. A sync waits for half that many messages, so that the
 * broker can send the other half during the sync. If too few messages arrive in time, the
 * estimate is reset, since the window may have shrunk. Only for the thread of the inbox,
 * except for {@link #arrived}.
 */
public final class Linger {

	/**
	 * The length of one wait. After each wait, the inbox checks whether a route will soon
	 * need the messages.
	 */
	private static final Duration ONE_WAIT = Duration.ofMillis(1);

	static final int MAX_WAITS = 20;

	/**
	 * The estimate of the broker's window: the largest number of QoS 1 and 2 messages in
	 * one batch. The estimate starts over whenever a sync has waited {@link #MAX_WAITS}
	 * times without getting enough messages.
	 */
	private volatile int widest;

	private volatile @Nullable Thread waiting;

	private int waits;

	/**
	 * Whether the sync should wait once more, given the number of unacknowledged
	 * messages.
	 */
	boolean wantsMore(int unacknowledged) {
		return this.waits < MAX_WAITS && !isEnough(unacknowledged);
	}

	private boolean isEnough(int unacknowledged) {
		return unacknowledged > 0 && 2 * unacknowledged >= this.widest;
	}

	/**
	 * Waits for one millisecond, or until enough messages have arrived.
	 * @param unacknowledged counts the messages that wait for the sync
	 */
	public void await(IntSupplier unacknowledged) {
		this.waits++;
		this.waiting = Thread.currentThread();
		if (!isEnough(unacknowledged.getAsInt())) {
			LockSupport.parkNanos(ONE_WAIT.toNanos());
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
		this.widest = (this.waits < MAX_WAITS) ? Math.max(this.widest, unacknowledged) : unacknowledged;
		this.waits = 0;
	}

}
