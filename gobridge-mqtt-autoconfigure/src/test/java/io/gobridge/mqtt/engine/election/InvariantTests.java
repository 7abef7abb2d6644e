package io.gobridge.mqtt.engine.election;

import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.election.SessionFacts.TransportState;
import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ReasonCodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.gobridge.mqtt.engine.election.Situations.BROKER;
import static io.gobridge.mqtt.engine.election.Situations.SELF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

/**
 * Checks the safety and liveness rules that every {@link ElectionDecision} must obey, for
 * all facts that {@link Situations} enumerates.
 */
class InvariantTests {

	private static void forAll(Stream<ElectionFacts> situations, Predicate<ElectionFacts> invariant) {
		long checked = situations.filter((facts) -> {
			if (!invariant.test(facts)) {
				fail("Does not hold for " + facts + ", with " + ElectionDecision.of(facts));
			}
			return true;
		}).count();
		assertThat(checked).isPositive();
	}

	/**
	 * A probe that finds no session proves that the broker tells client identifiers apart
	 * only if the durable session exists. {@link CleanStartTests} checks the packets of
	 * each dial mode.
	 */
	@Test
	void aProbeLeavesBeforeTheCleanStartOnlyIfTheDurableSessionIsConnected() {
		forAll(Situations.all().filter((facts) -> ElectionDecision.of(facts).dialMode() == DialMode.BESIDE_SESSION),
				(facts) -> facts.observed().transport() != TransportState.DOWN || (hasConnectedLeader(facts)
						&& facts.has(ElectionFlag.WATCHING_LEASE) && !facts.has(ElectionFlag.LEASE_READ_FAILED)
						&& BROKER.isSameBroker(facts.lease().brokerRow().broker())));
	}

	@Test
	void noReplicaTakesALeaseThatIsHeld() {
		forAll(Situations.all().filter((facts) -> facts.lease().leader() != null),
				(facts) -> !ElectionDecision.of(facts).mayLead());
	}

	/**
	 * If the refused replica were ready, a rolling deployment would stop the working
	 * leader.
	 */
	@Test
	void aReplicaThatWasOnlyRefusedIsNotReadyBesideAConnectedLeader() {
		forAll(refusedStandbys().filter((facts) -> !facts.has(ElectionFlag.ACCEPTED) && hasConnectedLeader(facts)),
				(facts) -> !ElectionDecision.of(facts).ready());
	}

	/**
	 * The leader's lease has run out, but that leader may only have stalled, and its
	 * settings are known to work.
	 */
	@Test
	void aRefusedReplicaWaitsAMinuteForALeaderThatHadBothConnections() {
		forAll(refusedStandbys().filter((facts) -> facts.isRefused() && facts.lease().sawLeader()
				&& facts.lease().leaderAge().toMinutes() < 1 && facts.lease().brokerRow() != null
				&& facts.lease().brokerRow().verdict() == Verdict.COEXISTS),
				(facts) -> !ElectionDecision.of(facts).mayLead());
	}

	private static Stream<ElectionFacts> refusedStandbys() {
		return Situations.standbys()
			.filter((facts) -> (facts.has(ElectionFlag.REFUSED) || facts.has(ElectionFlag.PROBE_TURNED_AWAY))
					&& !facts.verdict().closes());
	}

	private static boolean hasConnectedLeader(ElectionFacts facts) {
		BrokerRow row = facts.lease().brokerRow();
		return row != null && row.holder().equals(facts.lease().leader()) && row.connection() == Connection.CONNECTED;
	}

	@ParameterizedTest
	@EnumSource
	void aReplicaWhoseSessionTheBrokerAcceptsEventuallyLeads(Broker broker) {
		forAll(Situations.standbys()
			.filter((facts) -> facts.lease().leader() == null && facts.lease().eligible()
					&& facts.lease().leaderAge().isZero()),
				(facts) -> eventuallyLeads(facts, broker));
	}

	/**
	 * Simulates a growing time without a leader, and returns whether the replica is
	 * allowed to lead. At each age, the replica reads the lease and may probe three
	 * times.
	 */
	private static boolean eventuallyLeads(ElectionFacts start, Broker broker) {
		ElectionFacts facts = start;
		LeaseSnapshot lease = start.lease();
		BrokerRow row = lease.brokerRow();
		for (int step = 0; step < 3 * Situations.AGES.size(); step++) {
			Duration age = Situations.AGES.get(step / 3);
			facts = facts.withObserved(Situations.standby(age.toNanos()))
				.leaseRead(new LeaseSnapshot(SELF, BROKER, null, age, lease.sawLeader(), row, true));
			ElectionDecision decision = ElectionDecision.of(facts);
			if (decision.mayLead()) {
				return true;
			}
			if (decision.dialMode() == DialMode.CLAIM_FIRST_PROBE) {
				row = new BrokerRow(SELF, BROKER, false, Connection.DIALLING, Verdict.PENDING);
			}
			facts = decision.dialMode().probes() ? broker.answer.apply(facts) : facts;
		}
		return false;
	}

	@Test
	void aLeaderYieldsOnlyAfterItsSessionHasFailed() {
		forAll(Situations.all().filter((facts) -> ElectionDecision.of(facts).mustYield()),
				(facts) -> facts.has(ElectionFlag.SESSION_BACKING_OFF));
	}

	/**
	 * Kinds of broker that all accept the durable session, but answer a probe
	 * differently.
	 */
	enum Broker {

		ACCEPTS_ALL(ElectionFacts::secondConnected),

		IGNORES_IDENTIFIERS((facts) -> facts.verdictFound(Verdict.SAME_CLIENT)),

		REFUSES_OTHER_IDENTIFIERS((facts) -> refuse(facts, ReasonCodes.CLIENT_IDENTIFIER_NOT_VALID, true)),

		REFUSES_THEM_WITHOUT_A_REASON((facts) -> refuse(facts, ReasonCodes.UNSPECIFIED_ERROR, false));

		private final UnaryOperator<ElectionFacts> answer;

		Broker(UnaryOperator<ElectionFacts> answer) {
			this.answer = answer;
		}

		private static ElectionFacts refuse(ElectionFacts facts, int code, boolean hopeless) {
			return facts.probeFailed(true, false)
				.secondRoundFailed(new Disconnection(Disconnection.Kind.REFUSED, code, "refused", null), hopeless);
		}

	}

}
