package io.gobridge.mqtt.deduplication;

import java.util.concurrent.ThreadLocalRandom;

/**
 * The values of the column {@code CLAIM}: random numbers by which a transaction
 * recognizes the de-duplication keys that it has inserted. A claim is pending if its
 * upper 32 bits are {@code PENDING}. A pending claim means that the handler has not
 * succeeded yet, so a message with that key does not count as a duplicate.
 * <p>
 * This is form 2 of a stored format. In form 1, all 64 bits are random, so one in four
 * billion of its claims looks pending by chance. If a message's key has such a claim, a
 * copy of the message is handled again.
 */
final class KeyClaims {

	/** "PEND" in ASCII. */
	private static final long PENDING = 0x50454E44L;

	private KeyClaims() {
	}

	static long newPending() {
		return (PENDING << Integer.SIZE) | Integer.toUnsignedLong(ThreadLocalRandom.current().nextInt());
	}

	static long newFinal() {
		long claim = ThreadLocalRandom.current().nextLong();
		return isPending(claim) ? ~claim : claim;
	}

	static boolean isPending(long claim) {
		return claim >>> Integer.SIZE == PENDING;
	}

}
