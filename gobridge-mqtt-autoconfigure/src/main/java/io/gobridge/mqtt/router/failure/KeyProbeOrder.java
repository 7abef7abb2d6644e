package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.router.dispatch.HeldKey.Cause;
import io.gobridge.mqtt.runtime.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which waiting order key of a route probes next, and when. Only one key probes
 * at a time. Not thread-safe.
 * <p>
 * The application's interceptors may put keys into groups, such as tenants. Probes rotate
 * among the groups, and within each group among the branches of the topic tree, which are
 * topic prefixes. The route thus notices that a small tenant has recovered, even while a
 * large tenant's outage continues.
 * <p>
 * Group and branch are only guesses at which keys share a dependency. They decide only
 * the order, so a wrong guess delays a key but never excludes it.
 */
final class KeyProbeOrder {

	/** The least time between two probes. */
	static final Duration SPACING = Duration.ofMillis(200);

	/** How many more keys are tried at once for each key that recovers from an outage. */
	static final int SPREAD = 4;

	/**
	 * How long a success counts as a sign that some keys still work. This is also the
	 * longest time for which a running probe blocks the next probe.
	 */
	private static final Duration MEMORY = Duration.ofMinutes(1);

	/**
	 * While other keys succeed, the pause after a probe is this many times the probe's
	 * duration, within the bounds of {@link #pauseWhileServing}.
	 */
	private static final int PAUSE_FACTOR = 10;

	/**
	 * If {@link #lastFailures} has more branches than this, the map is cleared to bound
	 * the memory.
	 */
	private static final int MAX_BRANCHES = 16_384;

	private final LongSupplier nanoTime;

	/** The gates of the keys that still wait, longest wait first. */
	private final Set<KeyGate> waiting = new LinkedHashSet<>();

	/**
	 * The keys to try next when other keys recover. The set is sorted once and kept until
	 * the next probe, to avoid sorting for each recovery.
	 */
	private final Set<KeyGate> spread = new LinkedHashSet<>();

	private final Backoff delays = new Backoff(Outages.FIRST_DELAY, Outages.LONGEST_DELAY);

	/**
	 * The sequence number of the last failure in each branch, unless a success has
	 * followed. {@link #compareLastFailures} prefers the branch with the lower number.
	 */
	private final Map<Integer, Long> lastFailures = new HashMap<>();

	private long failures;

	private @Nullable KeyGate probe;

	private long probeBegun;

	private long probeEnded;

	private long probeLength;

	/**
	 * When the next probe is due. While no key succeeds, all failed keys share this one
	 * back-off.
	 */
	private long sharedDue;

	private @Nullable Long lastSuccess;

	private boolean longestFirst = true;

	/** Whether the last probe went to an untried key. */
	private boolean untriedProbes;

	/**
	 * Whether the last probe skipped its back-off because another route had recovered. If
	 * so, the next probe must wait for its back-off. Otherwise an unrelated route that
	 * recovers often would disable the back-off.
	 */
	private boolean probedEarly;

	KeyProbeOrder(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	/** The hashes of a key's interceptor group, and of its branches within that group. */
	static int[] branches(Object group, String key) {
		return Stream.concat(Stream.of("#"), SlowBranchTracker.prefixes(key).stream())
			.mapToInt((prefix) -> Objects.hash(group, prefix))
			.toArray();
	}

	/** Resets the back-off and the order of the branches when an outage begins. */
	void reset() {
		long now = this.nanoTime.getAsLong();
		this.delays.reset();
		this.sharedDue = now + this.delays.next().toNanos();
		this.probeEnded = now - SPACING.toNanos();
		this.probeLength = 0;
		this.lastSuccess = null;
		this.probedEarly = false;
		this.lastFailures.clear();
	}

	void add(KeyGate gate) {
		if (this.probe == null && gate.callLength > this.probeLength) {
			// A failed call blocks the lane just as a probe does, so the route pauses
			// after it as it would after a probe.
			this.probeLength = gate.callLength;
			this.probeEnded = gate.begun;
		}
		if (gate.cause != Cause.UNTRIED) {
			recordBranchFailure(gate);
		}
		this.waiting.add(gate);
	}

	private void recordBranchFailure(KeyGate gate) {
		if (this.lastFailures.size() > MAX_BRANCHES) {
			this.lastFailures.clear();
		}
		this.failures++;
		for (int branch : gate.branches) {
			this.lastFailures.put(branch, this.failures);
		}
	}

	void remove(KeyGate gate) {
		this.waiting.remove(gate);
		this.spread.remove(gate);
	}

	boolean isProbe(@Nullable KeyGate gate) {
		return gate != null && this.probe == gate;
	}

	/** Notes that the probe has reached its handler. */
	void probeBegins() {
		this.probeBegun = this.nanoTime.getAsLong();
	}

	void probeEnded() {
		KeyGate ended = this.probe;
		this.probe = null;
		this.probeEnded = this.nanoTime.getAsLong();
		this.probeLength = this.probeEnded - this.probeBegun;
		if (ended != null && ended.cause != Cause.UNTRIED) {
			this.sharedDue = this.probeEnded + this.delays.next().toNanos();
		}
	}

	/**
	 * Notes that a key has succeeded.
	 * @param recovered whether the key or its branch had waited for an outage that was
	 * recognized by its exception
	 * @return the keys to try at once
	 */
	List<KeyGate> succeeded(boolean recovered) {
		this.lastSuccess = this.nanoTime.getAsLong();
		if (!recovered) {
			return List.of();
		}
		this.probeLength = 0;
		if (this.spread.isEmpty()) {
			this.waiting.stream()
				.filter((gate) -> !gate.postponed.getAsBoolean())
				.sorted(this::compareLastFailures)
				.forEachOrdered(this.spread::add);
		}
		return take(this.spread.stream().limit(SPREAD));
	}

	/**
	 * Moves the branches of a key that has succeeded to the front, so that their keys
	 * probe next.
	 */
	void served(Object group, String key) {
		for (int branch : branches(group, key)) {
			this.lastFailures.remove(branch);
		}
	}

	List<KeyGate> take(Cause cause) {
		return take(this.waiting.stream().filter((gate) -> gate.cause == cause));
	}

	/**
	 * Removes keys from the waiting set, and returns them sorted by
	 * {@link #compareLastFailures}. The order matters: if the first keys fail, the
	 * remaining keys may have to wait again without an attempt.
	 */
	private List<KeyGate> take(Stream<KeyGate> gates) {
		List<KeyGate> taken = gates.sorted(this::compareLastFailures).toList();
		taken.forEach(this::remove);
		return taken;
	}

	/**
	 * Compares two keys at the level where their branches differ. The branch whose last
	 * failure is older comes first.
	 */
	private int compareLastFailures(KeyGate one, KeyGate other) {
		int order = 0;
		for (int level = 0; order == 0 && level < Math.max(one.branches.length, other.branches.length); level++) {
			order = Long.compare(lastBranchFailure(one, level), lastBranchFailure(other, level));
		}
		return order;
	}

	private long lastBranchFailure(KeyGate gate, int level) {
		return (level < gate.branches.length) ? this.lastFailures.getOrDefault(gate.branches[level], 0L) : 0;
	}

	/**
	 * Chooses and removes the key that probes now, or returns {@code null} if no key is
	 * due.
	 */
	@Nullable KeyGate takeProbe(boolean early) {
		List<KeyGate> due = due(early).toList();
		if (due.isEmpty()) {
			return null;
		}
		KeyGate next = choose(due);
		remove(next);
		this.probe = next;
		this.probedEarly = early;
		this.spread.clear();
		probeBegins();
		return next;
	}

	/**
	 * Alternates between untried and failed keys. Among the failed keys, it alternates
	 * again: between the key that has waited longest, and the choice of
	 * {@link #nextInRotation}.
	 */
	private KeyGate choose(List<KeyGate> due) {
		List<KeyGate> untried = due.stream().filter((gate) -> gate.cause == Cause.UNTRIED).toList();
		List<KeyGate> failed = due.stream().filter((gate) -> gate.cause != Cause.UNTRIED).toList();
		this.untriedProbes = failed.isEmpty() || (!untried.isEmpty() && !this.untriedProbes);
		if (this.untriedProbes) {
			return nextInRotation(untried);
		}
		this.longestFirst = !this.longestFirst;
		return this.longestFirst ? failed.get(0) : nextInRotation(failed);
	}

	/**
	 * Chooses a key from the branch whose last failure is oldest. Within that branch, the
	 * key with the fewest failures wins, and then the newest key.
	 */
	private KeyGate nextInRotation(List<KeyGate> gates) {
		Comparator<KeyGate> byLastFailure = this::compareLastFailures;
		Comparator<KeyGate> order = byLastFailure.thenComparingInt((gate) -> gate.outageFailures);
		return gates.stream().reduce((older, newer) -> (order.compare(older, newer) < 0) ? older : newer).orElseThrow();
	}

	/**
	 * The keys that may probe now.
	 * @param afterRecovery whether another route has recovered, in which case a key need
	 * not wait for its back-off if its exception means an outage
	 */
	Stream<KeyGate> due(boolean afterRecovery) {
		boolean early = afterRecovery && !this.probedEarly;
		long now = this.nanoTime.getAsLong();
		boolean serving = this.lastSuccess != null && now - this.lastSuccess < MEMORY.toNanos();
		long pause = serving ? pauseWhileServing() : early ? 0 : SPACING.toNanos();
		if ((this.probe != null) ? now - this.probeBegun < MEMORY.toNanos() : now - this.probeEnded < pause) {
			return Stream.empty();
		}
		return this.waiting.stream()
			.filter((gate) -> ((early && gate.cause == Cause.OUTAGE) || isDue(gate, now, serving))
					&& !gate.postponed.getAsBoolean());
	}

	/**
	 * The pause between probes while other keys succeed. The longer the last probe took,
	 * the longer the pause is. A probe may run into a long timeout, and meanwhile blocks
	 * a lane that the working keys need too.
	 */
	private long pauseWhileServing() {
		long pause = Math.min(PAUSE_FACTOR * this.probeLength, Outages.LONGEST_DELAY.toNanos());
		return Math.max(SPACING.toNanos(), Math.max(pause, Math.min(this.probeLength, MEMORY.toNanos())));
	}

	private boolean isDue(KeyGate gate, long now, boolean serving) {
		if (gate.cause == Cause.UNTRIED) {
			return true;
		}
		if (serving && gate.cause == Cause.OUTAGE) {
			Duration delay = Backoff.delay(Outages.FIRST_DELAY, 2, gate.outageFailures - 1, Outages.LONGEST_DELAY);
			return now - gate.begun >= delay.toNanos();
		}
		return now - this.sharedDue >= 0;
	}

}
