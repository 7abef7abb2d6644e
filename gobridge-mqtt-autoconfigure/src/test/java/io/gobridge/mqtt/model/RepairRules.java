package io.gobridge.mqtt.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.model.Rows.Row;

/**
 * Checks that after a {@linkplain Repairs repair}, every message that the route has ever
 * handled in the range has exactly one row or a dead letter. Without
 * {@code deduplicateBy}, a kill or failover may double a row.
 * <p>
 * A repair no longer answers for a message that an operator takes from the route
 * afterwards, or that the disk loses afterwards.
 */
final class RepairRules {

	private final Rows rows = new Rows();

	private final Deployment deployment;

	private final List<InboxMessage> messages;

	private final FailedMessages failed;

	private final Violations violations;

	private final Consumer<InboxEvent> events;

	private final LongSupplier failedReads;

	/** The repairs that were confirmed, whether or not they have deleted rows. */
	private final List<Repair> confirmed = new ArrayList<>();

	private final List<Repair> finished = new ArrayList<>();

	/** The messages that a handler may get twice, by their number. */
	private final Set<Integer> repeatable = new HashSet<>();

	/** The messages that an operator has discarded from a route's own backlog. */
	private final Set<Work> discarded = new HashSet<>();

	private int failovers;

	RepairRules(Deployment deployment, List<InboxMessage> messages, FailedMessages failed, Violations violations,
			Consumer<InboxEvent> events, LongSupplier failedReads) {
		this.deployment = deployment;
		this.messages = messages;
		this.failed = failed;
		this.violations = violations;
		this.events = events;
		this.failedReads = failedReads;
	}

	Repair confirmed(DeployedHandler handler, BacklogSelection range) {
		Repair repair = new Repair(handler, range);
		this.confirmed.add(repair);
		return repair;
	}

	void deleteRows(Repair repair) {
		this.violations.trace("deleted: ", this.rows.present(repair::selects).stream().map(Row::message).toList());
		if (!this.rows.present(repair::selects).isEmpty()) {
			this.events.accept(InboxEvent.ROWS_DELETED);
		}
		this.rows.delete(repair::selects);
		// A failover between two commands may have undone the replay. Only the next
		// repair brings those rows back.
		if (repair.failovers == this.failovers) {
			repair.owed = this.rows.everWritten(repair::selects);
			this.finished.add(repair);
		}
	}

	void succeeds(DeployedHandler handler, HandlerInput input) {
		Row row = this.rows.add(handler, input);
		InboxMessage message = this.messages.get(row.message());
		List<Row> inRange = this.rows
			.present((other) -> other.message() == row.message() && other.route().equals(row.route())
					&& this.finished.stream().anyMatch((repair) -> repair.isLatestReplay && repair.selects(other)));
		this.violations.unless(inRange.stream().filter(Row::newKey).count() <= 1, "Two rows with deduplicateBy: ",
				message, " for ", handler);
		this.violations.unless(
				inRange.size() <= 1 || this.repeatable.contains(message.number) || !message.keepsItsPlace()
						|| handler.lineage.size() > 1 || this.failedReads.getAsLong() > 0,
				"Two rows without a kill: ", message, " for ", handler);
	}

	/** A replay adds rows, unless its repair deletes the earlier ones. */
	void replayRequested(DeployedHandler handler) {
		this.confirmed.stream()
			.filter((repair) -> handler.lineage.contains(repair.handler))
			.forEach((repair) -> repair.isLatestReplay = false);
	}

	/** An operator stops replays, or discards some of their messages. */
	void takenFromReplays(BiPredicate<DeployedHandler, InboxMessage> taken) {
		for (Repair repair : this.confirmed) {
			this.messages.stream()
				.filter((message) -> taken.test(repair.handler, message))
				.forEach((message) -> repair.waived.add(message.number));
		}
	}

	void discarded(DeployedHandler handler, InboxMessage message) {
		this.discarded.add(new Work(handler, message.number));
	}

	void mayRepeat(int message) {
		this.repeatable.add(message);
	}

	void mayRepeatAll() {
		this.messages.forEach((message) -> mayRepeat(message.number));
	}

	/** Returns what takes the application's database back to its present state. */
	Runnable save() {
		List<Runnable> parts = List.of(this.rows.save(), this.failed.save(), Saved.of(this.finished));
		return () -> {
			this.failovers++;
			parts.forEach(Runnable::run);
		};
	}

	/** Checks for missing rows. Call it when no backlog or stored retry is left. */
	void check() {
		for (Repair repair : this.finished) {
			if (repair.handler.stableSince <= repair.deployment && repair.failedReads == this.failedReads.getAsLong()) {
				repair.owed.stream().filter(repair::answersFor).forEach((row) -> check(repair, row));
			}
		}
	}

	private void check(Repair repair, Row owed) {
		this.events.accept(InboxEvent.ROW_CHECKED);
		DeployedHandler handler = repair.handler;
		List<Row> present = this.rows.present((row) -> row.message() == owed.message()
				&& (handler.lineage.contains(row.handler()) || repair.ids.contains(row.route())));
		boolean hasLetter = this.failed.letters()
			.stream()
			.anyMatch((letter) -> InboxMessage.numberOf(letter.delivery()) == owed.message() && handler.lineage.stream()
				.anyMatch(this.deployment.lineageOf(letter.metadata().route())::contains));
		this.violations.unless(
				hasLetter || present.stream().anyMatch(Row::newKey) || (!owed.newKey() && !present.isEmpty()),
				present.isEmpty() ? "No row: " : "No row with deduplicateBy: ", this.messages.get(owed.message()),
				" of ", owed.receivedAt(), " for ", handler, " after the repair of ", repair.range);
	}

	private record Work(DeployedHandler handler, int message) {
	}

	/** One run of the procedure, from its confirmation on. */
	final class Repair {

		private final DeployedHandler handler;

		private final Set<String> ids;

		private final BacklogSelection range;

		private final int deployment = RepairRules.this.deployment.number;

		private final int failovers = RepairRules.this.failovers;

		private final long failedReads = RepairRules.this.failedReads.getAsLong();

		private final Set<Integer> waived = new HashSet<>();

		/** All rows that the route had ever written in the range. */
		private List<Row> owed = List.of();

		private boolean isLatestReplay = true;

		private Repair(DeployedHandler handler, BacklogSelection range) {
			this.handler = handler;
			this.ids = handler.ids();
			this.range = range;
		}

		private boolean selects(Row row) {
			return this.ids.contains(row.route()) && !row.receivedAt().isBefore(this.range.from())
					&& (this.range.olderThan() == null || row.receivedAt().isBefore(this.range.olderThan()))
					&& (this.range.topicFilter() == null || this.range.topicFilter().matches(row.topic()));
		}

		private boolean answersFor(Row row) {
			return !this.waived.contains(row.message()) && this.handler.lineage.stream()
				.noneMatch((part) -> RepairRules.this.discarded.contains(new Work(part, row.message())));
		}

	}

}
