package io.gobridge.mqtt.replica.lease;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.ProcessTimer;
import io.gobridge.mqtt.runtime.SerialQueue;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcRefusal;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import org.jspecify.annotations.Nullable;

/**
 * Polls the lease of one session for this replica, and takes the lease when it is free or
 * has run out. For one thread at a time.
 */
public final class LeaseCandidate implements AutoCloseable {

	/**
	 * The shortest pause between two polls of the lease. A longer pause would prolong the
	 * time without a leader during a takeover.
	 */
	public static final Duration LOOK_INTERVAL = Duration.ofMillis(100);

	/**
	 * Polls and renews this lease together with the leases of the replica's other
	 * sessions.
	 */
	private final LeaseGroup group;

	private final SharedConnections connections;

	private final SessionClock clock;

	private final ReplicaIdentity identity;

	private final LeaseTable table;

	private final BrokerTable brokers;

	private final Executor polls;

	private final LeaseExpiryDetector expiry;

	private final ErasureGuard guard;

	/** Whether this replica has ever seen the lease's row. */
	private boolean seenRow;

	private boolean inDoubt;

	private volatile LeaseHistory history = new LeaseHistory();

	private volatile @Nullable Function<Lease, RequestPoll> requestPolls;

	/**
	 * The lease's row from the last poll if the lease may be taken, otherwise
	 * {@code null}.
	 */
	private @Nullable LeaseRow free;

	private volatile @Nullable Lease latest;

	/** The value of {@link LeaseGroup#recoveries} at the last poll. */
	private long recoveries;

	private boolean withLedger;

	/**
	 * Whether the last write was cancelled or got no answer. If so, the lease is not read
	 * until a write succeeds, because its row may show cancelled commits that were never
	 * replicated. If this replica saw those commits and a failover then dropped them, the
	 * replica would wrongly report a loss.
	 */
	private boolean writesBlocked;

	/**
	 * Creates a candidate with a {@link LeaseGroup} of its own. Opens no connection yet.
	 * @param source opens connections outside any pool
	 */
	public LeaseCandidate(DataSource source, ReplicaIdentity identity, SessionClock clock) {
		this(new LeaseGroup(SharedConnections.of(source), clock), identity);
	}

	LeaseCandidate(LeaseGroup group, ReplicaIdentity identity) {
		this.group = group;
		this.polls = new SerialQueue("gobridge-mqtt-election", group.threads());
		this.connections = group.connections();
		this.clock = group.clock();
		this.expiry = new LeaseExpiryDetector(this.clock);
		this.identity = identity;
		this.guard = new ErasureGuard(this.clock);
		this.table = new LeaseTable(this.connections, identity);
		this.brokers = new BrokerTable(this.connections, identity);
	}

	public ReplicaIdentity identity() {
		return this.identity;
	}

	/** The lease's database, with connections outside the application's pool. */
	public DataSource dataSource() {
		return this.connections;
	}

	/** Whether this replica certainly holds the lease. Any thread. */
	public boolean isConfirmed() {
		Lease lease = this.latest;
		return lease != null && lease.isConfirmed();
	}

	public ErasureGuard guard() {
		return this.guard;
	}

	public SessionClock clock() {
		return this.clock;
	}

	/** How many sessions share this replica's connections; at least one. */
	public int sessionsInGroup() {
		return this.connections.sessions();
	}

	/** Removes this candidate from its group, once its session has stopped for good. */
	public void leaveGroup() {
		this.group.leave(this);
	}

	/**
	 * Takes over the {@link LeaseHistory} of the session's previous candidate, so that
	 * lost commits are still detected after the session's settings have changed. Called
	 * before the first poll.
	 */
	public void continueFrom(LeaseCandidate previous) {
		this.history = previous.history;
	}

	/**
	 * Adds a renewal by this replica to the {@link LeaseHistory}, so that the next
	 * {@link #take} notices if a database failover has lost that renewal. Any thread.
	 */
	public void recordRenewal(Lease lease) {
		this.history.renewed(lease.fence(), this.clock.now());
	}

	/** The name of this replica in the lease. */
	public String holder() {
		return this.group.holder();
	}

	/** The table in which each leader records its broker. */
	public BrokerTable brokers() {
		return this.brokers;
	}

	/**
	 * Sets the factory of the {@link RequestPoll} that answers standbys' requests.
	 * Applies to leases that are taken from now on.
	 */
	public void pollRequestsWith(Function<Lease, RequestPoll> pollFactory) {
		this.requestPolls = pollFactory;
	}

	/**
	 * Reads the lease. Unlike with {@link #look}, the result is not used to decide
	 * whether the lease has run out. Any thread.
	 */
	public LeaseRow read() throws SQLException {
		return StatementRunner.once(this.connections, (runner) -> new LeaseTable(runner, this.identity).read());
	}

	/**
	 * Reads the name of the application that has last taken the lease. That is this
	 * replica's if none has.
	 */
	public String lastApplication() throws SQLException {
		return this.table.application();
	}

	/**
	 * Makes {@link #tryWrites} also test the subscription ledger, which is in the same
	 * database. Called before any other method.
	 */
	public void includeLedger() {
		this.withLedger = true;
	}

	/**
	 * Fails unless the database accepts the writes that a leader needs. Changes nothing.
	 */
	public void tryWrites() throws SQLException {
		this.table.retain();
		try {
			this.group.tryWrites(this.withLedger);
		}
		catch (SQLException ex) {
			// Replace the connections, since a fix such as a new privilege may apply only
			// to new connections.
			this.connections.distrust();
			throw ex;
		}
	}

	/**
	 * Repeats a poll until it yields {@code true} or fails, and then {@link #close
	 * closes} this candidate. Each poll begins on one of the few threads that the
	 * replica's sessions share.
	 */
	public CompletableFuture<Void> pollUntil(Supplier<CompletableFuture<Boolean>> poll) {
		CompletableFuture<Void> ended = new CompletableFuture<>();
		CompletableFuture<Void> closed = ended.whenComplete((none, failure) -> close());
		repeat(poll, ended);
		return closed;
	}

	private void repeat(Supplier<CompletableFuture<Boolean>> poll, CompletableFuture<Void> ended) {
		CompletableFuture.supplyAsync(poll, this.polls)
			.thenCompose(Function.identity())
			.whenComplete((over, failure) -> {
				if (Boolean.FALSE.equals(over)) {
					ProcessTimer.after(lookInterval(), () -> repeat(poll, ended));
				}
				else {
					Futures.complete(ended, null, failure);
				}
			});
	}

	/** How long to wait before the next poll of the lease. */
	public Duration lookInterval() {
		return this.group.lookInterval();
	}

	/**
	 * Polls the lease, and decides whether it may be taken. Fails if this replica cannot
	 * open the database connections that it would need as the leader.
	 * @param wentBack called if this replica has seen a change of leader that the
	 * database has since lost
	 */
	public LeaseRow look(Runnable wentBack) throws SQLException {
		this.free = null;
		LeaseRow row;
		boolean over;
		try {
			this.table.retain();
			if (this.writesBlocked) {
				tryWrite();
			}
			row = this.group.look(this.table);
			this.connections.hold();
			allowForRecovery();
			over = this.expiry.saw(row, this.clock.nanoTime());
			if (this.expiry.isNewlyOverdue()) {
				// The leader has stopped renewing, so test whether the database accepts
				// writes. If it does not, the leader may still be alive. The exception
				// then restarts the expiry timer, which gives the leader time to recover.
				tryWrite();
			}
			if (over && row.holder() != null) {
				this.table.checkSemiSync();
			}
		}
		catch (SQLException ex) {
			this.expiry.failed();
			throw ex;
		}
		this.seenRow |= this.history.hasTenure() || !LeaseRow.ABSENT.equals(row);
		this.inDoubt = this.seenRow && !this.guard.saw(row).getNow(false);
		if (this.inDoubt) {
			return row;
		}
		if (this.history.saw(row, this.clock.now())) {
			wentBack.run();
		}
		// This replica may also take a lease that already has its name. Such a lease is
		// left over from a take() whose answer was lost, or from a tenure that has ended.
		if (over || holder().equals(row.holder())) {
			this.free = row;
		}
		return row;
	}

	/**
	 * Restarts the expiry timer if the leader of any session in this group was seen to
	 * take its own lease again. A leader does that to recover from a database failover,
	 * and recovering all its sessions may take longer than a lease lasts. The leader must
	 * keep all its leases meanwhile, since only it has the lost messages and can store
	 * them again.
	 */
	private void allowForRecovery() {
		long seen = this.group.recoveries();
		if (seen != this.recoveries) {
			this.recoveries = seen;
			this.expiry.failed();
		}
	}

	private void tryWrite() throws SQLException {
		try {
			this.table.tryWrite();
			this.writesBlocked = false;
		}
		catch (SQLException ex) {
			this.writesBlocked = DatabaseFailures.isUnavailable(ex);
			throw ex;
		}
	}

	/** Whether the last poll was ignored, since the session may have been erased. */
	public boolean isInDoubt() {
		return this.inDoubt;
	}

	/** Whether the last poll allows taking the lease. */
	public boolean isFree() {
		return this.free != null;
	}

	/**
	 * Returns the previous leader's renewals that the database has lost, or {@code null}
	 * if there are none, and then forgets them. Called after a successful {@link #take}.
	 * A loss from which that leader has recovered is not included.
	 */
	public @Nullable LostRenewals takeLostRenewals() {
		return this.history.takeLost();
	}

	/**
	 * Takes the lease if the last poll allows it, and keeps renewing it.
	 * @param renewals called with {@code null} after each renewal, and with the failure
	 * while the lease cannot be renewed
	 * @return the lease, or {@code null} if another replica has it
	 */
	public @Nullable Lease take(Consumer<@Nullable SQLException> renewals) throws SQLException {
		LeaseRow row = this.free;
		this.free = null;
		if (row == null) {
			return null;
		}
		// If the lease's row has been deleted, find the last lease number in the inbox's
		// rows. File numbers contain the lease number, so it must not be used twice.
		long stored = LeaseRow.ABSENT.equals(row) ? this.table.lastStoredTenure() : 0;
		long number = this.history.beginTake(row, holder(), stored);
		Fence fence = new Fence(this.identity.inbox(), number, holder(), row.firstBeatOfNext(), 0, 0);
		long askedAt = this.clock.nanoTime();
		try {
			if (!this.table.take(row, fence)) {
				return null;
			}
		}
		catch (SQLException ex) {
			// Restart the expiry timer. A database that refuses this write has probably
			// refused the leader's renewals too, so the leader may still be alive.
			this.expiry.failed();
			this.writesBlocked = DatabaseFailures.isUnavailable(ex);
			throw ex;
		}
		LeaseRow taken = new LeaseRow(fence.number(), fence.beat(), holder(), null);
		this.history.took(taken, this.clock.now());
		this.guard.saw(taken);
		Lease lease = new Lease(this.connections, this.identity, fence, this.clock, askedAt, this.guard, renewals);
		this.latest = lease;
		Function<Lease, RequestPoll> pollFactory = this.requestPolls;
		if (pollFactory != null) {
			lease.pollRequestsWith(pollFactory.apply(lease));
		}
		this.group.keep(lease);
		close();
		return lease;
	}

	/**
	 * Takes the lease again after the database has {@link Lease#wentBack lost commits}.
	 * The new lease number keeps new inbox files apart from the lost files.
	 * @return the lease, or {@code null} if another replica has it or the attempt was
	 * cancelled
	 */
	public @Nullable Lease takeAgain(Consumer<@Nullable SQLException> renewals, BooleanSupplier cancelled) {
		while (!cancelled.getAsBoolean()) {
			try {
				LeaseRow row = look(() -> {
				});
				if (!holder().equals(row.holder())) {
					break;
				}
				Lease won = take(renewals);
				if (won != null) {
					return won;
				}
			}
			catch (SQLException ex) {
				renewals.accept(ex);
			}
			LockSupport.parkNanos(this.clock.realTime(LOOK_INTERVAL).toNanos());
		}
		close();
		return null;
	}

	/** Names a failure, without any text that may quote values or credentials. */
	public static String describe(SQLException failure) {
		return StatementRunner.describe(failure) + JdbcRefusal.explain(failure);
	}

	/**
	 * Leaves the group's polling and releases the connections. A later {@link #look}
	 * resumes both.
	 */
	@Override
	public void close() {
		this.expiry.failed();
		this.group.stopLooking(this.table);
		this.table.close();
	}

}
