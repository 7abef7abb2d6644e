package io.gobridge.mqtt.replica.lease;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.OptionalInt;

import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.store.JdbcStatements.Reader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base class for a table that only the holder of a lease may change. Repeats each
 * statement until the database answers. Each statement checks the lease with a
 * {@link Fence}, and a failed check ends this replica's tenure. A method of this class
 * therefore fails only when the tenure is over. For one thread at a time, except for
 * {@link #abort}.
 */
public abstract class FencedTable implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(FencedTable.class);

	private static final Duration TIMEOUT = Duration.ofSeconds(10);

	protected final Lease lease;

	protected final StatementRunner connection;

	protected FencedTable(Lease lease) {
		this.lease = lease;
		this.connection = new StatementRunner(lease.dataSource(), TIMEOUT, SharedConnections.Use.STATEMENT);
	}

	/**
	 * Inserts rows into the inbox. The fence then requires the row with this file and
	 * offset, so the next statement notices if a failover has lost it.
	 * @param values the arguments before those of the fence
	 */
	protected final void insertFenced(String statement, long file, long at, Object[] values) throws IOException {
		// FOR UPDATE locks the lease, so a takeover waits for this commit and the next
		// leader sees the inserted row.
		fenced((fence) -> {
			OptionalInt rows = this.connection.insert(statement + fence.condition() + " FOR UPDATE",
					fence.arguments(values));
			return rows.isPresent() ? rows.getAsInt() > 0 : confirmRow(fence.withRow(file, at));
		});
		this.lease.wrote(file, at);
	}

	/**
	 * Confirms a row that already exists, because an earlier insert got no answer or its
	 * commit was cancelled. That row may not have reached the database's synchronous
	 * standby yet. This method therefore renews the lease: once this later commit
	 * succeeds, the standby has the row too.
	 */
	private boolean confirmRow(Fence withRow) throws SQLException {
		boolean passed = new LeaseTable(this.connection, this.lease.identity()).renew(withRow);
		if (passed) {
			this.lease.changed(withRow);
		}
		return passed;
	}

	/** Updates columns of the lease's row, if the fence holds. */
	protected final void changeLease(String assignment, Object... values) throws IOException {
		// Also raise the renewal counter, so that the row always changes: with
		// useAffectedRows, MariaDB counts only changed rows.
		this.lease.changed(fenced((fence) -> this.connection
			.update(LeaseTable.change(assignment + ", BEAT = BEAT + 1", fence), fence.arguments(values)) == 1));
	}

	/**
	 * Runs a statement with the current fence, and ends the tenure if the statement does
	 * not pass.
	 * @param statement returns whether it has passed the fence
	 * @return the fence that was used
	 */
	protected final Fence fenced(Reader<Fence, Boolean> statement) throws IOException {
		if (this.lease.isReadOnly()) {
			this.lease.release();
		}
		Fence fence = this.lease.fence();
		if (!repeat((runner) -> statement.read(fence))) {
			this.lease.refused(fence, repeat((runner) -> new LeaseTable(runner, this.lease.identity()).read()));
			this.lease.checkTenure();
		}
		return fence;
	}

	/**
	 * Waits for a free connection, and only then runs statements. They can thus take
	 * along the changes that were made during the wait.
	 */
	public final void whenConnected(Statements statements) throws IOException {
		try {
			repeat((runner) -> {
				runner.awaitConnection();
				return true;
			});
			statements.run();
		}
		finally {
			this.connection.giveBack();
		}
	}

	/** Runs statements until they succeed, or the tenure is over. */
	protected final <T> T repeat(Reader<StatementRunner, T> statements) throws IOException {
		while (true) {
			this.lease.checkTenure();
			try {
				// The lease's row is not locked during this wait, so a regular renewal
				// may save the commit of a separate one.
				this.connection.awaitConnection();
				this.lease.renewIfSkipped(this.connection);
				T result = statements.read(this.connection);
				this.lease.statementSucceeded();
				return result;
			}
			catch (SQLException ex) {
				boolean first = this.lease.obstacle() == null;
				this.lease.statementFailed(StatementRunner.describe(ex));
				if (first) {
					// Retry the first failure at once, since the connection may only have
					// been stale.
					logger.debug("A statement of the inbox has failed, and is repeated: {}", this.lease.obstacle());
				}
				else {
					this.lease.pause(Lease.RENEWAL_INTERVAL);
				}
			}
		}
	}

	/** Ends the wait of another thread for a database that does not answer. */
	public final void abort() {
		this.connection.abort();
	}

	@Override
	public final void close() {
		this.connection.close();
	}

	/** Statements that fail only when the tenure is over. */
	public interface Statements {

		void run() throws IOException;

	}

}
