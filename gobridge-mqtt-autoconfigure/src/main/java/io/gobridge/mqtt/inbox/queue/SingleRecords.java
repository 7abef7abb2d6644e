package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.log.SegmentRewriter;
import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Takes single records out of the backlog of a route, wherever they are in it. Other
 * routes keep their share of such a record. Only for the thread of the inbox.
 */
public final class SingleRecords {

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final String session;

	private final Runnable applySettlements;

	private final Runnable rewritten;

	/**
	 * Creates it for one inbox.
	 * @param applySettlements finishes the records that readers have settled by now
	 * @param rewritten runs after a segment was replaced
	 */
	public SingleRecords(InboxLog<InboxQueue> log, QueueTable queues, String session, Runnable applySettlements,
			Runnable rewritten) {
		this.log = log;
		this.queues = queues;
		this.session = session;
		this.applySettlements = applySettlements;
		this.rewritten = rewritten;
	}

	/** Whether any record has had this sequence number. */
	public boolean wasGiven(long sequence) {
		return sequence > 0 && sequence < this.log.nextSequence();
	}

	/** Returns {@code null} if the backlog of the route lacks the record. */
	public @Nullable Found find(String route, long sequence) throws IOException {
		this.applySettlements.run();
		Map.Entry<Long, Segment<InboxQueue>> floor = this.log.segments().floorEntry(sequence);
		if (floor == null) {
			return null;
		}
		Segment<InboxQueue> segment = floor.getValue();
		List<InboxRecord<InboxQueue>> records = new ArrayList<>(1);
		segment.scan(this.queues, (record) -> {
			if (record.sequence() == sequence) {
				records.add(record);
			}
		});
		if (records.isEmpty()) {
			return null;
		}
		InboxRecord<InboxQueue> record = records.get(0);
		List<InboxQueue> owners = record.unfinishedOwners()
			.stream()
			.filter((queue) -> queue.key.kind() == QueueKey.Kind.ROUTE && queue.key.route().equals(route))
			.toList();
		return owners.isEmpty() ? null : new Found(segment, record.withOwners(owners));
	}

	/** A record in the backlog of a route. Valid until the inbox does other work. */
	public final class Found {

		private final Segment<InboxQueue> segment;

		/** With the queues of the route as its only owners. */
		private final InboxRecord<InboxQueue> record;

		private Found(Segment<InboxQueue> segment, InboxRecord<InboxQueue> record) {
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
		 * Keeps readers from getting it, until it is removed or the inbox is closed.
		 * @return {@code false} if it has been settled in the meantime
		 */
		public boolean bar() {
			SingleRecords.this.applySettlements.run();
			List<InboxQueue> unfinished = this.record.unfinishedOwners();
			unfinished.forEach((queue) -> queue.barred.add(this.record.sequence()));
			return !unfinished.isEmpty();
		}

		/** Finishes it for the route. That is durable with the next checkpoint. */
		public void remove() throws IOException {
			long sequence = this.record.sequence();
			for (InboxQueue queue : this.record.owners()) {
				SingleRecords.this.log.finish(queue, sequence, this.record.size(), this.record.receivedAt());
			}
			// The progress of a queue cannot name a record that it has yet to read.
			if (!this.record.unfinishedOwners().isEmpty()) {
				rewrite();
			}
			this.record.owners().forEach((queue) -> queue.barred.remove(sequence));
		}

		private void rewrite() throws IOException {
			Predicate<InboxQueue> keeps = (queue) -> !this.record.owners().contains(queue);
			new SegmentRewriter<>(SingleRecords.this.log,
					(other, value) -> (other.sequence() == this.record.sequence())
							? other.owners().stream().filter(keeps).toList() : other.owners())
				.run(List.of(this.segment));
			SingleRecords.this.rewritten.run();
		}

	}

	/** Work on single records. */
	public interface Job<T extends @Nullable Object> {

		T run(SingleRecords records) throws IOException;

	}

}
