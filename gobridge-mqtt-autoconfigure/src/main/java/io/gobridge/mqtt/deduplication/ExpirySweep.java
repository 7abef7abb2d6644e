package io.gobridge.mqtt.deduplication;

import java.util.List;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.deduplication.KeyTable.ExpiredKey;

/**
 * Deletes the expired keys of one table in steps, so that no transaction holds many
 * locks. For one thread at a time.
 * <p>
 * Deleted keys stay in the index while any older transaction is open. So each step, and
 * each round, continues at the expiry where the last one ended.
 */
final class ExpirySweep {

	/** Keys that expire at the same time are read again by each query, so few are run. */
	private static final int KEYS_PER_QUERY = 20_000;

	/** A key may turn up behind the position: after a late commit, or a slow clock. */
	static final int ROUNDS_PER_RESTART = 10;

	private final KeyTable table;

	private long position;

	private int round;

	ExpirySweep(KeyTable table) {
		this.table = table;
	}

	/**
	 * Runs one round.
	 * @param expiredBy the latest expiry to delete
	 * @param stopped asked after each step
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
