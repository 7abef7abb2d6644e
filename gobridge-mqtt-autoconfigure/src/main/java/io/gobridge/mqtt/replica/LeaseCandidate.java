package io.gobridge.mqtt.replica;

import java.io.InputStream;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

import javax.sql.DataSource;

import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcRefusal;
import io.gobridge.mqtt.store.UnansweredRequestException;
import org.jspecify.annotations.Nullable;

/**
 * Looks at a lease for one replica, and takes it when it is free. For one thread at a
 * time.
 */
public final class LeaseCandidate implements AutoCloseable {

	/** Adds to the time without a leader. */
	public static final Duration LOOK_INTERVAL = Duration.ofMillis(100);

	private final LeaseGroup group;

	private final ReplicaIdentity identity;

	private final SessionClock clock;

	private final LeaseTable table;

	private final BrokerTable brokers;

	private final LeaseWatch watch = new LeaseWatch();

	private final LeaseHistory history = new LeaseHistory();

	private final String holder;

	/** The last leader that was found to take requests. */
	private volatile @Nullable String answering;

	private volatile @Nullable Function<byte[], InputStream> operations;

	/** The last look, if it allows taking the lease. */
	private @Nullable LeaseRow free;

	/** What the row lacked that this replica has last tried to replace. */
	private @Nullable LostRenewals lost;

	private long highestNumber;

	private boolean withLedger;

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
		this.holder = group.holder;
		this.clock = group.clock;
		this.table = new LeaseTable(group.connections, identity);
		this.brokers = new BrokerTable(group.connections, identity, group.brokerSchema());
	}

	/** What the lease says while this replica has it. */
	public String holder() {
		return this.holder;
	}

	/** Where the leaders record their broker. */
	public BrokerTable brokers() {
		return this.brokers;
	}

	/** Sets what runs the requests of standbys, in the tenures that begin from now on. */
	public void answerWith(Function<byte[], InputStream> operations) {
		this.operations = operations;
	}

	/**
	 * Lets the leader run a request, at most once. Blocks. Any thread.
	 * @param write whether it may change something
	 * @return the answer, which has to be closed
	 * @throws IllegalArgumentException if the request is too large
	 */
	public InputStream askLeader(boolean write, byte[] request) throws UnansweredRequestException {
		LeaseRow row;
		try (LeaseTable lease = new LeaseTable(new DirectConnection(this.group.connections, Lease.DURATION),
				this.identity)) {
			row = lease.read();
			checkAnswers(row.holder());
		}
		catch (SQLException ex) {
			throw new UnansweredRequestException("the database has failed: " + describe(ex), false);
		}
		ForwardedRequest forwarded = new ForwardedRequest(new RequestTable(this.group.connections, this.identity), row,
				this.clock);
		forwarded.send(write, request);
		return forwarded;
	}

	/** A leader that records its broker also knows the table of requests. */
	private void checkAnswers(@Nullable String leader) throws SQLException, UnansweredRequestException {
		if (leader == null || leader.equals(this.holder)) {
			throw new UnansweredRequestException("there is no leader yet", false);
		}
		if (!leader.equals(this.answering)) {
			BrokerRow record = this.brokers.read();
			if (record == null || !leader.equals(record.holder())) {
				throw new UnansweredRequestException("the leader " + LogText.escaped(leader)
						+ " takes only direct requests, since " + (this.brokers.isMissing() ? RequestTable.MISSING
								: "it runs an earlier version or is still taking over"),
						false);
			}
			this.answering = leader;
		}
	}

	/** Says that the ledger is in the same database. Called before any other method. */
	public void includeLedger() {
		this.withLedger = true;
	}

	/** Fails unless the database takes the writes of a leader. Changes nothing. */
	public void tryWrites() throws SQLException {
		this.table.retain();
		try {
			TrialWrites.run(this.group.connections, this.withLedger);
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
			row = this.group.look(this.table);
			this.group.connections.hold();
			over = this.watch.saw(row, this.clock.nanoTime());
			if (this.watch.isNewlyOverdue()) {
				// Before a promotion no leader can renew, and after it one has to
				// recover.
				this.table.tryWrite();
			}
		}
		catch (SQLException ex) {
			this.watch.failed();
			throw ex;
		}
		if (remember(row)) {
			wentBack.run();
		}
		// Its own name there is a request whose answer was lost, or a tenure that has
		// ended.
		if (over || this.holder.equals(row.holder())) {
			this.free = row;
		}
		return row;
	}

	/** Whether the last look allows taking the lease. */
	public boolean isFree() {
		return this.free != null;
	}

	private boolean remember(LeaseRow row) {
		this.highestNumber = Math.max(this.highestNumber, row.number());
		return this.history.saw(row, this.clock.now());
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
			// Somebody may have deleted it, and its inbox must not see a number again.
			this.highestNumber = Math.max(this.highestNumber, this.table.lastStoredTenure());
		}
		Fence fence = new Fence(this.identity.inbox(), this.highestNumber + 1, this.holder, row.firstBeatOfNext(), 0,
				0);
		// Its own name may be a take whose answer was lost, which keeps its finding.
		if (!this.holder.equals(row.holder())) {
			this.lost = this.history.lostBy(row);
		}
		long askedAt = this.clock.nanoTime();
		try {
			if (!this.table.take(row, fence)) {
				return null;
			}
		}
		catch (SQLException ex) {
			// A database that only reads has kept the leader from renewing, too.
			this.watch.failed();
			throw ex;
		}
		remember(new LeaseRow(fence.number(), fence.beat(), this.holder, null));
		Lease lease = new Lease(this.group.connections, this.identity, fence, this.clock, askedAt, renewals);
		Function<byte[], InputStream> answers = this.operations;
		lease.desk = (answers != null) ? new RequestDesk(lease, this.group.brokerSchema(), answers) : null;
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
				if (!this.holder.equals(row.holder())) {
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
		return DirectConnection.describe(failure) + JdbcRefusal.quote(failure);
	}

	/** Stops looking, until the next look. */
	@Override
	public void close() {
		this.watch.failed();
		this.group.stopLooking(this.table);
		this.table.close();
	}

}
