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
 * reach, and then warns once. That works however the tenant is chosen.
 * <p>
 * Each round of deletions looks for the last committed key. If it is missing, it is in a
 * tenant's table or was lost, as in a failover. So the handlers search for it too, in
 * their query for aliases. Only a key that they see and the cleaner does not proves that
 * there is another table. Without that proof, the search ends once the cleaner finds new
 * keys again.
 * <p>
 * Thread-safe, except that only one thread at a time may {@link #check}.
 */
final class StrayKeys {

	private static final Logger logger = LoggerFactory.getLogger(JdbcDeduplication.class);

	/** Bounds the size of the handlers' query, and the length of a search. */
	private static final int MOST_MISSING = 8;

	private final AtomicReference<@Nullable Sample> last = new AtomicReference<>();

	/** The oldest are kept until they expire, since a tenant may send rarely. */
	private volatile List<Sample> missing = List.of();

	/** How many more rounds must find their key before the search ends. */
	private volatile int searchRounds;

	private volatile boolean proven;

	private boolean warned;

	boolean mayExist() {
		return this.searchRounds > 0 || this.proven;
	}

	/** Remembers a key that a transaction has inserted, once it has committed. */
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
	 * same query searches for the missing keys.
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
		// Read before the query, since a lost key returns if its message comes again.
		List<Sample> seen = samples.stream().filter((sample) -> sample.seen().get()).toList();
		Set<ByteBuffer> found = cleaned.find(samples.stream().map(Sample::key).toList()).keySet();
		// The time is read last, since another instance may delete an expired key.
		long now = clock.now().toEpochMilli();
		List<Sample> absent = samples.stream()
			.filter((sample) -> !sample.isIn(found) && now < sample.expiresAt())
			.toList();
		this.missing = absent.stream().limit(MOST_MISSING).toList();
		this.proven = seen.stream().anyMatch((sample) -> !sample.isIn(found));
		if (newest != null) {
			// Each missing key doubles the search, until it lasts long enough for a
			// tenant that sends less often than the default one.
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
	 * @param seen whether a handler has found it after the cleaner had missed it
	 */
	private record Sample(byte[] key, long expiresAt, AtomicBoolean seen) {

		boolean isIn(Set<ByteBuffer> keys) {
			return keys.contains(ByteBuffer.wrap(this.key));
		}

	}

}
