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
 * so that the next crash can be attributed to one message. A suspect's turn is the time
 * in which no other suspect may begin. The turn normally ends with the handler call. If
 * the call lasts too long, the turn times out and the next suspect begins, although the
 * call still runs.
 */
final class SuspectTurns {

	/**
	 * The instance that all sessions share, since a suspect of any session can crash the
	 * whole process.
	 */
	static final SuspectTurns OF_PROCESS = new SuspectTurns(Duration.ofSeconds(5), SessionClock.SYSTEM);

	/**
	 * How often a waiting thread checks for a stop, and whether the current turn has
	 * timed out.
	 */
	private static final long CHECK_MILLIS = 50;

	private final long length;

	private final SessionClock clock;

	private final Mutex lock = new Mutex();

	private final Condition free = this.lock.newCondition();

	private @Nullable Turn current;

	SuspectTurns(Duration length, SessionClock clock) {
		this.length = length.toNanos();
		this.clock = clock;
	}

	/**
	 * Waits until no other suspect has the turn, or until that turn has timed out.
	 * @param lost runs if this call's turn times out. It runs on the thread of the next
	 * suspect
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
			this.current = new Turn(call, lost, this.clock.nanoTime());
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
	 * Ends a call's turn, so that the next suspect can run. If the turn has already timed
	 * out, only {@code ended} runs.
	 * @param ended runs under the lock, so that neither the next turn nor the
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

	private record Turn(Object call, Runnable lost, long since) {

	}

}
