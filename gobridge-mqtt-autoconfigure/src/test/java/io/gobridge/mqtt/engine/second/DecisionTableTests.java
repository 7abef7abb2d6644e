package io.gobridge.mqtt.engine.second;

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

import io.gobridge.mqtt.engine.second.Observation.Link;
import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Test;

import static io.gobridge.mqtt.engine.second.Situations.BROKER;
import static io.gobridge.mqtt.engine.second.Situations.OTHER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

/**
 * Checks that {@link ElectionDecision} follows the tables in decision record 23, for all
 * facts that {@link Situations} enumerates.
 */
class DecisionTableTests {

	private static final Path RECORD = Path.of("../docs/adr/0023-a-probe-precedes-the-second-connection.md");

	private static final Map<Dial, String> DIALS = Map.of(Dial.CLOSED, "stays closed", Dial.WAIT, "waits",
			Dial.CLAIM_TURN, "claims the first probe", Dial.PROBE_ONLY, "only probes", Dial.BESIDE_PROBE,
			"dials beside its probe", Dial.BESIDE_SESSION, "dials after its probe");

	@Test
	void theSecondConnectionDialsAsDocumented() throws IOException {
		new Table()
			.row("There is no second connection, or a verdict closes it and no check is due", "stays closed",
					this::isClosed)
			.row("The session is connected here, and the instance leads or has the verdict `COEXISTS`",
					"dials after its probe",
					(facts) -> facts.observed().link() != Link.DOWN && (leads(facts) || coexists(facts)))
			.row("The session is connected here", "waits", (facts) -> facts.observed().link() != Link.DOWN)
			.row("The instance leads, and its session is dialling or about to", "waits",
					(facts) -> leads(facts) && !isSessionIdle(facts))
			.row("The instance leads", "dials beside its probe", this::leads)
			.row("The replica does not know who leads, and has the verdict `COEXISTS`", "dials beside its probe",
					(facts) -> isBlind(facts) && coexists(facts))
			.row("The replica does not know who leads", "waits", this::isBlind)
			.row("The leader took over less than a second ago and has no row yet, and the table exists", "waits",
					(facts) -> hasLeader(facts) && leadersRow(facts) == null && seconds(facts) < 1
							&& !facts.look().tableMissing())
			.row("The leader has no row, or uses another broker", "dials beside its probe",
					(facts) -> hasLeader(facts) && (leadersRow(facts) == null || hasOtherBroker(facts)))
			.row("The leader is dialling, or its verdict is `PENDING` or closes the connection", "waits",
					(facts) -> leaderIs(facts, Connection.DIALLING) || (hasLeader(facts)
							&& !Set.of(Verdict.COEXISTS, Verdict.UNKNOWN).contains(leadersRow(facts).verdict())))
			.row("The leader is connected", "dials after its probe", (facts) -> leaderIs(facts, Connection.CONNECTED))
			.row("The leader is disconnected, or the replica is not eligible", "dials beside its probe",
					(facts) -> hasLeader(facts) || !facts.look().eligible())
			.row("The replica is proven or worth trying, so its session dials first", "waits",
					(facts) -> isProven(facts) || isWorthTrying(facts))
			.row("The table exists, and has no row", "claims the first probe",
					(facts) -> facts.look().row() == null && !facts.look().tableMissing())
			.row("Another replica has claimed the first probe for these addresses, and this replica has waited less than 3 s",
					"waits", (facts) -> isClaimedByAnother(facts.look().row()) && seconds(facts) < 3)
			.otherwise("only probes")
			.check((decision) -> DIALS.get(decision.dial()));
	}

	@Test
	void aStandbyMayLeadAsDocumented() throws IOException {
		new Table()
			.row("There is a leader, or the replica is not eligible, or has yielded in the last 3 s", "no",
					(facts) -> hasLeader(facts) || !facts.look().eligible() || facts.deadlines().rest() > 0)
			.row("The replica is proven, or has no second connection", "yes",
					(facts) -> isProven(facts) || !facts.has(Mark.ENABLED))
			.row("The replica is worth trying, and has seen no leader for a second, or never", "yes",
					(facts) -> isWorthTrying(facts) && (!facts.look().sawLeader() || seconds(facts) >= 1))
			.otherwise("no")
			.check((decision) -> decision.mayLead() ? "yes" : "no");
	}

	@Test
	void aLeaderGivesUpItsLeaseAsDocumented() throws IOException {
		new Table()
			.row("It has no second connection, or its session is not pausing after a failed round", "no",
					(facts) -> facts.observed().role() == Role.STANDBY || !facts.has(Mark.ENABLED)
							|| !facts.has(Mark.SESSION_PAUSES))
			.row("It is refused", "yes", this::isRefused)
			.row("Its session has not connected within its trial", "yes",
					(facts) -> facts.deadlines().trial() == 0 && facts.deadlines().epoch() == 0)
			.otherwise("no")
			.check((decision) -> decision.mustYield() ? "yes" : "no");
	}

	@Test
	void anInstanceIsReadyAsDocumented() throws IOException {
		new Table()
			.row("There is no second connection, or a verdict closes it, or the broker has ever accepted the instance",
					"yes", (facts) -> !facts.has(Mark.ENABLED) || facts.verdict().closes() || facts.has(Mark.ACCEPTED))
			.row("It is refused", "no", this::isRefused)
			.row("Its start is still waiting for the broker, or it has read no lease", "yes",
					(facts) -> facts.has(Mark.STARTING) || !facts.has(Mark.LOOKED))
			.row("Its address has worked before, and either there is no leader or the leader is disconnected", "yes",
					(facts) -> addressHasWorked(facts)
							&& (!hasLeader(facts) || leaderIs(facts, Connection.DISCONNECTED)))
			.otherwise("no")
			.check((decision) -> decision.ready() ? "yes" : "no");
	}

	@Test
	void eachProblemShowsExactlyWhenItsConditionHolds() {
		Set<Problem> shown = new HashSet<>();
		Situations.all().forEach((facts) -> {
			Decision decision = Decision.of(facts);
			for (Problem problem : Problem.values()) {
				boolean expected = switch (problem) {
					case OTHER_BROKER -> facts.has(Mark.WATCHING) && hasOtherBroker(facts);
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
		assertThat(shown).containsExactlyInAnyOrder(Problem.values());
	}

	private boolean isClosed(Facts facts) {
		boolean due = facts.has(Mark.RECHECK_DUE)
				&& (facts.verdict() == Verdict.REFUSED || facts.observed().link() == Link.NEW);
		return !facts.has(Mark.ENABLED) || (facts.verdict().closes() && !due);
	}

	private boolean leads(Facts facts) {
		return facts.observed().role() == Role.LEADER;
	}

	private boolean coexists(Facts facts) {
		return facts.verdict() == Verdict.COEXISTS;
	}

	private boolean isSessionIdle(Facts facts) {
		SessionState state = facts.observed().state();
		return state == SessionState.STANDBY || state == SessionState.MIGRATION_REQUIRED || state == SessionState.FAILED
				|| (facts.has(Mark.SESSION_PAUSES)
						&& (state == SessionState.CONNECTING || state == SessionState.RECONNECTING));
	}

	private boolean isBlind(Facts facts) {
		return !facts.has(Mark.WATCHING) || facts.has(Mark.LOOK_FAILED);
	}

	private boolean hasLeader(Facts facts) {
		return facts.look().leader() != null;
	}

	private long seconds(Facts facts) {
		return facts.look().age().toSeconds();
	}

	private BrokerRow leadersRow(Facts facts) {
		BrokerRow row = facts.look().row();
		return (hasLeader(facts) && row != null && row.holder().equals(OTHER)) ? row : null;
	}

	private boolean leaderIs(Facts facts, Connection connection) {
		return leadersRow(facts) != null && leadersRow(facts).connection() == connection;
	}

	private boolean hasOtherBroker(Facts facts) {
		return leadersRow(facts) != null && !leadersRow(facts).broker().clusterId().equals(BROKER.clusterId());
	}

	private boolean addressHasWorked(Facts facts) {
		BrokerRow row = facts.look().row();
		return row != null && row.reached() && row.broker().addresses().equals(BROKER.addresses());
	}

	private boolean isClaimedByAnother(BrokerRow row) {
		return row != null && row.holder().equals(OTHER) && row.broker().equals(BROKER) && !row.reached()
				&& row.connection() != Connection.DISCONNECTED;
	}

	private boolean isRefused(Facts facts) {
		return facts.has(Mark.REFUSED) && !facts.verdict().closes();
	}

	private boolean isProven(Facts facts) {
		return facts.verdict().closes() || (facts.has(Mark.ACCEPTED) && !facts.has(Mark.REFUSED));
	}

	private boolean isWorthTrying(Facts facts) {
		BrokerRow row = facts.look().row();
		boolean blamesLogin = facts.look().sawLeader() && seconds(facts) < 60
				&& (row == null || row.verdict() == Verdict.COEXISTS);
		return (addressHasWorked(facts) && !isRefused(facts)) || (facts.has(Mark.TURNED_AWAY) && !blamesLogin);
	}

	private record Row(String when, String outcome, Predicate<Facts> applies) {
	}

	/** A decision table, in which the first matching row gives the outcome. */
	private static final class Table {

		private final List<Row> rows = new ArrayList<>();

		Table row(String when, String outcome, Predicate<Facts> applies) {
			this.rows.add(new Row(when, outcome, applies));
			return this;
		}

		Table otherwise(String outcome) {
			return row("Otherwise", outcome, (facts) -> true);
		}

		void check(Function<Decision, String> outcome) throws IOException {
			boolean[] used = new boolean[this.rows.size()];
			Situations.all().forEach((facts) -> {
				int first = 0;
				while (!this.rows.get(first).applies().test(facts)) {
					first++;
				}
				used[first] = true;
				String decided = outcome.apply(Decision.of(facts));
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
