package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.gobridge.mqtt.router.dispatch.BlamedCause;
import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.router.settlement.ParkedMessages;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether an inferred outage is really caused by bad messages. Not thread-safe.
 * <p>
 * To test this, the route gives up a few messages of one order key. If the key's next
 * message then succeeds at once, the cause of their failures is blamed: messages that
 * fail with that cause no longer wait for an outage to end. An operator can also ask the
 * route to give up the messages that fail with a cause.
 */
final class Blame {

	/** How long a cause stays blamed, unless {@link #renew} extends that time. */
	private static final Duration MEMORY = Duration.ofHours(1);

	/**
	 * How many messages of one key may be given up in a row, in a test or because their
	 * cause is blamed.
	 */
	private final int runLimit;

	private final long interval;

	private final SessionClock clock;

	private final FailureRuns runs = new FailureRuns();

	private final Map<FailureCause, Entry> blamed = new HashMap<>();

	/**
	 * For each cause, when an operator last asked to give up the messages that fail with
	 * it.
	 */
	private final Map<FailureCause, Instant> requests = new HashMap<>();

	/** The messages of the key under test, or {@code null} if no test is running. */
	private @Nullable ParkedMessages tested;

	/**
	 * How many of the tested key's messages remain. Only the messages that were waiting
	 * when the test began are counted.
	 */
	private long left;

	/** How many more messages the latest test may give up. */
	private int budget;

	/**
	 * Whether the latest test prefers the key that has been tested most. Tests alternate
	 * between that key and the key that has been tested least.
	 */
	private boolean continues = true;

	private long lastTest;

	Blame(int runLimit, Duration interval, SessionClock clock) {
		this.runLimit = runLimit;
		this.interval = interval.toNanos();
		this.clock = clock;
		this.lastTest = clock.nanoTime() - this.interval;
	}

	/**
	 * Notes a failure, and decides whether the message is exempt from waiting for an
	 * inferred outage.
	 */
	Exemption exempt(String key, FailureHistory message, Instant arrival) {
		boolean shortRun = this.runs.of(key).length() < this.runLimit;
		// Normally the time that this message was queued behind given-up messages of its
		// key is deducted from its retry delays. Nothing is deducted if many messages of
		// the key were given up in a row, unless the message itself is at fault. The key
		// may then have an outage of its own, and the full delays limit how fast its
		// messages are given up.
		this.runs.failed(key, message, arrival, this.clock.now(), message.ownFault || shortRun);
		FailureCause cause = message.cause;
		if (cause == null) {
			return Exemption.NONE;
		}
		List<Entry> known = entries().filter((one) -> one.cause.matches(cause)).toList();
		known.forEach((one) -> one.lastSeen = this.clock.now());
		// An arrival time in the future means that the clock was set back, so the message
		// is old.
		Instant arrived = arrival.isAfter(this.clock.now()) ? Instant.MIN : arrival;
		if (this.requests.keySet()
			.stream()
			.anyMatch((one) -> one.matches(cause) && !arrived.isAfter(this.requests.get(one)))) {
			return Exemption.GIVEN_UP;
		}
		// A test never gives up the last message of a key, since the test needs a later
		// message that can succeed.
		if (tests(key) && this.budget > 0 && this.left > 1) {
			return Exemption.TESTED;
		}
		return (!known.isEmpty() && shortRun) ? Exemption.BLAMED : Exemption.NONE;
	}

	boolean tests(String key) {
		return this.tested != null && this.tested.key().equals(key);
	}

	/**
	 * Chooses a key to test, when a message begins to wait for an inferred outage. A test
	 * normally waits until the failures have lasted for the interval. The test comes
	 * earlier if this message's key has recovered once before, after a message with the
	 * same cause was given up. Such a recovery suggests that there is no outage, and that
	 * all keys have reached a bad message in their backlogs at the same time.
	 * @param failing for how many nanoseconds the oldest waiting message has failed
	 * @return the gate of the key to test, if a test is due
	 */
	Optional<KeyGate> test(FailureHistory message, long failing, Stream<KeyGate> closed) {
		boolean early = message.ahead != null && message.ahead.hasCured(message.cause);
		boolean ripe = (early || failing >= this.interval) && (this.tested == null || this.tested.waiting() == 0);
		if (ripe && this.clock.nanoTime() - this.lastTest >= this.interval) {
			this.lastTest = this.clock.nanoTime();
			this.budget = this.runLimit;
			this.continues = !this.continues;
		}
		if (!ripe || this.budget <= 0) {
			return Optional.empty();
		}
		// Alternates between the most and the least tested key. A long series of bad
		// messages needs several tests of one key, but a device with only bad messages
		// must not get every test.
		int order = this.continues ? -1 : 1;
		Optional<KeyGate> chosen = closed.filter((gate) -> gate.messages.waiting() > 1)
			.min(Comparator
				.comparingInt((KeyGate gate) -> order * this.runs.of(gate.owner()).tested().size() / this.runLimit)
				.thenComparingLong((gate) -> -gate.messages.waiting()));
		this.tested = chosen.map((gate) -> gate.messages).orElse(null);
		this.left = chosen.map((gate) -> gate.messages.waiting()).orElse(0L);
		return chosen;
	}

	void givenUp(String key, FailureHistory message) {
		this.runs.givenUp(key, message, this.clock.now(), message.ownFault || message.exemption == Exemption.GIVEN_UP);
		this.budget -= (message.exemption == Exemption.TESTED) ? 1 : 0;
		this.left -= tests(key) ? 1 : 0;
	}

	/**
	 * Ends the running test if it is a test of this key. Called when the key waits again
	 * or has recovered.
	 */
	void endTest(String key) {
		this.tested = tests(key) ? null : this.tested;
	}

	/**
	 * Notes the success of a message, and returns the causes that are blamed as a result.
	 */
	List<FailureCause> succeeded(String key, FailureHistory message, Instant arrival) {
		if (!this.blamed.isEmpty() && message.attempts == 0) {
			renew(this.runs.of(key).spared());
		}
		List<FailureCause> cured = this.runs.succeeded(key, message, arrival);
		if (message.attempts > 0 || !cured.isEmpty()) {
			endTest(key);
		}
		for (FailureCause cause : cured) {
			this.blamed.put(cause, new Entry(cause, this.clock.now()));
			// Allows the next test at once. Messages that fail with another cause may
			// have waited for the whole interval too.
			this.lastTest = this.clock.nanoTime() - this.interval;
		}
		return cured;
	}

	/**
	 * Extends the time for which a cause is blamed. Called only on new proof: a message
	 * with the cause was given up instead of waiting for an outage, and the key's next
	 * message has succeeded at its first attempt. If every failure extended the time,
	 * occasional bad messages would keep the cause blamed forever. A real outage at the
	 * same line of code would then make the route give up messages of every key.
	 */
	private void renew(@Nullable FailureCause spared) {
		if (spared != null) {
			entries().filter((one) -> one.cause.matches(spared)).forEach((one) -> one.renewed = this.clock.now());
		}
	}

	void giveUp(FailureCause cause) {
		this.requests.put(cause, this.clock.now());
	}

	List<BlamedCause> blamedCauses() {
		return entries().map((one) -> new BlamedCause(one.cause, one.since, one.lastSeen)).toList();
	}

	private Stream<Entry> entries() {
		this.blamed.values().removeIf((one) -> one.renewed.plus(MEMORY).isBefore(this.clock.now()));
		return this.blamed.values().stream();
	}

	private static final class Entry {

		private final FailureCause cause;

		private final Instant since;

		private Instant lastSeen;

		private Instant renewed;

		Entry(FailureCause cause, Instant since) {
			this.cause = cause;
			this.since = since;
			this.lastSeen = since;
			this.renewed = since;
		}

	}

	/** Why a message does not wait for an inferred outage. */
	enum Exemption {

		NONE, TESTED, BLAMED, GIVEN_UP

	}

}
