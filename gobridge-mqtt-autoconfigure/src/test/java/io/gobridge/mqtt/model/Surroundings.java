package io.gobridge.mqtt.model;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;

import io.gobridge.mqtt.session.SteppedClock;
import org.jspecify.annotations.Nullable;

/**
 * What outlives a process: the broker, the ledger, the dead letters, time, and what has
 * become of each message.
 */
final class Surroundings {

	final Setup setup;

	final Random random;

	final Violations violations;

	final SteppedClock clock = new SteppedClock();

	final UnreliableLedger ledger;

	final UnreliableDeadLetters letters;

	final SimulatedBroker broker;

	/** {@code null} without an inbox, like its rules. */
	final @Nullable InboxFiles files;

	final @Nullable InboxRules inbox;

	/** Whether there is a dead-letter store. */
	boolean keeping;

	/** From now on handlers succeed. */
	boolean calm;

	/** What a handler of some process has succeeded with. */
	final Set<Copy> handled = new HashSet<>();

	/**
	 * What a handler has failed with and nobody keeps, as there is no dead-letter store.
	 */
	final Set<Copy> dropped = new HashSet<>();

	Surroundings(Setup setup, boolean keeping, @Nullable InboxFiles files, Random random, Violations violations) {
		this.setup = setup;
		this.keeping = keeping;
		this.random = random;
		this.violations = violations;
		this.ledger = new UnreliableLedger(violations);
		this.letters = new UnreliableDeadLetters(violations);
		this.broker = new SimulatedBroker(setup, random, violations, this.clock);
		this.files = files;
		this.inbox = (files != null) ? new InboxRules(this) : null;
	}

	/** Whether a message may be acknowledged, whoever wants it. */
	boolean isTakenCareOf(Copy copy) {
		return this.handled.contains(copy) || this.letters.keeps(copy) || this.dropped.contains(copy);
	}

}
