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
 * Limits a poll to a twentieth of a database connection's time, by a rest after each one
 * that is slow. Internal. Thread-safe.
 * <p>
 * A rest must not prolong an outage. So one slow poll earns none, and the next is
 * preceded by a statement that reads no row. That one takes the wait for a lock or a
 * server, and shows how much of a poll is only the round trip.
 */
public final class PollPace {

	/** The usual reason why a table with few rows is slow to read. */
	public static final String OLD_SNAPSHOT = "Unless many messages wait there, a long transaction, such as a report or "
			+ "a dump, probably makes the database keep the deleted rows. Find it in pg_stat_activity by its backend_xmin, "
			+ "or in information_schema.INNODB_TRX, and end it. On PostgreSQL, also check replication slots and autovacuum";

	private static final Logger logger = LoggerFactory.getLogger(PollPace.class);

	/** An outbox has two polls, which together stay within a tenth. */
	private static final int SHARE = 20;

	/** A shorter delay beyond the interval is not worth a warning. */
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
	 * Creates the pace of one poll.
	 * @param table what it reads
	 * @param interval how often it runs while it is quick
	 * @param advice what a rest delays, its likely cause and the remedy
	 */
	public PollPace(String table, Duration interval, String advice, LongSupplier nanoTime) {
		this.table = table;
		this.interval = interval.toNanos();
		this.advice = advice;
		this.nanoTime = nanoTime;
	}

	/** The nanoseconds of rest that work of this length earns. */
	public static long restAfter(long nanos) {
		return nanos * (SHARE - 1);
	}

	/** Whether the poll is to be left out now. */
	public synchronized boolean isResting() {
		return this.restsUntil != null && this.restsUntil - this.nanoTime.getAsLong() > 0;
	}

	/**
	 * Runs a poll, and measures it even if it fails, as by a timeout.
	 * @param database runs a statement where the poll will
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
	 * Lengthens the current rest, if any, for work that took the place of a failed poll.
	 */
	public synchronized void charge(long nanos) {
		Long until = this.restsUntil;
		if (until != null && isResting()) {
			this.restsUntil = until + restAfter(nanos);
		}
	}

}
