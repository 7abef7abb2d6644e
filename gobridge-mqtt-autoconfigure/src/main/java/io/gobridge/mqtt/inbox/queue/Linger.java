package io.gobridge.mqtt.inbox.queue;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

import org.jspecify.annotations.Nullable;

/**
 * Lets a sync wait for more messages, but only for as many as the broker is known to
 * send. A broker does not disclose its window, and waiting while that is full would slow
 * intake until the broker's queue overflows.
 * <p>
 * The widest frame is proof of a window that wide. A sync waits for half of it, so the
 * broker can send the other half meanwhile. A wait that times out discards the proof,
 * since the window may have shrunk. Only for the thread of the inbox, except for
 * {@link #arrived}.
 */
public final class Linger {

	/** The inbox looks after each turn whether a route would get to the messages. */
	private static final Duration TURN = Duration.ofMillis(1);

	static final int MAX_TURNS = 20;

	/** The most QoS 1 and 2 messages in one frame, since a wait last timed out. */
	private volatile int widest;

	private volatile @Nullable Thread waiting;

	private int turns;

	/** Whether a sync of so many unacknowledged messages is to wait another turn. */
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

	/** A message has arrived, and so many now wait for the sync. For any thread. */
	public void arrived(int unacknowledged) {
		Thread thread = this.waiting;
		if (thread != null && isEnough(unacknowledged)) {
			LockSupport.unpark(thread);
		}
	}

	/** A frame with so many unacknowledged messages is about to be synced. */
	void ended(int unacknowledged) {
		this.widest = (this.turns < MAX_TURNS) ? Math.max(this.widest, unacknowledged) : unacknowledged;
		this.turns = 0;
	}

}
