package io.gobridge.mqtt.chaos.replicated;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

import io.gobridge.mqtt.chaos.replicated.History.Failover;
import io.gobridge.mqtt.chaos.replicated.History.Publish;
import io.gobridge.mqtt.chaos.replicated.History.Replica;
import io.gobridge.mqtt.chaos.replicated.History.Request;
import io.gobridge.mqtt.chaos.replicated.History.Row;
import io.gobridge.mqtt.chaos.replicated.History.Span;

/**
 * Checks the {@link History} of a chaos round for lost, duplicate and reordered messages,
 * false reports, operator requests without effect, and failed publishes. A violation is
 * accepted only with an {@link Excuse}, which is a limit that the manual states.
 * <p>
 * In a round, fifty devices publish 100 messages a second, with bursts of 1,500. Each
 * handler inserts a row and publishes durably, and the replicas also publish outside
 * their handlers. {@link Step} lists the faults. Afterwards, these rules must hold. This
 * class checks all but rule 7, and the last sentence of rule 11.
 * <ol>
 * <li>Every message that the broker confirmed is a row or a dead letter. With {@code
 * deduplicateBy} it is one row, and each device's rows are in the order of delivery.</li>
 * <li>Every durable publish that the surviving database has committed reaches an
 * independent subscriber, in order for each topic. Every publish that was reported as
 * published arrives too.</li>
 * <li>No good message is a dead letter.</li>
 * <li>Within a minute, messages flow and every replica is healthy. Each provided route
 * runs its last edit, and the provided session its last keys.</li>
 * <li>Missing messages are reported as a loss, with their number or an upper bound of it.
 * No message that was repeated is reported as lost. No process reports a drop by
 * Mosquitto, whose queue has no limit here.</li>
 * <li>Every operator's request that was confirmed took effect. The exception is a request
 * whose commit the database lost.</li>
 * <li>While a database blocks writes, its connections rise by at most six times the
 * number of replicas.</li>
 * <li>No durable publish is a dead letter.</li>
 * <li>Once the replicas have caught up after the last fault, each makes ordinary and
 * durable publishes, and none of those fails.</li>
 * <li>A confirmed replay gives its route every kept message of its range, in order for
 * each device and before newer messages. With {@code deduplicateBy} each is one row for
 * each replay. No replay delivers anything else, and its rows do not count for rule
 * 1.</li>
 * <li>After the manual's procedure for a replay has deleted a range's rows, every message
 * that the route has ever handled in the range has a row or a dead letter. With {@code
 * deduplicateBy} it is one row. In a round with a retention, the procedure deletes rows
 * at least once.</li>
 * <li>No replay brings back a message that was erased before it.</li>
 * </ol>
 * <p>
 * An excuse is derived from the faults, never from the application's reports. Rule 4
 * needs spare processor time.
 */
final class Checker {

	private final History history;

	private final Limits limits;

	private final Verdict verdict = new Verdict();

	private Checker(History history) {
		this.history = history;
		this.limits = new Limits(history);
	}

	static Verdict check(History history) {
		Checker checker = new Checker(history);
		Set<Integer> missing = checker.checkMessages();
		checker.checkPublishes();
		checker.verdict.reject(3, "good messages among the dead letters",
				history.deadLetters().values().stream().filter((number) -> !history.setup().isBad(number)).toList());
		checker.verdict.reject(4, "problems after a minute", history.unhealthy());
		new LossCheck(history, checker.limits, checker.verdict).check(missing);
		checker.checkRedrives();
		history.setup().sessionNames().forEach(checker::checkPauses);
		checker.verdict.reject(8, "durable publishes among the dead letters", history.deadPublishes());
		checker.checkLatePublishes();
		new ReplayCheck(history, checker.limits, checker.verdict).check();
		new RepairCheck(history, checker.limits, checker.verdict).check();
		return checker.verdict;
	}

	/**
	 * Checks that each surviving replica publishes in both ways once it has caught up.
	 */
	private void checkLatePublishes() {
		List<String> failed = new ArrayList<>();
		List<String> untested = new ArrayList<>();
		for (Replica replica : this.history.replicas()) {
			List<Publish> late = replica.publishes().stream().filter(this.history.caughtUp()::precedes).toList();
			late.stream()
				.filter((publish) -> !publish.succeeded())
				.forEach((publish) -> failed.add(replica.name() + " " + publish));
			boolean bothKinds = late.stream().map(Publish::durable).distinct().count() == 2;
			if (!bothKinds && replica.life().to() > this.history.caughtUp().healthyAt()) {
				untested.add(replica.name());
			}
		}
		this.verdict.reject(9, "publishes that failed after the faults", failed);
		this.verdict.reject(9, "replicas without an ordinary and a durable publish after the faults", untested);
	}

	/**
	 * Checks that every message became a row or a dead letter. Returns all missing
	 * messages, including the excused ones.
	 */
	private Set<Integer> checkMessages() {
		Set<Integer> missing = new TreeSet<>(this.history.confirmed());
		this.history.deadLetters().values().forEach(missing::remove);
		this.history.ordinaryRows().forEach((row) -> missing.remove(Math.abs(row.number())));
		missing.removeIf((number) -> this.history.erasuresOf(number).findAny().isPresent());
		this.verdict.reject(1, "missing messages",
				missing.stream().filter((number) -> !this.verdict.accept(this.limits.ofMissing(number))).toList());
		if (this.history.setup().deduplicate()) {
			checkRows();
		}
		return missing;
	}

	private void checkRows() {
		Map<Integer, Row> seen = new HashMap<>();
		List<Integer> doubled = new ArrayList<>();
		List<String> disorder = new ArrayList<>();
		Map<Integer, Row> latest = new HashMap<>();
		for (Row row : this.history.ordinaryRows()) {
			Row earlier = seen.put(row.number(), row);
			if (row.number() != 0 && earlier != null) {
				if (!isReplayBetween(earlier, row)) {
					doubled.add(row.number());
				}
			}
			else if (row.number() > 0) {
				Row before = latest.put(Setup.device(row.number()), row);
				if (before != null && this.history.wasDeliveredLater(before.number(), row.number())
						&& !this.verdict.accept(this.limits.ofMissing(row.number()))) {
					disorder.add(before.number() + " before " + row.number());
				}
			}
		}
		this.verdict.reject(1, "doubled rows", doubled);
		this.verdict.reject(1, "rows out of order", disorder);
	}

	/**
	 * A replay gives new keys to the messages of its range that are in the backlog again,
	 * since it may have been asked for in order to delete their rows.
	 */
	private boolean isReplayBetween(Row earlier, Row row) {
		return this.history.replays()
			.stream()
			.anyMatch((replay) -> replay.selects(row, this.history.setup()) && replay.time().from() <= row.calledAt()
					&& (!replay.confirmed() || earlier.calledAt() <= replay.time().to()));
	}

	private void checkPublishes() {
		Map<String, Integer> arrivals = new HashMap<>();
		this.history.received().forEach((token) -> arrivals.putIfAbsent(token, arrivals.size()));
		List<String> unsent = new ArrayList<>();
		List<String> disorder = new ArrayList<>();
		Map<String, Row> latest = new HashMap<>();
		for (Row row : this.history.rows()) {
			if (!arrivals.containsKey(row.token())) {
				unsent.add(row.token());
				continue;
			}
			Row before = latest.put(row.topic(), row);
			if (before != null && arrivals.get(before.token()) > arrivals.get(row.token())
					&& !ranBesideEachOther(before, row)) {
				disorder.add(row.token() + " before " + before.token());
			}
		}
		this.verdict.reject(2, "committed publishes that did not arrive", unsent);
		this.verdict.reject(2, "publishes out of order", disorder);
		this.verdict.reject(2, "publishes that did not arrive although they succeeded",
				this.history.replicas()
					.stream()
					.flatMap((replica) -> replica.published().stream())
					.filter((token) -> !arrivals.containsKey(token))
					.sorted()
					.toList());
	}

	private boolean ranBesideEachOther(Row one, Row other) {
		return !one.process().equals(other.process()) && (this.verdict.accept(this.limits.ofLateCall(one))
				|| this.verdict.accept(this.limits.ofLateCall(other)));
	}

	private void checkRedrives() {
		List<Request> ineffective = new ArrayList<>();
		for (Request request : this.history.requests()) {
			if (request.action().equals("redrive") && request.confirmed()) {
				boolean hasRow = this.history.rows().stream().anyMatch((row) -> row.number() == -request.number());
				boolean hasLetter = this.history.deadLetters().containsKey(request.subject());
				if ((!hasRow && !wasUndone(request, Failover::ofRows))
						|| (hasRow && hasLetter && !wasUndone(request, Failover::ofInbox))) {
					ineffective.add(request);
				}
			}
		}
		this.verdict.reject(6, "confirmed redrives without effect", ineffective);
	}

	private void checkPauses(String route) {
		List<Request> requests = this.history.requests()
			.stream()
			.filter((request) -> request.subject().equals(route))
			.toList();
		List<Request> ineffective = new ArrayList<>();
		for (int i = 0; i + 1 < requests.size(); i++) {
			Request request = requests.get(i);
			Request next = requests.get(i + 1);
			boolean ignored = switch (request.action()) {
				case "pause" ->
					request.confirmed() && hasCalls(route, new Span(request.time().to(), next.time().from()));
				case "resume" -> request.confirmed() && next.action().equals("paused");
				default -> false;
			};
			if (ignored && !wasUndone(request, Failover::ofInbox)) {
				ineffective.add(request);
			}
		}
		this.verdict.reject(6, "confirmed pauses or resumes without effect", ineffective);
	}

	/**
	 * Whether the route called its handler during a pause. One call per handler thread is
	 * allowed, since it may have begun before the pause. So are late calls of a replica
	 * that had lost its lease.
	 */
	private boolean hasCalls(String route, Span time) {
		Setup setup = this.history.setup();
		long begun = setup.concurrency() * (setup.handler().equals("batch") ? (long) Setup.BATCH_SIZE : 1);
		List<Row> rows = this.history.rows()
			.stream()
			.filter((row) -> row.number() > 0 && setup.session(row.number()).equals(route)
					&& time.contains(row.calledAt()))
			.toList();
		return rows.size() > begun
				&& rows.stream().filter((row) -> !this.verdict.accept(this.limits.ofLateCall(row))).count() > begun;
	}

	private boolean wasUndone(Request request, Predicate<Failover> undoing) {
		return this.history.failovers()
			.stream()
			.anyMatch((failover) -> failover.lostSeconds().overlaps(request.time()) && undoing.test(failover))
				&& this.verdict.accept(Excuse.REQUEST_COMMIT_LOST);
	}

}
