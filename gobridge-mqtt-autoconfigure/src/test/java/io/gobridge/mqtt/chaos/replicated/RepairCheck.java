package io.gobridge.mqtt.chaos.replicated;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.gobridge.mqtt.chaos.replicated.History.Replay;
import io.gobridge.mqtt.chaos.replicated.History.Row;
import io.gobridge.mqtt.chaos.replicated.History.Span;

/**
 * Checks rules 11 and 12 of {@link Checker} for a chaos round: a repair leaves one row or
 * a dead letter for each message, and no replay brings back an erased message.
 */
record RepairCheck(History history, Limits limits, Verdict verdict) {

	void check() {
		Set<String> deleted = new HashSet<>();
		this.history.repairs().forEach((repair) -> deleted.addAll(repair.deleted()));
		Map<Integer, List<Row>> left = this.history.rows()
			.stream()
			.filter((row) -> !deleted.contains(row.token()))
			.collect(Collectors.groupingBy(Row::message));
		List<Integer> missing = new ArrayList<>();
		List<Integer> doubled = new ArrayList<>();
		for (Repair repair : this.history.repairs()) {
			for (int message : handledIn(repair)) {
				List<Row> rows = left.getOrDefault(message, List.of());
				if (rows.isEmpty() && !isOwedNoRow(repair, message) && !isExcused(repair, message)) {
					missing.add(message);
				}
				if (isDoubled(repair, rows.stream().filter((row) -> selects(repair.replay(), row)).toList())) {
					doubled.add(message);
				}
			}
		}
		this.verdict.reject(11, "messages without a row after a repair", missing);
		this.verdict.reject(11, "doubled rows after a repair", doubled);
		this.verdict.reject(12, "erased messages that came back",
				this.history.rows().stream().filter(this::wasErased).toList());
	}

	/** The messages of a repair's range that the route had ever handled. */
	private Set<Integer> handledIn(Repair repair) {
		return this.history.rows()
			.stream()
			.filter((row) -> selects(repair.replay(), row)
					&& (repair.deleted().contains(row.token()) || row.calledAt() < repair.time().from()))
			.map(Row::message)
			.collect(Collectors.toCollection(TreeSet::new));
	}

	private boolean selects(Replay replay, Row row) {
		return replay.selects(row, this.history.setup());
	}

	/** An erasure may take a message from the replay, but only after its acceptance. */
	private boolean isOwedNoRow(Repair repair, int message) {
		return this.history.deadLetters().containsValue(message) || this.history.erasuresOf(message)
			.anyMatch((erasure) -> !erasure.confirmed() || erasure.time().to() >= repair.replay().time().from());
	}

	private boolean isExcused(Repair repair, int message) {
		return wasUndone(repair.time()) || this.verdict.accept(this.limits.ofMissing(message))
				|| this.verdict.accept(this.limits.ofLostRow(message, (replay) -> replay >= repair.time().from()));
	}

	private boolean isDoubled(Repair repair, List<Row> rows) {
		return rows.size() > 1 && this.history.setup().deduplicate() && !isReplayedAgain(repair, rows.getFirst())
				&& !wasUndone(repair.time())
				&& rows.stream().noneMatch((row) -> this.verdict.accept(this.limits.ofLateCall(row)));
	}

	/** Whether a replay without a deletion may have added a row since. */
	private boolean isReplayedAgain(Repair repair, Row row) {
		return this.history.replays()
			.stream()
			.filter((replay) -> this.history.repairs().stream().noneMatch((any) -> any.replay() == replay))
			.anyMatch((replay) -> selects(replay, row)
					&& (!replay.confirmed() || replay.time().to() >= repair.replay().time().from()));
	}

	private boolean wasErased(Row row) {
		return this.history.erasuresOf(row.message())
			.anyMatch((erasure) -> erasure.confirmed() && row.receivedAt() < erasure.until()
					&& row.replay() > erasure.time().to() && !wasUndone(erasure.time()));
	}

	private boolean wasUndone(Span time) {
		return this.history.failovers()
			.stream()
			.anyMatch((failover) -> failover.ofInbox() && failover.lostSeconds().overlaps(time))
				&& this.verdict.accept(Excuse.REQUEST_COMMIT_LOST);
	}

}
