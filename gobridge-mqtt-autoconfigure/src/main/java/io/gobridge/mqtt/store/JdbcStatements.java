package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.SqlValue;

/**
 * Runs statements on a given connection. Unlike {@code JdbcTemplate}, it applies no
 * transaction's timeout and translates no exception. Internal.
 */
public final class JdbcStatements {

	private JdbcStatements() {
	}

	/** Runs a statement without preparing it. */
	public static void execute(Connection connection, String sql) throws SQLException {
		try (Statement statement = connection.createStatement()) {
			statement.execute(sql);
		}
	}

	/** Runs a prepared query, and reads each of its rows. */
	public static <T> List<T> query(Connection connection, String sql, Reader<ResultSet, T> reader, Object... arguments)
			throws SQLException {
		return prepare(connection, sql, arguments, (statement) -> rows(statement, reader));
	}

	/** Runs a query whose arguments are set, and reads each of its rows. */
	public static <T> List<T> rows(PreparedStatement query, Reader<ResultSet, T> reader) throws SQLException {
		List<T> rows = new ArrayList<>();
		try (ResultSet result = query.executeQuery()) {
			while (result.next()) {
				rows.add(reader.read(result));
			}
		}
		return rows;
	}

	/**
	 * Prepares a statement, sets its arguments, and leaves its execution to the caller.
	 */
	public static <T> T prepare(Connection connection, String sql, @Nullable Object[] arguments,
			Reader<PreparedStatement, T> execution) throws SQLException {
		try (PreparedStatement statement = connection.prepareStatement(sql)) {
			for (int i = 0; i < arguments.length; i++) {
				if (arguments[i] instanceof SqlValue value) {
					value.setValue(statement, i + 1);
				}
				else {
					statement.setObject(i + 1, arguments[i]);
				}
			}
			return execution.read(statement);
		}
	}

	/**
	 * Updates an existing row, so that the commit waits until the synchronous standby has
	 * that row. The row may come from a cancelled commit that is not replicated yet, and
	 * a transaction that only reads would not wait.
	 * @param number a numeric column, which is incremented and then decremented. The
	 * value must really change, since MySQL does not replicate an update without effect
	 */
	public static void rewrite(JdbcTemplate template, String table, String number, String keyColumn, String key) {
		String change = "UPDATE " + table + " SET " + number + " = " + number + " + ? WHERE " + keyColumn + " = ?";
		template.update(change, 1, key);
		template.update(change, -1, key);
	}

	/**
	 * Runs a write and rolls it back to a savepoint. On PostgreSQL, the commit then waits
	 * for the synchronous standby, as after {@link #rewrite}. On MySQL and MariaDB, the
	 * commit does not wait.
	 */
	public static void writeAndUndo(JdbcTemplate template, String write, Object... arguments) {
		template.execute("SAVEPOINT GOBRIDGE_UNDO");
		template.update(write, arguments);
		template.execute("ROLLBACK TO SAVEPOINT GOBRIDGE_UNDO");
	}

	/** An IN list of this many parameters. */
	public static String in(int count) {
		return "IN (?" + ", ?".repeat(count - 1) + ")";
	}

	/**
	 * Splits a list into parts of at most {@code size} elements, one part for each
	 * statement.
	 */
	public static <T> List<List<T>> parts(List<T> all, int size) {
		return IntStream.iterate(0, (from) -> from < all.size(), (from) -> from + size)
			.mapToObj((from) -> all.subList(from, Math.min(from + size, all.size())))
			.toList();
	}

	/** A function that uses JDBC. */
	public interface Reader<S, T> {

		/** Returns the value that is read from the source. */
		T read(S source) throws SQLException;

	}

}
