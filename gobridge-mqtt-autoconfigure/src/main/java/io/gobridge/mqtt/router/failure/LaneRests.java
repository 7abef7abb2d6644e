package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Times the calls of each lane, and gives keys that fail slowly at most half of its time
 * while others wait. Not thread-safe.
 */
final class LaneRests {

	/** A key whose failures are quicker never rests behind the slow ones. */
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

	/** For a future, only the time since the lane's last call. */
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

	/** A key's call has succeeded or met an own fault, so its length does not matter. */
	void excuse(String key) {
		this.slowKeys.remove(key);
	}

	boolean isSlow(String key) {
		return this.slowKeys.contains(key);
	}

	/** Short rests add up first, since each makes the keys read their messages anew. */
	boolean isResting(int lane) {
		return this.restEnds[lane] - this.nanoTime.getAsLong() > SlowBranchTracker.BUDGET.toNanos();
	}

	Duration left(int lane) {
		return Duration.ofNanos(isResting(lane) ? this.restEnds[lane] - this.nanoTime.getAsLong() : 0);
	}

}
