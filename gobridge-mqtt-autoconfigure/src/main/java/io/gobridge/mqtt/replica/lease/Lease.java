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
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcStatements.Reader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One tenure of a replica as the leader. Its {@link LeaseGroup} renews it several times a
 * second. While that fails the lease <i>lapses</i>, which only pauses the tenure. It is
 * over when another replica has taken the lease, this one gives it up, or the database
 * has lost some of its commits. Safe for any thread.
 */
public final class Lease {

	/** How long the standbys wait for a renewal. */
	public static final Duration DURATION = SharedConnections.TIMEOUT;

	/** The pause between two renewals, and before a failed statement is repeated. */
	public static final Duration RENEWAL_INTERVAL = Duration.ofMillis(250);

	private static final Logger logger = LoggerFactory.getLogger(Lease.class);

	/** How long a renewal is relied on: less than the duration, since clocks drift. */
	private static final long TRUSTED_NANOS = DURATION.toNanos() * 3 / 4;

	/** A standby, if there is one, takes a free lease within this many looks. */
	private static final int LOOKS_FOR_SUCCESSOR = 10;

	private static final String LOCK_NOT_AVAILABLE = "55P03";

	/** Reaches the database outside the pool. */
	public final DataSource source;

	public final ReplicaIdentity identity;

	public final SessionClock clock;

	/** Why a statement of the inbox is being repeated. */
	volatile @Nullable String obstacle;

	/** {@code null} if this replica has no endpoints, and so answers no standby. */
	volatile @Nullable RequestWatch requests;

	/** Set by its group. */
	volatile Executor followUps = Runnable::run;

	/** Only the latest report counts, so none piles up. */
	private final AtomicReference<@Nullable Runnable> dueReport = new AtomicReference<>();

	private final AtomicReference<Fence> fence;

	private final Consumer<@Nullable SQLException> renewals;

	private final CountDownLatch over = new CountDownLatch(1);

	private final CompletableFuture<Void> ended = new CompletableFuture<>();

	private final CompletableFuture<Boolean> successorExpected = new CompletableFuture<>();

	/** The time just before the last successful renewal was sent. */
	private volatile long askedAt;

	/** Whether the lease's counter may be ahead of the fence, after a lost answer. */
	private final AtomicBoolean beatUncertain = new AtomicBoolean();

	/** The lease as it was read after a statement had been refused. */
	private volatile @Nullable LeaseRow refusedBy;

	/** Whether the last {@link Renewal} has left it out, because its row was locked. */
	private volatile boolean skipped;

	/** The counter as the thread of the renewals has last read it. */
	private long beatRead = Long.MAX_VALUE;

	/** The time just before that read was sent. */
	private long beatReadAt;

	/** Creates one that is not renewed until {@link LeaseGroup#keep} gets it. */
	Lease(DataSource source, ReplicaIdentity identity, Fence fence, SessionClock clock, long askedAt,
			Consumer<@Nullable SQLException> renewals) {
		this.source = source;
		this.identity = identity;
		this.fence = new AtomicReference<>(fence);
		this.clock = clock;
		this.askedAt = askedAt;
		this.renewals = renewals;
	}

	/**
	 * Stands in for the lease of an inbox that is only to be read. It is not in the
	 * database, and the first attempt to write ends it.
	 */
	public static Lease readOnly(DataSource source, ReplicaIdentity identity) {
		Fence none = new Fence(identity.inbox(), 0, "", 0, 0, 0);
		return new Lease(source, identity, none, SessionClock.SYSTEM, 0, (failure) -> {
		});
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

	/** The database has confirmed a row of the inbox. */
	void wrote(long file, long at) {
		this.fence.updateAndGet((known) -> known.withRow(file, at));
	}

	/** The database has confirmed a change of the lease that was no renewal. */
	void changed(Fence used) {
		reached(used.beat() + 1);
		this.beatUncertain.set(true);
	}

	private void reached(long beat) {
		this.fence.updateAndGet((known) -> known.withBeat(beat));
	}

	/**
	 * A statement has not passed its fence, which ends the tenure.
	 * @param row the lease as it was read afterwards
	 */
	void refused(Fence used, LeaseRow row) {
		refused(used, row, Runnable::run);
	}

	/** The same, with an executor for the callbacks of {@link #ended()}. */
	void refused(Fence used, LeaseRow row, Executor callbacks) {
		// If a later row has been written since, the fence's row may rightly be gone.
		if (used.hasSameRow(fence())) {
			if (this.refusedBy == null) {
				this.refusedBy = row;
			}
			this.over.countDown();
			callbacks.execute(this::release);
		}
	}

	/** Whether it is over because the database has lost commits, and is still ours. */
	public boolean wentBack() {
		LeaseRow row = this.refusedBy;
		return row != null && fence().holder().equals(row.holder());
	}

	/** See {@link io.gobridge.mqtt.store.SharedVolume#survivingRenewals}. */
	public long survivingRenewals() {
		LeaseRow row = this.refusedBy;
		return (row != null) ? row.survivingRenewals(fence()) : Long.MAX_VALUE;
	}

	/** Whether it was renewed so recently that no other replica can have taken it. */
	public boolean isConfirmed() {
		return !isOver() && this.clock.nanoTime() - this.askedAt < TRUSTED_NANOS;
	}

	/** Why a statement of its inbox is being repeated, or {@code null}. */
	public @Nullable String obstacle() {
		return this.obstacle;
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
	 * @return completes with whether a successor is to be expected
	 */
	public CompletableFuture<Boolean> release() {
		this.over.countDown();
		this.ended.complete(null);
		return this.successorExpected;
	}

	/** Waits for some time, or until the tenure is over. Keeps an interrupt. */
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
	 * Frees it in the database, once the tenure is over. Blocks.
	 * @param look reads it together with the replica's other leases
	 * @param lookInterval the pause between two looks of a standby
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
			// After a failure, the other replicas may well reach the database.
			this.successorExpected.complete(true);
		}
	}

	/**
	 * Renews it between two statements of its inbox, if the last {@link Renewal} has
	 * skipped it: under load, those keep its row locked nearly all the time.
	 */
	void renewIfSkipped(StatementRunner connection) throws SQLException {
		if (this.skipped) {
			this.skipped = false;
			long now = this.clock.nanoTime();
			Fence used = fence();
			try {
				// The next statement finds out why it was refused.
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

	/** Returns whether the lease's counter has to be read, which the caller then does. */
	boolean takeUncertainty() {
		return this.beatUncertain.getAndSet(false);
	}

	/**
	 * The lease was read after a {@link Renewal}, and is still ours. A higher counter
	 * than at the last such read proves a renewal since that one was asked for.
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
	 * Runs what follows from a renewal on another thread. Logging or starting a thread
	 * for each of many sessions would make the next renewal late.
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
