package io.gobridge.mqtt.replica.lease;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.store.JdbcFailures;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores when the oldest waiting message of each inbox arrived, so that other replicas do
 * not expire de-duplication keys that the backlog still needs. The records reuse the
 * table {@code GOBRIDGE_OUTBOX_LEASE}, so they need no schema migration.
 * <p>
 * Each record has the lease number of the leader that wrote it. Readers treat a record as
 * missing if that number is not the current lease number. A former leader's late write is
 * thus harmless, and a write need not check the lease. The record of an earlier leader
 * cannot be trusted, since the new leader may have imported older messages. The exception
 * is a provided session, which imports nothing. For one thread at a time.
 * <p>
 * The column {@code OUTBOX} has the record's key. {@code HOLDER} has the number of the
 * lease, a space, and the time at which the leader inspected its inbox. {@code RENEWAL}
 * has the oldest arrival. Times are in epoch milliseconds.
 */
public final class ArrivalTable {

	private static final Logger logger = LoggerFactory.getLogger(ArrivalTable.class);

	/**
	 * A record's key is this prefix followed by the {@code INBOX_ID}. The 1 is the
	 * version of the stored format.
	 */
	private static final String PREFIX = "gobridge:arrival-1:";

	private static final String LEASES = "SELECT " + LeaseRow.COLUMNS
			+ ", CLIENT_ID, APPLICATION_NAME FROM GOBRIDGE_SESSION_LEASE";

	private static final String READ = "SELECT OUTBOX, HOLDER, RENEWAL FROM GOBRIDGE_OUTBOX_LEASE WHERE OUTBOX LIKE '"
			+ PREFIX + "%' AND HOLDER IS NOT NULL";

	private static final String CHANGE = "UPDATE GOBRIDGE_OUTBOX_LEASE SET HOLDER = ?, RENEWAL = ? WHERE OUTBOX = ?";

	private static final String CREATE = "INSERT INTO GOBRIDGE_OUTBOX_LEASE (HOLDER, RENEWAL, OUTBOX) VALUES (?, ?, ?)";

	private final DataSource source;

	/**
	 * Whether the table was found missing or forbidden. If so, the table is not used
	 * again until a restart, since each failed statement discards a connection.
	 */
	private boolean forbidden;

	public ArrivalTable(DataSource source) {
		this.source = source;
	}

	/** The key of a lease's record. */
	public static String key(ReplicaIdentity identity) {
		return PREFIX + identity.inbox();
	}

	/** Replaces the record of a lease. */
	public void write(ReplicaIdentity identity, Arrival arrival) throws SQLException {
		Object[] values = { arrival.tenure() + " " + arrival.readAt().toEpochMilli(), arrival.oldest().toEpochMilli(),
				key(identity) };
		unlessForbidden((runner) -> runner.update(CHANGE, values) > 0 || runner.insert(CREATE, values).isPresent(),
				false);
	}

	/** Reads the leases of all applications, with their records. */
	public List<Entry> read() throws SQLException {
		Map<String, Arrival> arrivals = new HashMap<>();
		List<Map.Entry<String, Arrival>> records = unlessForbidden(
				(runner) -> runner.query(READ, (row) -> Map.entry(row.getString("OUTBOX"), arrival(row))), List.of());
		records.forEach((record) -> arrivals.put(record.getKey(), record.getValue()));
		return StatementRunner.once(this.source, (runner) -> runner.query(LEASES, (row) -> {
			ReplicaIdentity identity = new ReplicaIdentity(JdbcText.read(row, "CLIENT_ID"),
					JdbcText.read(row, "APPLICATION_NAME"));
			return new Entry(identity, LeaseRow.of(row), arrivals.get(key(identity)));
		}));
	}

	private static Arrival arrival(ResultSet row) throws SQLException {
		String[] fields = row.getString("HOLDER").split(" ");
		return new Arrival(Long.parseLong(fields[0]), Instant.ofEpochMilli(Long.parseLong(fields[1])),
				Instant.ofEpochMilli(row.getLong("RENEWAL")));
	}

	private <T> T unlessForbidden(JdbcStatements.Reader<StatementRunner, T> statements, T otherwise)
			throws SQLException {
		try {
			return this.forbidden ? otherwise : StatementRunner.once(this.source, statements);
		}
		catch (SQLException ex) {
			if (!JdbcFailures.isMissingOrForbidden(ex)) {
				throw ex;
			}
			this.forbidden = true;
			logger
				.warn("Replicas cannot tell each other of their backlogs (SQLState {}), so de-duplication keys expire "
						+ "only while one replica leads all sessions. Grant access to GOBRIDGE_OUTBOX_LEASE, and restart",
						ex.getSQLState());
			return otherwise;
		}
	}

	/**
	 * The age of a backlog, as its leader has recorded it. No older message can appear
	 * during that tenure, but a later tenure may import older messages.
	 *
	 * @param tenure the number of the lease
	 * @param readAt when the leader inspected its inbox
	 * @param oldest the arrival of the oldest waiting message, or {@code readAt} if none
	 * waited
	 */
	public record Arrival(long tenure, Instant readAt, Instant oldest) {

		public boolean hasBacklog() {
			return this.oldest.isBefore(this.readAt);
		}

	}

	/**
	 * A lease and its latest arrival record, which is {@code null} if none was found. The
	 * record may come from a former leader.
	 */
	public record Entry(ReplicaIdentity identity, LeaseRow lease, @Nullable Arrival arrival) {
	}

}
