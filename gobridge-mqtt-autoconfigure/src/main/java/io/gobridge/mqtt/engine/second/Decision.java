package io.gobridge.mqtt.engine.second;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

import io.gobridge.mqtt.engine.second.Observation.Link;
import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.replica.lease.Lease;

import static io.gobridge.mqtt.engine.second.Mark.ACCEPTED;
import static io.gobridge.mqtt.engine.second.Mark.ENABLED;
import static io.gobridge.mqtt.engine.second.Mark.LOOKED;
import static io.gobridge.mqtt.engine.second.Mark.LOOK_FAILED;
import static io.gobridge.mqtt.engine.second.Mark.RECHECK_DUE;
import static io.gobridge.mqtt.engine.second.Mark.SESSION_PAUSES;
import static io.gobridge.mqtt.engine.second.Mark.STARTING;
import static io.gobridge.mqtt.engine.second.Mark.TURNED_AWAY;
import static io.gobridge.mqtt.engine.second.Mark.WATCHING;

/**
 * The rules for leading, for readiness and for opening the second connection, applied to
 * the {@link ElectionFacts} of one instance. Decision record 23 shows these rules as
 * tables.
 * <p>
 * The second connection is only for publishing. A {@link ClientIdProbe} precedes it, and
 * the <i>verdict</i> says whether the broker allows both connections. The leader records
 * its broker and its verdict in a {@link BrokerRow}.
 *
 * @param mayLead whether a standby may take the lease now
 * @param mustYield whether a leader has to give up its lease
 * @param ready whether a deployment may stop the instance that this instance replaces
 * @param dialMode whether and how the second connection may connect now
 * @param problems the problems to show to operators
 */
record Decision(Dial dial, boolean mayLead, boolean mustYield, boolean ready, Set<Problem> problems) {

	/**
	 * How long a replica waits for a new leader to write its broker row, or for a
	 * {@linkplain #isProven proven} standby to take a free lease first.
	 */
	static final Duration HEAD_START = Lease.DURATION.dividedBy(3);

	/**
	 * After this time without a leader, even a replica whose probe was refused may try to
	 * lead, since it would displace no working leader.
	 */
	private static final Duration LONG_VACANCY = Duration.ofMinutes(1);

	/** Applies the rules. Has no side effects. */
	static Decision of(Facts facts) {
		// An instance that the broker has once accepted stays ready: a later refusal may
		// hit all instances at once, and none would take HTTP traffic.
		boolean ready = !(facts.isRefused() && !facts.has(ACCEPTED)) && !isUnreached(facts);
		return new Decision(dial(facts), mayLead(facts), mustYield(facts), ready, problems(facts));
	}

	private static Dial dial(Facts facts) {
		Link link = facts.observed().link();
		// Check the verdict again only where that is harmless: a refused probe disturbs
		// no session, and a new session has no messages to lose.
		boolean recheck = facts.has(RECHECK_DUE) && (facts.verdict() == Verdict.REFUSED || link == Link.NEW);
		if (!facts.has(ENABLED) || (facts.verdict().closes() && !recheck)) {
			return Dial.CLOSED;
		}
		// A probe may end the session's connection, and only a leader would reconnect it.
		boolean leads = facts.observed().role() == Role.LEADER;
		boolean mayProbe = leads || facts.verdict() == Verdict.COEXISTS;
		if (link != Link.DOWN) {
			return mayProbe ? Dial.BESIDE_SESSION : Dial.WAIT;
		}
		if (leads) {
			return isSessionDialling(facts) ? Dial.WAIT : Dial.BESIDE_PROBE;
		}
		if (!facts.has(WATCHING) || facts.has(LOOK_FAILED)) {
			return mayProbe ? Dial.BESIDE_PROBE : Dial.WAIT;
		}
		return (facts.look().leader() != null) ? besideLeader(facts.look()) : withoutLeader(facts);
	}

	/** Whether a session that is not connected is dialling, or is about to. */
	private static boolean isSessionDialling(Facts facts) {
		return switch (facts.observed().state()) {
			case STANDBY, MIGRATION_REQUIRED, FAILED -> false;
			case CONNECTING, RECONNECTING -> !facts.has(SESSION_PAUSES);
			case STOPPED, RECONCILING, ACTIVE, DEGRADED -> true;
		};
	}

	private static Dial besideLeader(Look look) {
		if (look.leadersRow() == null) {
			return (look.tableMissing() || look.hasLasted(HEAD_START)) ? Dial.BESIDE_PROBE : Dial.WAIT;
		}
		if (look.leaderForbidsProbes()) {
			return Dial.WAIT;
		}
		return (look.leaderIs(Connection.CONNECTED) && !look.leaderHasOtherBroker()) ? Dial.BESIDE_SESSION
				: Dial.BESIDE_PROBE;
	}

	/**
	 * Chooses the dial mode while no replica leads. A replica that is about to lead lets
	 * its session connect first. At the very first start, the other replicas probe one at
	 * a time: on a broker that ignores client identifiers, a probe would mistake the
	 * session of another probe for the durable session.
	 */
	private static Dial withoutLeader(Facts facts) {
		Look look = facts.look();
		BrokerRow first = look.row();
		if (!look.eligible()) {
			return Dial.BESIDE_PROBE;
		}
		if (isProven(facts) || isWorthTrying(facts)) {
			return Dial.WAIT;
		}
		if (first == null) {
			return look.tableMissing() ? Dial.PROBE_ONLY : Dial.CLAIM_TURN;
		}
		boolean anotherProbes = !first.holder().equals(look.self()) && first.broker().equals(look.broker())
				&& !first.reached() && first.connection() != Connection.DISCONNECTED;
		return (anotherProbes && !look.hasLasted(Lease.DURATION)) ? Dial.WAIT : Dial.PROBE_ONLY;
	}

	private static boolean mayLead(Facts facts) {
		Look look = facts.look();
		if (look.leader() != null || !look.eligible() || facts.observed().now() - facts.deadlines().rest() < 0) {
			return false;
		}
		// A replica that the broker has not accepted may have wrong settings, so the
		// accepted replicas get a head start.
		return !facts.has(ENABLED) || isProven(facts)
				|| (isWorthTrying(facts) && (!look.sawLeader() || look.hasLasted(HEAD_START)));
	}

	/**
	 * Whether this replica's settings count as working: the broker has accepted the
	 * replica and does not refuse it now, or allows no second connection with which to
	 * test them.
	 */
	private static boolean isProven(Facts facts) {
		return facts.verdict().closes() || (facts.has(ACCEPTED) && !facts.isRefused());
	}

	/**
	 * Whether the broker may accept the session's connection, although the second
	 * connection has failed.
	 */
	private static boolean isWorthTrying(Facts facts) {
		Look look = facts.look();
		BrokerRow row = look.row();
		// If a leader had both connections, or may have had, the probe was probably
		// refused for its login, not for its client identifier. After a long time without
		// a leader, try anyway: the broker's rules may have changed.
		boolean mayBeIdentifier = !look.sawLeader() || (row != null && row.verdict() != Verdict.COEXISTS)
				|| look.hasLasted(LONG_VACANCY);
		return (facts.has(TURNED_AWAY) && mayBeIdentifier) || (look.addressHasWorked() && !facts.isRefused());
	}

	/**
	 * Whether a leader that cannot connect must give up its lease. Another replica may
	 * have working credentials, or a working network path to the broker.
	 */
	private static boolean mustYield(Facts facts) {
		boolean failedTrial = !facts.hasConnectedAsLeader() && facts.observed().now() - facts.deadlines().trial() >= 0;
		return facts.has(ENABLED) && facts.observed().role() != Role.STANDBY && facts.has(SESSION_PAUSES)
				&& (facts.isRefused() || failedTrial);
	}

	/**
	 * Whether this replica has never reached the broker, and no outage explains that. A
	 * wrong address looks like an outage, so an outage is assumed only if the address has
	 * worked before, and the leader is absent or disconnected too.
	 */
	private static boolean isUnreached(Facts facts) {
		Look look = facts.look();
		boolean outage = look.addressHasWorked() && (look.leader() == null || look.leaderIs(Connection.DISCONNECTED));
		return facts.has(ENABLED) && facts.has(LOOKED) && !facts.has(STARTING) && !outage && !facts.has(ACCEPTED)
				&& !facts.isRefused() && !facts.verdict().closes();
	}

	private static Set<Problem> problems(Facts facts) {
		Set<Problem> problems = EnumSet.noneOf(Problem.class);
		if (facts.has(WATCHING) && facts.look().leaderHasOtherBroker()) {
			problems.add(Problem.OTHER_BROKER);
		}
		if (facts.failure() != null) {
			problems.add(facts.isRefused() ? Problem.REFUSED : Problem.DOWN);
		}
		if (isUnreached(facts)) {
			problems.add(Problem.UNREACHED);
		}
		return problems;
	}

}
