package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.log.SegmentRewriter;
import io.gobridge.mqtt.message.MqttDelivery;

/**
 * Applies a {@link RecordSorter} to the records of queues without a reader, one segment
 * at a time so that appends are not delayed. Moved records go to new queues, since the
 * read position of an existing queue may already be past their sequence numbers.
 */
public final class QueueSweep {

	public final RecordSorter sorter;

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final String session;

	private final Set<InboxQueue> sources;

	private final Map<QueueKey, InboxQueue> targets = new HashMap<>();

	/**
	 * The sweep ends before this sequence number. Later records were assigned to the
	 * current routes when they arrived.
	 */
	private final long end;

	private long position;

	public QueueSweep(RecordSorter sorter, InboxLog<InboxQueue> log, QueueTable queues, String session,
			Set<InboxQueue> sources) {
		this.sorter = sorter;
		this.log = log;
		this.queues = queues;
		this.session = session;
		this.sources = sources;
		this.end = sources.isEmpty() ? 0 : log.nextSequence();
	}

	public boolean includes(InboxQueue queue) {
		return this.sources.contains(queue);
	}

	/** Whether this sweep could move records out of the queues of a selection. */
	boolean includesPartOf(BacklogSelection selection) {
		return this.sources.stream().anyMatch(selection::includes);
	}

	/**
	 * Applies the sorter to the next segment. Returns {@code false} if no segment was
	 * left.
	 */
	public boolean advance() throws IOException {
		this.targets.values().removeIf(this.queues::isSealed);
		long limit = Math.max(this.position, this.end);
		for (Segment<InboxQueue> segment : this.log.segments().subMap(this.position, limit).values()) {
			if (this.sources.stream().anyMatch((queue) -> segment.lastSequenceOf(queue) >= 0)) {
				if (hasChange(segment)) {
					new SegmentRewriter<>(this.log, this::reassign).run(List.of(segment));
				}
				this.position = segment.first + 1;
				return true;
			}
		}
		return false;
	}

	private boolean hasChange(Segment<InboxQueue> segment) throws IOException {
		if (!Files.exists(segment.path)) {
			return true;
		}
		boolean[] change = { false };
		boolean intact = segment.scan(this.queues, (record) -> {
			List<QueueKey> waiting = change[0] ? List.of() : keysToSort(record);
			if (!waiting.isEmpty()) {
				byte[] value = segment.value(record);
				change[0] = value == null || movesAny(waiting, message(record, value));
			}
		});
		return change[0] || !intact;
	}

	private boolean movesAny(List<QueueKey> waiting, MqttDelivery message) {
		return waiting.stream().anyMatch((key) -> this.sorter.sort(key, message, waiting) != null);
	}

	private List<QueueKey> keysToSort(InboxRecord<InboxQueue> record) {
		return record.owners().stream().filter((queue) -> isToBeSorted(record, queue)).map(InboxQueue::key).toList();
	}

	/**
	 * Whether this sweep may reassign a record of a queue. A record in
	 * {@link QueueProgress#barred} is not reassigned: an operator is removing it, and the
	 * removal expects to find it in its present queue.
	 */
	private boolean isToBeSorted(InboxRecord<InboxQueue> record, InboxQueue queue) {
		return this.sources.contains(queue) && record.sequence() < this.end && queue.isUnfinished(record.sequence())
				&& !queue.barred.contains(record.sequence());
	}

	private MqttDelivery message(InboxRecord<InboxQueue> record, byte[] value) {
		return MessageCodec.decode(value, this.session, record.receivedAt(), false);
	}

	private List<InboxQueue> reassign(InboxRecord<InboxQueue> record, byte[] value) {
		List<QueueKey> waiting = keysToSort(record);
		if (waiting.isEmpty()) {
			return record.owners();
		}
		MqttDelivery message = message(record, value);
		Set<InboxQueue> owners = new LinkedHashSet<>();
		for (InboxQueue queue : record.owners()) {
			List<QueueKey> keys = isToBeSorted(record, queue) ? this.sorter.sort(queue.key, message, waiting) : null;
			if (keys == null) {
				owners.add(queue);
			}
			else {
				keys.forEach((key) -> owners.add(this.targets.computeIfAbsent(key, this.queues::create)));
			}
		}
		if (owners.isEmpty()) {
			this.sorter.dropped(message);
		}
		return List.copyOf(owners);
	}

}
