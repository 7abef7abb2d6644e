package io.gobridge.mqtt.engine.election;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.replica.lease.BrokerTable;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.store.BrokerName;
import org.jspecify.annotations.Nullable;

/**
 * Tracks for a standby which replica leads, and reports a {@link LeaseSnapshot} to the
 * coordinator after each read of the lease. It also reads the {@link BrokerRow}, in which
 * the leader records its broker, but as seldom as possible. Only the thread that reads
 * the lease may call a method, unless the method says otherwise.
 */
public final class LeaderTracker {

	private final ElectionCoordinator coordinator;

	private final BrokerTable table;

	private final String replicaName;

	private final BrokerName broker;

	/**
	 * The pauses between reads of the broker row while the second connection (for
	 * publishing) waits for the result of the leader's probe.
	 */
	private final Backoff whileAwaited = new Backoff(LeaseCandidate.LOOK_INTERVAL, ElectionDecision.HEAD_START);

	/**
	 * The longer pauses between reads while the broker row is unlikely to change: the
	 * leader has written no row, or there is no second connection.
	 */
	private final Backoff whileUnlikely = new Backoff(LeaseCandidate.LOOK_INTERVAL, Duration.ofMinutes(1));

	/**
	 * The time limit for connecting to the broker after this replica has taken the lease.
	 * It grows with each takeover, up to a minute, and is reset when another leader is
	 * seen to be connected.
	 */
	private final Backoff trials = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(1));

	private boolean sawLeader;

	private long leaderSince;

	private long nextRead;

	/**
	 * Whether the broker row must be read after the next read of the lease, regardless of
	 * the pauses.
	 */
	private volatile boolean outdated = true;

	/**
	 * Creates a tracker, without reading from the database.
	 * @param replicaName the name of this replica in the lease
	 */
	public LeaderTracker(ElectionCoordinator coordinator, BrokerTable table, String replicaName, BrokerName broker) {
		this.coordinator = coordinator;
		this.table = table;
		this.replicaName = replicaName;
		this.broker = broker;
	}

	/**
	 * Reports a read of the lease to the coordinator.
	 * @param leader the holder of the lease, or {@code null} if the lease is free or has
	 * run out
	 * @param eligible whether this replica meets all conditions for leading that do not
	 * concern the broker
	 * @param guard returns whether this replica may write to the database. Its argument
	 * is {@code true} if the replica is about to take the lease or to write the broker
	 * row
	 * @return whether this replica may take the lease
	 */
	public boolean leaseRead(@Nullable String leader, boolean eligible, Predicate<Boolean> guard) throws SQLException {
		ElectionDecision decision = report(leader, eligible);
		boolean claims = decision.dialMode() == DialMode.CLAIM_FIRST_PROBE;
		if (!guard.test(claims || decision.mayLead())) {
			return false;
		}
		if (claims) {
			this.table.offer(new BrokerRow(this.replicaName, this.broker, false, Connection.DIALLING, Verdict.PENDING));
			this.outdated = true;
			report(leader, eligible);
		}
		return decision.mayLead();
	}

	private ElectionDecision report(@Nullable String leader, boolean eligible) throws SQLException {
		BrokerRow row = read(leader);
		Duration age = Duration.ofNanos(this.coordinator.nanoTime() - this.leaderSince);
		LeaseSnapshot lease = new LeaseSnapshot(this.replicaName, this.broker, leader, age, this.sawLeader, row,
				eligible);
		if (lease.leaderIs(Connection.CONNECTED)) {
			this.trials.reset();
		}
		return ElectionDecision.of(this.coordinator.await((facts) -> facts.leaseRead(lease)));
	}

	/**
	 * Returns the broker row. Queries the database after a change of leader, and at
	 * intervals while the leader has no row or the second connection is down.
	 */
	private @Nullable BrokerRow read(@Nullable String leader) throws SQLException {
		long now = this.coordinator.nanoTime();
		ElectionFacts facts = this.coordinator.latest();
		boolean awaiting = facts.lease().leadersRow() == null
				|| (facts.has(ElectionFlag.SECOND_ENABLED) && !this.coordinator.isSecondConnected());
		boolean changed = !Objects.equals(leader, facts.lease().leader());
		if (changed) {
			// Read the row again after a change of leader. Skip that read if the lease
			// has become free and the row is known, since it would only delay the
			// takeover.
			this.outdated |= leader != null || awaiting;
			this.sawLeader = true;
			this.whileAwaited.reset();
			this.whileUnlikely.reset();
		}
		this.leaderSince = (changed || this.outdated) ? now : this.leaderSince;
		// For a provided session, keep reading the row, since StandbyError has to notice
		// when the leader loses or regains its connection.
		boolean followed = this.coordinator.isProvided()
				&& !(this.coordinator.isSecondConnected() && facts.lease().leaderIs(Connection.CONNECTED));
		if (!this.outdated && (leader == null || !(awaiting || followed) || now - this.nextRead < 0)) {
			return facts.lease().brokerRow();
		}
		BrokerRow row = this.table.read();
		this.outdated = false;
		boolean unlikely = row == null || !row.holder().equals(leader) || withoutSecond(facts, row);
		this.nextRead = now + (unlikely ? this.whileUnlikely : this.whileAwaited).next().toNanos();
		return row;
	}

	private static boolean withoutSecond(ElectionFacts facts, BrokerRow row) {
		return !facts.has(ElectionFlag.SECOND_ENABLED) || facts.verdict().closes() || row.verdict().closes();
	}

	/**
	 * Reports that this replica has stopped reading the lease, and marks the broker row
	 * as outdated. May be called from any thread.
	 * @param running {@code true} if the replica only changes its role, {@code false} if
	 * it stops
	 */
	public void stopTracking(boolean running) {
		this.outdated = true;
		this.coordinator.report(running ? ElectionFacts::roleChanged : ElectionFacts::stopped);
	}

	/**
	 * Reports that this replica has taken the lease. Called before the session connects.
	 * @param writer runs the statements that store the broker row
	 * @return the reporter that must be told of each renewal
	 */
	public RenewalReporter tookLease(Executor writer) {
		Duration trial = this.trials.next();
		this.coordinator.await((facts) -> facts.tookLease(trial));
		this.sawLeader = true;
		return new RenewalReporter(this.coordinator, new BrokerRowWriter(this.table, writer),
				new LeaseYielder(this.coordinator));
	}

}
