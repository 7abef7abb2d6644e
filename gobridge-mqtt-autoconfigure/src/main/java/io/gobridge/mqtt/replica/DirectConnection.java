package io.gobridge.mqtt.replica;

import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.SharedConnections.Use;
import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.store.JdbcText;
import org.jspecify.annotations.Nullable;

/**
 * Runs statements outside any pool, each on one of the {@link SharedConnections}. Every
 * statement commits by itself, so a process that freezes holds no lock. For one thread at
 * a time, except for {@link #abort}.
 */
final class DirectConnection implements AutoCloseable {

	private static final String UNIQUE_VIOLATION = "23505";

	private static final int MYSQL_DUPLICATE_ENTRY = 1062;

	private final SharedConnections connections;

	private final Duration timeout;

	private final Use use;

	/** Guards the loan against an abort, which must not hit the next borrower. */
	private final Mutex lock = new Mutex();

	private @Nullable OwnConnection loan;

	private boolean aborted;

	private boolean retained;

	/**
	 * Connects at the first statement.
	 * @param timeout how long the database may be silent during a statement
	 */
	DirectConnection(DataSource source, Duration timeout) {
		this(source, timeout, Use.STATEMENT);
	}

	DirectConnection(DataSource source, Duration timeout, Use use) {
		this.connections = SharedConnections.of(source);
		this.timeout = timeout;
		this.use = use;
	}

	/** Returns the number of rows that have changed. */
	int update(String sql, @Nullable Object... arguments) throws SQLException {
		return update((dialect) -> sql, arguments);
	}

	/** The same, for a statement that depends on the kind of database. */
	int update(Reader<DatabaseMetaData, String> statement, @Nullable Object... arguments) throws SQLException {
		return run((own) -> {
			String sql = statement.read(own.jdbc.getMetaData());
			if (own.isolate()) {
				return execute(own, sql, arguments, PreparedStatement::executeUpdate);
			}
			// One request, so here too no lock waits for this process.
			return execute(own, "BEGIN ISOLATION LEVEL READ COMMITTED; " + sql + "; COMMIT", arguments, (all) -> {
				all.execute();
				all.getMoreResults();
				return all.getUpdateCount();
			});
		});
	}

	<T> List<T> query(String sql, Reader<ResultSet, T> reader, Object... arguments) throws SQLException {
		return run((own) -> execute(own, sql, arguments, (statement) -> {
			List<T> rows = new ArrayList<>();
			try (ResultSet result = statement.executeQuery()) {
				while (result.next()) {
					rows.add(reader.read(result));
				}
			}
			return rows;
		}));
	}

	/** Sends no request. */
	boolean isPostgreSql() throws SQLException {
		return run(OwnConnection::isPostgreSql);
	}

	private static <T> T execute(OwnConnection own, String sql, @Nullable Object[] arguments,
			Reader<PreparedStatement, T> execution) throws SQLException {
		try (PreparedStatement statement = own.jdbc.prepareStatement(sql)) {
			for (int i = 0; i < arguments.length; i++) {
				if (arguments[i] instanceof JdbcText text) {
					text.setValue(statement, i + 1);
				}
				else {
					statement.setObject(i + 1, arguments[i]);
				}
			}
			return execution.read(statement);
		}
	}

	private <T> T run(Reader<OwnConnection, T> statement) throws SQLException {
		OwnConnection own = borrow();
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
			usable |= isDuplicateKey(ex) && own.isIsolated();
			if (this.use != Use.STATEMENT && !isDuplicateKey(ex)) {
				this.connections.distrust();
			}
			throw ex;
		}
		catch (RuntimeException ex) {
			throw new SQLException("The driver or the DataSource has failed", ex);
		}
		finally {
			if (!usable) {
				// Even one that works may lead to a server that has become read-only.
				own.spoil();
			}
			if (!usable || this.use != Use.RENEWAL) {
				giveBack();
			}
		}
	}

	/** Keeps the connections open until it is closed. */
	void retain() {
		if (!this.retained) {
			this.retained = true;
			this.connections.retain();
		}
	}

	private OwnConnection borrow() throws SQLException {
		retain();
		OwnConnection kept = this.loan;
		OwnConnection own = (kept != null) ? kept : this.connections.borrow(this.use, this.timeout);
		this.lock.run(() -> this.loan = own);
		return own;
	}

	private void giveBack() {
		OwnConnection own = this.loan;
		if (own != null) {
			this.lock.run(() -> this.loan = null);
			this.connections.giveBack(own, this.use);
		}
	}

	static boolean isDuplicateKey(SQLException failure) {
		return UNIQUE_VIOLATION.equals(failure.getSQLState()) || failure.getErrorCode() == MYSQL_DUPLICATE_ENTRY;
	}

	/** Names a failure without its text, which may quote values or credentials. */
	static String describe(SQLException failure) {
		return ClassNames.ofInstance(failure) + " (SQLState " + failure.getSQLState() + ", " + failure.getErrorCode()
				+ ")";
	}

	/**
	 * Makes a statement that another thread waits for fail, and all later ones. May
	 * block.
	 */
	void abort() {
		OwnConnection inUse = this.lock.<@Nullable OwnConnection>get(() -> {
			this.aborted = true;
			if (this.loan != null) {
				this.loan.spoil();
			}
			return this.loan;
		});
		if (inUse != null) {
			inUse.abort();
		}
	}

	/** Lets go of the connections until the next statement. */
	@Override
	public void close() {
		giveBack();
		if (this.retained) {
			this.retained = false;
			this.connections.release();
		}
	}

	interface Reader<S, T> {

		T read(S source) throws SQLException;

	}

}
