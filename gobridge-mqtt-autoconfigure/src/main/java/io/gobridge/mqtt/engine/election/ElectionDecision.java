package io.gobridge.mqtt.engine.election;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

import io.gobridge.mqtt.engine.election.SessionFacts.TransportState;
import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.replica.lease.Lease;

import static io.gobridge.mqtt.engine.election.ElectionFlag.ACCEPTED;
import static io.gobridge.mqtt.engine.election.ElectionFlag.LEASE_READ;
import static io.gobridge.mqtt.engine.election.ElectionFlag.LEASE_READ_FAILED;
import static io.gobridge.mqtt.engine.election.ElectionFlag.PROBE_TURNED_AWAY;
import static io.gobridge.mqtt.engine.election.ElectionFlag.RECHECK_DUE;
import static io.gobridge.mqtt.engine.election.ElectionFlag.SECOND_ENABLED;
import static io.gobridge.mqtt.engine.election.ElectionFlag.SESSION_BACKING_OFF;
import static io.gobridge.mqtt.engine.election.ElectionFlag.STARTING;
import static io.gobridge.mqtt.engine.election.ElectionFlag.WATCHING_LEASE;

/**
 * The rules for leading, for readiness and for opening the second connection, applied to
 * the {@link ElectionFacts} of one instance. Decision record 23 in {@code docs/adr} shows
 * these rules as tables.
 * <p>
 * Before the second connection opens, a {@link ClientIdProbe} tests whether the broker
 * allows it beside the session's connection. The result is a {@link Verdict}, which the
 * leader records with its broker in a {@link BrokerRow}.
 *
 * @param dialMode whether and how the second connection may connect now
 * @param mayLead whether a standby may take the lease now
 * @param mustYield whether a leader has to give up its lease
 * @param ready whether a deployment may stop the instance that this instance replaces
 * @param problems the problems to show to operators
 */
record ElectionDecision(DialMode dialMode, boolean mayLead, boolean mustYield, boolean ready,
		Set<ConnectionProblem> problems) {

	/**
	 * How long a replica waits for a new leader to write its broker row. Also how long a
	 * replica with unproven settings leaves a free lease to the standbys whose settings
	 * are {@linkplain #isProven known to work}.
	 */
	static final Duration HEAD_START = Lease.DURATION.dividedBy(3);

	/**
	 * After this time without a leader, even a replica whose probe was refused may try to
	 * lead. The attempt does no harm, since there is no working leader to displace.
	 */
	private static final Duration LONG_VACANCY = Duration.ofMinutes(1);

	/** Applies the rules. Has no side effects. */
	static ElectionDecision of(ElectionFacts facts) {
		// An instance stays ready once the broker has accepted it. The broker may later
		// refuse all instances at once. If that made them unready, no instance would
		// serve HTTP requests.
		boolean ready = !(facts.isRefused() && !facts.has(ACCEPTED)) && !isUnreached(facts);
		return new ElectionDecision(dialMode(facts), mayLead(facts), mustYield(facts), ready, problems(facts));
	}

	private static DialMode dialMode(ElectionFacts facts) {
		TransportState transport = facts.observed().transport();
		// If the broker was found not to allow the second connection, probe again only in
		// two harmless cases. Either the broker has refused the last probe, which
		// disturbs no session. Or the broker has just begun a new session, which has no
		// messages to lose.
		boolean recheck = facts.has(RECHECK_DUE)
				&& (facts.verdict() == Verdict.REFUSED || transport == TransportState.NEW);
		if (!facts.has(SECOND_ENABLED) || (facts.verdict().closes() && !recheck)) {
			return DialMode.CLOSED;
		}
		// A probe may make the broker close the durable session's connection. That is
		// acceptable only on the leader, which reconnects the session.
		boolean leads = facts.observed().role() == ReplicaRole.LEADER;
		boolean mayProbe = leads || facts.verdict() == Verdict.COEXISTS;
		if (transport != TransportState.DOWN) {
			return mayProbe ? DialMode.BESIDE_SESSION : DialMode.WAIT;
		}
		if (leads) {
			return isSessionDialling(facts) ? DialMode.WAIT : DialMode.BESIDE_PROBE;
		}
		if (!facts.has(WATCHING_LEASE) || facts.has(LEASE_READ_FAILED)) {
			return mayProbe ? DialMode.BESIDE_PROBE : DialMode.WAIT;
		}
		return (facts.lease().leader() != null) ? besideLeader(facts.lease()) : withoutLeader(facts);
	}

	/** Whether a session that is not connected is trying to connect, or is about to. */
	private static boolean isSessionDialling(ElectionFacts facts) {
		return switch (facts.observed().state()) {
			case STANDBY, MIGRATION_REQUIRED, FAILED -> false;
			case CONNECTING, RECONNECTING -> !facts.has(SESSION_BACKING_OFF);
			case STOPPED, RECONCILING, ACTIVE, DEGRADED -> true;
		};
	}

	private static DialMode besideLeader(LeaseSnapshot lease) {
		if (lease.leadersRow() == null) {
			return lease.hasLasted(HEAD_START) ? DialMode.BESIDE_PROBE : DialMode.WAIT;
		}
		if (lease.leaderForbidsProbes()) {
			return DialMode.WAIT;
		}
		return (lease.leaderIs(Connection.CONNECTED) && !lease.leaderHasOtherBroker()) ? DialMode.BESIDE_SESSION
				: DialMode.BESIDE_PROBE;
	}

	/**
	 * Chooses the dial mode while no replica leads. A replica that is about to lead lets
	 * its session connect first. At the very first start, the other replicas probe one at
	 * a time: on a broker that ignores client identifiers, a probe would mistake the
	 * session of another probe for the durable session.
	 */
	private static DialMode withoutLeader(ElectionFacts facts) {
		LeaseSnapshot lease = facts.lease();
		BrokerRow first = lease.brokerRow();
		if (!lease.eligible()) {
			return DialMode.BESIDE_PROBE;
		}
		if (isProven(facts) || isWorthTrying(facts)) {
			return DialMode.WAIT;
		}
		if (first == null) {
			return DialMode.CLAIM_FIRST_PROBE;
		}
		boolean anotherProbes = !first.holder().equals(lease.replicaName()) && first.broker().equals(lease.broker())
				&& !first.reached() && first.connection() != Connection.DISCONNECTED;
		return (anotherProbes && !lease.hasLasted(Lease.DURATION)) ? DialMode.WAIT : DialMode.PROBE_ONLY;
	}

	private static boolean mayLead(ElectionFacts facts) {
		LeaseSnapshot lease = facts.lease();
		if (lease.leader() != null || !lease.eligible()
				|| facts.observed().now() - facts.deadlines().yieldUntil() < 0) {
			return false;
		}
		// A replica that the broker has not accepted may have wrong settings, so the
		// accepted replicas get a head start.
		return !facts.has(SECOND_ENABLED) || isProven(facts)
				|| (isWorthTrying(facts) && (!lease.sawLeader() || lease.hasLasted(HEAD_START)));
	}

	/**
	 * Whether this replica's settings count as working. They do if the broker has
	 * accepted the replica and does not refuse it now. They also do if the broker allows
	 * no second connection, since they cannot be tested then.
	 */
	private static boolean isProven(ElectionFacts facts) {
		return facts.verdict().closes() || (facts.has(ACCEPTED) && !facts.isRefused());
	}

	/**
	 * Whether the broker may accept the session's connection, although the second
	 * connection has failed.
	 */
	private static boolean isWorthTrying(ElectionFacts facts) {
		LeaseSnapshot lease = facts.lease();
		BrokerRow row = lease.brokerRow();
		// If the broker refuses a probe only for its client identifier, it may still
		// accept the session. But if an earlier leader had both connections, or wrote no
		// broker row, the refusal more likely means wrong credentials. After a long time
		// without a leader, try anyway: the broker's rules may have changed.
		boolean mayBeIdentifier = !lease.sawLeader() || (row != null && row.verdict() != Verdict.COEXISTS)
				|| lease.hasLasted(LONG_VACANCY);
		return (facts.has(PROBE_TURNED_AWAY) && mayBeIdentifier) || (lease.addressHasWorked() && !facts.isRefused());
	}

	/**
	 * Whether a leader that cannot connect must give up its lease. Another replica may
	 * have working credentials, or a working network path to the broker.
	 */
	private static boolean mustYield(ElectionFacts facts) {
		boolean failedTrial = !facts.hasConnectedAsLeader()
				&& facts.observed().now() - facts.deadlines().connectBy() >= 0;
		return facts.has(SECOND_ENABLED) && facts.observed().role() != ReplicaRole.STANDBY
				&& facts.has(SESSION_BACKING_OFF) && (facts.isRefused() || failedTrial);
	}

	/**
	 * Whether this replica has never reached the broker, and no outage of the broker
	 * explains that. A wrong address looks like an outage. An outage is therefore assumed
	 * only if the address has worked before, and there is no leader or the leader is
	 * disconnected too.
	 */
	private static boolean isUnreached(ElectionFacts facts) {
		LeaseSnapshot lease = facts.lease();
		boolean outage = lease.addressHasWorked()
				&& (lease.leader() == null || lease.leaderIs(Connection.DISCONNECTED));
		return facts.has(SECOND_ENABLED) && facts.has(LEASE_READ) && !facts.has(STARTING) && !outage
				&& !facts.has(ACCEPTED) && !facts.isRefused() && !facts.verdict().closes();
	}

	private static Set<ConnectionProblem> problems(ElectionFacts facts) {
		Set<ConnectionProblem> problems = EnumSet.noneOf(ConnectionProblem.class);
		// A replica that may not lead reports its own reason.
		if (facts.has(WATCHING_LEASE) && facts.lease().eligible() && facts.lease().leaderHasOtherBroker()) {
			problems.add(ConnectionProblem.OTHER_BROKER);
		}
		if (facts.failure() != null) {
			problems.add(facts.isRefused() ? ConnectionProblem.REFUSED : ConnectionProblem.DOWN);
		}
		if (isUnreached(facts)) {
			problems.add(ConnectionProblem.UNREACHED);
		}
		return problems;
	}

}
