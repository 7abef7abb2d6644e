package io.gobridge.mqtt.replica.lease;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.replica.SharedConnections.Use;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.StorePool;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.store.JointPoll;

import org.springframework.util.StringUtils;

/**
 * The leases of one replica's sessions in a database. One statement reads all the leases
 * that the replica waits for, and another renews all the leases that it holds.
 * Thread-safe.
 */
public final class LeaseGroup {

	/**
	 * The poll interval of a replica that already leads some sessions. It is longer than
	 * a standby's interval, so that polls and renewals together are no more statements
	 * than a standby sends.
	 */
	private static final Duration LEADERS_LOOK_INTERVAL = Duration.ofMillis(300);

	/**
	 * With more than 50 sessions, a standby's poll interval is this long per session, up
	 * to {@link #LEADERS_LOOK_INTERVAL}. It grows because each poll runs a task for each
	 * session.
	 */
	private static final Duration LOOK_INTERVAL_PER_SESSION = Duration.ofMillis(2);

	private static final int MAX_HOST_NAME = 150;

	/**
	 * The limit on polling threads. It is well above the number of shared connections, so
	 * that only the connections limit how many polls run in parallel.
	 */
	private static final int MAX_THREADS = 16;

	private final Executor threads = new StorePool(MAX_THREADS);

	private final SharedConnections connections;

	private final SessionClock clock;

	/** The name of this replica in the leases that it has. */
	private final String holder = hostName() + " (" + UUID.randomUUID().toString().substring(0, 8) + ")";

	private final JointPoll<LeaseTable, Map<Long, LeaseRow>> looks;

	private final List<Lease> held = new CopyOnWriteArrayList<>();

	private final Set<LeaseCandidate> sessions = ConcurrentHashMap.newKeySet();

	private final AtomicLong recoveries = new AtomicLong();

	private volatile Map<Long, LeaseRow> lastRead = Map.of();

	private final Executor followUps = Threads.pool(1, Duration.ofSeconds(1),
			(task) -> Threads.detached("gobridge-mqtt-lease-reports", null, task));

	/**
	 * The variants of the {@link TrialWrites} that have succeeded: {@code true} with the
	 * table of the subscription ledger, {@code false} without.
	 */
	private final Set<Boolean> passedTrials = new HashSet<>();

	private boolean renewing;

	private volatile long lastTakenAt;

	public LeaseGroup(SharedConnections connections, SessionClock clock) {
		this.connections = connections;
		this.clock = clock;
		this.looks = new JointPoll<>(clock::nanoTime);
	}

	private static String hostName() {
		try {
			return StringUtils.truncate(InetAddress.getLocalHost().getHostName(), MAX_HOST_NAME);
		}
		catch (UnknownHostException ex) {
			return "an unnamed host";
		}
	}

	SharedConnections connections() {
		return this.connections;
	}

	Executor threads() {
		return this.threads;
	}

	SessionClock clock() {
		return this.clock;
	}

	String holder() {
		return this.holder;
	}

	/** Adds a session. Opens no connection yet. */
	public LeaseCandidate join(ReplicaIdentity identity) {
		this.connections.addSession();
		LeaseCandidate session = new LeaseCandidate(this, identity);
		this.sessions.add(session);
		return session;
	}

	/** Removes a session that has stopped for good. */
	public void leave(LeaseCandidate session) {
		if (this.sessions.remove(session)) {
			this.connections.removeSession();
		}
	}

	/**
	 * Runs the {@link TrialWrites}, unless they have already succeeded for a session of
	 * this group.
	 */
	void tryWrites(boolean withLedger) throws SQLException {
		synchronized (this.passedTrials) {
			if (!this.passedTrials.contains(withLedger)) {
				TrialWrites.run(this.connections, withLedger);
				this.passedTrials.add(withLedger);
			}
		}
	}

	/**
	 * The pause between two polls. It stays short just after this replica has taken a
	 * lease, since the other leases may be about to become free too.
	 */
	Duration lookInterval() {
		return (this.held.isEmpty() || this.clock.nanoTime() - this.lastTakenAt < Lease.DURATION.toNanos())
				? standbysLookInterval() : LEADERS_LOOK_INTERVAL;
	}

	private Duration standbysLookInterval() {
		long millis = Math.min(LOOK_INTERVAL_PER_SESSION.toMillis() * this.sessions.size(),
				LEADERS_LOOK_INTERVAL.toMillis());
		return Duration.ofMillis(Math.max(millis, LeaseCandidate.LOOK_INTERVAL.toMillis()));
	}

	/**
	 * Returns a lease's row from a poll that another session has just made, or polls the
	 * leases of all sessions.
	 */
	LeaseRow look(LeaseTable table) throws SQLException {
		try {
			return this.looks.next(table, lookInterval(), (all) -> read(table, all))
				.join()
				.getOrDefault(table.inbox(), LeaseRow.ABSENT);
		}
		catch (CompletionException ex) {
			throw (ex.getCause() instanceof SQLException failure) ? failure
					: new SQLException("The lease could not be read", ex.getCause());
		}
	}

	private CompletableFuture<Map<Long, LeaseRow>> read(LeaseTable table, List<LeaseTable> all) {
		try {
			Map<Long, LeaseRow> rows = table.read(all.stream().map(LeaseTable::inbox).toList());
			countRecoveries(rows);
			return CompletableFuture.completedFuture(rows);
		}
		catch (SQLException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	private void countRecoveries(Map<Long, LeaseRow> rows) {
		Map<Long, LeaseRow> before = this.lastRead;
		this.lastRead = rows;
		rows.forEach((inbox, row) -> {
			LeaseRow earlier = before.getOrDefault(inbox, LeaseRow.ABSENT);
			if (row.number() > earlier.number() && row.holder() != null && row.holder().equals(earlier.holder())) {
				this.recoveries.incrementAndGet();
			}
		});
	}

	/**
	 * How often a leader was seen to take its own lease again, as it does after a
	 * database failover.
	 */
	long recoveries() {
		return this.recoveries.get();
	}

	void stopLooking(LeaseTable table) {
		this.looks.leave(table);
	}

	/** Renews a lease until its tenure is over, and then frees it. */
	synchronized void keep(Lease lease) {
		this.lastTakenAt = this.clock.nanoTime();
		lease.runFollowUpsOn(this.followUps);
		this.held.add(lease);
		lease.ended().thenRun(() -> {
			this.held.remove(lease);
			Threads.start("gobridge-mqtt-lease", null, () -> free(lease));
		});
		if (!this.renewing) {
			Threads.start("gobridge-mqtt-lease", null, this::renew);
			this.renewing = true;
		}
	}

	private void free(Lease lease) {
		try (LeaseTable table = new LeaseTable(this.connections, lease.identity())) {
			try {
				lease.free(table, this::look, standbysLookInterval());
			}
			finally {
				stopLooking(table);
			}
		}
	}

	private void renew() {
		StatementRunner connection = new StatementRunner(this.connections, StatementRunner.TIMEOUT, Use.RENEWAL);
		try {
			for (List<Lease> leases = due(connection); !leases.isEmpty(); leases = due(connection)) {
				Renewal.run(connection, leases, this.connections.sessions() > 1);
				leases.get(0).pause(Lease.RENEWAL_INTERVAL);
			}
		}
		catch (RuntimeException | Error ex) {
			synchronized (this) {
				// This thread is dying, and no other thread would renew the leases, so
				// give them up.
				this.held.forEach(Lease::release);
				due(connection);
			}
			throw ex;
		}
	}

	/** Returns the leases to be renewed. If there is none, the thread has to end. */
	private synchronized List<Lease> due(StatementRunner connection) {
		List<Lease> leases = this.held.stream().filter((lease) -> !lease.isOver()).toList();
		if (leases.isEmpty()) {
			connection.close();
			this.renewing = false;
		}
		return leases;
	}

}
