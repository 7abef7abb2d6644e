package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.SegmentRewriter;

/**
 * Discards the selected messages from the queues of one route, whose readers are
 * suspended meanwhile. Only for the thread of the inbox.
 * <p>
 * A record at the head of its queue is finished as if it were handled, which needs no
 * room on the disk. To finish a record further back, the queue would have to move its
 * read position there, and keep the number of each skipped record in memory. So the
 * segment is rewritten without the record instead, unless the rewrite keeps failing.
 * <p>
 * The segment of a {@linkplain KeptMessages kept} record is always rewritten, so that the
 * notes for replays do not pile up in memory. A discard with a topic filter erases the
 * kept records for all routes.
 */
final class QueueDiscard implements BacklogCursor.Visitor {

	/**
	 * A rewrite gets a second attempt, since the inbox frees reserved disk space when a
	 * write fails on a full disk.
	 */
	private static final int REWRITE_ATTEMPTS = 2;

	/**
	 * Roughly the number of batches in which records are withdrawn from the route. The
	 * number is limited, since each withdrawal has to scan all parked records of the
	 * route, that is, all records that wait on disk behind a failed message.
	 */
	private static final int WITHDRAWALS = 64;

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final BacklogOrder order;

	private final OperatedRoutes routes;

	private final Runnable applySettlements;

	private final BacklogCursor cursor;

	/**
	 * The queues in which the cursor has passed an unread record that is not to be
	 * discarded. Discarding a later record from such a queue needs a rewrite of the
	 * segment.
	 */
	private final Set<InboxQueue> blocked = new HashSet<>();

	/**
	 * Selected records that were already handed to the route, and have yet to be
	 * withdrawn from it.
	 */
	private final List<InUse> inUse = new ArrayList<>();

	private int parked;

	private int failedRewrites;

	/** How many records the current rewrite has dropped. */
	private long dropped;

	/** How many handled records the current rewrite has erased. */
	private long erased;

	QueueDiscard(InboxLog<InboxQueue> log, QueueTable queues, BacklogOrder order, OperatedRoutes routes,
			Runnable applySettlements) {
		this.log = log;
		this.queues = queues;
		this.order = order;
		this.routes = routes;
		this.applySettlements = applySettlements;
		this.cursor = new BacklogCursor(order.selection(), 0);
		if (order.erases()) {
			this.cursor.includeErased(queues);
			queues.kept().history.rounds.erase(Objects.requireNonNull(order.selection().topicFilter()));
		}
	}

	BacklogOrder order() {
		return this.order;
	}

	/**
	 * Discards the selected messages that the route has in memory. Called before the
	 * first step.
	 */
	void begin() {
		BacklogSelection selection = this.order.selection();
		for (InboxQueue queue : this.queues.all()) {
			if (selection.discardsFrom(queue)) {
				this.parked += queue.parkedCount();
				queue.handedOut()
					.stream()
					.filter(selection::includes)
					.forEach((entry) -> this.inUse.add(new InUse(queue, entry.sequence, entry.size, entry.receivedAt)));
			}
		}
		withdraw();
	}

	/**
	 * Discards the next few records. Returns {@code STOPPED} at a record that can only be
	 * removed by rewriting its segment. The caller then has to call {@link #rewrite()}.
	 */
	BacklogCursor.Step advance() throws IOException {
		BacklogCursor.Step step = this.cursor.advance(this.log, this.queues, this);
		if (step == BacklogCursor.Step.ENDED || this.inUse.size() > this.parked / WITHDRAWALS) {
			withdraw();
		}
		if (step == BacklogCursor.Step.ENDED) {
			measureAges();
		}
		return step;
	}

	private void measureAges() {
		for (InboxQueue queue : this.queues.all()) {
			try {
				if (this.order.selection().includes(queue)) {
					this.log.measureOldest(queue);
				}
			}
			catch (IOException ex) {
				// The backlog keeps its estimated age. The route's reader will report the
				// read failure.
			}
		}
	}

	@Override
	public boolean visit(InboxRecord<InboxQueue> record, List<InboxQueue> owners, boolean selected) {
		long sequence = record.sequence();
		if (selected && owners.stream().anyMatch((queue) -> needsRewrite(queue, sequence))) {
			return false;
		}
		if (selected && isToBeErased(record)) {
			if (mayRewrite()) {
				return false;
			}
			this.order.progress(this.order.done() + erase(record, owners));
		}
		boolean finished = false;
		for (InboxQueue queue : owners) {
			if (!queue.wasHandedOut(sequence)) {
				if (selected || !mayRewrite()) {
					queue.pass(sequence);
				}
				else {
					this.blocked.add(queue);
				}
			}
			if (selected && queue.isUnread(sequence)) {
				this.queues.kept().discarded(queue, sequence);
				this.log.finish(queue, sequence, record.size(), record.receivedAt());
				finished |= isOwn(queue);
			}
			else if (selected) {
				this.inUse.add(new InUse(queue, sequence, record.size(), record.receivedAt()));
			}
		}
		if (finished) {
			count(1);
		}
		return true;
	}

	private boolean needsRewrite(InboxQueue queue, long sequence) {
		boolean kept = sequence >= this.queues.keptFrom() && mayRewrite();
		return (kept || this.blocked.contains(queue)) && !queue.wasHandedOut(sequence);
	}

	private boolean isToBeErased(InboxRecord<InboxQueue> record) {
		return this.order.erases() && this.queues.kept().lacksErasure(record);
	}

	/** Erases a record, and returns 1 if it was counted as a handled message. */
	private int erase(InboxRecord<InboxQueue> record, List<InboxQueue> owners) {
		boolean handled = owners.stream().noneMatch(this::isOwn) && this.queues.kept().isHandled(record);
		this.queues.kept().erase(record, Objects.requireNonNull(this.order.selection().topicFilter()), this::isOwn);
		return handled ? 1 : 0;
	}

	/** Whether a queue belongs to the discard's route, and is not another's replay. */
	private boolean isOwn(InboxQueue queue) {
		return this.order.selection().includes(queue);
	}

	private boolean mayRewrite() {
		return this.failedRewrites < REWRITE_ATTEMPTS;
	}

	/** Rewrites the segment at which the last step has stopped. */
	void rewrite() throws IOException {
		this.dropped = 0;
		this.erased = 0;
		try {
			new SegmentRewriter<>(this.log, this::remainingOwners).run(List.of(this.cursor.segment()));
		}
		catch (IOException ex) {
			this.failedRewrites++;
			if (!mayRewrite()) {
				// Continue without rewrites. Each queue must then remember the sequence
				// numbers of the records that are not discarded, in ascending order. The
				// cursor has already passed some of those records, so it starts again.
				this.blocked.clear();
				this.cursor.restart();
			}
			throw ex;
		}
		finally {
			// The notes of the erased records take effect even if the rewrite has failed.
			this.order.progress(this.order.done() + this.erased);
		}
		this.failedRewrites = 0;
		count(this.dropped);
	}

	private List<InboxQueue> remainingOwners(InboxRecord<InboxQueue> record, byte[] value) {
		BacklogSelection selection = this.order.selection();
		List<InboxQueue> owners = new ArrayList<>(record.owners());
		if (!selection.mayInclude(record.sequence(), record.receivedAt()) || !selection.matches(value)) {
			return owners;
		}
		if (isToBeErased(record)) {
			this.erased += erase(record, owners);
		}
		List<InboxQueue> leaving = owners.stream()
			.filter((queue) -> queue.isUnread(record.sequence()) && selection.discardsFrom(queue))
			.toList();
		leaving.forEach((queue) -> this.queues.kept().discarded(queue, record.sequence()));
		owners.removeAll(leaving);
		if (leaving.stream().anyMatch(this::isOwn)) {
			this.dropped++;
		}
		return owners;
	}

	private void withdraw() {
		this.inUse.stream()
			.collect(Collectors.groupingBy((record) -> record.queue.key.route()))
			.forEach(this::withdraw);
		this.inUse.clear();
	}

	private void withdraw(String route, List<InUse> records) {
		Set<Long> chosen = records.stream().map(InUse::sequence).collect(Collectors.toSet());
		Set<Long> kept = route.equals(this.order.route()) ? this.routes.withdraw(route, chosen::contains)
				: this.routes.takeBack(route, chosen::contains);
		// Apply the settlements first, so that messages which the route has just handled
		// do not count as discarded.
		this.applySettlements.run();
		for (InUse record : records) {
			if (!kept.contains(record.sequence) && record.queue.isUnfinished(record.sequence)) {
				this.queues.kept().discarded(record.queue, record.sequence);
				this.log.finish(record.queue, record.sequence, record.size, record.receivedAt);
				count(isOwn(record.queue) ? 1 : 0);
			}
			else if (this.order.erases()) {
				this.queues.kept().history.gaps.add(route, record.receivedAt, record.receivedAt);
			}
		}
	}

	private void count(long messages) {
		this.order.progress(this.order.done() + messages);
		this.routes.discarded(messages);
	}

	private record InUse(InboxQueue queue, long sequence, int size, long receivedAt) {

	}

}
