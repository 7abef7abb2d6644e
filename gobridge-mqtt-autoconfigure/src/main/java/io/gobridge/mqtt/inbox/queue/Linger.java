package io.gobridge.mqtt.inbox.queue;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

import org.jspecify.annotations.Nullable;

/**
 * Lets the inbox's disk sync wait for more messages, but only for as many as the broker
 * is known to send. A broker does not disclose its in-flight window, and waiting while
 * that is full would slow intake until the broker's queue overflows.
 * <p>
 * The largest batch (frame) synced so far shows that the window is at least that large. A
 * sync waits for half as many messages, so the broker can send the other half meanwhile.
 * A wait that times out resets the estimate, since the window may have shrunk. Only for
 * the thread of the inbox, except for {@link #arrived}.
 */
public final class Linger {

	/**
	 * The length of one wait. After each turn, the inbox checks whether a route will soon
	 * need the messages.
	 */
	private static final Duration TURN = Duration.ofMillis(1);

	static final int MAX_TURNS = 20;

	/** The most QoS 1 and 2 messages in one frame, since a wait last timed out. */
	private volatile int widest;

	private volatile @Nullable Thread waiting;

	private int turns;

	/**
	 * Whether the sync should wait another turn, given the number of unacknowledged
	 * messages.
	 */
	boolean wantsMore(int unacknowledged) {
		return this.turns < MAX_TURNS && !isEnough(unacknowledged);
	}

	private boolean isEnough(int unacknowledged) {
		return unacknowledged > 0 && 2 * unacknowledged >= this.widest;
	}

	/**
	 * Waits for one turn, or until enough messages have arrived.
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
