package io.gobridge.mqtt.store;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;

import javax.sql.DataSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * One connection to a new database, whose server counts the reads of one table. Unlike
 * time, those counts do not depend on the load of the machine.
 */
public final class MeteredDatabase implements AutoCloseable {

	/**
	 * A data source for further connections to the same database, besides the metered
	 * connection.
	 */
	public final DataSource source;

	public final DataSource metered;

	public final JdbcTemplate sql;

	public final JdbcStore store;

	private final DatabaseKind kind;

	private final String table;

	private final Connection connection;

	private final List<Long> transactions = new ArrayList<>();

	private long rowsBefore;

	private String timingOut;

	public MeteredDatabase(DatabaseKind kind, String table) throws SQLException {
		this.kind = kind;
		this.table = table;
		this.source = kind.create();
		this.connection = this.source.getConnection();
		this.sql = new JdbcTemplate(new SingleConnectionDataSource(this.connection, true));
		if (kind == DatabaseKind.POSTGRESQL) {
			// Disable autovacuum, whose reads would be counted too.
			this.sql.execute("ALTER TABLE " + table + " SET (autovacuum_enabled = false)");
		}
		Connection metered = (Connection) Proxy.newProxyInstance(getClass().getClassLoader(),
				new Class<?>[] { Connection.class }, (proxy, method, arguments) -> {
					if (this.timingOut != null && method.getName().equals("prepareStatement")
							&& ((String) arguments[0]).contains(this.timingOut)) {
						throw new SQLTimeoutException();
					}
					if (method.getName().equals("commit")) {
						long rows = rowsRead();
						this.transactions.add(rows - this.rowsBefore);
						this.rowsBefore = rows;
					}
					return method.invoke(this.connection, arguments);
				});
		this.metered = new SingleConnectionDataSource(metered, true);
		this.store = new JdbcStore(this.metered, Runnable::run);
	}

	/** Makes the statements that contain a text time out at once. */
	public void timeOut(String text) {
		this.timingOut = text;
	}

	/**
	 * Runs the work, and returns statistics on how many rows and index entries each of
	 * its transactions has read.
	 */
	public LongSummaryStatistics rowsReadBy(Runnable work) {
		this.transactions.clear();
		this.rowsBefore = rowsRead();
		work.run();
		return this.transactions.stream().mapToLong(Long::longValue).summaryStatistics();
	}

	public long rowsRead() {
		if (this.kind == DatabaseKind.POSTGRESQL) {
			return statistic("tuples_returned");
		}
		return this.sql.query("SHOW SESSION STATUS LIKE 'Handler_read%next'", (row, number) -> row.getLong(2))
			.stream()
			.mapToLong(Long::longValue)
			.sum();
	}

	/**
	 * Returns how many pages of the table and its indexes were read, including pages of
	 * deleted rows. Works only on PostgreSQL.
	 */
	public long pagesRead() {
		return statistic("blocks_fetched");
	}

	/**
	 * Sums a PostgreSQL counter over the table and its indexes, including the counts that
	 * this connection has not flushed yet.
	 */
	private long statistic(String name) {
		return this.sql.queryForObject("SELECT SUM(pg_stat_get_" + name + "(id) + pg_stat_get_xact_" + name + "(id)) "
				+ "FROM (SELECT DISTINCT UNNEST(ARRAY[indrelid, indexrelid]) id FROM pg_index "
				+ "WHERE indrelid = ?::regclass) ids", Long.class, this.table);
	}

	@Override
	public void close() throws SQLException {
		this.connection.close();
	}

}
