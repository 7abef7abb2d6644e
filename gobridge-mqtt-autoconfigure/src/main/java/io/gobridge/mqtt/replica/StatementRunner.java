package io.gobridge.mqtt.replica;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.SharedConnections.Use;
import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.store.JdbcFailures;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcStatements.Reader;
import io.gobridge.mqtt.store.StatementDeadline;
import io.gobridge.mqtt.transaction.Database;
import io.gobridge.mqtt.transaction.SqlError;
import org.jspecify.annotations.Nullable;

/**
 * Runs statements outside any pool, each on one of the {@link SharedConnections}. Every
 * statement commits by itself, so a process that freezes holds no lock. For one thread at
 * a time, except for {@link #abort}.
 */
public final class StatementRunner implements AutoCloseable {

	/**
	 * The default network timeout. It equals the duration of a lease, since an answer
	 * about a lease that takes longer is already outdated.
	 */
	public static final Duration TIMEOUT = Duration.ofSeconds(3);

	private final SharedConnections connections;

	private final Duration timeout;

	private final Use use;

	/**
	 * Keeps {@link #abort} from aborting a connection that the next borrower already has.
	 */
	private final Mutex lock = new Mutex();

	private @Nullable PhysicalConnection borrowed;

	private boolean aborted;

	private boolean retained;

	/**
	 * Creates a runner, which borrows no connection before its first statement.
	 * @param timeout the network timeout of each statement
	 */
	public StatementRunner(DataSource source, Duration timeout, Use use) {
		this.connections = SharedConnections.of(source);
		this.timeout = timeout;
		this.use = use;
	}

	/** Runs statements with a temporary runner, so any thread may call this method. */
	public static <T> T once(DataSource source, Reader<StatementRunner, T> statements) throws SQLException {
		try (StatementRunner runner = new StatementRunner(source, TIMEOUT, Use.STATEMENT)) {
			return statements.read(runner);
		}
	}

	/** Returns the number of new rows, or nothing if a row with that key exists. */
	public OptionalInt insert(String sql, Object... arguments) throws SQLException {
		try {
			return OptionalInt.of(update(sql, arguments));
		}
		catch (SQLException ex) {
			if (SqlError.DUPLICATE_KEY.is(ex)) {
				return OptionalInt.empty();
			}
			throw ex;
		}
	}

	/** Returns the number of rows that have changed. */
	public int update(String sql, @Nullable Object... arguments) throws SQLException {
		return update((connection) -> sql, arguments);
	}

	/**
	 * Runs an update whose SQL depends on the kind of database, and returns the number of
	 * changed rows.
	 */
	public int update(Reader<Connection, String> statement, @Nullable Object... arguments) throws SQLException {
		return run((own) -> {
			String sql = statement.read(own.jdbc);
			if (own.isolate()) {
				return execute(own, sql, arguments, true, PreparedStatement::executeUpdate);
			}
			// Sent as one request, so a process that freezes leaves no transaction open.
			String transaction = "BEGIN ISOLATION LEVEL READ COMMITTED; " + sql + "; COMMIT";
			return execute(own, transaction, arguments, true, (all) -> {
				all.execute();
				all.getMoreResults();
				return all.getUpdateCount();
			});
		});
	}

	public <T> List<T> query(String sql, Reader<ResultSet, T> reader, Object... arguments) throws SQLException {
		return run((own) -> execute(own, sql, arguments, false, (query) -> JdbcStatements.rows(query, reader)));
	}

	private <T> T execute(PhysicalConnection own, String sql, @Nullable Object[] arguments, boolean writes,
			Reader<PreparedStatement, T> execution) throws SQLException {
		try (StatementDeadline deadline = new StatementDeadline(own.jdbc, this.connections)) {
			return JdbcStatements.prepare(own.jdbc, sql, arguments, (statement) -> {
				deadline.start(statement, writes);
				T result;
				try {
					result = execution.read(statement);
				}
				catch (SQLException ex) {
					throw deadline.explain(ex);
				}
				if (writes) {
					deadline.confirmCommit(statement);
				}
				return result;
			});
		}
	}

	/** Returns the kind of database, without running a statement. */
	public Database database() throws SQLException {
		return run((own) -> Database.of(own.jdbc));
	}

	/**
	 * Returns {@link JdbcFailures#schemaAdvice}, or an empty string if the database
	 * cannot be asked.
	 */
	public static String schemaAdvice(DataSource source) {
		try {
			return once(source, (runner) -> runner.run((own) -> JdbcFailures.schemaAdvice(own.jdbc)));
		}
		catch (SQLException ex) {
			return "";
		}
	}

	private <T> T run(Reader<PhysicalConnection, T> statement) throws SQLException {
		PhysicalConnection own = borrow();
		boolean usable = false;
		try {
			if (this.lock.get(() -> this.aborted)) {
				usable = true;
				throw new SQLException("The statement was aborted", "08003");
			}
			own.setTimeout(this.timeout);
			T result = statement.read(own);
			usable = true;
			return result;
		}
		catch (SQLException ex) {
			usable |= SqlError.DUPLICATE_KEY.is(ex) && own.isIsolated();
			if (this.use != Use.STATEMENT && !SqlError.DUPLICATE_KEY.is(ex)) {
				this.connections.distrust();
			}
			throw ex;
		}
		catch (RuntimeException ex) {
			throw new SQLException("The driver or the DataSource has failed", ex);
		}
		finally {
			if (!usable) {
				// Discard the connection even if it still works: its server may have
				// become read-only.
				own.spoil();
			}
			if (!usable || this.use != Use.RENEWAL) {
				giveBack();
			}
		}
	}

	/** Keeps idle connections open until this runner is closed. */
	public void retain() {
		if (!this.retained) {
			this.retained = true;
			this.connections.retain();
		}
	}

	/**
	 * Waits for the connection of the next statement. That statement or
	 * {@link #giveBack()} has to follow at once.
	 */
	public void awaitConnection() throws SQLException {
		borrow();
	}

	private PhysicalConnection borrow() throws SQLException {
		retain();
		PhysicalConnection kept = this.borrowed;
		PhysicalConnection own = (kept != null) ? kept : this.connections.borrow(this.use, this.timeout);
		this.lock.run(() -> this.borrowed = own);
		return own;
	}

	public void giveBack() {
		PhysicalConnection own = this.borrowed;
		if (own != null) {
			this.lock.run(() -> this.borrowed = null);
			this.connections.giveBack(own, this.use);
		}
	}

	/** Names a failure without its text, which may quote values or credentials. */
	public static String describe(SQLException failure) {
		return ClassNames.ofInstance(failure) + " (SQLState " + failure.getSQLState() + ", " + failure.getErrorCode()
				+ ")";
	}

	/**
	 * Makes the running statement fail, and all later statements of this runner. Called
	 * from another thread. May block.
	 */
	public void abort() {
		PhysicalConnection inUse = this.lock.<@Nullable PhysicalConnection>get(() -> {
			this.aborted = true;
			if (this.borrowed != null) {
				this.borrowed.spoil();
			}
			return this.borrowed;
		});
		if (inUse != null) {
			inUse.abort();
		}
	}

	/**
	 * Releases the shared connections. The runner stays usable: its next statement
	 * borrows a connection again.
	 */
	@Override
	public void close() {
		giveBack();
		if (this.retained) {
			this.retained = false;
			this.connections.release();
		}
	}

}
