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

import io.gobridge.mqtt.router.support.HeldKey.Cause;
import io.gobridge.mqtt.runtime.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * Which of a route's keys probes an outage next, and when. One probes at a time, however
 * many wait. Interceptor groups take turns, and within each the branches of the topic
 * tree, so that a small tenant is found beside a large one. Not thread-safe.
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

	/** Beyond this, the turns of all branches begin anew. */
	private static final int MAX_BRANCHES = 16_384;

	private final LongSupplier nanoTime;

	/** The keys that have not been resumed, longest wait first. */
	private final Set<KeyGate> waiting = new LinkedHashSet<>();

	/**
	 * Those that recoveries release next. Sorted once for a probe, not for each of them.
	 */
	private final Set<KeyGate> spread = new LinkedHashSet<>();

	private final Backoff delays = new Backoff(Outages.FIRST_DELAY, Outages.LONGEST_DELAY);

	/** The number of the last failure in each branch, unless a success has followed. */
	private final Map<Integer, Long> turns = new HashMap<>();

	private long failures;

	private @Nullable KeyGate probe;

	private long probeBegun;

	private long probeEnded;

	private long probeLength;

	/** While nothing succeeds, all keys that have failed share one back-off. */
	private long sharedDue;

	private @Nullable Long lastSuccess;

	private boolean longestFirst = true;

	/** Whether the last probe was that of an untried key. */
	private boolean untriedProbes;

	KeyProbeOrder(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	/** The hashes of a key's interceptor group, and of its branches within that group. */
	static int[] branches(Object group, String key) {
		return Stream.concat(Stream.of("#"), SlowBranchTracker.prefixes(key).stream())
			.mapToInt((prefix) -> Objects.hash(group, prefix))
			.toArray();
	}

	/** An outage begins. */
	void reset() {
		long now = this.nanoTime.getAsLong();
		this.delays.reset();
		this.sharedDue = now + this.delays.next().toNanos();
		this.probeEnded = now - SPACING.toNanos();
		this.probeLength = 0;
		this.lastSuccess = null;
		this.turns.clear();
	}

	void add(KeyGate gate) {
		if (this.probe == null && gate.callLength > this.probeLength) {
			// A first attempt takes the lane for as long as a probe.
			this.probeLength = gate.callLength;
			this.probeEnded = gate.begun;
		}
		if (gate.cause != Cause.UNTRIED) {
			endTurn(gate);
		}
		this.waiting.add(gate);
	}

	private void endTurn(KeyGate gate) {
		if (this.turns.size() > MAX_BRANCHES) {
			this.turns.clear();
		}
		this.failures++;
		for (int branch : gate.branches) {
			this.turns.put(branch, this.failures);
		}
	}

	void remove(KeyGate gate) {
		this.waiting.remove(gate);
		this.spread.remove(gate);
	}

	boolean isProbe(@Nullable KeyGate gate) {
		return gate != null && this.probe == gate;
	}

	/** The probe has reached its handler. */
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
	 * A key has succeeded.
	 * @param recovered whether it, or its branch, had waited for a recognized outage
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
				.sorted(this::compareTurns)
				.forEachOrdered(this.spread::add);
		}
		return take(this.spread.stream().limit(SPREAD));
	}

	/** The branches of a key that has succeeded are next. */
	void served(Object group, String key) {
		for (int branch : branches(group, key)) {
			this.turns.remove(branch);
		}
	}

	List<KeyGate> take(Cause cause) {
		return take(this.waiting.stream().filter((gate) -> gate.cause == cause));
	}

	/** In the order of their turns, since failures may hold the rest again. */
	private List<KeyGate> take(Stream<KeyGate> gates) {
		List<KeyGate> taken = gates.sorted(this::compareTurns).toList();
		taken.forEach(this::remove);
		return taken;
	}

	/** Where two keys part, the branch whose last failure is older comes first. */
	private int compareTurns(KeyGate one, KeyGate other) {
		int order = 0;
		for (int level = 0; order == 0 && level < Math.max(one.branches.length, other.branches.length); level++) {
			order = Long.compare(lastTurn(one, level), lastTurn(other, level));
		}
		return order;
	}

	private long lastTurn(KeyGate gate, int level) {
		return (level < gate.branches.length) ? this.turns.getOrDefault(gate.branches[level], 0L) : 0;
	}

	/** Makes the next key that is due the probe. */
	@Nullable KeyGate takeProbe() {
		List<KeyGate> due = due().toList();
		if (due.isEmpty()) {
			return null;
		}
		KeyGate next = choose(due);
		remove(next);
		this.probe = next;
		this.spread.clear();
		probeBegins();
		return next;
	}

	/**
	 * Untried keys take turns with those that have failed. Of those, the longest wait
	 * alternates with the branch whose turn it is.
	 */
	private KeyGate choose(List<KeyGate> due) {
		List<KeyGate> untried = due.stream().filter((gate) -> gate.cause == Cause.UNTRIED).toList();
		List<KeyGate> failed = due.stream().filter((gate) -> gate.cause != Cause.UNTRIED).toList();
		this.untriedProbes = failed.isEmpty() || (!untried.isEmpty() && !this.untriedProbes);
		if (this.untriedProbes) {
			return nextInTurn(untried);
		}
		this.longestFirst = !this.longestFirst;
		return this.longestFirst ? failed.get(0) : nextInTurn(failed);
	}

	/** Within a branch, the newest of the keys that have failed least. */
	private KeyGate nextInTurn(List<KeyGate> gates) {
		Comparator<KeyGate> byTurn = this::compareTurns;
		Comparator<KeyGate> order = byTurn.thenComparingInt((gate) -> gate.outageFailures);
		return gates.stream().reduce((older, newer) -> (order.compare(older, newer) < 0) ? older : newer).orElseThrow();
	}

	/** The keys that may probe now. */
	Stream<KeyGate> due() {
		long now = this.nanoTime.getAsLong();
		boolean serving = this.lastSuccess != null && now - this.lastSuccess < MEMORY.toNanos();
		long pause = serving ? pauseWhileServing() : SPACING.toNanos();
		if ((this.probe != null) ? now - this.probeBegun < MEMORY.toNanos() : now - this.probeEnded < pause) {
			return Stream.empty();
		}
		return this.waiting.stream().filter((gate) -> isDue(gate, now, serving) && !gate.postponed.getAsBoolean());
	}

	/** A probe takes a lane from the keys that are served, perhaps for a long timeout. */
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
