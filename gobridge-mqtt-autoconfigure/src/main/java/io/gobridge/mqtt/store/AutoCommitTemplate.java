package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.Function;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * The {@link JdbcTemplate} for a store's operation that runs in auto-commit mode. It
 * gives each statement a {@link StatementDeadline}.
 */
final class AutoCommitTemplate extends JdbcTemplate {

	private static final int STATEMENT_SECONDS = 5;

	private final StatementDeadline deadline;

	private AutoCommitTemplate(Connection connection, StatementDeadline deadline) {
		super(new SingleConnectionDataSource(connection, true), true);
		this.deadline = deadline;
		setQueryTimeout(STATEMENT_SECONDS);
	}

	/** Runs an operation on one connection of a data source. */
	static <T extends @Nullable Object> T run(DataSource source, Function<JdbcTemplate, T> operation) {
		Connection connection = DataSourceUtils.getConnection(source);
		try (StatementDeadline deadline = new StatementDeadline(connection, source)) {
			return operation.apply(new AutoCommitTemplate(connection, deadline));
		}
		catch (SQLException ex) {
			throw new CannotGetJdbcConnectionException("The connection is closed", ex);
		}
		finally {
			DataSourceUtils.releaseConnection(connection, source);
		}
	}

	@Override
	protected void applyStatementSettings(Statement statement) throws SQLException {
		super.applyStatementSettings(statement);
		this.deadline.replaceQueryTimeout(statement, true);
	}

	@Override
	protected void handleWarnings(Statement statement) throws SQLException {
		this.deadline.confirmCommit(statement);
	}

}
