package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.log.SegmentRewriter;
import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Removes single records from the backlog of a route, at any position in that backlog.
 * Other routes still get their copies of the message. Only for the thread of the inbox.
 */
public final class SingleRecords {

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final String session;

	private final Runnable applySettlements;

	private final Runnable removed;

	/**
	 * Gives access to the records of one inbox.
	 * @param applySettlements finishes the records that readers have settled by now
	 * @param removed runs after a removal, which may have replaced a segment
	 */
	public SingleRecords(InboxLog<InboxQueue> log, QueueTable queues, String session, Runnable applySettlements,
			Runnable removed) {
		this.log = log;
		this.queues = queues;
		this.session = session;
		this.applySettlements = applySettlements;
		this.removed = removed;
	}

	/** Whether the inbox has already assigned this sequence number. */
	public boolean wasGiven(long sequence) {
		return sequence > 0 && sequence < this.log.nextSequence();
	}

	/**
	 * Finds a record in the backlog of a route, or returns {@code null} if it is not
	 * there.
	 */
	public @Nullable Found find(String route, long sequence) throws IOException {
		this.applySettlements.run();
		BacklogCursor cursor = cursor(route, sequence - 1, sequence);
		List<Found> found = new ArrayList<>(1);
		walk(cursor,
				(record, owners, selected) -> found.add(new Found(route, cursor.segment(), record.withOwners(owners))));
		return found.isEmpty() ? null : found.get(0);
	}

	private static BacklogCursor cursor(String route, long after, long last) {
		return new BacklogCursor(BacklogSelection.of(route, null, null).endingAt(last + 1, Long.MAX_VALUE), after);
	}

	private void walk(BacklogCursor cursor, BacklogCursor.Visitor visitor) throws IOException {
		BacklogCursor.Step step;
		do {
			step = cursor.advance(this.log, this.queues, visitor);
		}
		while (step == BacklogCursor.Step.CONTINUES);
		if (step == BacklogCursor.Step.AWAITS_REPAIR) {
			throw new IOException(cursor.segment().path.getFileName() + " is damaged, and waits for its repair");
		}
	}

	/**
	 * A record in the backlog of a route. Use this object only within the {@link Job}
	 * that found it, since other work of the inbox may rewrite its segment.
	 */
	public final class Found {

		private final String route;

		private final Segment<InboxQueue> segment;

		/** The record, with the queues of the route as its only owners. */
		private final InboxRecord<InboxQueue> record;

		private Found(String route, Segment<InboxQueue> segment, InboxRecord<InboxQueue> record) {
			this.route = route;
			this.segment = segment;
			this.record = record;
		}

		public MqttDelivery read() throws IOException {
			byte[] value = this.segment.value(this.record);
			if (value == null) {
				SingleRecords.this.log.markDamaged(this.segment);
				throw new IOException(this.segment.path.getFileName() + " is damaged");
			}
			return MessageCodec.decode(value, SingleRecords.this.session, this.record.receivedAt(), false);
		}

		/**
		 * Keeps readers from getting the record, until it is removed or the inbox is
		 * closed.
		 * @return {@code false} if it has been settled in the meantime
		 */
		public boolean bar() {
			SingleRecords.this.applySettlements.run();
			List<InboxQueue> unfinished = this.record.unfinishedOwners();
			unfinished.forEach((queue) -> queue.barred.add(this.record.sequence()));
			return !unfinished.isEmpty();
		}

		/**
		 * Removes the record from the route's backlog. The next checkpoint makes the
		 * removal durable.
		 */
		public void remove() throws IOException {
			SingleRecords.this.queues.kept().note(this.record.sequence(), KeptMessages.Fate.LEFT_OUT, this.route);
			SingleRecords.this.log.stale().add(this.record.sequence());
			finish();
			// If the record is still unfinished, it lies beyond its queue's read
			// position, where finish() has no effect. Rewrite the segment without the
			// record.
			if (!this.record.unfinishedOwners().isEmpty()) {
				try {
					rewrite();
				}
				catch (IOException ex) {
					// The rewrite has failed, for example on a full disk. Advance the
					// read position past the record instead. The queue then has to keep
					// the sequence numbers of all earlier unread records in memory.
					passUnread();
					finish();
				}
			}
			this.record.owners().forEach((queue) -> queue.barred.remove(this.record.sequence()));
			SingleRecords.this.removed.run();
		}

		private void finish() {
			for (InboxQueue queue : this.record.owners()) {
				SingleRecords.this.log.finish(queue, this.record.sequence(), this.record.size(),
						this.record.receivedAt());
			}
		}

		private void passUnread() throws IOException {
			walk(cursor(this.route, 0, this.record.sequence()), (other, owners, selected) -> {
				owners.stream()
					.filter((queue) -> !queue.wasHandedOut(other.sequence()))
					.forEach((queue) -> queue.pass(other.sequence()));
				return true;
			});
		}

		private void rewrite() throws IOException {
			Predicate<InboxQueue> keeps = (queue) -> !this.record.owners().contains(queue);
			new SegmentRewriter<>(SingleRecords.this.log,
					(other, value) -> (other.sequence() == this.record.sequence())
							? other.owners().stream().filter(keeps).toList() : other.owners())
				.run(List.of(this.segment));
		}

	}

	/** A task that finds or removes single records, on the thread of the inbox. */
	public interface Job<T extends @Nullable Object> {

		T run(SingleRecords records) throws IOException;

	}

}
