package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.stream.LongStream;

import org.jspecify.annotations.Nullable;

/**
 * Keeps one sweep scheduled for the earliest deadline, instead of a timer for each
 * message. Guarded by its owner's lock.
 */
public final class TimeoutSweep {

	/** The minimum time between two sweeps. */
	private static final long PAUSE = Duration.ofMillis(10).toNanos();

	private final SessionLoop loop;

	private final SessionClock clock;

	private final Runnable sweep;

	private SessionLoop.@Nullable Cancellable scheduled;

	private long scheduledFor;

	public TimeoutSweep(SessionLoop loop, SessionClock clock, Runnable sweep) {
		this.loop = loop;
		this.clock = clock;
		this.sweep = sweep;
	}

	/**
	 * Ensures that a sweep runs when a deadline has passed.
	 */
	public void cover(long deadline) {
		if (this.scheduled == null || deadline - this.scheduledFor < 0) {
			cancel();
			schedule(deadline, Math.max(deadline - this.clock.nanoTime(), 0));
		}
	}

	/**
	 * Called at the end of a sweep with the remaining deadlines.
	 */
	public void next(LongStream deadlines) {
		cancel();
		long now = this.clock.nanoTime();
		deadlines.map((deadline) -> deadline - now).min().ifPresent((earliest) -> {
			long delay = Math.max(earliest, PAUSE);
			schedule(now + delay, delay);
		});
	}

	private void schedule(long time, long delay) {
		this.scheduledFor = time;
		this.scheduled = this.loop.schedule(this.sweep, Duration.ofNanos(delay));
	}

	public void cancel() {
		if (this.scheduled != null) {
			this.scheduled.cancel();
			this.scheduled = null;
		}
	}

}
