package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Times the calls of each lane, so that order keys that fail slowly get at most half of
 * the lane's time while other keys wait. After slow failures, the lane's slow keys rest,
 * which means that they get no call. Each slow failure adds the duration of the failed
 * call to the rest. Not thread-safe.
 */
final class LaneRests {

	/** A failed call that takes at least this long marks its key as slow. */
	private static final long SLOW = Duration.ofMillis(100).toNanos();

	private static final long LONGEST_REST = Duration.ofMinutes(1).toNanos();

	private final LongSupplier nanoTime;

	private final long[] callsBegun;

	private final long[] restEnds;

	/** The keys whose last call has failed slowly. */
	private final KeyLog slowKeys = new KeyLog();

	private long failures;

	LaneRests(int lanes, LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
		this.callsBegun = new long[lanes];
		this.restEnds = new long[lanes];
		Arrays.fill(this.restEnds, nanoTime.getAsLong());
	}

	void callBegins(int lane) {
		this.callsBegun[lane] = this.nanoTime.getAsLong();
	}

	/**
	 * The time since the lane's latest call began. When a handler's future fails, the
	 * latest call may already be that of a later message.
	 */
	long callLength(int lane) {
		return this.nanoTime.getAsLong() - this.callsBegun[lane];
	}

	void failed(int lane, String key, boolean othersWait) {
		long length = callLength(lane);
		if (length < SLOW) {
			this.slowKeys.remove(key);
			return;
		}
		this.slowKeys.put(key, ++this.failures);
		if (othersWait) {
			long owed = Math.max(0, this.restEnds[lane] - this.callsBegun[lane]) + length;
			this.restEnds[lane] = this.nanoTime.getAsLong() + Math.min(owed, LONGEST_REST);
		}
	}

	/**
	 * Stops treating a key as slow, after a success or a failure that lies in the message
	 * itself.
	 */
	void excuse(String key) {
		this.slowKeys.remove(key);
	}

	boolean isSlow(String key) {
		return this.slowKeys.contains(key);
	}

	/**
	 * Whether the lane's slow keys have to rest. A rest of a second or less is ignored.
	 * It is not worth its cost, since the messages of a resting key have to be read from
	 * disk again.
	 */
	boolean isResting(int lane) {
		return this.restEnds[lane] - this.nanoTime.getAsLong() > SlowBranchTracker.BUDGET.toNanos();
	}

	Duration left(int lane) {
		return Duration.ofNanos(isResting(lane) ? this.restEnds[lane] - this.nanoTime.getAsLong() : 0);
	}

}
