package io.gobridge.mqtt.chaos.replicated;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.gobridge.mqtt.chaos.replicated.History.Replay;
import io.gobridge.mqtt.chaos.replicated.History.Row;
import org.jspecify.annotations.Nullable;

/**
 * Checks rule 10 of {@link Checker} for a chaos round: each replay delivers what its
 * request selected, completely and in order.
 */
final class ReplayCheck {

	private final History history;

	private final Limits limits;

	private final Verdict verdict;

	/** The request of each replay that has a row, by the replay's number. */
	private final Map<Long, Replay> requests = new HashMap<>();

	ReplayCheck(History history, Limits limits, Verdict verdict) {
		this.history = history;
		this.limits = limits;
		this.verdict = verdict;
	}

	void check() {
		List<Row> replayed = this.history.rows().stream().filter((row) -> !row.isOrdinary()).toList();
		replayed.forEach((row) -> this.requests.computeIfAbsent(row.replay(), (number) -> requestOf(row)));
		this.verdict.reject(10, "replayed rows that no request selected",
				replayed.stream().filter((row) -> !isSelected(row)).toList());
		if (this.history.setup().deduplicate()) {
			Set<List<Number>> seen = new HashSet<>();
			this.verdict.reject(10, "doubled rows of a replay",
					replayed.stream().filter((row) -> !seen.add(List.of(row.replay(), row.number()))).toList());
		}
		new TreeSet<>(this.requests.keySet()).forEach(this::checkOrder);
		this.history.replays().forEach(this::checkComplete);
	}

	/**
	 * Finds the request that began a row's replay. A request with an unknown outcome may
	 * take effect after its answer, and no request takes effect twice.
	 */
	private @Nullable Replay requestOf(Row row) {
		return this.history.replays()
			.stream()
			.filter((request) -> selects(request, row) && !this.requests.containsValue(request)
					&& request.time().from() <= row.replay()
					&& (!request.confirmed() || request.time().contains(row.replay())))
			.max(Comparator.comparing(Replay::confirmed).thenComparing((request) -> request.time().from()))
			.orElse(null);
	}

	private boolean isSelected(Row row) {
		Replay request = this.requests.get(row.replay());
		return request != null && selects(request, row) && row.receivedAt() >= request.time().from() - retention();
	}

	private boolean selects(Replay request, Row row) {
		return request.selects(row, this.history.setup())
				&& (!this.history.setup().isBad(row.message()) || wasRedriven(row));
	}

	/** Whether the operator had begun to redrive a row's dead letter. */
	private boolean wasRedriven(Row row) {
		return this.history.requests()
			.stream()
			.anyMatch((request) -> request.number() == row.message() && request.time().from() <= row.calledAt());
	}

	private long retention() {
		return this.history.setup().retention() * 1000L;
	}

	/** Checks the first row that one replay has for each message. */
	private void checkOrder(long replay) {
		Set<Integer> seen = new HashSet<>();
		Map<Integer, Row> latest = new HashMap<>();
		Map<Integer, List<Row>> ordinary = new HashMap<>();
		List<String> disorder = new ArrayList<>();
		List<String> overtaken = new ArrayList<>();
		for (Row row : this.history.rows()) {
			int device = Setup.device(row.number());
			if (row.isOrdinary() && row.number() > 0 && row.calledAt() > replay) {
				ordinary.computeIfAbsent(device, (absent) -> new ArrayList<>()).add(row);
			}
			else if (row.replay() == replay && row.number() > 0 && isSelected(row) && seen.add(row.number())) {
				Row before = latest.put(device, row);
				if (before != null && isNewer(before, row) && !isExcused(before, row)) {
					disorder.add(before.number() + " before " + row.number());
				}
				ordinary.getOrDefault(device, List.of())
					.stream()
					.filter((other) -> isNewer(other, row) && !isExcused(other, row))
					.forEach((other) -> overtaken.add(other.number() + " before " + row.number()));
			}
		}
		this.verdict.reject(10, "replayed rows out of order", disorder);
		this.verdict.reject(10, "newer rows before a replay's", overtaken);
	}

	/**
	 * The broker's order alone does not decide, since a range may have only the second
	 * copy of a message that was delivered twice.
	 */
	private boolean isNewer(Row one, Row other) {
		return one.receivedAt() >= other.receivedAt() && this.history.wasDeliveredLater(one.number(), other.number());
	}

	private boolean isExcused(Row early, Row late) {
		return this.verdict.accept(this.limits.ofLostRow(late.number(), late.replay()))
				|| (!early.process().equals(late.process()) && (this.verdict.accept(this.limits.ofLateCall(early))
						|| this.verdict.accept(this.limits.ofLateCall(late))));
	}

	/**
	 * Checks that a replay has a row for each selected message that was handled before
	 * the request. An unconfirmed replay must be complete too, once it has a row. A
	 * message that a takeover has put back into the backlog gets its new row from there.
	 */
	private void checkComplete(Replay request) {
		long number = this.requests.keySet()
			.stream()
			.filter((any) -> this.requests.get(any) == request)
			.findAny()
			.orElse(-1L);
		if (number < 0 && !request.confirmed()) {
			return;
		}
		long start = (number < 0) ? request.time().to() : number;
		Set<Integer> seen = this.history.rows()
			.stream()
			.filter((row) -> row.replay() == number || (row.isOrdinary() && row.calledAt() >= request.time().from()))
			.map(Row::number)
			.collect(Collectors.toCollection(HashSet::new));
		List<Row> missing = this.history.ordinaryRows()
			.stream()
			.filter((row) -> row.number() > 0 && selects(request, row) && row.calledAt() < request.time().from()
					&& this.history.erasuresOf(row.number()).findAny().isEmpty()
					&& row.receivedAt() >= start - retention() && seen.add(row.number()))
			.toList();
		if (!missing.isEmpty() && !wasUndone(request, start)) {
			this.verdict.reject(10, "messages missing from a replay",
					missing.stream().filter((row) -> !this.verdict.accept(ofMissing(row, number, start))).toList());
		}
	}

	private boolean wasUndone(Replay request, long start) {
		History.Span time = new History.Span(request.time().from(), Math.max(start, request.time().to()));
		return this.history.failovers()
			.stream()
			.anyMatch((failover) -> failover.ofInbox() && failover.lostSeconds().overlaps(time))
				&& this.verdict.accept(Excuse.REQUEST_COMMIT_LOST);
	}

	private @Nullable Excuse ofMissing(Row row, long replay, long start) {
		Excuse ordinary = this.limits.ofMissing(row.number());
		if (ordinary != null) {
			return ordinary;
		}
		// A replay whose rows were all lost is known only from those rows.
		long number = (replay > 0) ? replay
				: this.history.failovers()
					.stream()
					.flatMap((failover) -> failover.lostRows().stream())
					.mapToLong(Row::replay)
					.filter((lost) -> lost > row.calledAt() && lost <= start)
					.max()
					.orElse(replay);
		return this.limits.ofLostRow(row.number(), number);
	}

}
