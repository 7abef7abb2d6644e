package io.gobridge.mqtt.deadletter;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

import io.gobridge.mqtt.runtime.ClockSteps;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.PollPace;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.SmartLifecycle;

/**
 * Deletes the dead letters that are older than the retention of their session, in all
 * stores. One pass over the stores for one session is called a sweep. Instances that
 * share a database may sweep at the same time without a lease, and each instance counts
 * only the rows that it has deleted. Internal.
 * <p>
 * A standby deletes nothing. A dead letter is kept if its session is no longer
 * configured, or while this instance redrives it. A forward jump of the system clock does
 * not count towards a dead letter's age while the application runs.
 */
public final class DeadLetterRetention implements SmartLifecycle {

	private static final Logger logger = LoggerFactory.getLogger(DeadLetterRetention.class);

	private static final Duration USUAL_INTERVAL = Duration.ofMinutes(1);

	private static final int PAGE = DeadLetterCatalog.PAGE;

	private final List<DeadLetterStore> stores;

	private final List<SessionSweep> sweeps = new CopyOnWriteArrayList<>();

	private final Predicate<String> beingRedriven;

	private final SessionClock clock;

	private final ClockSteps steps;

	private volatile boolean running;

	/**
	 * Runs the sweeps. It is {@code null} unless this component is running and at least
	 * one session has a rule.
	 */
	private @Nullable ScheduledThreadPoolExecutor scheduler;

	/**
	 * Creates the retention without accessing any store.
	 * @param stores the dead-letter stores that can be read, without duplicates
	 * @param deadLetters tells which dead letters are being redriven; if it is
	 * {@code null}, none are
	 */
	public DeadLetterRetention(Collection<DeadLetterStore> stores, @Nullable StoredDeadLetters deadLetters,
			SessionClock clock) {
		this.stores = List.copyOf(stores);
		this.beingRedriven = (deadLetters != null) ? deadLetters::isBeingRedriven : (id) -> false;
		this.clock = clock;
		this.steps = new ClockSteps(clock);
	}

	/** Begins to apply the retention of a session that was added. */
	public void add(Rule rule) {
		this.sweeps.add(new SessionSweep(rule, this.clock.nanoTime()));
		adjustScheduler();
	}

	/** Stops applying the retention of a removed session. Its dead letters stay. */
	public void remove(String session) {
		this.sweeps.removeIf((sweep) -> sweep.rule.session.equals(session));
		adjustScheduler();
	}

	/**
	 * Returns how many dead letters of a session this instance has deleted because they
	 * were too old.
	 */
	public long expired(String session) {
		return this.sweeps.stream()
			.filter((sweep) -> sweep.rule.session.equals(session))
			.mapToLong((sweep) -> sweep.expired.get())
			.sum();
	}

	@Override
	public void start() {
		this.running = true;
		adjustScheduler();
	}

	/** Stops deleting. A sweep that is running ends after its current page. */
	@Override
	public void stop() {
		this.running = false;
		adjustScheduler();
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	private synchronized void adjustScheduler() {
		boolean wanted = this.running && !this.sweeps.isEmpty();
		if (wanted && this.scheduler == null) {
			ScheduledThreadPoolExecutor started = Threads.scheduler(1, (task) -> Threads
				.daemon("gobridge-mqtt-dead-letter-retention", DeadLetterRetention.class.getClassLoader(), task));
			this.scheduler = started;
			started.scheduleWithFixedDelay(() -> sweep(started::isShutdown), 1, 1, TimeUnit.SECONDS);
		}
		else if (!wanted && this.scheduler != null) {
			this.scheduler.shutdown();
			this.scheduler = null;
		}
	}

	/**
	 * Runs a sweep for each session whose sweep is due. Only one thread at a time calls
	 * this method.
	 */
	void sweep(BooleanSupplier stopped) {
		// This call only makes ClockSteps check for a jump of the clock. A jump should be
		// detected early, because records that are written between a jump and its
		// detection are mistaken for records from before the jump.
		this.steps.since(Instant.EPOCH);
		for (SessionSweep sweep : this.sweeps) {
			if (this.clock.nanoTime() - sweep.dueAt >= 0 && sweep.rule.active.getAsBoolean()) {
				sweep.run(stopped);
			}
		}
	}

	/**
	 * The retention of one session.
	 *
	 * @param session the session's name
	 * @param retention how long after its failure a dead letter is kept
	 * @param active whether the session may use its stores now; {@code false} on a
	 * standby
	 * @param losses counts the deleted dead letters
	 */
	public record Rule(String session, Duration retention, BooleanSupplier active, Losses losses) {

	}

	/**
	 * Periodically deletes the expired dead letters of one session.
	 */
	private final class SessionSweep {

		private final Rule rule;

		private final AtomicLong expired = new AtomicLong();

		private long dueAt;

		private boolean failing;

		/**
		 * The nanoseconds that the current sweep has spent on table slices with nothing
		 * to delete.
		 */
		private long wasted;

		SessionSweep(Rule rule, long now) {
			this.rule = rule;
			this.dueAt = now;
		}

		void run(BooleanSupplier stopped) {
			long before = this.expired.get();
			this.wasted = 0;
			RuntimeException failure = null;
			for (DeadLetterStore store : DeadLetterRetention.this.stores) {
				try {
					sweep(store, stopped);
				}
				catch (RuntimeException ex) {
					// IN_USE is not a failure here: the active process may still hold the
					// lock on the store directory of another session.
					if (!(ex instanceof StoreException refusal && refusal.getKind() == StoreException.Kind.IN_USE)) {
						failure = ex;
					}
				}
			}
			report(this.expired.get() - before, stopped.getAsBoolean() ? null : failure);
			Duration tenth = this.rule.retention.dividedBy(10);
			// Each sweep also reads the old rows of other sessions and applications, and
			// deletes none of them. If that reading is slow, the pause before the next
			// sweep grows, up to a tenth of the retention.
			Duration rest = Collections.max(List.of(USUAL_INTERVAL, Duration.ofNanos(PollPace.restAfter(this.wasted))));
			Duration interval = Collections.min(List.of(tenth, rest));
			this.dueAt = DeadLetterRetention.this.clock.nanoTime() + interval.toNanos();
		}

		private void sweep(DeadLetterStore store, BooleanSupplier stopped) {
			Instant now = DeadLetterRetention.this.clock.now();
			if (this.rule.retention.compareTo(Duration.between(Instant.EPOCH, now)) > 0) {
				return;
			}
			Instant until = now.minus(this.rule.retention);
			DeadLetterFilter old = DeadLetterFilter.ALL.withUntil(until);
			if (store instanceof JdbcDeadLetterStore database) {
				sweepSlices(database, old, DeadLetter.idAfter(until), stopped);
			}
			else {
				deleteOwn(store, old, (query) -> DeadLetterCatalog.search(store, query, (topic) -> true), stopped);
			}
		}

		/**
		 * Deletes from the table slice by slice. Identifiers sort by the time of the
		 * failure. The search stops at the identifier {@code end}, since no later dead
		 * letter has expired.
		 */
		private void sweepSlices(JdbcDeadLetterStore store, DeadLetterFilter old, String end, BooleanSupplier stopped) {
			SessionClock clock = DeadLetterRetention.this.clock;
			Iterator<JdbcSlice> slices = store.search(DeadLetterQuery.ALL).slices(null).iterator();
			String last = "";
			while (last != null && last.compareTo(end) < 0 && !stopped.getAsBoolean()) {
				long begun = clock.nanoTime();
				long before = this.expired.get();
				JdbcSlice slice = slices.next();
				deleteOwn(store, old, (query) -> store.search(query).within(slice), stopped);
				this.wasted += (this.expired.get() == before) ? clock.nanoTime() - begun : 0;
				last = slice.last();
			}
		}

		private void deleteOwn(DeadLetterStore store, DeadLetterFilter old,
				Function<DeadLetterQuery, DeadLetterSearch> search, BooleanSupplier stopped) {
			// Take the session names from the store, since this session also owns the
			// dead letters of its retired client identifiers, under names like
			// "default/old-client-id".
			search.apply(DeadLetterQuery.of(old))
				.groups()
				.stream()
				.map(DeadLetterGroup::session)
				.distinct()
				.filter((session) -> SessionSettings.configured(session).equals(this.rule.session))
				.forEach((session) -> delete(store, search.apply(DeadLetterQuery.of(old.withSession(session))),
						stopped));
		}

		private void delete(DeadLetterStore store, DeadLetterSearch candidates, BooleanSupplier stopped) {
			List<DeadLetterMetadata> page = candidates.list(null, PAGE);
			while (!page.isEmpty() && !stopped.getAsBoolean()) {
				List<String> ids = page.stream().filter(this::isExpired).map(DeadLetterMetadata::id).toList();
				if (!ids.isEmpty()) {
					this.expired.addAndGet(store.delete(ids));
				}
				page = (page.size() == PAGE) ? candidates.list(page.get(PAGE - 1).id(), PAGE) : List.of();
			}
		}

		private boolean isExpired(DeadLetterMetadata metadata) {
			return DeadLetterRetention.this.steps.since(metadata.failedAt()).compareTo(this.rule.retention) > 0
					&& !DeadLetterRetention.this.beingRedriven.test(metadata.id());
		}

		private void report(long deleted, @Nullable RuntimeException failure) {
			if (deleted > 0) {
				this.rule.losses.add(Loss.DEAD_LETTER_EXPIRED, deleted);
				logger.warn("Session '{}': deleted {} dead letters older than dead-letter.retention ({})",
						this.rule.session, deleted, this.rule.retention);
			}
			if (failure != null && !this.failing) {
				logger.warn("Session '{}': dead-letter.retention cannot be applied now, and is tried again: {}",
						this.rule.session, failure.toString());
			}
			this.failing = failure != null;
		}

	}

}
