package io.gobridge.mqtt.replica.lease;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcRefusal;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import org.jspecify.annotations.Nullable;

/**
 * Looks at a lease for one replica, and takes it when it is free. For one thread at a
 * time.
 */
public final class LeaseCandidate implements AutoCloseable {

	/** The pause between two looks, which adds to the time without a leader. */
	public static final Duration LOOK_INTERVAL = Duration.ofMillis(100);

	/** What it shares with the other sessions of this replica. */
	public final LeaseGroup group;

	public final ReplicaIdentity identity;

	private final LeaseTable table;

	private final BrokerTable brokers;

	private final LeaseWatch watch = new LeaseWatch();

	private final LeaseHistory history = new LeaseHistory();

	private volatile @Nullable Function<Lease, RequestWatch> requestWatches;

	/** The last look, if it allows taking the lease. */
	private @Nullable LeaseRow free;

	/** The renewals missing from the row that this replica has last tried to take. */
	private @Nullable LostRenewals lost;

	private long highestNumber;

	/** The group's count at the last look. */
	private long recoveries;

	private boolean withLedger;

	/**
	 * Whether the last write was cancelled or got no answer. The lease may then show
	 * cancelled commits, whose absence after a failover would be reported as a loss. So
	 * it is not read until a write succeeds.
	 */
	private boolean writesBlocked;

	/**
	 * Creates one that shares nothing with others. Opens no connection yet.
	 * @param source makes connections that no pool limits
	 */
	public LeaseCandidate(DataSource source, ReplicaIdentity identity, SessionClock clock) {
		this(new LeaseGroup(SharedConnections.of(source), clock), identity);
	}

	LeaseCandidate(LeaseGroup group, ReplicaIdentity identity) {
		this.group = group;
		this.identity = identity;
		this.table = new LeaseTable(group.connections, identity);
		this.brokers = new BrokerTable(group.connections, identity, group.brokerSchema);
	}

	/** The name of this replica in the lease. */
	public String holder() {
		return this.group.holder;
	}

	/** Where the leaders record their broker. */
	public BrokerTable brokers() {
		return this.brokers;
	}

	/** Sets what answers the requests of standbys, in each tenure that begins later. */
	public void watchRequestsWith(Function<Lease, RequestWatch> watches) {
		this.requestWatches = watches;
	}

	/** Reads the lease, which does not count as a look. Any thread. */
	public LeaseRow read() throws SQLException {
		return StatementRunner.once(this.group.connections, (runner) -> new LeaseTable(runner, this.identity).read());
	}

	/** Says that the ledger is in the same database. Called before any other method. */
	public void includeLedger() {
		this.withLedger = true;
	}

	/** Fails unless the database takes the writes of a leader. Changes nothing. */
	public void tryWrites() throws SQLException {
		this.table.retain();
		try {
			this.group.tryWrites(this.withLedger);
		}
		catch (SQLException ex) {
			// The remedy may apply only to new connections.
			this.group.connections.distrust();
			throw ex;
		}
	}

	/** How long to wait before the next look. */
	public Duration lookInterval() {
		return this.group.lookInterval();
	}

	/**
	 * Reads the lease. Fails until this replica has the connections that a leader needs.
	 * @param wentBack run if the database has forgotten a change of leader that this
	 * replica saw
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
			this.group.connections.hold();
			allowForRecovery();
			over = this.watch.saw(row, this.group.clock.nanoTime());
			if (this.watch.isNewlyOverdue()) {
				// Fails while the database takes no writes, which restarts the count: the
				// leader cannot renew then, and needs time to recover afterwards.
				tryWrite();
			}
			if (over && row.holder() != null) {
				this.table.checkSemiSync();
			}
		}
		catch (SQLException ex) {
			this.watch.failed();
			throw ex;
		}
		if (remember(row)) {
			wentBack.run();
		}
		// This replica's name is left by a take whose answer was lost, or by a tenure
		// that has ended.
		if (over || holder().equals(row.holder())) {
			this.free = row;
		}
		return row;
	}

	/**
	 * A leader recovers its sessions one after the other, which may outlast a lease. Only
	 * it has their lost messages, so each recovery restarts the count of all.
	 */
	private void allowForRecovery() {
		long seen = this.group.recoveries();
		if (seen != this.recoveries) {
			this.recoveries = seen;
			this.watch.failed();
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

	/** Whether the last look allows taking the lease. */
	public boolean isFree() {
		return this.free != null;
	}

	private boolean remember(LeaseRow row) {
		this.highestNumber = Math.max(this.highestNumber, row.number());
		return this.history.saw(row, this.group.clock.now());
	}

	/**
	 * After a successful {@link #take}: what the replaced row lacked, or {@code null}.
	 * Its leader has not recovered from that, or it would have begun another tenure.
	 */
	public @Nullable LostRenewals takeLostRenewals() {
		LostRenewals renewals = this.lost;
		this.lost = null;
		return renewals;
	}

	/**
	 * Takes the lease if the last look allows it, and keeps renewing it.
	 * @param renewals told of each renewal: with {@code null}, or with why the lease has
	 * lapsed
	 * @return {@code null} if another replica has it
	 */
	public @Nullable Lease take(Consumer<@Nullable SQLException> renewals) throws SQLException {
		LeaseRow row = this.free;
		this.free = null;
		if (row == null) {
			return null;
		}
		if (LeaseRow.ABSENT.equals(row)) {
			// The row may have been deleted, and the inbox's files need a new number.
			this.highestNumber = Math.max(this.highestNumber, this.table.lastStoredTenure());
		}
		Fence fence = new Fence(this.identity.inbox(), this.highestNumber + 1, holder(), row.firstBeatOfNext(), 0, 0);
		// After a take whose answer was lost, the finding of that take still holds.
		if (!holder().equals(row.holder())) {
			this.lost = this.history.lostBy(row);
		}
		long askedAt = this.group.clock.nanoTime();
		try {
			if (!this.table.take(row, fence)) {
				return null;
			}
		}
		catch (SQLException ex) {
			// A database that only reads has kept the leader from renewing, too.
			this.watch.failed();
			this.writesBlocked = DatabaseFailures.isUnavailable(ex);
			throw ex;
		}
		remember(new LeaseRow(fence.number(), fence.beat(), holder(), null));
		Lease lease = new Lease(this.group.connections, this.identity, fence, this.group.clock, askedAt, renewals);
		Function<Lease, RequestWatch> watches = this.requestWatches;
		lease.requests = (watches != null) ? watches.apply(lease) : null;
		this.group.keep(lease);
		close();
		return lease;
	}

	/**
	 * Follows a tenure that {@link Lease#wentBack went back} with the next, whose files
	 * then have numbers of their own.
	 * @return {@code null} if another replica has the lease, or it was cancelled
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
			LockSupport.parkNanos(this.group.clock.realTime(LOOK_INTERVAL).toNanos());
		}
		close();
		return null;
	}

	/** Names a failure, without any text that may quote values or credentials. */
	public static String describe(SQLException failure) {
		return StatementRunner.describe(failure) + JdbcRefusal.quote(failure);
	}

	/** Stops looking, until the next look. */
	@Override
	public void close() {
		this.watch.failed();
		this.group.stopLooking(this.table);
		this.table.close();
	}

}
