package io.gobridge.mqtt.replica.lease;

import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcStatements.Reader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lease that makes a replica the leader of a session, for one tenure. The
 * {@link LeaseGroup} renews the lease several times a second, by raising a counter in its
 * database row. While renewals fail, the lease has lapsed, which only pauses the tenure.
 * The tenure is over when another replica takes the lease, this replica gives it up, or
 * the database loses commits. Each statement checks for that with an SQL condition, the
 * {@link Fence}. Safe for any thread.
 */
public final class Lease {

	/**
	 * How long the standbys wait for a renewal before they take the lease. This constant
	 * is also read in applications without Spring JDBC, so the static initializer of this
	 * class must not need that library.
	 */
	public static final Duration DURATION = StatementRunner.TIMEOUT;

	/** The pause between two renewals, and before a failed statement is repeated. */
	public static final Duration RENEWAL_INTERVAL = Duration.ofMillis(250);

	private static final Logger logger = LoggerFactory.getLogger(Lease.class);

	/**
	 * How long after a renewal the leader assumes that it still has the lease. It is less
	 * than {@link #DURATION}, since the replicas' clocks may run at different speeds.
	 */
	private static final Duration TRUSTED = DURATION.multipliedBy(3).dividedBy(4);

	/**
	 * How many times a freed lease is polled to see whether a successor has taken it. A
	 * running standby takes the lease before these polls are over.
	 */
	private static final int LOOKS_FOR_SUCCESSOR = 10;

	private static final String LOCK_NOT_AVAILABLE = "55P03";

	private final DataSource source;

	private final ReplicaIdentity identity;

	private final SessionClock clock;

	private volatile @Nullable String obstacle;

	/**
	 * Answers the requests that standbys forward, or is {@code null} if this replica has
	 * no Actuator endpoints.
	 */
	private volatile @Nullable RequestPoll requests;

	/** Runs the tasks of {@link #followUp}. The {@link LeaseGroup} sets it. */
	private volatile Executor followUps = Runnable::run;

	/**
	 * The pending call of the renewal listener. A newer call replaces it, so calls cannot
	 * pile up behind a slow listener.
	 */
	private final AtomicReference<@Nullable Runnable> dueReport = new AtomicReference<>();

	private final ErasureGuard guard;

	/** Completes with whether the session still exists, after the tenure has ended. */
	private volatile CompletableFuture<Boolean> exists = CompletableFuture.completedFuture(true);

	private final AtomicReference<Fence> fence;

	private final Consumer<@Nullable SQLException> renewals;

	private final CountDownLatch over = new CountDownLatch(1);

	private final CompletableFuture<Void> ended = new CompletableFuture<>();

	private final CompletableFuture<Boolean> successorExpected = new CompletableFuture<>();

	/** The time just before the last successful renewal was sent. */
	private volatile long askedAt;

	/**
	 * Whether the renewal counter in the database may be higher than the value in
	 * {@link #fence}, for example because the answer to a renewal was lost.
	 */
	private final AtomicBoolean beatUncertain = new AtomicBoolean();

	/**
	 * The lease's row, read after a statement has failed the check of its fence.
	 * {@code null} until that happens.
	 */
	private volatile @Nullable LeaseRow refusedBy;

	/**
	 * Whether the last {@link Renewal} has skipped this lease, because its row was
	 * locked.
	 */
	private volatile boolean skipped;

	/** The renewal counter, as the renewing thread has last read it. */
	private long beatRead = Long.MAX_VALUE;

	/** The time just before the query for {@link #beatRead} was sent. */
	private long beatReadAt;

	/**
	 * Creates a lease that is not renewed until it is passed to {@link LeaseGroup#keep}.
	 */
	Lease(DataSource source, ReplicaIdentity identity, Fence fence, SessionClock clock, long askedAt,
			ErasureGuard guard, Consumer<@Nullable SQLException> renewals) {
		this.source = source;
		this.identity = identity;
		this.fence = new AtomicReference<>(fence);
		this.clock = clock;
		this.askedAt = askedAt;
		this.renewals = renewals;
		this.guard = guard;
	}

	/**
	 * Creates a placeholder lease for reading an inbox. The placeholder is not in the
	 * database, and the first attempt to write ends it.
	 */
	public static Lease readOnly(DataSource source, ReplicaIdentity identity) {
		Fence none = new Fence(identity.inbox(), 0, "", 0, 0, 0);
		return new Lease(source, identity, none, SessionClock.SYSTEM, 0, new ErasureGuard(SessionClock.SYSTEM),
				(failure) -> {
				});
	}

	/** The lease's database, with connections outside the application's pool. */
	public DataSource dataSource() {
		return this.source;
	}

	public ReplicaIdentity identity() {
		return this.identity;
	}

	public SessionClock clock() {
		return this.clock;
	}

	@Nullable RequestPoll requestPoll() {
		return this.requests;
	}

	void pollRequestsWith(RequestPoll poll) {
		this.requests = poll;
	}

	/**
	 * Runs a callback that reports lost commits, once it is known that the session has
	 * not been erased. An erasure also deletes rows, and must not be reported as a loss.
	 */
	public void unlessErased(Runnable report) {
		this.exists.thenAccept((provided) -> {
			if (provided) {
				report.run();
			}
		});
	}

	void runFollowUpsOn(Executor executor) {
		this.followUps = executor;
	}

	public boolean isReadOnly() {
		return number() == 0;
	}

	public long number() {
		return fence().number();
	}

	public Fence fence() {
		return Objects.requireNonNull(this.fence.get());
	}

	/** Records a committed row of the inbox, which the fence requires from now on. */
	void wrote(long file, long at) {
		this.fence.updateAndGet((known) -> known.withRow(file, at));
	}

	/**
	 * Records that a statement other than a regular renewal has raised the renewal
	 * counter.
	 */
	void changed(Fence used) {
		reached(used.beat() + 1);
		this.beatUncertain.set(true);
	}

	private void reached(long beat) {
		this.fence.updateAndGet((known) -> known.withBeat(beat));
	}

	/**
	 * Ends the tenure because a statement has not passed its fence, unless that fence was
	 * outdated.
	 * @param row the lease as it was read afterwards
	 */
	void refused(Fence used, LeaseRow row) {
		refused(used, row, Runnable::run);
	}

	/**
	 * Like {@link #refused(Fence, LeaseRow)}, with an executor for the callbacks of
	 * {@link #ended()}.
	 */
	void refused(Fence used, LeaseRow row, Executor callbacks) {
		// Ignore an outdated fence: after a later write, this leader may itself have
		// deleted the inbox row that the fence required.
		if (used.hasSameRow(fence())) {
			if (this.refusedBy == null) {
				this.exists = this.guard.saw(row);
				this.refusedBy = row;
			}
			this.over.countDown();
			callbacks.execute(this::release);
		}
	}

	/**
	 * Whether the tenure has ended because the database lost commits, while the lease
	 * still names this replica.
	 */
	public boolean wentBack() {
		LeaseRow row = this.refusedBy;
		return row != null && fence().holder().equals(row.holder());
	}

	/**
	 * How many of this tenure's renewals the database has kept, or {@link Long#MAX_VALUE}
	 * if no commits were found to be lost.
	 */
	public long survivingRenewals() {
		LeaseRow row = this.refusedBy;
		return (row != null) ? row.survivingRenewals(fence()) : Long.MAX_VALUE;
	}

	/**
	 * Whether the lease was renewed so recently that no other replica can have taken it.
	 */
	public boolean isConfirmed() {
		return !isOver() && this.clock.nanoTime() - this.askedAt < this.clock.leaseTime(TRUSTED).toNanos();
	}

	/**
	 * Describes the failure because of which a statement of the inbox is being repeated.
	 * Returns {@code null} if no statement is being repeated.
	 */
	public @Nullable String obstacle() {
		return this.obstacle;
	}

	void statementFailed(String failure) {
		this.obstacle = failure;
	}

	void statementSucceeded() {
		this.obstacle = null;
	}

	public boolean isOver() {
		return this.over.getCount() == 0;
	}

	/** Fails if the tenure is over. */
	public void checkTenure() throws IOException {
		if (isOver()) {
			throw new IOException("this replica no longer has the lease");
		}
	}

	/** Completes when the tenure is over. */
	public CompletableFuture<Void> ended() {
		return this.ended;
	}

	/**
	 * Ends the tenure at once, and frees the lease unless another replica has it.
	 * @return completes with whether another replica has taken the lease or may still
	 * take over
	 */
	public CompletableFuture<Boolean> release() {
		this.over.countDown();
		this.ended.complete(null);
		return this.successorExpected;
	}

	/**
	 * Waits for the given time, or until the tenure is over. Preserves the thread's
	 * interrupt status.
	 */
	public void pause(Duration time) {
		boolean interrupted = Thread.interrupted();
		try {
			this.clock.await(this.over, time);
		}
		catch (InterruptedException ex) {
			interrupted = true;
		}
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * Frees the lease in the database once the tenure is over, and waits briefly for a
	 * successor.
	 * @param look reads the lease's row, in the poll that the replica's sessions share
	 * @param lookInterval how often a standby polls the lease
	 */
	void free(LeaseTable table, Reader<LeaseTable, LeaseRow> look, Duration lookInterval) {
		try {
			Fence last = fence();
			if (this.refusedBy == null && !table.release(last)) {
				refused(last, table.read());
			}
			this.successorExpected.complete(wentBack() || awaitSuccessor(table, look, lookInterval));
		}
		catch (SQLException ex) {
			logger.debug("The lease could not be freed, so it runs out", ex);
		}
		finally {
			// After a failure, expect a successor: the other replicas may still reach the
			// database.
			this.successorExpected.complete(true);
		}
	}

	/**
	 * Renews the lease between two statements of the inbox, if the last {@link Renewal}
	 * has skipped it. A regular renewal skips locked rows, and under load the inbox's
	 * statements keep the lease's row locked nearly all the time.
	 */
	void renewIfSkipped(StatementRunner connection) throws SQLException {
		if (this.skipped) {
			this.skipped = false;
			long now = this.clock.nanoTime();
			Fence used = fence();
			try {
				// A refused renewal is ignored here, since the next statement checks the
				// same fence.
				if (new LeaseTable(connection, this.identity).renew(used)) {
					reached(used.beat() + 1);
					confirm(now);
				}
			}
			finally {
				this.beatUncertain.set(true);
			}
		}
	}

	private synchronized void confirm(long askedAt) {
		if (askedAt - this.askedAt > 0) {
			this.askedAt = askedAt;
		}
	}

	void renewed(Fence used, long askedAt) {
		this.skipped = false;
		reached(used.beat() + 1);
		confirm(askedAt);
		report(null);
	}

	void notRenewed(SQLException failure) {
		this.beatUncertain.set(true);
		if (!isConfirmed()) {
			report(failure);
		}
	}

	/**
	 * Returns whether the renewal counter is uncertain, and clears that flag. If so, the
	 * caller must read the counter from the database.
	 */
	boolean takeUncertainty() {
		return this.beatUncertain.getAndSet(false);
	}

	/**
	 * Records the renewal counter that a {@link Renewal} has read while this replica
	 * still holds the lease. If the counter has risen since the previous read, the lease
	 * counts as renewed at the time of that previous read.
	 */
	void saw(long beat, long askedAt, boolean skipped) {
		if (beat > this.beatRead) {
			confirm(this.beatReadAt);
		}
		this.beatRead = beat;
		this.beatReadAt = askedAt;
		this.skipped = skipped;
		reached(beat);
		if (isConfirmed()) {
			report(null);
		}
		else if (skipped) {
			report(new SQLTransientException("The row of the lease is locked", LOCK_NOT_AVAILABLE));
		}
	}

	private void report(@Nullable SQLException lapse) {
		if (this.dueReport.getAndSet(() -> this.renewals.accept(lapse)) == null) {
			followUp(() -> {
				Runnable report = this.dueReport.getAndSet(null);
				if (report != null && !isOver()) {
					report.run();
				}
			});
		}
	}

	/**
	 * Runs a task on another thread than the one that renews the leases. With many
	 * sessions, logging or starting threads on the renewing thread would delay the next
	 * renewal.
	 */
	public void followUp(Runnable task) {
		this.followUps.execute(task);
	}

	private boolean awaitSuccessor(LeaseTable table, Reader<LeaseTable, LeaseRow> look, Duration lookInterval)
			throws SQLException {
		for (int i = 0; i < LOOKS_FOR_SUCCESSOR; i++) {
			if (look.read(table).holder() != null) {
				return true;
			}
			LockSupport.parkNanos(this.clock.realTime(lookInterval).toNanos());
		}
		return false;
	}

}
