package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.transaction.ApplicationTransaction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether handlers commit keys to a table that the {@link KeyCleaner} does not
 * reach, such as a tenant's table, and then warns once. The detection does not depend on
 * how the application selects the tenant.
 * <p>
 * In each round of deletions, the cleaner looks up the most recently committed key. If
 * that key is missing, it is either in another table or was lost, as in a failover. To
 * find out, the handlers' transactions also look for the missing keys whenever they query
 * for aliases. If a handler finds a key that the cleaner does not find, another table
 * must exist. Without that proof, the search ends once the cleaner again finds the newly
 * committed keys.
 * <p>
 * Thread-safe, except that only one thread at a time may call {@link #check}.
 */
final class StrayKeys {

	private static final Logger logger = LoggerFactory.getLogger(JdbcDeduplication.class);

	/**
	 * The maximum number of missing keys that are remembered. This limits the size of the
	 * handlers' query, and the number of rounds that a search lasts.
	 */
	private static final int MOST_MISSING = 8;

	private final AtomicReference<@Nullable Sample> last = new AtomicReference<>();

	/**
	 * The committed keys that the cleaner has not found. The oldest keys stay in the list
	 * until they expire, since their tenant may send messages only rarely.
	 */
	private volatile List<Sample> missing = List.of();

	/**
	 * The remaining length of the search for another table, in rounds of deletions. A
	 * round counts only if the cleaner finds the most recently committed key.
	 */
	private volatile int searchRounds;

	private volatile boolean proven;

	private boolean warned;

	boolean mayExist() {
		return this.searchRounds > 0 || this.proven;
	}

	/**
	 * Remembers an inserted key when its transaction commits, so that the cleaner can
	 * look it up.
	 */
	void sample(@Nullable ApplicationTransaction transaction, byte[] key, long expiresAt) {
		if (transaction != null) {
			transaction.enlist((outcome) -> {
				if (outcome == ApplicationTransaction.Outcome.COMMITTED) {
					this.last.set(new Sample(key, expiresAt, new AtomicBoolean()));
				}
			});
		}
	}

	/**
	 * Returns whether the table of a handler's transaction has any of the given keys. The
	 * same query also looks for the keys that the cleaner has not found.
	 */
	boolean findsAny(KeyTable selected, List<byte[]> keys) {
		List<Sample> sought = this.proven ? List.of() : this.missing;
		Set<ByteBuffer> found = selected.find(Stream.concat(keys.stream(), sought.stream().map(Sample::key)).toList())
			.keySet();
		sought.stream().filter((sample) -> sample.isIn(found)).forEach((sample) -> sample.seen().set(true));
		return keys.stream().map(ByteBuffer::wrap).anyMatch(found::contains);
	}

	void check(KeyTable cleaned, String database, SessionClock clock) {
		Sample newest = this.last.getAndSet(null);
		List<Sample> samples = Stream.concat(this.missing.stream(), Stream.ofNullable(newest)).toList();
		if (samples.isEmpty()) {
			return;
		}
		// Read the "seen" flags before the query. A lost key is inserted again when its
		// message is redelivered. If that happened just after the query, a handler could
		// see a key that the query has missed. That would be mistaken for proof of
		// another table.
		List<Sample> seen = samples.stream().filter((sample) -> sample.seen().get()).toList();
		Set<ByteBuffer> found = cleaned.find(samples.stream().map(Sample::key).toList()).keySet();
		// Read the time after the query, so that a key which another instance has just
		// deleted counts as expired and not as missing.
		long now = clock.now().toEpochMilli();
		List<Sample> absent = samples.stream()
			.filter((sample) -> !sample.isIn(found) && now < sample.expiresAt())
			.toList();
		this.missing = absent.stream().limit(MOST_MISSING).toList();
		this.proven = seen.stream().anyMatch((sample) -> !sample.isIn(found));
		if (newest != null) {
			// Each missing key doubles the number of rounds, so that the search becomes
			// long enough for a tenant that sends less often than the default tenant.
			this.searchRounds = absent.contains(newest) ? 1 << (this.missing.size() - 1)
					: Math.max(0, this.searchRounds - 1);
		}
		if (this.proven && !this.warned) {
			this.warned = true;
			logger.warn("A handler has committed a de-duplication key that is not in GOBRIDGE_MESSAGE_KEY of {}. "
					+ "If your tenants have their own schemas or databases, their keys never expire. Run this "
					+ "regularly in each: DELETE FROM GOBRIDGE_MESSAGE_KEY WHERE EXPIRES_AT < ?, with a time in epoch "
					+ "milliseconds that is before the arrival of the oldest waiting message", database);
		}
	}

	/**
	 * A committed key.
	 *
	 * @param seen whether a handler has found the key after the cleaner had failed to
	 * find it
	 */
	private record Sample(byte[] key, long expiresAt, AtomicBoolean seen) {

		boolean isIn(Set<ByteBuffer> keys) {
			return keys.contains(ByteBuffer.wrap(this.key));
		}

	}

}
