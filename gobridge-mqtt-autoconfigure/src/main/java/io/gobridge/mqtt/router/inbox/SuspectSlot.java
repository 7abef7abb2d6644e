package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * Lets the suspects, the messages that were in a handler at a crash, run one at a time,
 * so that the next crash can be attributed to one message. While a suspect holds the
 * slot, no other suspect may begin. The slot normally becomes free when the handler call
 * ends. If the call lasts too long, the next suspect takes the slot, although the call
 * still runs.
 */
final class SuspectSlot {

	/**
	 * The instance that all sessions share, since a suspect of any session can crash the
	 * whole process.
	 */
	static final SuspectSlot OF_PROCESS = new SuspectSlot(Duration.ofSeconds(5), SessionClock.SYSTEM);

	/**
	 * How often a waiting thread checks for a stop, and whether the slot's holder has
	 * timed out.
	 */
	private static final long CHECK_MILLIS = 50;

	private final long length;

	private final SessionClock clock;

	private final Mutex lock = new Mutex();

	private final Condition free = this.lock.newCondition();

	private @Nullable Holder current;

	SuspectSlot(Duration length, SessionClock clock) {
		this.length = length.toNanos();
		this.clock = clock;
	}

	/**
	 * Waits until no other suspect holds the slot, or until its holder has timed out.
	 * @param lost runs if this call times out and loses the slot. It runs on the thread
	 * of the next suspect
	 * @throws CancellationException if the session stops or the message is withdrawn
	 * first
	 */
	void take(Object call, Runnable lost, BooleanSupplier stopped) {
		this.lock.run(() -> {
			while (this.current != null && this.clock.nanoTime() - this.current.since < this.length) {
				if (stopped.getAsBoolean()) {
					throw new CancellationException("The session stopped before the handler was called");
				}
				awaitChange();
			}
			if (this.current != null) {
				this.current.lost.run();
			}
			this.current = new Holder(call, lost, this.clock.nanoTime());
		});
	}

	private void awaitChange() {
		try {
			this.free.await(CHECK_MILLIS, TimeUnit.MILLISECONDS);
		}
		catch (InterruptedException ex) {
			// Ignored: an interrupt alone must not end the wait, and the caller checks
			// for a stop.
		}
	}

	/**
	 * Frees the slot, so that the next suspect can run. If the call has already lost the
	 * slot, only {@code ended} runs.
	 * @param ended runs under the lock, so that neither the next suspect's start nor the
	 * {@code lost} callback can overlap it
	 */
	void giveBack(Object call, Runnable ended) {
		this.lock.run(() -> {
			ended.run();
			if (this.current != null && this.current.call == call) {
				this.current = null;
				this.free.signal();
			}
		});
	}

	private record Holder(Object call, Runnable lost, long since) {

	}

}
