package io.gobridge.mqtt.replica;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcRefusal;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * Looks at a lease for one replica, and takes it when it is free. For one thread at a
 * time.
 */
public final class LeaseCandidate implements AutoCloseable {

	/** Adds to the time without a leader. */
	public static final Duration LOOK_INTERVAL = Duration.ofMillis(100);

	private static final int MAX_HOST_NAME = 150;

	private final DataSource source;

	private final ReplicaIdentity identity;

	private final SessionClock clock;

	private final LeaseTable table;

	private final LeaseWatch watch = new LeaseWatch();

	private final String holder = hostName() + " (" + UUID.randomUUID().toString().substring(0, 8) + ")";

	/** The last look, if it allows taking the lease. */
	private @Nullable LeaseRow free;

	private long lastNumber;

	private long highestNumber;

	private boolean withLedger;

	/**
	 * Opens no connection yet.
	 * @param source makes connections that no pool limits
	 */
	public LeaseCandidate(DataSource source, ReplicaIdentity identity, SessionClock clock) {
		this.source = source;
		this.identity = identity;
		this.clock = clock;
		this.table = new LeaseTable(source, identity);
	}

	private static String hostName() {
		try {
			return StringUtils.truncate(InetAddress.getLocalHost().getHostName(), MAX_HOST_NAME);
		}
		catch (UnknownHostException ex) {
			return "an unnamed host";
		}
	}

	/** What the lease says while this replica has it. */
	public String holder() {
		return this.holder;
	}

	/** Says that the ledger is in the same database. Called before any other method. */
	public void includeLedger() {
		this.withLedger = true;
	}

	/** Fails unless the database takes the writes of a leader. Changes nothing. */
	public void tryWrites() throws SQLException {
		TrialWrites.run(this.source, this.withLedger);
	}

	/**
	 * Reads the lease.
	 * @param wentBack run if the database has forgotten a tenure that this replica saw
	 */
	public LeaseRow look(Runnable wentBack) throws SQLException {
		this.free = null;
		LeaseRow row;
		try {
			row = this.table.read();
		}
		catch (SQLException ex) {
			this.watch.failed();
			throw ex;
		}
		if (row.number() < this.lastNumber) {
			wentBack.run();
		}
		remember(row.number());
		// Its own name there is a request whose answer was lost, or a tenure that has
		// ended.
		if (this.watch.saw(row, this.clock.nanoTime()) || this.holder.equals(row.holder())) {
			this.free = row;
		}
		return row;
	}

	private void remember(long number) {
		this.lastNumber = number;
		this.highestNumber = Math.max(this.highestNumber, number);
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
		if (LeaseRow.ABSENT.equals(row)) {
			// Somebody may have deleted it, and its inbox must not see a number again.
			this.highestNumber = Math.max(this.highestNumber, this.table.lastStoredTenure());
		}
		Fence fence = new Fence(this.identity.inbox(), this.highestNumber + 1, this.holder,
				(row != null) ? row.firstBeatOfNext() : 0, 0, 0);
		long askedAt = this.clock.nanoTime();
		try {
			if (row == null || !this.table.take(row, fence)) {
				return null;
			}
		}
		catch (SQLException ex) {
			// A database that only reads has kept the leader from renewing, too.
			this.watch.failed();
			throw ex;
		}
		remember(fence.number());
		// A leader does not look, so its connection would only idle.
		this.table.close();
		return Lease.begin(this.source, this.identity, fence, this.clock, askedAt, renewals);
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

	/** The next look connects again. */
	@Override
	public void close() {
		this.watch.failed();
		this.table.close();
	}

}
