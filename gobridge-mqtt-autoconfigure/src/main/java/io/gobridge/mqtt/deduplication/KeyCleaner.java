package io.gobridge.mqtt.deduplication;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.gobridge.mqtt.deduplication.KeyDatabases.Target;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Periodically deletes expired de-duplication keys, including keys of other instances and
 * applications. Each database has its own task, so that an unresponsive database does not
 * delay the others.
 */
final class KeyCleaner implements AutoCloseable {

	/**
	 * The logger is named after {@link JdbcDeduplication}, so that users have one logger
	 * to configure.
	 */
	private static final Logger logger = LoggerFactory.getLogger(JdbcDeduplication.class);

	private static final Duration LONGEST_INTERVAL = Duration.ofMinutes(1);

	private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(1);

	private static final int MAX_THREADS = 8;

	private static final ThreadFactory THREADS = (task) -> Threads.detached("gobridge-mqtt-keys",
			KeyCleaner.class.getClassLoader(), task);

	private final Collection<KeyDatabases> sources;

	private final ExpiryCutoff cutoff;

	private final SessionClock clock;

	private final Set<Duration> intervals = ConcurrentHashMap.newKeySet();

	private final ScheduledExecutorService timer = Threads.scheduler(1, THREADS);

	private final ExecutorService workers = Threads.pool(MAX_THREADS, SHORTEST_INTERVAL.dividedBy(2), THREADS);

	/**
	 * Creates a cleaner that is not scheduled yet.
	 * @param sources the databases to clean; later changes of the collection take effect
	 */
	KeyCleaner(Collection<KeyDatabases> sources, ExpiryCutoff cutoff, SessionClock clock) {
		this.clock = clock;
		this.sources = sources;
		this.cutoff = cutoff;
	}

	/** Schedules the deletion at an interval that suits the given retention of keys. */
	void schedule(Duration retention) {
		this.cutoff.retain(retention);
		Duration interval = (retention.compareTo(LONGEST_INTERVAL) < 0) ? SHORTEST_INTERVAL : LONGEST_INTERVAL;
		if (this.intervals.add(interval)) {
			this.timer.scheduleWithFixedDelay(this::deleteExpired, interval.toMillis(), interval.toMillis(),
					TimeUnit.MILLISECONDS);
		}
	}

	CompletableFuture<Void> deleteExpired() {
		try {
			ExpiryCutoff.Round round = this.cutoff.next();
			return inEach(this.sources.stream().flatMap((source) -> source.all().stream()).toList(),
					(database) -> deleteExpired(database, round));
		}
		catch (RuntimeException ex) {
			// Do not rethrow, or the timer would cancel all later runs.
			logger.atLevel(this.timer.isShutdown() ? Level.DEBUG : Level.WARN)
				.setCause(ex)
				.log("Expired de-duplication keys are not deleted this time");
			return CompletableFuture.completedFuture(null);
		}
	}

	/** Runs a task for each database that is not busy with an earlier task. */
	CompletableFuture<Void> inEach(List<Target> databases, Consumer<Target> task) {
		return CompletableFuture.allOf(databases.stream()
			.filter((database) -> database.busy.compareAndSet(false, true))
			.map((database) -> CompletableFuture.runAsync(() -> task.accept(database), this.workers)
				.whenComplete((none, failure) -> database.busy.set(false)))
			.toArray(CompletableFuture<?>[]::new));
	}

	private void deleteExpired(Target database, ExpiryCutoff.Round round) {
		try {
			if (this.timer.isShutdown()) {
				return;
			}
			database.direct.schema().prepare();
			try {
				database.direct.census().strays().check(database.direct, database.name, this.clock);
				database.sweep.run(round.expiredBy(), this.timer::isShutdown);
				database.overdue.check(database.direct, database.name, round);
			}
			finally {
				// Even if the deletion has failed, check which kinds of key (sorted keys
				// or digests) the table holds, since routes look up only those kinds.
				database.direct.updateCensus();
			}
			database.warned = false;
		}
		catch (RuntimeException ex) {
			// Do not warn about an unavailable database, since the routes report the
			// outage.
			boolean quiet = database.warned || this.timer.isShutdown() || DatabaseFailures.isUnavailable(ex);
			database.warned |= !quiet;
			logger.atLevel(quiet ? Level.DEBUG : Level.WARN)
				.setCause(ex)
				.log("Expired de-duplication keys cannot be deleted in {}. The database user must be allowed to delete from GOBRIDGE_MESSAGE_KEY",
						database.name);
		}
	}

	@Override
	public void close() {
		// Do not interrupt the threads, since that would close the file of an embedded
		// database.
		this.timer.shutdown();
		this.workers.shutdown();
	}

}
