package io.gobridge.mqtt.replica.lease;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.store.BrokerName;
import io.gobridge.mqtt.store.JdbcText;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the {@link BrokerRow} of one client identifier. Thread-safe.
 * <p>
 * Addresses are stored without credentials or a query. The row's holder can differ from
 * the lease's holder, since a new leader writes the row only after a renewal.
 */
public final class BrokerTable {

	private static final String TABLE = "GOBRIDGE_SESSION_BROKER";

	private static final String COLUMNS = "HOLDER, ADDRESSES, CLUSTER_ID, REACHED, CONNECTION_STATE, SECOND_CONNECTION";

	private static final String READ = "SELECT " + COLUMNS + " FROM " + TABLE + " WHERE INBOX_ID = ?";

	/**
	 * The SQL fragment that requires the writer to hold the lease, so that a late
	 * statement of a former leader changes nothing.
	 */
	private static final String HELD = " FROM GOBRIDGE_SESSION_LEASE L WHERE L.INBOX_ID = ? AND L.HOLDER = ?";

	private static final String INSERT = "INSERT INTO " + TABLE + " (" + COLUMNS + ", INBOX_ID) ";

	private static final String CREATE = INSERT + "SELECT ?, ?, ?, ?, ?, ?, ?" + HELD;

	private static final String CHANGE = "UPDATE " + TABLE + " SET " + COLUMNS.replace(",", " = ?,")
			+ " = ? WHERE INBOX_ID = ? AND EXISTS (SELECT 1" + HELD + ")";

	private final DataSource source;

	private final long inbox;

	/**
	 * Whether the row existed at the last read or write. If so, the next write tries an
	 * UPDATE before an INSERT.
	 */
	private volatile boolean exists;

	BrokerTable(DataSource source, ReplicaIdentity identity) {
		this.source = source;
		this.inbox = identity.inbox();
	}

	/** Reads the row, or returns {@code null} if there is none. */
	public @Nullable BrokerRow read() throws SQLException {
		List<BrokerRow> rows = StatementRunner.once(this.source,
				(connection) -> connection.query(READ, BrokerTable::row, this.inbox));
		this.exists = !rows.isEmpty();
		return rows.isEmpty() ? null : rows.getFirst();
	}

	private static BrokerRow row(ResultSet row) throws SQLException {
		return new BrokerRow(JdbcText.read(row, "HOLDER"), BrokerName.of(row), row.getBoolean("REACHED"),
				named(row.getString("CONNECTION_STATE"), Connection.values(), Connection.DIALLING),
				named(row.getString("SECOND_CONNECTION"), Verdict.values(), Verdict.UNKNOWN));
	}

	/**
	 * Parses a stored enum name, with a fallback for names that a later version has
	 * added.
	 */
	private static <E extends Enum<E>> E named(String name, E[] known, E otherwise) {
		return Arrays.stream(known).filter((one) -> one.name().equals(name)).findAny().orElse(otherwise);
	}

	/** Stores the row if its holder has the lease. */
	public void write(BrokerRow row) throws SQLException {
		Object[] arguments = Stream.concat(values(row), Stream.of(this.inbox, Fence.text("HOLDER", row.holder())))
			.toArray();
		StatementRunner.once(this.source, (connection) -> {
			// Fall back from update to insert, since a failover may have lost the row,
			// and from insert to update, since another replica may have created the row.
			if ((!this.exists || connection.update(CHANGE, arguments) == 0)
					&& connection.insert(CREATE, arguments).isEmpty()) {
				connection.update(CHANGE, arguments);
			}
			this.exists = true;
			return true;
		});
	}

	/** Inserts the row unless a row exists. Does not require the lease. */
	public void offer(BrokerRow row) throws SQLException {
		StatementRunner.once(this.source,
				(connection) -> connection.insert(INSERT + "VALUES (?, ?, ?, ?, ?, ?, ?)", values(row).toArray()));
	}

	private Stream<Object> values(BrokerRow row) {
		return Stream.of(text("HOLDER", row.holder()), text("ADDRESSES", row.broker().addresses()),
				text("CLUSTER_ID", row.broker().clusterId()), row.reached(), row.connection().name(),
				row.verdict().name(), this.inbox);
	}

	private static JdbcText text(String column, @Nullable String value) {
		return JdbcText.of(TABLE, column, value);
	}

}
