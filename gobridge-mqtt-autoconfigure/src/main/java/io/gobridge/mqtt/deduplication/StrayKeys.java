package io.gobridge.mqtt.deduplication;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.transaction.ApplicationTransaction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once if handlers commit keys to a table that the {@link KeyCleaner} does not
 * reach. Each round of deletions looks for the last committed key. That works however the
 * tenant is chosen, and costs the handlers no statement. Thread-safe.
 */
final class StrayKeys {

	private static final Logger logger = LoggerFactory.getLogger(JdbcDeduplication.class);

	private final AtomicReference<@Nullable Sample> last = new AtomicReference<>();

	private volatile boolean exist;

	boolean exist() {
		return this.exist;
	}

	/** Remembers a key that a transaction has inserted, once it has committed. */
	void sample(@Nullable ApplicationTransaction transaction, byte[] key, long expiresAt) {
		if (transaction != null && !this.exist) {
			transaction.enlist((outcome) -> {
				if (outcome == ApplicationTransaction.Outcome.COMMITTED) {
					this.last.set(new Sample(key, expiresAt));
				}
			});
		}
	}

	void check(KeyTable cleaned, String database, SessionClock clock) {
		Sample sample = this.last.getAndSet(null);
		// The time is read last, since another instance may delete an expired key.
		if (sample != null && !this.exist && cleaned.find(List.of(sample.key())).isEmpty()
				&& clock.now().toEpochMilli() < sample.expiresAt()) {
			this.exist = true;
			logger.warn("A handler has committed a de-duplication key that is not in GOBRIDGE_MESSAGE_KEY of {}. "
					+ "If your tenants have their own schemas or databases, their keys never expire. Run this "
					+ "regularly in each: DELETE FROM GOBRIDGE_MESSAGE_KEY WHERE EXPIRES_AT < ?, with a time in epoch "
					+ "milliseconds that is before the arrival of the oldest waiting message", database);
		}
	}

	private record Sample(byte[] key, long expiresAt) {
	}

}
