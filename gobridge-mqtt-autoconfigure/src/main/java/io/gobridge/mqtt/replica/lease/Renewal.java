package io.gobridge.mqtt.replica.lease;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.transaction.Database;
import io.gobridge.mqtt.transaction.Database.LeaseRenewal;

/**
 * Renews several leases with one statement, each only if its {@link Fence} holds. If the
 * statement does not renew all leases, a query finds out why.
 * <p>
 * The statement also detects operators' requests that standbys have forwarded. While the
 * {@link RequestPoll} of a lease is asleep (not polling), a waiting request makes the
 * statement skip that lease. The poll is then woken, and the renewal repeated.
 */
final class Renewal {

	private static final String TABLE = "GOBRIDGE_SESSION_LEASE";

	private final StatementRunner connection;

	/** The fence of each lease when the renewal began. */
	private final Map<Lease, Fence> fences = new LinkedHashMap<>();

	/**
	 * The SQL condition that selects the leases to renew. A lease must pass its fence
	 * and, if its request poll is asleep, have no waiting request.
	 */
	private final StringJoiner renewable = new StringJoiner(") OR (", "(", ")");

	private final List<Object> renewableArguments = new ArrayList<>();

	/**
	 * The SQL condition that no request waits for the lease with the alias {@code L}.
	 * Always true if no request poll is asleep.
	 */
	private String noRequest = "1 = 1";

	private Renewal(StatementRunner connection, List<Lease> leases) {
		this.connection = connection;
		for (Lease lease : leases) {
			Fence fence = lease.fence();
			this.fences.put(lease, fence);
			String condition = fence.condition();
			Collections.addAll(this.renewableArguments, fence.arguments());
			RequestPoll poll = lease.requestPoll();
			if (poll != null && poll.isAsleep()) {
				condition += " AND " + poll.noRequest("?");
				this.renewableArguments.add(fence.inbox());
				this.noRequest = poll.noRequest("L.INBOX_ID");
			}
			this.renewable.add(condition);
		}
	}

	/**
	 * Renews the leases, and passes the result to each {@link Lease}.
	 * @param skipsLocked whether to skip rows that are locked, so that the statement
	 * cannot deadlock, and no session holds up another
	 */
	static void run(StatementRunner connection, List<Lease> leases, boolean skipsLocked) {
		SessionClock clock = leases.get(0).clock();
		long askedAt = clock.nanoTime();
		Renewal renewal = new Renewal(connection, leases);
		List<RequestPoll> polls = leases.stream().map((lease) -> lease.requestPoll()).filter(Objects::nonNull).toList();
		try {
			boolean all = connection.update((jdbc) -> renewal.statement(jdbc, skipsLocked),
					renewal.renewableArguments.toArray()) == leases.size();
			if (all) {
				renewal.fences.forEach((lease, used) -> lease.renewed(used, askedAt));
			}
			boolean uncertain = !leases.stream().filter(Lease::takeUncertainty).toList().isEmpty();
			if ((uncertain || !all) && renewal.readOutcomes(all, clock.nanoTime())) {
				// A lease was skipped because a request waits. Its request poll has been
				// woken,
				// so the second run does not check for requests, and renews the lease.
				run(connection, leases, skipsLocked);
			}
			polls.forEach(RequestPoll::wakeIfUnsure);
		}
		catch (SQLException ex) {
			polls.forEach(RequestPoll::alert);
			leases.forEach((lease) -> lease.notRenewed(ex));
		}
	}

	private String statement(Connection jdbc, boolean skipsLocked) throws SQLException {
		if (!skipsLocked) {
			return "UPDATE " + TABLE + " SET BEAT = BEAT + 1 WHERE " + this.renewable;
		}
		String unlocked = "SELECT INBOX_ID AS UNLOCKED FROM " + TABLE + " WHERE " + this.renewable;
		LeaseRenewal renewal = Database.of(jdbc).named().sql().leaseRenewal();
		return renewal.statement(jdbc.getMetaData(), TABLE, unlocked, this.fences.size());
	}

	/**
	 * Reads the leases, and tells each lease whether it was renewed, skipped or lost.
	 * @param all whether the statement has renewed all leases
	 * @return whether a lease was skipped because a request waits
	 */
	private boolean readOutcomes(boolean all, long askedAt) throws SQLException {
		Collection<Fence> fences = this.fences.values();
		String passing = fences.stream().map(Fence::condition).collect(Collectors.joining(") OR (", "(", ")"));
		String query = "SELECT " + LeaseRow.COLUMNS + ", INBOX_ID, CASE WHEN " + passing + " THEN 1 ELSE 0 END "
				+ "AS PASSES, CASE WHEN " + this.noRequest + " THEN 0 ELSE 1 END AS IS_ASKED FROM " + TABLE
				+ " L WHERE INBOX_ID " + JdbcStatements.in(fences.size());
		Stream<Object> ofFences = fences.stream().flatMap((fence) -> Stream.of(fence.arguments()));
		Object[] arguments = Stream.concat(ofFences, fences.stream().map(Fence::inbox)).toArray();
		Map<Long, Outcome> rows = new HashMap<>();
		this.connection.query(query, Outcome::of, arguments).forEach((row) -> rows.put(row.inbox(), row));
		boolean passedOver = false;
		for (Map.Entry<Lease, Fence> entry : this.fences.entrySet()) {
			Lease lease = entry.getKey();
			Fence used = entry.getValue();
			Outcome found = rows.getOrDefault(used.inbox(), new Outcome(used.inbox(), LeaseRow.ABSENT, false, false));
			RequestPoll poll = lease.requestPoll();
			if (found.passes()) {
				boolean asked = found.asked() && poll != null && poll.alert();
				passedOver |= asked && !all;
				lease.saw(found.row().beat(), askedAt, !all && !asked && found.row().beat() == used.beat());
			}
			else if (!lease.isOver()) {
				// Report the failed fence only if the tenure is not over yet. A lease
				// that this replica has freed on purpose fails its fence too.
				lease.refused(used, found.row(), lease::followUp);
			}
		}
		return passedOver;
	}

	/** A lease, whether it passes its fence, and whether a request waits for it. */
	private record Outcome(long inbox, LeaseRow row, boolean passes, boolean asked) {

		static Outcome of(ResultSet row) throws SQLException {
			return new Outcome(row.getLong("INBOX_ID"), LeaseRow.of(row), row.getInt("PASSES") == 1,
					row.getInt("IS_ASKED") == 1);
		}

	}

}
