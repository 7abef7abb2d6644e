package io.gobridge.mqtt.engine.election;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.SessionState;
import org.jspecify.annotations.Nullable;

import static io.gobridge.mqtt.engine.election.ElectionFlag.ACCEPTED;
import static io.gobridge.mqtt.engine.election.ElectionFlag.COEXISTED;
import static io.gobridge.mqtt.engine.election.ElectionFlag.EVICTED_ONCE;
import static io.gobridge.mqtt.engine.election.ElectionFlag.LEASE_READ;
import static io.gobridge.mqtt.engine.election.ElectionFlag.LEASE_READ_FAILED;
import static io.gobridge.mqtt.engine.election.ElectionFlag.PROBE_TURNED_AWAY;
import static io.gobridge.mqtt.engine.election.ElectionFlag.RECHECK_DUE;
import static io.gobridge.mqtt.engine.election.ElectionFlag.REFUSED;
import static io.gobridge.mqtt.engine.election.ElectionFlag.SECOND_ENABLED;
import static io.gobridge.mqtt.engine.election.ElectionFlag.SESSION_BACKING_OFF;
import static io.gobridge.mqtt.engine.election.ElectionFlag.SESSION_FAILED;
import static io.gobridge.mqtt.engine.election.ElectionFlag.STARTING;
import static io.gobridge.mqtt.engine.election.ElectionFlag.TLS_FAILED;
import static io.gobridge.mqtt.engine.election.ElectionFlag.WATCHING_LEASE;

/**
 * Everything that an instance knows when it makes an {@link ElectionDecision}. Immutable:
 * each event is a method that returns the facts after that event.
 *
 * @param observed the current state of the session and its connections
 * @param verdict how the broker treats the second connection, as a {@link ClientIdProbe}
 * has found
 * @param flags the conditions that events have set
 * @param failure why the second connection is down, or {@code null} if there is no
 * failure to report
 * @param lease the result of the last successful read of the lease
 * @param adoptedRow the leader's {@link BrokerRow} whose verdict this replica has last
 * copied
 * @param deadlines the time limits for taking and keeping the lease
 */
public record ElectionFacts(SessionFacts observed, Verdict verdict, Set<ElectionFlag> flags, @Nullable String failure,
		LeaseSnapshot lease, @Nullable BrokerRow adoptedRow, Deadlines deadlines) {

	/**
	 * The facts before the first event. Their {@link SessionFacts} is a placeholder,
	 * which the first event replaces.
	 */
	static ElectionFacts initial(boolean enabled, long now) {
		SessionFacts none = new SessionFacts(now, ReplicaRole.STANDBY, SessionState.STOPPED, false, 0,
				SessionFacts.TransportState.DOWN, false);
		return new ElectionFacts(none, Verdict.PENDING, enabled ? Set.of(SECOND_ENABLED) : Set.of(), null,
				LeaseSnapshot.NONE, null, new Deadlines(now, now, 0));
	}

	boolean has(ElectionFlag flag) {
		return this.flags.contains(flag);
	}

	/**
	 * Whether the broker refuses the second connection. Always {@code false} while a
	 * probe's verdict forbids that connection anyway.
	 */
	boolean isRefused() {
		return has(REFUSED) && !this.verdict.closes();
	}

	boolean hasConnectedAsLeader() {
		return this.observed.epoch() != this.deadlines.epochAtTakeover();
	}

	ElectionFacts withObserved(SessionFacts now) {
		return new ElectionFacts(now, this.verdict, this.flags, this.failure, this.lease, this.adoptedRow,
				this.deadlines);
	}

	/** Records that the second connection has been started. */
	ElectionFacts secondStarted() {
		return roleChanged().withoutFailure().withFlagSetTo(STARTING, !this.verdict.closes());
	}

	/**
	 * Records that the startup no longer waits for the broker, because the broker has
	 * answered or is not expected to answer.
	 */
	public ElectionFacts startEnded() {
		return withoutFlags(STARTING);
	}

	ElectionFacts startTimedOut(String why) {
		return (has(STARTING) && !this.observed.secondConnected()) ? secondLost(why).startEnded() : startEnded();
	}

	/** Records that the second connection is down. */
	public ElectionFacts secondLost(String why) {
		return this.verdict.closes() ? this : withFailure(why);
	}

	/**
	 * Records that the second connection has failed at every address.
	 * @param hopeless whether waiting alone is unlikely to help
	 */
	public ElectionFacts secondRoundFailed(Disconnection reason, boolean hopeless) {
		if (reason.kind() == Disconnection.Kind.CLOSED || this.verdict.closes()) {
			return this;
		}
		ElectionFacts down = secondLost(reason.message()).startEnded();
		boolean tls = reason.kind() == Disconnection.Kind.TLS_FAILED;
		return hopeless ? down.withFlags(REFUSED).withFlagSetTo(TLS_FAILED, tls) : down;
	}

	/** Records that the broker has accepted some connection of this process. */
	ElectionFacts accepted() {
		return withFlags(ACCEPTED);
	}

	/**
	 * Records that the second connection is up or, in {@link DialMode#PROBE_ONLY}, that
	 * the broker has accepted the probe.
	 */
	public ElectionFacts secondConnected() {
		return accepted().problemResolved();
	}

	private ElectionFacts problemResolved() {
		return withoutFailure().withoutFlags(REFUSED).startEnded();
	}

	/**
	 * Records that the broker has not accepted a probe.
	 * @param turnedAway whether the probe's client identifier may be the reason
	 * @param besideSession whether the session is connected with the same credentials
	 */
	ElectionFacts probeFailed(boolean turnedAway, boolean besideSession) {
		ElectionFacts next = withFlagSetTo(PROBE_TURNED_AWAY, turnedAway);
		return (turnedAway && besideSession) ? next.verdictFound(Verdict.REFUSED) : next;
	}

	/**
	 * Records that the broker has closed one of our connections when it accepted another.
	 * This suggests that the broker treats both connections as one client. Unless the
	 * broker gave the reason "session taken over", this must happen twice to count, since
	 * a restart of a broker or proxy also closes connections.
	 * @param takeover whether the broker gave the reason "session taken over"
	 */
	ElectionFacts evicted(boolean takeover) {
		return (takeover || has(EVICTED_ONCE)) ? verdictFound(Verdict.SAME_CLIENT) : withFlags(EVICTED_ONCE);
	}

	/**
	 * Records what a connection attempt of this process has shown about how the broker
	 * treats the second connection.
	 */
	ElectionFacts verdictFound(Verdict found) {
		// Ignore a refusal if both connections have worked together before. It more
		// likely means that the credentials have changed than that the broker forbids a
		// second connection.
		if (found == Verdict.REFUSED && has(COEXISTED)) {
			return this;
		}
		return accepted().withFlagSetTo(COEXISTED, has(COEXISTED) || found == Verdict.COEXISTS)
			.withoutFlags(EVICTED_ONCE)
			.applyVerdict(found);
	}

	private ElectionFacts applyVerdict(Verdict next) {
		ElectionFacts facts = withVerdict(next).withoutFlags(RECHECK_DUE);
		return next.closes() ? facts.problemResolved() : facts;
	}

	/**
	 * Records that it is time to probe again whether the broker allows the second
	 * connection.
	 */
	ElectionFacts recheckDue() {
		return withFlags(RECHECK_DUE);
	}

	/** Records that the durable session is about to connect. */
	ElectionFacts sessionDialling() {
		return withoutFlags(SESSION_BACKING_OFF);
	}

	/** Records that the durable session has failed at every address. */
	public ElectionFacts sessionFailed() {
		return withFlags(SESSION_BACKING_OFF, SESSION_FAILED);
	}

	/** Records that this standby has read the lease. */
	ElectionFacts leaseRead(LeaseSnapshot next) {
		ElectionFacts facts = withLease(next).withFlags(LEASE_READ, WATCHING_LEASE)
			.withoutFlags(LEASE_READ_FAILED)
			.adoptVerdict(next.rowOfSameBroker());
		// The standby waits for the leader's verdict before it probes. A disconnected
		// leader will record no verdict, so the startup must not wait for the probe.
		return (next.leaderIs(Connection.DISCONNECTED) && next.leaderForbidsProbes()) ? facts.startEnded() : facts;
	}

	/**
	 * Copies the verdict from a leader's row. Each verdict of a leader is copied only
	 * once, or it would overwrite a newer result of this replica's own probe.
	 */
	private ElectionFacts adoptVerdict(@Nullable BrokerRow row) {
		BrokerRow last = this.adoptedRow;
		if (row == null || !has(SECOND_ENABLED) || this.observed.secondConnected()
				|| !(row.verdict().closes() || row.verdict() == Verdict.COEXISTS)
				|| (last != null && last.holder().equals(row.holder()) && last.verdict() == row.verdict())) {
			return this;
		}
		ElectionFacts facts = withAdoptedRow(row);
		return (row.verdict() != this.verdict) ? facts.applyVerdict(row.verdict()) : facts;
	}

	public ElectionFacts leaseReadFailed() {
		return withFlags(LEASE_READ_FAILED).startEnded();
	}

	/** Records that the replica begins or ceases to lead, or stops. */
	ElectionFacts roleChanged() {
		return withoutFlags(WATCHING_LEASE, PROBE_TURNED_AWAY, SESSION_BACKING_OFF).withFlags(RECHECK_DUE);
	}

	/**
	 * Records that the replica stops. It has to read the lease again after its next
	 * start.
	 */
	ElectionFacts stopped() {
		return roleChanged().withoutFlags(LEASE_READ);
	}

	/**
	 * Records that the replica has taken the lease.
	 * @param trial the time within which its session must connect for the first time
	 */
	ElectionFacts tookLease(Duration trial) {
		Deadlines due = new Deadlines(this.deadlines.yieldUntil(), this.observed.now() + trial.toNanos(),
				this.observed.epoch());
		return withDeadlines(due).withoutFlags(SESSION_FAILED);
	}

	/** Records that this leader has renewed its lease. */
	ElectionFacts leaseRenewed() {
		return this.observed.connected() ? withoutFlags(SESSION_FAILED) : this;
	}

	/**
	 * Records that this leader gives up its lease, so that another replica can try to
	 * connect.
	 */
	ElectionFacts yielded() {
		return withDeadlines(new Deadlines(this.observed.now() + Lease.DURATION.toNanos(), this.deadlines.connectBy(),
				this.deadlines.epochAtTakeover()));
	}

	/**
	 * Builds the row with which this leader informs its standbys. The findings of earlier
	 * leaders are copied from the row that this replica read before its takeover.
	 */
	BrokerRow ownRow() {
		BrokerRow earlier = this.lease.rowOfSameBroker();
		boolean reached = has(ACCEPTED) || hasConnectedAsLeader()
				|| (earlier != null && earlier.reached() && earlier.broker().equals(this.lease.broker()));
		boolean failed = has(SESSION_FAILED) || this.observed.state() == SessionState.MIGRATION_REQUIRED;
		Connection connection = this.observed.connected() ? Connection.CONNECTED
				: failed ? Connection.DISCONNECTED : Connection.DIALLING;
		// A leader without a second connection cannot probe, so it repeats the verdict of
		// the previous row.
		Verdict known = has(SECOND_ENABLED) ? this.verdict
				: (earlier != null && earlier.verdict() != Verdict.PENDING) ? earlier.verdict() : Verdict.UNKNOWN;
		return new BrokerRow(this.lease.replicaName(), this.lease.broker(), reached, connection, known);
	}

	private ElectionFacts withFlags(ElectionFlag first, ElectionFlag... more) {
		Set<ElectionFlag> next = EnumSet.of(first, more);
		next.addAll(this.flags);
		return withOnlyFlags(next);
	}

	private ElectionFacts withoutFlags(ElectionFlag first, ElectionFlag... more) {
		Set<ElectionFlag> next = EnumSet.complementOf(EnumSet.of(first, more));
		next.retainAll(this.flags);
		return withOnlyFlags(next);
	}

	private ElectionFacts withFlagSetTo(ElectionFlag flag, boolean set) {
		return set ? withFlags(flag) : withoutFlags(flag);
	}

	private ElectionFacts withOnlyFlags(Set<ElectionFlag> next) {
		return new ElectionFacts(this.observed, this.verdict, Collections.unmodifiableSet(next), this.failure,
				this.lease, this.adoptedRow, this.deadlines);
	}

	private ElectionFacts withVerdict(Verdict next) {
		return new ElectionFacts(this.observed, next, this.flags, this.failure, this.lease, this.adoptedRow,
				this.deadlines);
	}

	private ElectionFacts withFailure(@Nullable String why) {
		return new ElectionFacts(this.observed, this.verdict, this.flags, why, this.lease, this.adoptedRow,
				this.deadlines);
	}

	private ElectionFacts withoutFailure() {
		return withFailure(null);
	}

	private ElectionFacts withLease(LeaseSnapshot next) {
		return new ElectionFacts(this.observed, this.verdict, this.flags, this.failure, next, this.adoptedRow,
				this.deadlines);
	}

	private ElectionFacts withAdoptedRow(BrokerRow row) {
		return new ElectionFacts(this.observed, this.verdict, this.flags, this.failure, this.lease, row,
				this.deadlines);
	}

	private ElectionFacts withDeadlines(Deadlines next) {
		return new ElectionFacts(this.observed, this.verdict, this.flags, this.failure, this.lease, this.adoptedRow,
				next);
	}

	/**
	 * The time limits of the election, in nanoseconds of the monotonic clock.
	 *
	 * @param yieldUntil the time before which a replica that has given up the lease must
	 * not take it again
	 * @param connectBy the time by which the session of a new leader must have connected
	 * @param epochAtTakeover the session's connection number when the lease was taken; a
	 * different number shows that the session has connected since
	 */
	record Deadlines(long yieldUntil, long connectBy, long epochAtTakeover) {
	}

}
