package io.gobridge.mqtt.replica;

import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.SessionClock;

/**
 * Renews several leases with one statement, each behind its own fence. It skips rows that
 * are locked, so it cannot deadlock, and no session holds up another. A read then shows
 * what has become of each lease.
 */
final class JointRenewal {

	private static final String TABLE = "GOBRIDGE_SESSION_LEASE";

	private final DirectConnection connection;

	private final List<Fence> fences;

	private final String passing;

	private final Object[] arguments;

	private JointRenewal(DirectConnection connection, List<Fence> fences) {
		this.connection = connection;
		this.fences = fences;
		this.passing = fences.stream().map(Fence::condition).collect(Collectors.joining(") OR (", "(", ")"));
		this.arguments = fences.stream().flatMap((fence) -> Stream.of(fence.arguments())).toArray();
	}

	/** Tells each lease the result. */
	static void run(DirectConnection connection, List<Lease> leases, SessionClock clock) {
		long askedAt = clock.nanoTime();
		List<Fence> fences = leases.stream().map(Lease::fence).toList();
		JointRenewal renewal = new JointRenewal(connection, fences);
		try {
			boolean all = connection.update(renewal::statement, renewal.arguments) == leases.size();
			for (int i = 0; all && i < leases.size(); i++) {
				leases.get(i).renewed(fences.get(i), askedAt);
			}
			if (!leases.stream().filter(Lease::takeUncertainty).toList().isEmpty() || !all) {
				renewal.explain(leases, all, clock.nanoTime());
			}
		}
		catch (SQLException ex) {
			leases.forEach((lease) -> lease.notRenewed(ex));
		}
	}

	private String statement(DatabaseMetaData database) throws SQLException {
		String product = database.getDatabaseProductName();
		String unlocked = "SELECT INBOX_ID AS UNLOCKED FROM " + TABLE + " WHERE " + this.passing;
		if (!product.equals("MariaDB") && !product.equals("MySQL")) {
			return "UPDATE " + TABLE + " SET BEAT = BEAT + 1 WHERE INBOX_ID IN (" + unlocked
					+ " FOR UPDATE SKIP LOCKED)";
		}
		int version = database.getDatabaseMajorVersion() * 100 + database.getDatabaseMinorVersion();
		// Older versions wait instead, for the rows in the order of their keys.
		boolean skips = version >= (product.equals("MariaDB") ? 1006 : 800);
		// The limit keeps the query apart, and the hints keep the update from other rows.
		return "UPDATE (" + unlocked + " LIMIT " + this.fences.size() + " FOR UPDATE" + (skips ? " SKIP LOCKED" : "")
				+ ") PASSED STRAIGHT_JOIN " + TABLE
				+ " FORCE INDEX (PRIMARY) ON INBOX_ID = UNLOCKED SET BEAT = BEAT + 1";
	}

	private void explain(List<Lease> leases, boolean all, long askedAt) throws SQLException {
		String query = "SELECT " + LeaseRow.COLUMNS + ", INBOX_ID, CASE WHEN " + this.passing + " THEN 1 ELSE 0 END "
				+ "AS PASSES FROM " + TABLE + " WHERE " + LeaseTable.among(this.fences.size());
		Map<Long, Found> rows = new HashMap<>();
		this.connection
			.query(query,
					(row) -> Map.entry(row.getLong("INBOX_ID"), new Found(LeaseRow.of(row), row.getInt("PASSES") == 1)),
					Stream.concat(Stream.of(this.arguments), this.fences.stream().map(Fence::inbox)).toArray())
			.forEach((entry) -> rows.put(entry.getKey(), entry.getValue()));
		for (int i = 0; i < leases.size(); i++) {
			Fence used = this.fences.get(i);
			Found found = rows.getOrDefault(used.inbox(), new Found(LeaseRow.ABSENT, false));
			if (found.passes()) {
				leases.get(i).saw(found.row().beat(), askedAt, !all && found.row().beat() == used.beat());
			}
			else {
				leases.get(i).renewalRefused(used, found.row());
			}
		}
	}

	private record Found(LeaseRow row, boolean passes) {
	}

}
