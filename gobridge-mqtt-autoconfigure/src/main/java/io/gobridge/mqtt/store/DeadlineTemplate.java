package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

import javax.sql.DataSource;

import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * The {@link JdbcTemplate} for one transaction of a store. It is also registered as a
 * synchronization of that transaction, and gives each statement and the commit a
 * {@link StatementDeadline}.
 */
final class DeadlineTemplate extends JdbcTemplate implements TransactionSynchronization {

	private final StatementDeadline deadline;

	/**
	 * Creates the template without a round trip to the database.
	 * @param bound the data source that the transaction is bound to, which may be a
	 * wrapper around this single connection
	 * @param dataSource where the connection came from
	 */
	DeadlineTemplate(DataSource bound, Connection connection, DataSource dataSource) {
		super(bound, true);
		try {
			this.deadline = new StatementDeadline(connection, dataSource);
		}
		catch (SQLException ex) {
			throw new CannotGetJdbcConnectionException("The connection is closed", ex);
		}
	}

	@Override
	protected void applyStatementSettings(Statement statement) throws SQLException {
		super.applyStatementSettings(statement);
		this.deadline.replaceQueryTimeout(statement, false);
	}

	@Override
	public void beforeCommit(boolean readOnly) {
		this.deadline.start(null, true);
	}

	@Override
	public void afterCommit() {
		try {
			this.deadline.confirmCommit(null);
		}
		catch (SQLException ex) {
			throw new TransientDataAccessResourceException("The commit is not confirmed", ex);
		}
	}

	@Override
	public void afterCompletion(int status) {
		this.deadline.close();
	}

}
