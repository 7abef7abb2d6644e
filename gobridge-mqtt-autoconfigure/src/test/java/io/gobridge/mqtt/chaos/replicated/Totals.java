package io.gobridge.mqtt.chaos.replicated;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.chaos.replicated.History.Publish;
import io.gobridge.mqtt.chaos.replicated.Step.Action;

/**
 * Sums the counts of faults, messages and excused violations over the rounds of a chaos
 * test.
 */
public final class Totals {

	private final Map<String, Long> counts = new LinkedHashMap<>();

	/** Adds a round, and returns its own counts. */
	Map<String, Long> add(History history, List<Step> injected, int bursts, int edits, int refusedRepairs, Guest guest,
			Verdict verdict) {
		List<Action> faults = injected.stream().map(Step::action).filter(Action::isFault).toList();
		Map<String, Long> round = new LinkedHashMap<>();
		round.put("rounds", 1L);
		round.put("failed", verdict.violations().isEmpty() ? 0L : 1L);
		round.put("faults", (long) faults.size());
		round.put("kills", faults.stream().filter(Action.KILL::equals).count());
		round.put("failovers", faults.stream().filter(Action::isFailover).count());
		round.put("onMariaDb", history.setup().isPostgreSql() ? 0L : faults.size());
		round.put("withProvidedRoutes", history.setup().provided() ? faults.size() : 0L);
		round.put("edits", (long) edits);
		round.put("sessionsAdded", (long) guest.additions());
		round.put("sessionsChanged", (long) guest.changes());
		round.put("sessionsRemoved", (long) guest.removals());
		round.put("messages", (long) history.confirmed().size());
		round.put("replays", history.replays().stream().filter(History.Replay::confirmed).count());
		round.put("replayedRows", (long) history.rows().size() - history.ordinaryRows().size());
		round.put("repairs", (long) history.repairs().size());
		round.put("refusedRepairs", (long) refusedRepairs);
		round.put("deletedRows", history.repairs().stream().mapToLong((repair) -> repair.deleted().size()).sum());
		round.put("erasures", history.erasures().stream().filter(Erasure::confirmed).count());
		round.put("deviceBursts", (long) bursts);
		round.put("publishes", (long) history.rows().size());
		List<Publish> publishes = history.replicas()
			.stream()
			.flatMap((replica) -> replica.publishes().stream())
			.toList();
		round.put("ordinaryPublishes", publishes.stream().filter((publish) -> !publish.durable()).count());
		round.put("publishesAfterFaults", publishes.stream().filter(history.caughtUp()::precedes).count());
		verdict.excuses().forEach((excuse, count) -> round.put(excuse.name(), (long) count));
		round.forEach((name, count) -> this.counts.merge(name, count, Long::sum));
		return round;
	}

	@Override
	public String toString() {
		return this.counts.toString();
	}

}
