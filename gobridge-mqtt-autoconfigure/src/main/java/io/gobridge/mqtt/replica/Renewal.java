package io.gobridge.mqtt.replica;

import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.SessionClock;

/**
 * Renews leases with one statement, each behind its own fence. It passes over a lease
 * whose {@link RequestDesk} sleeps while a request waits, so that finding none costs no
 * statement. A read then shows what has become of each lease.
 */
final class Renewal {

	private static final String TABLE = "GOBRIDGE_SESSION_LEASE";

	private final DirectConnection connection;

	private final List<Fence> fences;

	/** Selects the leases that pass their fences. */
	private final String passing;

	private final String renewable;

	private final List<Object> renewableArguments = new ArrayList<>();

	private final boolean watchesRequests;

	private Renewal(DirectConnection connection, List<Lease> leases) {
		this.connection = connection;
		this.fences = leases.stream().map(Lease::fence).toList();
		this.passing = this.fences.stream().map(Fence::condition).collect(Collectors.joining(") OR (", "(", ")"));
		StringJoiner renewable = new StringJoiner(") OR (", "(", ")");
		boolean watches = false;
		for (int i = 0; i < leases.size(); i++) {
			Fence fence = this.fences.get(i);
			RequestDesk desk = leases.get(i).desk;
			boolean asleep = desk != null && desk.isAsleep();
			renewable.add(fence.condition() + (asleep ? " AND " + RequestTable.none("?") : ""));
			Collections.addAll(this.renewableArguments, fence.arguments());
			if (asleep) {
				this.renewableArguments.add(fence.inbox());
				watches = true;
			}
		}
		this.renewable = renewable.toString();
		this.watchesRequests = watches;
	}

	/**
	 * Tells each lease the result.
	 * @param skipsLocked whether to skip rows that are locked, so that it cannot
	 * deadlock, and no session holds up another
	 */
	static void run(DirectConnection connection, List<Lease> leases, boolean skipsLocked) {
		SessionClock clock = leases.get(0).clock;
		long askedAt = clock.nanoTime();
		Renewal renewal = new Renewal(connection, leases);
		List<RequestDesk> desks = leases.stream().map((lease) -> lease.desk).filter(Objects::nonNull).toList();
		try {
			boolean all = connection.update((database) -> renewal.statement(database, skipsLocked),
					renewal.renewableArguments.toArray()) == leases.size();
			for (int i = 0; all && i < leases.size(); i++) {
				leases.get(i).renewed(renewal.fences.get(i), askedAt);
			}
			if ((!leases.stream().filter(Lease::takeUncertainty).toList().isEmpty() || !all)
					&& renewal.explain(leases, all, clock.nanoTime())) {
				// That desk no longer sleeps, so a request costs no renewal.
				run(connection, leases, skipsLocked);
			}
			desks.forEach(RequestDesk::wakeIfUnsure);
		}
		catch (SQLException ex) {
			desks.forEach(RequestDesk::alert);
			leases.forEach((lease) -> lease.notRenewed(ex));
		}
	}

	private String statement(DatabaseMetaData database, boolean skipsLocked) throws SQLException {
		if (!skipsLocked) {
			return "UPDATE " + TABLE + " SET BEAT = BEAT + 1 WHERE " + this.renewable;
		}
		String product = database.getDatabaseProductName();
		String unlocked = "SELECT INBOX_ID AS UNLOCKED FROM " + TABLE + " WHERE " + this.renewable;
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

	/** Returns whether a lease was passed over for a request. */
	private boolean explain(List<Lease> leases, boolean all, long askedAt) throws SQLException {
		String quiet = this.watchesRequests ? RequestTable.none("L.INBOX_ID") : "1 = 1";
		String query = "SELECT " + LeaseRow.COLUMNS + ", INBOX_ID, CASE WHEN " + this.passing + " THEN 1 ELSE 0 END "
				+ "AS PASSES, CASE WHEN " + quiet + " THEN 0 ELSE 1 END AS IS_ASKED FROM " + TABLE + " L WHERE "
				+ LeaseTable.among(this.fences.size());
		Map<Long, Found> rows = new HashMap<>();
		this.connection
			.query(query,
					(row) -> Map.entry(row.getLong("INBOX_ID"),
							new Found(LeaseRow.of(row), row.getInt("PASSES") == 1, row.getInt("IS_ASKED") == 1)),
					Stream.concat(this.fences.stream().flatMap((fence) -> Stream.of(fence.arguments())),
							this.fences.stream().map(Fence::inbox))
						.toArray())
			.forEach((entry) -> rows.put(entry.getKey(), entry.getValue()));
		boolean passedOver = false;
		for (int i = 0; i < leases.size(); i++) {
			Lease lease = leases.get(i);
			Fence used = this.fences.get(i);
			Found found = rows.getOrDefault(used.inbox(), new Found(LeaseRow.ABSENT, false, false));
			RequestDesk desk = lease.desk;
			if (!found.passes()) {
				lease.renewalRefused(used, found.row());
			}
			else {
				boolean asked = found.asked() && desk != null && desk.alert();
				passedOver |= asked && !all;
				lease.saw(found.row().beat(), askedAt, !all && !asked && found.row().beat() == used.beat());
			}
		}
		return passedOver;
	}

	private record Found(LeaseRow row, boolean passes, boolean asked) {
	}

}
