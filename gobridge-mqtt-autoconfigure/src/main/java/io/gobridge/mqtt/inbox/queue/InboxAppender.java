package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.message.MqttDelivery;

/**
 * Commits the messages that have arrived since the last sync as one frame. Those that do
 * not fit, or could not be written, stay unacknowledged in memory; the broker's window
 * bounds them. Only for the thread of the inbox.
 */
public final class InboxAppender {

	private static final int FRAME_BYTES = 1 << 20;

	/** Below the smallest usual window of a broker, 20, so that a burst never waits. */
	private static final int GROUP = 16;

	private final Deque<PendingAppend> pending = new ArrayDeque<>();

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final InboxReadScheduler scheduler;

	private final long maxSize;

	private boolean full;

	public InboxAppender(InboxLog<InboxQueue> log, QueueTable queues, InboxReadScheduler scheduler, long maxSize) {
		this.log = log;
		this.queues = queues;
		this.scheduler = scheduler;
		this.maxSize = maxSize;
	}

	public void add(PendingAppend append) {
		this.pending.add(append);
	}

	public boolean isEmpty() {
		return this.pending.isEmpty();
	}

	/** Whether a message found no room, and not all have been stored since. */
	public boolean isFull() {
		return this.full;
	}

	/**
	 * Whether the messages are few, and no route would get to them soon. A sync for each
	 * would then only take the disk from the database.
	 */
	public boolean mayWaitForMore(int window) {
		if (this.pending.isEmpty() || this.full || this.pending.size() >= Math.min(GROUP, window / 2)) {
			return false;
		}
		for (PendingAppend append : this.pending) {
			for (QueueKey key : append.keys) {
				if (this.queues.backlogOf(key) < 2 * GROUP) {
					return false;
				}
			}
		}
		return true;
	}

	/** Returns whether anything was stored. */
	public boolean commit() throws IOException {
		List<PendingAppend> batch = take();
		if (batch.isEmpty()) {
			this.full &= !this.pending.isEmpty();
			return false;
		}
		List<InboxRecord<InboxQueue>> records = new ArrayList<>(batch.size());
		List<MqttDelivery> messages = new ArrayList<>(batch.size());
		long at;
		try {
			List<byte[]> values = new ArrayList<>(batch.size());
			for (PendingAppend append : batch) {
				byte[] value = MessageCodec.encode(append.message, append.identifiers);
				values.add(value);
				messages.add(append.message);
				records.add(this.log.newRecord(append.message.receivedAt().toEpochMilli(), queuesOf(append), value));
			}
			at = this.log.append(records, values);
		}
		catch (IOException | RuntimeException | Error ex) {
			for (int i = batch.size() - 1; i >= 0; i--) {
				this.pending.addFirst(batch.get(i));
			}
			throw ex;
		}
		try {
			// Backwards, so that the acknowledgements leave together.
			for (int i = batch.size() - 1; i >= 0; i--) {
				batch.get(i).intake.stored();
			}
		}
		finally {
			this.scheduler.appended(records, messages, at);
			batch.forEach(PendingAppend::done);
		}
		return true;
	}

	private List<PendingAppend> take() {
		List<PendingAppend> batch = new ArrayList<>();
		long bytes = 0;
		for (PendingAppend next = this.pending.peek(); next != null
				&& bytes < FRAME_BYTES; next = this.pending.peek()) {
			long size = InboxRecord.LIST_BYTES + next.message.estimatedSize();
			if (!next.keys.isEmpty() && !fits(bytes, size)) {
				this.full = true;
				break;
			}
			this.pending.remove();
			if (!next.intake.claim()) {
				next.done();
			}
			else if (next.keys.isEmpty()) {
				next.intake.stored();
				next.done();
			}
			else {
				batch.add(next);
				bytes += size;
			}
		}
		return batch;
	}

	/** A message larger than the inbox is taken alone, or it would block it forever. */
	private boolean fits(long batched, long size) {
		return this.log.bytes() + batched + size <= this.maxSize || (batched == 0 && !this.queues.hasBacklog());
	}

	private List<InboxQueue> queuesOf(PendingAppend append) {
		InboxQueue[] queues = new InboxQueue[append.keys.size()];
		for (int i = 0; i < queues.length; i++) {
			queues[i] = this.queues.appendingTo(append.keys.get(i));
			if (queues[i].reader == null) {
				this.scheduler.assign(queues[i]);
			}
		}
		return List.of(queues);
	}

	/** Drops stale messages, or each reconnect would add a window to a full inbox. */
	public void dropStale() {
		this.pending.removeIf((append) -> {
			boolean stale = append.intake.isStale();
			if (stale) {
				append.done();
			}
			return stale;
		});
	}

	/** Sorts the messages without a route that are not on the disk yet. */
	public void sort(RecordSorter sorter) {
		for (PendingAppend append : this.pending) {
			if (append.keys.isEmpty() || append.keys.get(0).kind() == QueueKey.Kind.ROUTE) {
				continue;
			}
			List<QueueKey> keys = sorter.sort(append.keys.get(0), append.message);
			if (keys != null) {
				append.reassign(keys);
				if (keys.isEmpty()) {
					sorter.dropped(append.message);
				}
			}
		}
	}

	public void close() {
		for (PendingAppend append = this.pending.poll(); append != null; append = this.pending.poll()) {
			append.intake.refused();
			append.done();
		}
	}

	/** A message on its way to the disk. */
	public static final class PendingAppend {

		private final MqttDelivery message;

		private final int[] identifiers;

		private final IntakeCallback intake;

		private final AtomicInteger uncommitted;

		private List<QueueKey> keys = List.of();

		public PendingAppend(MqttDelivery message, int[] identifiers, List<QueueKey> keys, IntakeCallback intake,
				AtomicInteger uncommitted) {
			this.message = message;
			this.identifiers = identifiers;
			this.intake = intake;
			this.uncommitted = uncommitted;
			uncommitted.incrementAndGet();
			reassign(keys);
		}

		private void reassign(List<QueueKey> keys) {
			keys.forEach((key) -> key.uncommitted.incrementAndGet());
			this.keys.forEach((key) -> key.uncommitted.decrementAndGet());
			this.keys = keys;
		}

		private void done() {
			reassign(List.of());
			this.uncommitted.decrementAndGet();
		}

	}

}
