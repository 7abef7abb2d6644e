package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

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

	/** The fractions of its multiples leave no large gap, however many are taken. */
	private static final double GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

	private final LongSupplier nanoTime;

	/** The keys that have not been resumed, longest wait first. */
	private final Set<KeyWait> waiting = new LinkedHashSet<>();

	/** Those of them that any success releases. */
	private final Set<KeyWait> unrecognized = new LinkedHashSet<>();

	/**
	 * Those that recoveries release next. Sorted once for a probe, not for each of them.
	 */
	private final Set<KeyWait> spread = new LinkedHashSet<>();

	private final Backoff delays = new Backoff(Outages.FIRST_DELAY, Outages.LONGEST_DELAY);

	private final KeySimilarity similarity = new KeySimilarity();

	private @Nullable KeyWait probe;

	private long probeBegun;

	private long probeEnded;

	private long probeLength;

	/** While nothing succeeds, all keys that have failed share one back-off. */
	private long sharedDue;

	private @Nullable Long lastSuccess;

	private boolean longestFirst;

	/** Whether the last probe was that of an untried key. */
	private boolean untriedProbes;

	private long samples;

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
		this.similarity.clear();
	}

	void add(KeyWait wait) {
		if (this.probe == null && wait.callLength > this.probeLength) {
			// A first attempt takes the lane for as long as a probe.
			this.probeLength = wait.callLength;
			this.probeEnded = wait.begun;
		}
		if (wait.cause != Cause.UNTRIED) {
			this.similarity.failed(wait.words);
		}
		this.waiting.add(wait);
		if (wait.endsWithAnySuccess()) {
			this.unrecognized.add(wait);
		}
	}

	void remove(KeyWait wait) {
		this.waiting.remove(wait);
		this.unrecognized.remove(wait);
		this.spread.remove(wait);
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
		List<KeyWait> next = new ArrayList<>(take(this.unrecognized.stream()));
		if (recovered) {
			this.probeLength = 0;
			spreadTo(next);
		}
		return next;
	}

	private void spreadTo(List<KeyWait> next) {
		if (this.spread.isEmpty()) {
			this.waiting.stream()
				.filter((wait) -> !wait.postponed.getAsBoolean())
				.sorted(Comparator.comparingInt(this::similarity))
				.forEachOrdered(this.spread::add);
		}
		List<KeyWait> taken = this.spread.stream().limit(SPREAD).toList();
		taken.forEach(this::remove);
		next.addAll(taken);
	}

	/** What resembles this key is no longer suspected. */
	void served(String key) {
		this.similarity.succeeded(key);
	}

	List<KeyWait> takeUntried() {
		return take(this.waiting.stream().filter((wait) -> wait.cause == Cause.UNTRIED));
	}

	/** Untried keys come most promising first, since failures hold the rest again. */
	private List<KeyWait> take(Stream<KeyWait> waits) {
		List<KeyWait> taken = waits
			.sorted(Comparator.comparingInt((wait) -> (wait.cause == Cause.UNTRIED) ? similarity(wait) : -1))
			.toList();
		taken.forEach(this::remove);
		return taken;
	}

	private int similarity(KeyWait wait) {
		return this.similarity.of(wait.words);
	}

	/** Makes the next key that is due the probe. */
	@Nullable KeyWait takeProbe() {
		List<KeyWait> due = due().toList();
		if (due.isEmpty()) {
			return null;
		}
		KeyWait next = choose(due);
		remove(next);
		this.probe = next;
		this.spread.clear();
		this.similarity.probed(next.words);
		probeBegins();
		return next;
	}

	/**
	 * Untried keys take turns with those that have failed. Of those, the longest wait
	 * takes turns with the most promising key.
	 */
	private KeyWait choose(List<KeyWait> due) {
		List<KeyWait> untried = due.stream().filter((wait) -> wait.cause == Cause.UNTRIED).toList();
		List<KeyWait> failed = due.stream().filter((wait) -> wait.cause != Cause.UNTRIED).toList();
		this.untriedProbes = failed.isEmpty() || (!untried.isEmpty() && !this.untriedProbes);
		if (this.untriedProbes) {
			return sample(mostPromising(untried));
		}
		boolean longest = this.longestFirst;
		this.longestFirst = !longest;
		return longest ? failed.get(0) : newest(mostPromising(failed));
	}

	/** The keys that least resemble the failures, and have failed least themselves. */
	private List<KeyWait> mostPromising(List<KeyWait> waits) {
		return least(least(waits, this::similarity), (wait) -> wait.outageFailures);
	}

	private static List<KeyWait> least(List<KeyWait> waits, ToIntFunction<KeyWait> measure) {
		int least = waits.stream().mapToInt(measure).min().orElseThrow();
		return waits.stream().filter((wait) -> measure.applyAsInt(wait) == least).toList();
	}

	/**
	 * Where names tell nothing, the newest key takes turns with places that spread evenly
	 * over the order of arrival, in which the keys of a tenant may be neighbors.
	 */
	private KeyWait sample(List<KeyWait> waits) {
		long turn = this.samples++;
		return (turn % 2 == 0) ? newest(waits) : waits.get((int) (((turn + 1) / 2 * GOLDEN_RATIO) % 1 * waits.size()));
	}

	private static KeyWait newest(List<KeyWait> waits) {
		return waits.get(waits.size() - 1);
	}

	/** One of the keys that may probe now, if there is any. */
	@Nullable KeyWait next() {
		return due().findFirst().orElse(null);
	}

	private Stream<KeyWait> due() {
		long now = this.nanoTime.getAsLong();
		boolean serving = this.lastSuccess != null && now - this.lastSuccess < MEMORY.toNanos();
		if ((this.probe != null) ? now - this.probeBegun < MEMORY.toNanos() : now - this.probeEnded < pause(serving)) {
			return Stream.empty();
		}
		return this.waiting.stream().filter((wait) -> isDue(wait, now, serving) && !wait.postponed.getAsBoolean());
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
