package io.gobridge.mqtt.replica.volume;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.replica.lease.LeaseRow;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * An inbox in the database whose messages are to be imported into another inbox. The
 * import waits until no replica uses this inbox or stands by for it. For one thread at a
 * time.
 */
public final class FormerInbox implements AutoCloseable {

	/**
	 * How many polls in a row must find the lease unchanged before the inbox counts as
	 * abandoned. If a standby for this inbox were still running, it would take a free
	 * lease within that time.
	 */
	private static final int LOOKS_FOR_STANDBY = 10;

	/** Enough polls for the lease of a killed replica to run out. */
	public static final int LOOKS_FOR_LEASE = 100;

	private final LeaseCandidate candidate;

	private @Nullable LeaseRow last;

	private int unchangedLooks;

	private boolean abandoned;

	private boolean renewed;

	FormerInbox(DataSource source, ReplicaIdentity identity, SessionClock clock) {
		this.candidate = new LeaseCandidate(source, identity, clock);
	}

	public String clientId() {
		return this.candidate.identity().name();
	}

	/** Reads the lease. To be called every {@link LeaseCandidate#LOOK_INTERVAL}. */
	public void look() throws SQLException {
		this.abandoned = false;
		try {
			LeaseRow row = this.candidate.look(() -> {
			});
			boolean changed = this.last != null && !row.equals(this.last);
			this.last = row;
			this.unchangedLooks = changed ? 0 : this.unchangedLooks + 1;
			this.abandoned = this.candidate.isFree() && this.unchangedLooks >= LOOKS_FOR_STANDBY;
			this.renewed = !this.abandoned && (changed || this.renewed);
		}
		catch (SQLException ex) {
			close();
			throw ex;
		}
	}

	/**
	 * Whether the last poll has found that no replica wants the inbox, so that its lease
	 * may be taken.
	 */
	public boolean isAbandoned() {
		return this.abandoned;
	}

	/** Whether a replica was seen to use the inbox, and has not abandoned it since. */
	public boolean isInUse() {
		return this.renewed;
	}

	/**
	 * Takes the lease, runs an action on the inbox, and frees the lease.
	 * @param work gets the inbox's directory
	 * @throws IOException if a replica has the lease, or takes it meanwhile
	 */
	public void use(Consumer<Path> work) throws IOException, SQLException {
		use(work, true);
	}

	/**
	 * Waits until the inbox is abandoned, and runs an action that leaves the backlog in
	 * it. Does nothing if the lease differs from the given row.
	 * @throws IOException if a replica has the lease, or takes it meanwhile
	 */
	public void borrow(LeaseRow seen, Consumer<Path> work) throws IOException, SQLException {
		for (int look = 0; look < LOOKS_FOR_LEASE && !this.abandoned; look++) {
			LockSupport.parkNanos(LeaseCandidate.LOOK_INTERVAL.toNanos());
			look();
			if (!seen.equals(this.last)) {
				close();
				return;
			}
		}
		use(work, false);
	}

	private void use(Consumer<Path> work, boolean emptied) throws IOException, SQLException {
		Lease lease = !this.abandoned ? null : this.candidate.take((failure) -> {
		});
		close();
		if (lease == null) {
			throw new IOException("a replica has the lease of '" + LogText.escaped(clientId()) + "'");
		}
		try {
			InboxVolume volume = InboxVolume.open(lease);
			work.accept(volume.directory());
			// Clear the lease's record of the import that was once made into this inbox.
			// The messages have just been moved out, so replicas that use this inbox
			// again must repeat that import.
			if (emptied) {
				volume.recordImport("");
			}
		}
		catch (StoreException ex) {
			if (lease.isOver()) {
				throw new IOException("the lease of '" + LogText.escaped(clientId()) + "' was lost", ex);
			}
			throw ex;
		}
		finally {
			lease.release();
		}
	}

	/**
	 * Releases the connections. The next {@link #look} connects again, and restarts the
	 * count of unchanged polls.
	 */
	@Override
	public void close() {
		this.candidate.close();
		this.last = null;
		this.unchangedLooks = 0;
		this.abandoned = false;
	}

}
