package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

import io.gobridge.mqtt.router.support.HeldKey.Cause;
import io.gobridge.mqtt.runtime.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * Which of a route's keys probes an outage next, and when. One probes at a time, however
 * many wait. Not thread-safe.
 */
final class KeyProbeOrder {

	/** The least time between two probes. */
	static final Duration SPACING = Duration.ofMillis(200);

	/** How many more keys are tried for each whose recognized outage has ended. */
	static final int SPREAD = 4;

	/** After this, a success is no sign of service, and no probe delays the next. */
	private static final Duration MEMORY = Duration.ofMinutes(1);

	/** While others are served, the pause after a probe is so many times its length. */
	private static final int PAUSE_FACTOR = 10;

	private final LongSupplier nanoTime;

	/** The keys that have not been resumed, longest wait first. */
	private final Set<KeyWait> waiting = new LinkedHashSet<>();

	/** Those of them that any success releases. */
	private final Set<KeyWait> unrecognized = new LinkedHashSet<>();

	private final Backoff delays = new Backoff(Outages.FIRST_DELAY, Outages.LONGEST_DELAY);

	private @Nullable KeyWait probe;

	private long probeBegun;

	private long probeEnded;

	private long probeLength;

	/** While nothing succeeds, all keys that have failed share one back-off. */
	private long sharedDue;

	private @Nullable Long lastSuccess;

	private boolean longestFirst;

	KeyProbeOrder(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	/** An outage begins. */
	void reset() {
		long now = this.nanoTime.getAsLong();
		this.delays.reset();
		this.sharedDue = now + this.delays.next().toNanos();
		this.probeEnded = now - SPACING.toNanos();
		this.probeLength = 0;
		this.lastSuccess = null;
	}

	void add(KeyWait wait) {
		if (this.probe == null && wait.callLength > this.probeLength) {
			// A first attempt takes the lane for as long as a probe.
			this.probeLength = wait.callLength;
			this.probeEnded = wait.begun;
		}
		this.waiting.add(wait);
		if (wait.endsWithAnySuccess()) {
			this.unrecognized.add(wait);
		}
	}

	void remove(KeyWait wait) {
		this.waiting.remove(wait);
		this.unrecognized.remove(wait);
	}

	boolean isProbe(KeyWait wait) {
		return this.probe == wait;
	}

	/** The probe has reached its handler. */
	void probeBegins() {
		this.probeBegun = this.nanoTime.getAsLong();
	}

	void probeEnded() {
		KeyWait ended = this.probe;
		this.probe = null;
		this.probeEnded = this.nanoTime.getAsLong();
		this.probeLength = this.probeEnded - this.probeBegun;
		if (ended != null && ended.cause != Cause.UNTRIED) {
			this.sharedDue = this.probeEnded + this.delays.next().toNanos();
		}
	}

	/**
	 * A key has succeeded.
	 * @param recovered whether it, or its branch, had waited for a recognized outage
	 * @return the keys to try at once
	 */
	List<KeyWait> succeeded(boolean recovered) {
		this.lastSuccess = this.nanoTime.getAsLong();
		List<KeyWait> next = new ArrayList<>(this.unrecognized);
		next.forEach(this::remove);
		if (recovered) {
			this.probeLength = 0;
			this.waiting.stream().filter((wait) -> !wait.postponed.getAsBoolean()).limit(SPREAD).forEach(next::add);
			next.forEach(this::remove);
		}
		return next;
	}

	List<KeyWait> takeUntried() {
		List<KeyWait> taken = this.waiting.stream().filter((wait) -> wait.cause == Cause.UNTRIED).toList();
		taken.forEach(this::remove);
		return taken;
	}

	/** Makes the next key that is due the probe. */
	@Nullable KeyWait takeProbe() {
		KeyWait next = next();
		if (next != null) {
			remove(next);
			this.probe = next;
			this.longestFirst = !this.longestFirst;
			probeBegins();
		}
		return next;
	}

	/**
	 * The key that has waited longest takes turns with the newest of those that have
	 * failed least, so that a healthy key does not queue behind a large outage.
	 */
	@Nullable KeyWait next() {
		long now = this.nanoTime.getAsLong();
		boolean serving = this.lastSuccess != null && now - this.lastSuccess < MEMORY.toNanos();
		if ((this.probe != null) ? now - this.probeBegun < MEMORY.toNanos() : now - this.probeEnded < pause(serving)) {
			return null;
		}
		KeyWait next = null;
		for (KeyWait wait : this.waiting) {
			if (isDue(wait, now, serving) && !wait.postponed.getAsBoolean()) {
				if (this.longestFirst && wait.cause != Cause.UNTRIED) {
					return wait;
				}
				if (next == null || wait.outageFailures <= next.outageFailures) {
					next = wait;
				}
			}
		}
		return next;
	}

	/** A probe takes a lane from the keys that are served, perhaps for a long timeout. */
	private long pause(boolean serving) {
		if (!serving) {
			return SPACING.toNanos();
		}
		long pause = Math.min(PAUSE_FACTOR * this.probeLength, Outages.LONGEST_DELAY.toNanos());
		return Math.max(SPACING.toNanos(), Math.max(pause, Math.min(this.probeLength, MEMORY.toNanos())));
	}

	private boolean isDue(KeyWait wait, long now, boolean serving) {
		if (wait.cause == Cause.UNTRIED) {
			return true;
		}
		if (serving && wait.cause == Cause.OUTAGE) {
			Duration delay = Backoff.delay(Outages.FIRST_DELAY, 2, wait.outageFailures - 1, Outages.LONGEST_DELAY);
			return now - wait.begun >= delay.toNanos();
		}
		return now - this.sharedDue >= 0;
	}

}
