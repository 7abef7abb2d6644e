package io.gobridge.mqtt.engine.election;

import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerTable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the {@link BrokerRow} to the database whenever its content changes. In that row,
 * the leading replica records its broker and the state of its connection. Thread-safe.
 */
final class BrokerRowWriter {

	private static final Logger logger = LoggerFactory.getLogger(BrokerRowWriter.class);

	private final BrokerTable table;

	private final Executor writer;

	private final AtomicBoolean writing = new AtomicBoolean();

	/**
	 * The lease number and the broker row of the last successful write. Empty before the
	 * first write, and after a failed write.
	 */
	private volatile List<Object> stored = List.of();

	BrokerRowWriter(BrokerTable table, Executor writer) {
		this.table = table;
		this.writer = writer;
	}

	boolean isStored(BrokerRow row, long leaseNumber) {
		return this.stored.equals(List.of(leaseNumber, row));
	}

	/**
	 * Stores a changed row in the background, unless a write is already running. A new
	 * lease number counts as a change, since it may follow a failover in which the
	 * database has lost the row.
	 */
	void store(BrokerRow row, long leaseNumber) {
		List<Object> wanted = List.of(leaseNumber, row);
		if (!wanted.equals(this.stored) && this.writing.compareAndSet(false, true)) {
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
