package io.gobridge.mqtt.deduplication;

import java.util.concurrent.ThreadLocalRandom;

/**
 * The values of the column {@code CLAIM}. The upper 48 bits are a random number by which
 * a transaction recognizes the de-duplication keys that it has inserted. A claim is
 * pending if its upper 32 bits are {@code PENDING}. A pending claim means that the
 * handler has not succeeded yet, so a message with that key does not count as a
 * duplicate.
 * <p>
 * The lower 16 bits are those of the message's arrival in epoch milliseconds. They tell a
 * message's own commit from that of a device's copy, which a replay has to know. One
 * later copy in 65,536 looks like the message itself, which can double a row but never
 * lose one.
 * <p>
 * This is form 3 of a stored format. Forms 1 and 2 have no arrival. In form 1, all 64
 * bits are random, so one in four billion of its claims looks pending by chance. If a
 * message's key has such a claim, a copy of the message is handled again.
 */
final class KeyClaims {

	/** "PEND" in ASCII. */
	private static final long PENDING = 0x50454E44L;

	/** The bits that a row's claim has of its message's arrival. */
	static final long ARRIVAL = 0xFFFF;

	private KeyClaims() {
	}

	/** The pending claim of a transaction, without an arrival. */
	static long newPending() {
		return (PENDING << Integer.SIZE) | (Integer.toUnsignedLong(ThreadLocalRandom.current().nextInt()) & ~ARRIVAL);
	}

	/** The final claim of a transaction, without an arrival. */
	static long newFinal() {
		long claim = ThreadLocalRandom.current().nextLong();
		return (isPending(claim) ? ~claim : claim) & ~ARRIVAL;
	}

	/** The claim of the row that a transaction inserts for a message. */
	static long ofRow(long transaction, long arrival) {
		return transaction | (arrival & ARRIVAL);
	}

	static boolean isOfTransaction(long claim, long transaction) {
		return (claim & ~ARRIVAL) == transaction;
	}

	static boolean isOfMessage(long claim, long arrival) {
		return (claim & ARRIVAL) == (arrival & ARRIVAL);
	}

	static boolean isPending(long claim) {
		return claim >>> Integer.SIZE == PENDING;
	}

}
