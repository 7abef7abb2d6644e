package io.gobridge.mqtt.engine.election;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.gobridge.mqtt.engine.election.SessionFacts.TransportState;
import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Test;

import static io.gobridge.mqtt.engine.election.Situations.BROKER;
import static io.gobridge.mqtt.engine.election.Situations.OTHER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

/**
 * Checks that {@link ElectionDecision} follows the tables in decision record 23, for all
 * facts that {@link Situations} enumerates.
 */
class DecisionTableTests {

	private static final Path RECORD = Path.of("../docs/adr/0023-a-probe-precedes-the-second-connection.md");

	private static final Map<DialMode, String> DIALS = Map.of(DialMode.CLOSED, "stays closed", DialMode.WAIT, "waits",
			DialMode.CLAIM_FIRST_PROBE, "claims the first probe", DialMode.PROBE_ONLY, "only probes",
			DialMode.BESIDE_PROBE, "dials beside its probe", DialMode.BESIDE_SESSION, "dials after its probe");

	@Test
	void theSecondConnectionDialsAsDocumented() throws IOException {
		new Table()
			.row("There is no second connection, or a verdict closes it and no check is due", "stays closed",
					this::isClosed)
			.row("The session is connected here, and the instance leads or has the verdict `COEXISTS`",
					"dials after its probe",
					(facts) -> facts.observed().transport() != TransportState.DOWN && (leads(facts) || coexists(facts)))
			.row("The session is connected here", "waits",
					(facts) -> facts.observed().transport() != TransportState.DOWN)
			.row("The instance leads, and its session is dialling or about to", "waits",
					(facts) -> leads(facts) && !isSessionIdle(facts))
			.row("The instance leads", "dials beside its probe", this::leads)
			.row("The replica does not know who leads, and has the verdict `COEXISTS`", "dials beside its probe",
					(facts) -> isBlind(facts) && coexists(facts))
			.row("The replica does not know who leads", "waits", this::isBlind)
			.row("The leader took over less than a second ago and has no row yet", "waits",
					(facts) -> hasLeader(facts) && leadersRow(facts) == null && seconds(facts) < 1)
			.row("The leader has no row, or uses another broker", "dials beside its probe",
					(facts) -> hasLeader(facts) && (leadersRow(facts) == null || hasOtherBroker(facts)))
			.row("The leader is dialling, or its verdict is `PENDING` or closes the connection", "waits",
					(facts) -> leaderIs(facts, Connection.DIALLING) || (hasLeader(facts)
							&& !Set.of(Verdict.COEXISTS, Verdict.UNKNOWN).contains(leadersRow(facts).verdict())))
			.row("The leader is connected", "dials after its probe", (facts) -> leaderIs(facts, Connection.CONNECTED))
			.row("The leader is disconnected, or the replica is not eligible", "dials beside its probe",
					(facts) -> hasLeader(facts) || !facts.lease().eligible())
			.row("The replica is proven or worth trying, so its session dials first", "waits",
					(facts) -> isProven(facts) || isWorthTrying(facts))
			.row("There is no row", "claims the first probe", (facts) -> facts.lease().brokerRow() == null)
			.row("Another replica has claimed the first probe for these addresses, and this replica has waited less than 3 s",
					"waits", (facts) -> isClaimedByAnother(facts.lease().brokerRow()) && seconds(facts) < 3)
			.otherwise("only probes")
			.check((decision) -> DIALS.get(decision.dialMode()));
	}

	@Test
	void aStandbyMayLeadAsDocumented() throws IOException {
		new Table()
			.row("There is a leader, or the replica is not eligible, or has yielded in the last 3 s", "no",
					(facts) -> hasLeader(facts) || !facts.lease().eligible() || facts.deadlines().yieldUntil() > 0)
			.row("The replica is proven, or has no second connection", "yes",
					(facts) -> isProven(facts) || !facts.has(ElectionFlag.SECOND_ENABLED))
			.row("The replica is worth trying, and has seen no leader for a second, or never", "yes",
					(facts) -> isWorthTrying(facts) && (!facts.lease().sawLeader() || seconds(facts) >= 1))
			.otherwise("no")
			.check((decision) -> decision.mayLead() ? "yes" : "no");
	}

	@Test
	void aLeaderGivesUpItsLeaseAsDocumented() throws IOException {
		new Table()
			.row("It has no second connection, or its session is not pausing after a failed round", "no",
					(facts) -> facts.observed().role() == ReplicaRole.STANDBY || !facts.has(ElectionFlag.SECOND_ENABLED)
							|| !facts.has(ElectionFlag.SESSION_BACKING_OFF))
			.row("It is refused", "yes", this::isRefused)
			.row("Its session has not connected within its trial", "yes",
					(facts) -> facts.deadlines().connectBy() == 0 && facts.deadlines().epochAtTakeover() == 0)
			.otherwise("no")
			.check((decision) -> decision.mustYield() ? "yes" : "no");
	}

	@Test
	void anInstanceIsReadyAsDocumented() throws IOException {
		new Table()
			.row("There is no second connection, or a verdict closes it, or the broker has ever accepted the instance",
					"yes",
					(facts) -> !facts.has(ElectionFlag.SECOND_ENABLED) || facts.verdict().closes()
							|| facts.has(ElectionFlag.ACCEPTED))
			.row("It is refused", "no", this::isRefused)
			.row("Its start is still waiting for the broker, or it has read no lease", "yes",
					(facts) -> facts.has(ElectionFlag.STARTING) || !facts.has(ElectionFlag.LEASE_READ))
			.row("Its address has worked before, and either there is no leader or the leader is disconnected", "yes",
					(facts) -> addressHasWorked(facts)
							&& (!hasLeader(facts) || leaderIs(facts, Connection.DISCONNECTED)))
			.otherwise("no")
			.check((decision) -> decision.ready() ? "yes" : "no");
	}

	@Test
	void eachProblemShowsExactlyWhenItsConditionHolds() {
		Set<ConnectionProblem> shown = new HashSet<>();
		Situations.all().forEach((facts) -> {
			ElectionDecision decision = ElectionDecision.of(facts);
			for (ConnectionProblem problem : ConnectionProblem.values()) {
				boolean expected = switch (problem) {
					case OTHER_BROKER ->
						facts.has(ElectionFlag.WATCHING_LEASE) && facts.lease().eligible() && hasOtherBroker(facts);
					case DOWN -> facts.failure() != null && !isRefused(facts);
					case REFUSED -> isRefused(facts);
					case UNREACHED -> !decision.ready() && !isRefused(facts);
				};
				if (decision.problems().contains(problem) != expected) {
					fail("%s is %s for %s", problem, expected ? "missing" : "wrong", facts);
				}
			}
			shown.addAll(decision.problems());
		});
		assertThat(shown).containsExactlyInAnyOrder(ConnectionProblem.values());
	}

	private boolean isClosed(ElectionFacts facts) {
		boolean due = facts.has(ElectionFlag.RECHECK_DUE)
				&& (facts.verdict() == Verdict.REFUSED || facts.observed().transport() == TransportState.NEW);
		return !facts.has(ElectionFlag.SECOND_ENABLED) || (facts.verdict().closes() && !due);
	}

	private boolean leads(ElectionFacts facts) {
		return facts.observed().role() == ReplicaRole.LEADER;
	}

	private boolean coexists(ElectionFacts facts) {
		return facts.verdict() == Verdict.COEXISTS;
	}

	private boolean isSessionIdle(ElectionFacts facts) {
		SessionState state = facts.observed().state();
		return state == SessionState.STANDBY || state == SessionState.MIGRATION_REQUIRED || state == SessionState.FAILED
				|| (facts.has(ElectionFlag.SESSION_BACKING_OFF)
						&& (state == SessionState.CONNECTING || state == SessionState.RECONNECTING));
	}

	private boolean isBlind(ElectionFacts facts) {
		return !facts.has(ElectionFlag.WATCHING_LEASE) || facts.has(ElectionFlag.LEASE_READ_FAILED);
	}

	private boolean hasLeader(ElectionFacts facts) {
		return facts.lease().leader() != null;
	}

	private long seconds(ElectionFacts facts) {
		return facts.lease().leaderAge().toSeconds();
	}

	private BrokerRow leadersRow(ElectionFacts facts) {
		BrokerRow row = facts.lease().brokerRow();
		return (hasLeader(facts) && row != null && row.holder().equals(OTHER)) ? row : null;
	}

	private boolean leaderIs(ElectionFacts facts, Connection connection) {
		return leadersRow(facts) != null && leadersRow(facts).connection() == connection;
	}

	private boolean hasOtherBroker(ElectionFacts facts) {
		return leadersRow(facts) != null && !leadersRow(facts).broker().clusterId().equals(BROKER.clusterId());
	}

	private boolean addressHasWorked(ElectionFacts facts) {
		BrokerRow row = facts.lease().brokerRow();
		return row != null && row.reached() && row.broker().addresses().equals(BROKER.addresses());
	}

	private boolean isClaimedByAnother(BrokerRow row) {
		return row != null && row.holder().equals(OTHER) && row.broker().equals(BROKER) && !row.reached()
				&& row.connection() != Connection.DISCONNECTED;
	}

	private boolean isRefused(ElectionFacts facts) {
		return facts.has(ElectionFlag.REFUSED) && !facts.verdict().closes();
	}

	private boolean isProven(ElectionFacts facts) {
		return facts.verdict().closes() || (facts.has(ElectionFlag.ACCEPTED) && !facts.has(ElectionFlag.REFUSED));
	}

	private boolean isWorthTrying(ElectionFacts facts) {
		BrokerRow row = facts.lease().brokerRow();
		boolean blamesLogin = facts.lease().sawLeader() && seconds(facts) < 60
				&& (row == null || row.verdict() == Verdict.COEXISTS);
		return (addressHasWorked(facts) && !isRefused(facts))
				|| (facts.has(ElectionFlag.PROBE_TURNED_AWAY) && !blamesLogin);
	}

	private record Row(String when, String outcome, Predicate<ElectionFacts> applies) {
	}

	/** A decision table, in which the first matching row gives the outcome. */
	private static final class Table {

		private final List<Row> rows = new ArrayList<>();

		Table row(String when, String outcome, Predicate<ElectionFacts> applies) {
			this.rows.add(new Row(when, outcome, applies));
			return this;
		}

		Table otherwise(String outcome) {
			return row("Otherwise", outcome, (facts) -> true);
		}

		void check(Function<ElectionDecision, String> outcome) throws IOException {
			boolean[] used = new boolean[this.rows.size()];
			Situations.all().forEach((facts) -> {
				int first = 0;
				while (!this.rows.get(first).applies().test(facts)) {
					first++;
				}
				used[first] = true;
				String decided = outcome.apply(ElectionDecision.of(facts));
				if (!decided.equals(this.rows.get(first).outcome())) {
					fail("The row '%s' applies, but the decision is '%s' for %s", this.rows.get(first).when(), decided,
							facts);
				}
			});
			assertThat(used).as("which rows apply to some facts").containsOnly(true);
			assertThat(Files.readString(RECORD)).contains(this.rows.stream()
				.map((row) -> "| " + row.when() + " | " + row.outcome() + " |\n")
				.collect(Collectors.joining("", "|---|---|\n", "\n")));
		}

	}

}
