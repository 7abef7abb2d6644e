package io.gobridge.mqtt.deduplication;

import java.util.concurrent.ThreadLocalRandom;

/**
 * The values of the column {@code CLAIM}. A claim has a prefix, then a random number by
 * which a transaction recognizes the de-duplication keys that it has inserted, and then
 * 16 bits of the message's arrival in epoch milliseconds.
 * <p>
 * A pending claim means that the handler has not succeeded yet, so a message with that
 * key does not count as a duplicate. The arrival tells a message's own commit from that
 * of a device's copy, which a replay has to know. One later copy in 65,536 looks like the
 * message itself, which can double a row but never lose one.
 * <p>
 * This is form 3 of a stored format. In form 2, all bits but a pending claim's prefix are
 * random, so one in 4,096 claims seems to have an arrival. Its message can then be left
 * out of replays, whose ranges are incomplete for that time anyway. In form 1, one in
 * four billion claims also looks pending, and a copy of its message is handled again.
 */
final class KeyClaims {

	/** The bits that a row's claim has of its message's arrival. */
	static final long ARRIVAL = 0xFFFF;

	/** The upper 32 bits of a pending claim: "PEND" in ASCII. */
	private static final long PENDING = 0x50454E44L;

	/** The upper 12 bits of a final claim. */
	private static final long FINAL = 0x3A5;

	private static final int FINAL_SHIFT = Long.SIZE - 12;

	private KeyClaims() {
	}

	/** The pending claim of a transaction, without an arrival. */
	static long newPending() {
		return (PENDING << Integer.SIZE) | (Integer.toUnsignedLong(ThreadLocalRandom.current().nextInt()) & ~ARRIVAL);
	}

	/** The final claim of a transaction, without an arrival. */
	static long newFinal() {
		return (FINAL << FINAL_SHIFT) | (ThreadLocalRandom.current().nextLong(1L << FINAL_SHIFT) & ~ARRIVAL);
	}

	/** The claim of the row that a transaction inserts for a message. */
	static long ofRow(long transaction, long arrival) {
		return transaction | (arrival & ARRIVAL);
	}

	static boolean isOfTransaction(long claim, long transaction) {
		return (claim & ~ARRIVAL) == transaction;
	}

	/** Whether a claim is known to be that of a message with another arrival. */
	static boolean isOfOtherMessage(long claim, long arrival) {
		return (claim >>> FINAL_SHIFT == FINAL || isPending(claim)) && (claim & ARRIVAL) != (arrival & ARRIVAL);
	}

	static boolean isPending(long claim) {
		return claim >>> Integer.SIZE == PENDING;
	}

}
