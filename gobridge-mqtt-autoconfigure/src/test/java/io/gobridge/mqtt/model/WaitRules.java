package io.gobridge.mqtt.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.gobridge.mqtt.model.FleetMessage.Kind;
import io.gobridge.mqtt.session.SteppedClock;

/**
 * Checks that no good message waits longer than {@code outage-test-interval} behind a run
 * of up to eight consecutive bad messages of its key (its device). Time for handler
 * calls, retries and the next probe is allowed on top.
 * <p>
 * When most keys fail, the route suspects an outage and only probes with occasional
 * calls. Once per interval it runs a test: it gives up at most eight messages, its
 * budget, to see whether the next message succeeds.
 */
final class WaitRules {

	/**
	 * The longest run of bad messages, and also the most messages that a test may give
	 * up.
	 */
	static final int RUN = 8;

	/**
	 * The longest wait for the next probe: the maximum delay between probes, plus two
	 * ticks of their scheduler.
	 */
	private static final Duration NEXT_PROBE = Duration.ofMillis(5200);

	/**
	 * If a failing call takes longer than this, the route pauses its failing keys for as
	 * long as the call took.
	 */
	private static final Duration SLOW_CALL = Duration.ofSeconds(1);

	private final FleetSetup setup;

	private final SteppedClock clock;

	private final Violations violations;

	private final Consumer<FleetEvent> events;

	/**
	 * For each key, the messages that have arrived and are neither handled nor given up.
	 */
	private final List<List<FleetMessage>> waiting;

	/**
	 * For each key, the number of bad messages that have arrived since its last good
	 * message.
	 */
	private final int[] runs;

	private int longestRun;

	private int calls;

	/**
	 * The total nanoseconds in which at least one handler call was running, up to
	 * {@link #callsChanged}.
	 */
	private long busy;

	private long callsChanged;

	private boolean suspended;

	/**
	 * How many messages the current test has given up on keys that have no good message
	 * waiting.
	 */
	private int spent;

	private long testBegan;

	private int testedKey;

	WaitRules(FleetSetup setup, SteppedClock clock, Violations violations, Consumer<FleetEvent> events) {
		this.setup = setup;
		this.clock = clock;
		this.violations = violations;
		this.events = events;
		this.waiting = Stream.<List<FleetMessage>>generate(ArrayList::new).limit(setup.keys()).toList();
		this.runs = new int[setup.keys()];
	}

	/**
	 * Whether another bad message would make the key's run longer than {@link #RUN}. If
	 * the handler keeps no order, all waiting bad messages count as one run, since the
	 * good messages between them may overtake.
	 */
	boolean hasFullRun(int key) {
		return run(key) == RUN;
	}

	private int run(int key) {
		return Math.max(this.runs[key], this.setup.handler().keepsOrder() ? 0 : countBad(this.waiting.get(key)));
	}

	void arrives(FleetMessage message) {
		if (message.kind != Kind.OWN_FAULT) {
			this.runs[message.key] = (message.kind == Kind.BAD) ? this.runs[message.key] + 1 : 0;
		}
		List<FleetMessage> ofKey = this.waiting.get(message.key);
		ofKey.add(message);
		this.longestRun = Math.max(this.longestRun, run(message.key));
		countFromNow(ofKey, ofKey.size() - 1);
	}

	private void countFromNow(List<FleetMessage> ofKey, int index) {
		FleetMessage message = ofKey.get(index);
		message.since = this.clock.nanoTime();
		message.busyBefore = busy();
		message.ahead = index;
		message.badAhead = countBad(ofKey.subList(0, index));
	}

	private static int countBad(List<FleetMessage> messages) {
		int bad = 0;
		for (FleetMessage message : messages) {
			bad += (message.kind == Kind.BAD) ? 1 : 0;
		}
		return bad;
	}

	void callsChange(int by) {
		this.busy = busy();
		this.callsChanged = this.clock.nanoTime();
		this.calls += by;
	}

	boolean isInCall() {
		return this.calls > 0;
	}

	private long busy() {
		return this.busy + ((this.calls > 0) ? this.clock.nanoTime() - this.callsChanged : 0);
	}

	/** Returns the earlier messages of the same key that are still waiting. */
	List<FleetMessage> ahead(FleetMessage message) {
		List<FleetMessage> ofKey = this.waiting.get(message.key);
		return ofKey.subList(0, Math.max(0, ofKey.indexOf(message)));
	}

	void handled(FleetMessage message) {
		if (this.clock.nanoTime() - message.since > this.setup.interval().toNanos() * 0.9) {
			this.events.accept(FleetEvent.WAITED_FOR_TEST);
		}
		check(message);
		this.spent = 0;
		this.waiting.get(message.key).remove(message);
	}

	void givenUp(FleetMessage message) {
		List<FleetMessage> ofKey = this.waiting.get(message.key);
		if (isAnIntervalAgo(this.testBegan)) {
			this.spent = 0;
		}
		if (message.kind == Kind.BAD && firstGood(ofKey) < 0) {
			if (isBeyondTheBudget()) {
				this.events.accept(FleetEvent.BEYOND_THE_BUDGET);
				this.violations.trace("   no test can be sure to reach a good message");
				countAnew();
			}
			else {
				spend(message);
			}
		}
		ofKey.remove(message);
	}

	/**
	 * Whether even a correct test could use up its budget before it reaches a good
	 * message. The route sees only how many messages wait on each key, and tests the
	 * longest queues first, sparing the last message of each. So it may waste its budget
	 * on queues without a good message, including those that have grown during the test.
	 */
	private boolean isBeyondTheBudget() {
		int longest = longestCurable();
		int needed = this.waiting.stream()
			.filter((ofKey) -> ofKey.size() == longest && firstGood(ofKey) > 0)
			.mapToInt((ofKey) -> countBad(ofKey.subList(0, firstGood(ofKey))))
			.max()
			.orElse(0);
		int wasted = this.waiting.stream()
			.filter((ofKey) -> ofKey.size() >= Math.max(longest, 1) && firstGood(ofKey) < 0)
			.mapToInt((ofKey) -> countBad(ofKey.subList(0, ofKey.size() - 1)))
			.sum();
		return needed > 0 && this.spent + wasted + needed > RUN;
	}

	/**
	 * Counts a dead letter against the test's budget, but only if a test was due and was
	 * right to choose the message's key.
	 */
	private void spend(FleetMessage message) {
		int size = this.waiting.get(message.key).size();
		boolean due = this.spent > 0
				|| this.waiting.stream().flatMap(List::stream).anyMatch((other) -> isAnIntervalAgo(other.since));
		boolean chosen = (this.spent > 0 && message.key == this.testedKey) || size >= longestCurable();
		if (due && chosen && size > 1) {
			this.testBegan = (this.spent == 0) ? this.clock.nanoTime() : this.testBegan;
			this.testedKey = message.key;
			this.spent++;
		}
	}

	private boolean isAnIntervalAgo(long time) {
		return this.clock.nanoTime() - time >= this.setup.interval().toNanos();
	}

	private int longestCurable() {
		return this.waiting.stream().filter((ofKey) -> firstGood(ofKey) > 0).mapToInt(List::size).max().orElse(0);
	}

	private static int firstGood(List<FleetMessage> ofKey) {
		for (int i = 0; i < ofKey.size(); i++) {
			if (ofKey.get(i).kind == Kind.GOOD) {
				return i;
			}
		}
		return -1;
	}

	/**
	 * Suspends the checks while the route is stopped, paused, or in a real outage, when
	 * waits have no limit.
	 */
	void suspend() {
		checkAll();
		this.suspended = true;
	}

	void resume() {
		countAnew();
		this.suspended = false;
	}

	private void countAnew() {
		checkAll();
		this.spent = 0;
		for (List<FleetMessage> ofKey : this.waiting) {
			for (int i = 0; i < ofKey.size(); i++) {
				countFromNow(ofKey, i);
			}
		}
	}

	boolean hasGoodMessages() {
		return this.waiting.stream().anyMatch((ofKey) -> firstGood(ofKey) >= 0);
	}

	void checkAll() {
		this.waiting.forEach((ofKey) -> ofKey.forEach(this::check));
	}

	private void check(FleetMessage message) {
		long waited = this.clock.nanoTime() - message.since;
		long interval = this.setup.interval().toNanos();
		if (!this.suspended && message.kind == Kind.GOOD && waited > interval && this.violations.isEmpty()) {
			long allowance = allowance(message);
			this.violations.unless(waited <= interval + allowance, "Stall: ", message, " has waited ",
					waited / 1_000_000, " ms, with an interval of ", interval / 1_000_000, " ms and an allowance of ",
					allowance / 1_000_000, " ms");
		}
	}

	/**
	 * Returns the nanoseconds that a message may wait beyond the interval. They cover the
	 * next probe, the retries of the tested run and of the bad messages ahead, and the
	 * time in which the handler was busy.
	 */
	private long allowance(FleetMessage message) {
		Duration fixed = NEXT_PROBE.plus(this.setup.retries().multipliedBy(this.longestRun + message.badAhead))
			.plus(this.setup.batchTimeout().multipliedBy(message.ahead - message.badAhead + 2));
		boolean rests = this.setup.failedCall().compareTo(SLOW_CALL) > 0;
		return fixed.toNanos() + (busy() - message.busyBefore) * (rests ? 2 : 1);
	}

}
