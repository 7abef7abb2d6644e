package io.gobridge.mqtt.store;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits a periodic query to a twentieth of a database connection's time. After slow
 * polls, the query rests, which means that its polls are skipped for a while. Internal.
 * Thread-safe.
 * <p>
 * A poll can also be slow because of an outage or a lock, and a rest would then only
 * delay the recovery. So a rest follows only two slow polls in a row, and the second poll
 * is preceded by a test statement that reads no row. Any wait for a lock or for the
 * server then delays the test statement and not the poll. The test statement's duration
 * is also subtracted from the poll's duration, to exclude the network's round trip.
 */
public final class PollPace {

	/** The usual reason why a table with few rows is slow to read. */
	public static final String OLD_SNAPSHOT = "Unless many messages wait there, a long transaction, such as a report or "
			+ "a dump, probably makes the database keep the deleted rows. Find it in pg_stat_activity by its backend_xmin, "
			+ "or in information_schema.INNODB_TRX, and end it. On PostgreSQL, also check replication slots and autovacuum";

	private static final Logger logger = LoggerFactory.getLogger(PollPace.class);

	/**
	 * A periodic query may use {@code 1/SHARE} of a connection's time. An outbox has two
	 * such queries, which together use at most a tenth.
	 */
	private static final int SHARE = 20;

	/** A rest is logged only if it exceeds the usual interval by this much. */
	private static final Duration NOTABLE_DELAY = Duration.ofSeconds(5);

	private static final Duration REMINDER = Duration.ofHours(1);

	private final String table;

	private final long interval;

	private final String advice;

	private final LongSupplier nanoTime;

	/** The nanoseconds of the last poll, if it was slow; otherwise 0. */
	private long lastCost;

	private @Nullable Long restsUntil;

	private @Nullable Long warnedAt;

	/**
	 * Creates the limit for one periodic query.
	 * @param table the table that the poll reads
	 * @param interval how often the poll runs while it is quick
	 * @param advice the text for the warning: what is delayed, the likely cause and the
	 * remedy
	 */
	public PollPace(String table, Duration interval, String advice, LongSupplier nanoTime) {
		this.table = table;
		this.interval = interval.toNanos();
		this.advice = advice;
		this.nanoTime = nanoTime;
	}

	/** The nanoseconds to rest after work that took this long. */
	public static long restAfter(long nanos) {
		return nanos * (SHARE - 1);
	}

	/** Whether polls are currently to be skipped. */
	public synchronized boolean isResting() {
		return this.restsUntil != null && this.restsUntil - this.nanoTime.getAsLong() > 0;
	}

	/**
	 * Runs a poll and measures its duration, even if the poll fails, for example with a
	 * timeout.
	 * @param database runs a statement on the database that is polled
	 */
	public <T> T run(Consumer<String> database, Supplier<T> poll) {
		long before = takeLastCost();
		long asked = this.nanoTime.getAsLong();
		if (before > 0) {
			database.accept("SELECT 1 FROM " + this.table + " WHERE 1 = 0");
		}
		long begun = this.nanoTime.getAsLong();
		try {
			return poll.get();
		}
		finally {
			long ended = this.nanoTime.getAsLong();
			measured(before, (ended - begun) - (begun - asked), ended);
		}
	}

	private synchronized long takeLastCost() {
		long cost = this.lastCost;
		this.lastCost = 0;
		return cost;
	}

	private synchronized void measured(long before, long cost, long now) {
		this.lastCost = (cost * SHARE > this.interval) ? cost : 0;
		long rest = restAfter(Math.min(before, this.lastCost));
		this.restsUntil = now + rest;
		if (rest - this.interval >= NOTABLE_DELAY.toNanos()
				&& (this.warnedAt == null || now - this.warnedAt >= REMINDER.toNanos())) {
			this.warnedAt = now;
			logger.warn("A poll of {} takes {} ms, so the next one waits {} s. {}", this.table,
					TimeUnit.NANOSECONDS.toMillis(cost), TimeUnit.NANOSECONDS.toSeconds(rest), this.advice);
		}
	}

	/**
	 * Lengthens the current rest, if any, to account for other database work that the
	 * caller has done because a poll failed.
	 */
	public synchronized void charge(long nanos) {
		Long until = this.restsUntil;
		if (until != null && isResting()) {
			this.restsUntil = until + restAfter(nanos);
		}
	}

}
