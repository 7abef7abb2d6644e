package io.gobridge.mqtt.engine.second;

import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerTable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@link BrokerRow} up to date while this replica leads. Thread-safe. */
public final class RowWriter {

	private static final Logger logger = LoggerFactory.getLogger(RowWriter.class);

	private final Coordinator coordinator;

	private final BrokerTable table;

	private final Executor writer;

	private final AtomicBoolean writing = new AtomicBoolean();

	/** The number of the lease, and the row that was stored with it. */
	private volatile List<Object> stored = List.of();

	/** The facts after the last renewal that was reported. */
	private volatile @Nullable Facts reported;

	RowWriter(Coordinator coordinator, BrokerTable table, Executor writer) {
		this.coordinator = coordinator;
		this.table = table;
		this.writer = writer;
	}

	/**
	 * The lease has been taken or renewed. Does not wait, since the calling thread renews
	 * the leases of other sessions too.
	 * @param release gives up the lease, if this replica has to yield
	 */
	public void renewed(long leaseNumber, Runnable release) {
		if (isSettled(leaseNumber)) {
			return;
		}
		this.coordinator.submit(Facts::renewed).thenAccept((facts) -> {
			this.reported = facts;
			store(facts.ownRow(), leaseNumber);
			if (Decision.of(facts).mustYield()) {
				logger.warn("Session '{}': {}, so it gives up its lease", this.coordinator.session.name(),
						facts.isRefused() ? "the broker refuses this replica"
								: "this replica has not reached the broker as the leader");
				this.coordinator.report(Facts::yielded);
				release.run();
			}
		});
	}

	/** Whether a report would change nothing, and so need not wake a thread. */
	private boolean isSettled(long leaseNumber) {
		Facts last = this.reported;
		// Only while the session pauses can time alone make a leader yield.
		return last != null && !last.has(Mark.SESSION_PAUSES) && this.coordinator.isCurrent(last)
				&& this.stored.equals(List.of(leaseNumber, last.ownRow()));
	}

	/** A new number of the lease may mean that the database has lost the row. */
	private void store(BrokerRow row, long leaseNumber) {
		List<Object> wanted = List.of(leaseNumber, row);
		if (!this.table.isMissing() && !wanted.equals(this.stored) && this.writing.compareAndSet(false, true)) {
			this.writer.execute(() -> write(row, wanted));
		}
	}

	private void write(BrokerRow row, List<Object> wanted) {
		try {
			this.table.write(row);
			this.stored = wanted;
		}
		catch (SQLException ex) {
			this.stored = List.of();
			logger.debug("The broker of the lease is recorded after the next renewal", ex);
		}
		finally {
			this.writing.set(false);
		}
	}

}
