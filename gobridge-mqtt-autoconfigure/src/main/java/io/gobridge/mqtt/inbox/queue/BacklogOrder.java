package io.gobridge.mqtt.inbox.queue;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * An operator's request to discard, move or dead-letter the backlog of one route, or to
 * replay messages for it, together with the progress of that request. Any thread may read
 * an order.
 */
public final class BacklogOrder {

	private final Action action;

	private volatile BacklogSelection selection;

	private final @Nullable String target;

	private final long total;

	private final Instant startedAt;

	private final CompletableFuture<Void> stored = new CompletableFuture<>();

	private volatile long done;

	/** How many messages of a replay were removed before their turn. */
	long missed;

	private volatile @Nullable Outcome outcome;

	/** Whether the order was read from a checkpoint after a restart. */
	private boolean resumed;

	/** Whether the order is stored, and can no longer be refused. */
	private volatile boolean accepted;

	/**
	 * Creates an order.
	 * @param target the route that gets the messages of a move; {@code null} for the
	 * other actions
	 * @param total how many messages the order is expected to affect
	 */
	public BacklogOrder(Action action, BacklogSelection selection, @Nullable String target, long total,
			Instant startedAt) {
		this.action = action;
		this.selection = selection;
		this.target = target;
		this.total = total;
		this.startedAt = startedAt.truncatedTo(ChronoUnit.MILLIS);
	}

	public Action action() {
		return this.action;
	}

	public String route() {
		return this.selection.route();
	}

	public BacklogSelection selection() {
		return this.selection;
	}

	/** Completes the selection of an order that was read from a checkpoint. */
	void restore(BacklogSelection selection) {
		this.selection = selection;
	}

	public @Nullable String target() {
		return this.target;
	}

	public long total() {
		return this.total;
	}

	public long done() {
		return this.done;
	}

	void progress(long done) {
		this.done = Math.max(0, Math.min(this.total, done));
	}

	public Instant startedAt() {
		return this.startedAt;
	}

	/** How the order has ended, or {@code null} while it runs. */
	public @Nullable Outcome outcome() {
		return this.outcome;
	}

	void end(Outcome outcome) {
		this.outcome = outcome;
	}

	/**
	 * Completes once the order is durable. Cancel the future to withdraw an order that
	 * still waits for the disk.
	 */
	public CompletableFuture<Void> stored() {
		return this.stored;
	}

	void accept() {
		this.accepted = true;
	}

	boolean isAccepted() {
		return this.accepted;
	}

	boolean isResumed() {
		return this.resumed;
	}

	/** Whether it also removes the kept messages that it selects, for all routes. */
	boolean erases() {
		return this.action == Action.DISCARD && this.selection.erases();
	}

	/** Whether this order is the replay to which the messages of a key belong. */
	boolean isReplayOf(QueueKey key) {
		return this.action == Action.REPLAY && key.replay() == this.startedAt.toEpochMilli();
	}

	boolean isRunning(Action action) {
		return this.action == action && this.outcome == null;
	}

	/** Copies this order for an inbox that has imported its messages. */
	BacklogOrder imported() {
		// The copy of a discard selects no messages, since the import has already left
		// out the discarded messages.
		BacklogSelection rest = (this.action == Action.DISCARD) ? this.selection.endingAt(0, 0) : this.selection;
		BacklogOrder order = new BacklogOrder(this.action, rest, this.target, this.total, this.startedAt);
		order.done = this.done;
		return order;
	}

	void write(FieldWriter fields) {
		Outcome outcome = this.outcome;
		// The topic filter may be long, so it is not stored once the order has ended.
		TopicFilter filter = (outcome == null) ? this.selection.topicFilter() : null;
		fields.writeText(this.action.name()).writeText(route()).writeText((filter != null) ? filter.value() : null);
		Instant olderThan = this.selection.olderThan();
		fields.writeBoolean(olderThan != null);
		if (olderThan != null) {
			fields.writeLong(olderThan.getEpochSecond()).writeInt(olderThan.getNano());
		}
		fields.writeLong(this.selection.endSequence())
			.writeLong(this.selection.endQueue())
			.writeText(this.target)
			.writeLong(this.total)
			.writeLong(this.startedAt.toEpochMilli())
			.writeLong(this.done)
			.writeBoolean(outcome != null);
		if (outcome != null) {
			fields.writeBoolean(outcome.completed())
				.writeLong(outcome.at().toEpochMilli())
				.writeText(outcome.message());
		}
		if (this.action == Action.REPLAY) {
			fields.writeLong(this.missed);
		}
	}

	static BacklogOrder read(FieldReader fields) {
		Action action = Action.valueOf(fields.readText());
		String route = fields.readText();
		String filter = fields.readOptionalText();
		Instant olderThan = fields.readBoolean() ? Instant.ofEpochSecond(fields.readLong(), fields.readInt()) : null;
		BacklogSelection selection = new BacklogSelection(route, (filter != null) ? TopicFilter.of(filter) : null,
				olderThan, fields.readLong(), fields.readLong(), null, false);
		BacklogOrder order = new BacklogOrder(action, selection, fields.readOptionalText(), fields.readLong(),
				Instant.ofEpochMilli(fields.readLong()));
		order.done = fields.readLong();
		if (fields.readBoolean()) {
			order.outcome = new Outcome(fields.readBoolean(), Instant.ofEpochMilli(fields.readLong()),
					fields.readOptionalText());
		}
		order.missed = (action == Action.REPLAY) ? fields.readLong() : 0;
		order.resumed = true;
		order.accepted = true;
		order.stored.complete(null);
		return order;
	}

	/** What is done with the messages. The names are stored, and must never change. */
	public enum Action {

		DISCARD, MOVE, DEAD_LETTER, REPLAY

	}

	/**
	 * How an order has ended.
	 *
	 * @param completed {@code false} if it has failed
	 * @param at when it has ended
	 * @param message why it has failed, or which messages it has left in the backlog;
	 * {@code null} if there is nothing to explain
	 */
	public record Outcome(boolean completed, Instant at, @Nullable String message) {

	}

}
