package io.gobridge.mqtt.deduplication;

import java.util.concurrent.ThreadLocalRandom;

/**
 * The values of the column {@code CLAIM}, by which a transaction recognizes the
 * de-duplication keys that it has inserted. This is a stored format. In form 1, a claim
 * is any random number. Form 2 adds pending claims, whose upper half is a fixed value:
 * the handler of such a key has not succeeded, so the key does not count.
 * <p>
 * One in four billion claims of form 1 looks pending by chance. A copy of its message is
 * handled again.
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
