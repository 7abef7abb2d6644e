package io.gobridge.mqtt.deduplication;

import java.util.List;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.deduplication.KeyTable.ExpiredKey;

/**
 * Deletes the expired de-duplication keys of one table in steps, so that no transaction
 * holds many locks. Not thread-safe.
 * <p>
 * Deleted keys stay in the index while any older transaction is open. To avoid scanning
 * them again, each query continues at the expiry time of the last deleted key.
 */
final class ExpirySweep {

	/**
	 * The maximum number of keys that one query returns. The limit is high, because each
	 * query has an overhead: it starts at the expiry time of the last deleted key, and so
	 * scans all deleted keys with that time again.
	 */
	private static final int KEYS_PER_QUERY = 20_000;

	/**
	 * After this many rounds, the scan restarts at the earliest expiry. The restart finds
	 * keys that were added behind the scan's position, because of a late commit or a slow
	 * clock.
	 */
	static final int ROUNDS_PER_RESTART = 10;

	private final KeyTable table;

	private long position;

	private int round;

	ExpirySweep(KeyTable table) {
		this.table = table;
	}

	/**
	 * Runs one round of deletions.
	 * @param expiredBy the latest expiry to delete
	 * @param stopped checked after each step; {@code true} ends the round early
	 */
	void run(long expiredBy, BooleanSupplier stopped) {
		if (this.round == 0 || expiredBy < this.position) {
			this.position = Long.MIN_VALUE;
		}
		this.round = (this.round + 1) % ROUNDS_PER_RESTART;
		List<ExpiredKey> expired;
		do {
			expired = this.table.findExpired(this.position, expiredBy, KEYS_PER_QUERY);
			for (List<ExpiredKey> step : KeyTable.parts(expired).toList()) {
				this.table.delete(step);
				this.position = step.get(step.size() - 1).expiresAt();
				if (stopped.getAsBoolean()) {
					return;
				}
			}
		}
		while (expired.size() == KEYS_PER_QUERY);
	}

}
