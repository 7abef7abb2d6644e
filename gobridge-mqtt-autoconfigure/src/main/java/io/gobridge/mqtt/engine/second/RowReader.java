package io.gobridge.mqtt.engine.second;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.replica.lease.BrokerTable;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.BrokerName;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks for a standby which replica leads, and reports a {@link LeaseSnapshot} to the
 * coordinator after each read of the lease. Reads the {@link BrokerRow}, in which the
 * leader records its broker, as seldom as possible. For the thread that reads the lease,
 * unless a method says otherwise.
 */
public final class RowReader {

	private static final Logger logger = LoggerFactory.getLogger(RowReader.class);

	private final Coordinator coordinator;

	private final BrokerTable table;

	private final String self;

	private final BrokerName broker;

	/**
	 * The pauses between reads of the broker row while the second connection (for
	 * publishing) waits for the result of the leader's probe.
	 */
	private final Backoff whileAwaited = new Backoff(LeaseCandidate.LOOK_INTERVAL, Decision.HEAD_START);

	/**
	 * The longer pauses between reads while the broker row is unlikely to change: the
	 * leader has written no row, or the broker allows no second connection.
	 */
	private final Backoff whileUnlikely = new Backoff(LeaseCandidate.LOOK_INTERVAL, Duration.ofMinutes(1));

	/**
	 * How long this replica gets to connect to the broker when it next takes the lease.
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
	 * @param self the name of this replica in the lease
	 */
	public RowReader(Coordinator coordinator, BrokerTable table, String self, BrokerName broker) {
		this.coordinator = coordinator;
		this.table = table;
		this.self = self;
		this.broker = broker;
	}

	/**
	 * Reports a read of the lease to the coordinator.
	 * @param leader the holder of the lease, or {@code null} if the lease is free or has
	 * run out
	 * @param eligible whether nothing but the broker keeps this replica from leading
	 * @return whether this replica may take the lease
	 */
	public boolean look(@Nullable String leader, boolean eligible) throws SQLException {
		Decision decision = report(leader, eligible);
		if (decision.dial() == Dial.CLAIM_TURN) {
			this.table.offer(new BrokerRow(this.self, this.broker, false, Connection.DIALLING, Verdict.PENDING));
			this.outdated = true;
			report(leader, eligible);
		}
		return decision.mayLead();
	}

	private Decision report(@Nullable String leader, boolean eligible) throws SQLException {
		BrokerRow row = read(leader);
		Duration age = Duration.ofNanos(this.coordinator.clock.nanoTime() - this.leaderSince);
		Look look = new Look(this.self, this.broker, leader, age, this.sawLeader, row, this.table.isMissing(),
				eligible);
		if (look.leaderIs(Connection.CONNECTED)) {
			this.trials.reset();
		}
		return Decision.of(this.coordinator.await((facts) -> facts.looked(look)));
	}

	/**
	 * Returns the broker row. Queries the database after a change of leader, and at
	 * intervals while the leader has no row or the second connection is down.
	 */
	private @Nullable BrokerRow read(@Nullable String leader) throws SQLException {
		long now = this.coordinator.clock.nanoTime();
		Facts facts = this.coordinator.latest();
		boolean awaiting = facts.look().leadersRow() == null
				|| (facts.has(Mark.ENABLED) && !this.coordinator.port.isSecondConnected());
		boolean changed = !Objects.equals(leader, facts.look().leader());
		if (changed) {
			// If the lease has become free and the row is known, another read would only
			// delay the takeover.
			this.outdated |= leader != null || awaiting;
			this.sawLeader = true;
			this.whileAwaited.reset();
			this.whileUnlikely.reset();
		}
		this.leaderSince = (changed || this.outdated) ? now : this.leaderSince;
		if (!this.outdated && (leader == null || !awaiting || now - this.nextRead < 0)) {
			return facts.look().row();
		}
		BrokerRow row = this.table.isMissing() ? null : this.table.read();
		this.outdated = false;
		boolean unlikely = row == null || !row.holder().equals(leader) || row.verdict().closes();
		this.nextRead = now
				+ ((unlikely || facts.verdict().closes()) ? this.whileUnlikely : this.whileAwaited).next().toNanos();
		return row;
	}

	/**
	 * Reports that this replica has stopped reading the lease, and marks the broker row
	 * as outdated. Any thread.
	 * @param running {@code true} if the replica only changes its role, {@code false} if
	 * it stops
	 */
	public void stopLooking(boolean running) {
		this.outdated = true;
		this.coordinator.report((facts) -> facts.roleChanged().with(running && facts.has(Mark.LOOKED), Mark.LOOKED));
	}

	/**
	 * Reports that this replica has taken the lease, and warns if the previous leader
	 * used another broker. Called before the session connects.
	 * @param writer runs the statements that store the broker row
	 * @return the reporter that must be told of each renewal
	 */
	public RowWriter tookLease(Executor writer) {
		Duration trial = this.trials.next();
		BrokerRow earlier = this.coordinator.await((facts) -> facts.tookLease(trial)).look().row();
		this.sawLeader = true;
		if (earlier != null && earlier.reached() && !this.broker.isSameBroker(earlier.broker())) {
			logger.warn(
					"Session '{}': its lease and inbox were last used by {} with {}, and this replica takes them over "
							+ "with {}. Unless the application is moving there, stop it, and give it a database or a "
							+ "{}client-id of its own. {}",
					this.coordinator.session.name(), LogText.escaped(earlier.holder()),
					LogText.escaped(earlier.broker().toString()), this.broker,
					SessionSettings.prefix(this.coordinator.session.name()), Runbook.OTHER_BROKER);
		}
		return new RowWriter(this.coordinator, this.table, writer);
	}

}
