package io.gobridge.mqtt.application.replicas;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Stream;

import javax.sql.DataSource;

import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.PreparedStatementCreator;
import org.springframework.jdbc.core.PreparedStatementSetter;
import org.springframework.jdbc.core.ResultSetExtractor;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * Reuses the connections of queries, since PostgreSQL starts a process for each login.
 * Unlike a pool, it checks a connection before every use, and fails at once while the
 * server is down.
 */
final class PollingTemplate extends JdbcTemplate {

	private volatile Queue<Connection> idle = new ConcurrentLinkedQueue<>();

	PollingTemplate(DataSource database) {
		super(database);
	}

	@Override
	public <T> T query(String sql, ResultSetExtractor<T> rows) {
		return reusing((jdbc) -> jdbc.query(sql, rows));
	}

	@Override
	public <T> T query(PreparedStatementCreator sql, PreparedStatementSetter values, ResultSetExtractor<T> rows) {
		return reusing((jdbc) -> jdbc.query(sql, values, rows));
	}

	/** Makes later queries connect again. */
	void disconnect() {
		Queue<Connection> old = this.idle;
		this.idle = new ConcurrentLinkedQueue<>();
		Stream.generate(old::poll).takeWhile(Objects::nonNull).forEach(JdbcUtils::closeConnection);
	}

	private <T> T reusing(Function<JdbcTemplate, T> query) {
		Queue<Connection> idle = this.idle;
		Connection connection = validOrNew(idle.poll());
		try {
			return query.apply(new JdbcTemplate(new SingleConnectionDataSource(connection, true)));
		}
		finally {
			idle.add(connection);
		}
	}

	private Connection validOrNew(Connection connection) {
		try {
			if (connection != null && connection.isValid(0)) {
				return connection;
			}
			JdbcUtils.closeConnection(connection);
			return obtainDataSource().getConnection();
		}
		catch (SQLException ex) {
			throw new CannotGetJdbcConnectionException("The database is down", ex);
		}
	}

}
