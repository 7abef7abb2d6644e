package io.gobridge.mqtt.engine.second;

import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.second.Observation.Link;
import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ReasonCodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.gobridge.mqtt.engine.second.Situations.BROKER;
import static io.gobridge.mqtt.engine.second.Situations.SELF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

/**
 * Checks the safety and liveness rules that every {@link ElectionDecision} must obey, for
 * all facts that {@link Situations} enumerates.
 */
class InvariantTests {

	private static void forAll(Stream<Facts> situations, Predicate<Facts> invariant) {
		long checked = situations.filter((facts) -> {
			if (!invariant.test(facts)) {
				fail("Does not hold for " + facts + ", with " + Decision.of(facts));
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
		forAll(Situations.all().filter((facts) -> Decision.of(facts).dial() == Dial.BESIDE_SESSION),
				(facts) -> facts.observed().link() != Link.DOWN
						|| (hasConnectedLeader(facts) && facts.has(Mark.WATCHING) && !facts.has(Mark.LOOK_FAILED)
								&& BROKER.isSameBroker(facts.look().row().broker())));
	}

	@Test
	void noReplicaTakesALeaseThatIsHeld() {
		forAll(Situations.all().filter((facts) -> facts.look().leader() != null),
				(facts) -> !Decision.of(facts).mayLead());
	}

	/**
	 * If the refused replica were ready, a rolling deployment would stop the working
	 * leader.
	 */
	@Test
	void aReplicaThatWasOnlyRefusedIsNotReadyBesideAConnectedLeader() {
		forAll(refusedStandbys().filter((facts) -> !facts.has(Mark.ACCEPTED) && hasConnectedLeader(facts)),
				(facts) -> !Decision.of(facts).ready());
	}

	/**
	 * The leader's lease has run out, but that leader may only have stalled, and its
	 * settings are known to work.
	 */
	@Test
	void aRefusedReplicaWaitsAMinuteForALeaderThatHadBothConnections() {
		forAll(refusedStandbys()
			.filter((facts) -> facts.isRefused() && facts.look().sawLeader() && facts.look().age().toMinutes() < 1
					&& facts.look().row() != null && facts.look().row().verdict() == Verdict.COEXISTS),
				(facts) -> !Decision.of(facts).mayLead());
	}

	private static Stream<Facts> refusedStandbys() {
		return Situations.standbys()
			.filter((facts) -> (facts.has(Mark.REFUSED) || facts.has(Mark.TURNED_AWAY)) && !facts.verdict().closes());
	}

	private static boolean hasConnectedLeader(Facts facts) {
		BrokerRow row = facts.look().row();
		return row != null && row.holder().equals(facts.look().leader()) && row.connection() == Connection.CONNECTED;
	}

	@ParameterizedTest
	@EnumSource
	void aReplicaWhoseSessionTheBrokerAcceptsEventuallyLeads(Broker broker) {
		forAll(Situations.standbys()
			.filter((facts) -> facts.look().leader() == null && facts.look().eligible() && facts.look().age().isZero()),
				(facts) -> eventuallyLeads(facts, broker));
	}

	/**
	 * Simulates a growing time without a leader, and returns whether the replica is
	 * allowed to lead. At each age, the replica reads the lease and may probe three
	 * times.
	 */
	private static boolean eventuallyLeads(Facts start, Broker broker) {
		Facts facts = start;
		Look look = start.look();
		BrokerRow row = look.row();
		for (int step = 0; step < 3 * Situations.AGES.size(); step++) {
			Duration age = Situations.AGES.get(step / 3);
			facts = facts.observing(Situations.standby(age.toNanos()))
				.looked(new Look(SELF, BROKER, null, age, look.sawLeader(), row, look.tableMissing(), true));
			Decision decision = Decision.of(facts);
			if (decision.mayLead()) {
				return true;
			}
			if (decision.dial() == Dial.CLAIM_TURN) {
				row = new BrokerRow(SELF, BROKER, false, Connection.DIALLING, Verdict.PENDING);
			}
			facts = decision.dial().probes() ? broker.answer.apply(facts) : facts;
		}
		return false;
	}

	@Test
	void aLeaderYieldsOnlyAfterItsSessionHasFailed() {
		forAll(Situations.all().filter((facts) -> Decision.of(facts).mustYield()),
				(facts) -> facts.has(Mark.SESSION_PAUSES));
	}

	/**
	 * Kinds of broker that all accept the durable session, but answer a probe
	 * differently.
	 */
	enum Broker {

		ACCEPTS_ALL(Facts::connected),

		IGNORES_IDENTIFIERS((facts) -> facts.found(Verdict.SAME_CLIENT)),

		REFUSES_OTHER_IDENTIFIERS((facts) -> refuse(facts, ReasonCodes.CLIENT_IDENTIFIER_NOT_VALID, true)),

		REFUSES_THEM_WITHOUT_A_REASON((facts) -> refuse(facts, ReasonCodes.UNSPECIFIED_ERROR, false));

		private final UnaryOperator<Facts> answer;

		Broker(UnaryOperator<Facts> answer) {
			this.answer = answer;
		}

		private static Facts refuse(Facts facts, int code, boolean hopeless) {
			return facts.probeFailed(true, false)
				.roundFailed(new Disconnection(Disconnection.Kind.REFUSED, code, "refused", null), hopeless);
		}

	}

}
