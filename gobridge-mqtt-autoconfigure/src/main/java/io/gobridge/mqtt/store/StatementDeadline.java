package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import javax.sql.DataSource;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.transaction.BlockedStatementException;
import io.gobridge.mqtt.transaction.CancelledCommits;
import io.gobridge.mqtt.transaction.Database;
import io.gobridge.mqtt.transaction.PoolBypass;
import io.gobridge.mqtt.transaction.SqlError;
import io.gobridge.mqtt.transaction.StatementCancel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cancels a statement or commit shortly before its connection's network timeout. That
 * timeout only closes the socket, so each blocked statement would keep one of the
 * server's connections for as long as it is blocked.
 * <p>
 * The cancel precedes the timeout because PgBouncer ignores the cancel of a disconnected
 * client. The cancel is sent from a separate thread. With JDBC's query timeout, the
 * caller would have to wait for the cancel too, which hangs if the server does not
 * answer. Even if {@link CancelRequests} drops the cancel, the commit counts as
 * unconfirmed and the connection is aborted.
 * <p>
 * For one thread, while it has the connection. Internal.
 * <p>
 * MySQL cannot cancel a commit that waits for a semi-synchronous standby, so on MySQL
 * each retry occupies one more connection until {@code rpl_semi_sync_source_timeout} has
 * passed.
 */
public final class StatementDeadline implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(StatementDeadline.class);

	/**
	 * The cancel is sent this long before the network timeout, so that it can reach the
	 * server.
	 */
	private static final int LEAD_MILLIS = 500;

	private final Connection connection;

	private final @Nullable StatementCancel cancel;

	private final CancelRequests requests;

	private final DataSource source;

	private final @Nullable String semiSyncWaits;

	private final int timeoutMillis;

	/** Completes with whether the current statement has missed its deadline. */
	private CompletableFuture<Boolean> timer = CompletableFuture.completedFuture(false);

	private boolean expired;

	private volatile boolean closed;

	/**
	 * Creates the deadline without a round trip to the database, and starts no timer.
	 * @param source where the connection came from. A cancel never borrows from it
	 */
	public StatementDeadline(Connection connection, DataSource source) throws SQLException {
		this(connection, source, CancelRequests.SHARED);
	}

	StatementDeadline(Connection connection, DataSource source, CancelRequests requests) throws SQLException {
		this.requests = requests;
		this.source = source;
		this.semiSyncWaits = Database.of(connection).sql().semiSyncWaits();
		this.connection = connection;
		this.cancel = StatementCancel.of(connection);
		this.timeoutMillis = networkTimeout(connection);
	}

	private static int networkTimeout(Connection connection) {
		try {
			return connection.getNetworkTimeout();
		}
		catch (SQLException | UnsupportedOperationException | AbstractMethodError ex) {
			return 0;
		}
	}

	/**
	 * Starts the timer for a statement or, with {@code null}, for the commit.
	 * @param commits whether the statement or commit may commit a write, and so wait for
	 * the database's standby
	 */
	public void start(@Nullable Statement statement, boolean commits) {
		start(statement, commits, Long.MAX_VALUE);
	}

	/**
	 * Starts the timer for a statement that has a query timeout. On PostgreSQL, the timer
	 * replaces the query timeout. When a query timeout expires, PostgreSQL's driver waits
	 * for the server to answer its cancel request. That wait blocks the caller and delays
	 * all other query timeouts of the application.
	 */
	void replaceQueryTimeout(Statement statement, boolean commits) throws SQLException {
		long limit = Long.MAX_VALUE;
		if (this.timeoutMillis > 0 && this.cancel != null && this.cancel.outlivesConnection()
				&& statement.getQueryTimeout() > 0) {
			limit = TimeUnit.SECONDS.toMillis(statement.getQueryTimeout());
			statement.setQueryTimeout(0);
		}
		start(statement, commits, limit);
	}

	private void start(@Nullable Statement statement, boolean commits, long limitMillis) {
		stop();
		if (this.timeoutMillis > 0) {
			long millis = Math.min(limitMillis, Math.max(this.timeoutMillis - LEAD_MILLIS, this.timeoutMillis / 2));
			this.timer = new CompletableFuture<Boolean>().completeOnTimeout(true, millis, TimeUnit.MILLISECONDS);
			this.timer.thenAccept((due) -> {
				if (due && (this.cancel != null || statement != null)) {
					cancelInBackground(statement, commits);
				}
			});
		}
	}

	/** Stops the timer, and returns whether any deadline has passed. */
	private boolean stop() {
		this.timer.complete(false);
		this.expired |= this.timer.join();
		return this.expired;
	}

	private void cancelInBackground(@Nullable Statement statement, boolean commits) {
		this.requests.offer(() -> {
			try {
				if (commits && mayBeOldestSemiSyncWait()) {
					return;
				}
				if (this.cancel != null) {
					this.cancel.send();
				}
				else if (statement != null) {
					statement.cancel();
				}
			}
			catch (SQLException | RuntimeException ex) {
				logger.debug("A statement could not be cancelled", ex);
			}
		});
	}

	/**
	 * Whether this commit may be the one that has waited longest for a semi-synchronous
	 * standby, and so must not be cancelled. MySQL and MariaDB stop waiting for a dead
	 * standby only when some commit reaches the server's semi-sync timeout. If we
	 * cancelled every commit before that, writes would stay blocked.
	 * <p>
	 * The waiting commits are queried on a connection outside the pool, since they may
	 * have exhausted the pool. If they cannot be queried, this commit is cancelled.
	 */
	private boolean mayBeOldestSemiSyncWait() {
		DataSource unpooled = (this.semiSyncWaits != null) ? PoolBypass.of(this.source) : null;
		if (this.semiSyncWaits == null || unpooled == null) {
			return false;
		}
		long askedAt = SessionClock.SYSTEM.nanoTime();
		List<Long> ages;
		try (Connection other = unpooled.getConnection()) {
			ages = JdbcStatements.query(other, this.semiSyncWaits, (row) -> row.getLong(1));
		}
		catch (SQLException ex) {
			logger.debug("The waits for a standby cannot be listed: SQLState {}", ex.getSQLState());
			// Skip the cancel if the deadline was closed while this query hung. The
			// server may have restarted, and given the connection's id to another client.
			return this.closed;
		}
		long ownAge = this.timeoutMillis + TimeUnit.NANOSECONDS.toMillis(SessionClock.SYSTEM.nanoTime() - askedAt);
		return !ages.isEmpty() && Collections.max(ages) <= ownAge;
	}

	/**
	 * Fails if a commit was cancelled although the driver has reported success, since the
	 * database's standby may lack it.
	 * @param statement an auto-committed statement, or {@code null} for the commit of a
	 * transaction
	 */
	public void confirmCommit(@Nullable Statement statement) throws SQLException {
		if (stop() || ((statement != null) ? CancelledCommits.isReportedBy(statement.getWarnings())
				: CancelledCommits.takeReport(this.connection))) {
			throw new BlockedStatementException(null);
		}
	}

	/**
	 * Wraps a failure as a blocked statement if the deadline has passed and the server
	 * has answered. If the server has not answered, the failure is returned unchanged.
	 */
	public SQLException explain(SQLException failure) throws SQLException {
		boolean answered = stop() && !this.connection.isClosed();
		// Do not wrap a duplicate key error. It tells the retry of a slow write that the
		// row is already stored. Without that error, the write would be repeated forever.
		return (answered && !SqlError.DUPLICATE_KEY.is(failure)) ? new BlockedStatementException(failure) : failure;
	}

	/** Stops the timer. Has to be called before the connection goes to its next user. */
	@Override
	public void close() {
		this.closed = true;
		boolean cancelled = stop();
		try {
			if (this.connection.isClosed()) {
				// The connection may have been cut before the deadline, while its
				// statement still runs in the server.
				if (this.cancel != null && this.cancel.outlivesConnection()) {
					cancelInBackground(null, true);
				}
			}
			else if (cancelled) {
				// Abort the connection, since a cancel that is still under way would hit
				// the next user's statement.
				this.connection.abort(Runnable::run);
			}
		}
		catch (SQLException | RuntimeException ex) {
			logger.debug("A connection could not be aborted after a cancel", ex);
		}
	}

}
