package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.InboxSpace;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.store.SharedVolume;
import org.jspecify.annotations.Nullable;

/**
 * Commits the messages that have arrived since the last sync as one frame. Those that do
 * not fit, or could not be written, stay unacknowledged in memory; the broker's window
 * bounds them. Dead letters go first and have more room, since each lets a record finish:
 * behind messages that do not fit, they would keep a full inbox full.
 * <p>
 * QoS 0 messages share the line of the others, which keeps the order. They have less room
 * and never wait for it, since they would hold up messages that fit. Only for the thread
 * of the inbox.
 */
public final class InboxAppender {

	private static final int FRAME_BYTES = 1 << 20;

	/** A route with this backlog does not get to a new message soon. */
	private static final int BEHIND = 32;

	/** No window bounds QoS 0 messages, and they have no other copy. */
	private static final int MOST_WAITING_QOS0 = 16;

	/** For the header and the keys of a frame, which no estimate of a record includes. */
	private static final int FRAME_OVERHEAD = 1024;

	private final Deque<PendingAppend> pending = new ArrayDeque<>();

	private final Deque<PendingAppend> deadLetters = new ArrayDeque<>();

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final InboxReadScheduler scheduler;

	private final Linger linger;

	private final @Nullable FailoverBuffer failover;

	private final LongSupplier frameLimit;

	private boolean full;

	private boolean dropping;

	public InboxAppender(InboxLog<InboxQueue> log, QueueTable queues, InboxReadScheduler scheduler, Linger linger,
			@Nullable FailoverBuffer failover, LongSupplier frameLimit) {
		this.frameLimit = frameLimit;
		this.failover = failover;
		this.log = log;
		this.queues = queues;
		this.scheduler = scheduler;
		this.linger = linger;
	}

	/**
	 * Adds the messages of this leader's earlier inbox that the database lacks. Called
	 * before the first checkpoint, so that the history learns their keys as it does those
	 * of a frame.
	 * @return whether there are QoS 0 messages among them
	 */
	public boolean addLacking(AtomicInteger uncommitted) {
		if (this.failover == null) {
			return false;
		}
		Map<QueueKey, QueueKey> restored = new IdentityHashMap<>();
		for (FailoverBuffer.Unstored lacking : this.failover.opened(SharedVolume.of(this.log.path()),
				this.queues.history(), this.log.recoveredEnd())) {
			List<QueueKey> keys = lacking.keys()
				.stream()
				.map((key) -> restored.computeIfAbsent(key, this.queues.history()::restoreLost))
				.toList();
			add(new PendingAppend(lacking.message(), lacking.identifiers(), keys, lacking.intake(), uncommitted), null);
		}
		return this.pending.stream().anyMatch((append) -> append.message.qos() == 0);
	}

	public void add(PendingAppend append, @Nullable RecordSorter sorter) {
		for (int i = 0; sorter != null && i < append.keys.size(); i++) {
			if (append.keys.get(i).ended) {
				// The reader has looked up its routes just before they changed.
				giveToHeirs(append, sorter);
				break;
			}
		}
		// Also here, since it may not reach the head of the line for long.
		if (!dropsForRoom(append, 0)) {
			lineOf(append).add(append);
		}
	}

	/** Drops a QoS 0 message that does not fit behind some bytes of its batch. */
	private boolean dropsForRoom(PendingAppend append, long batched) {
		if (!(append.intake instanceof Qos0Callback intake) || append.keys.isEmpty()
				|| FRAME_OVERHEAD + batched + append.size() <= this.log.space().roomForQos0(this.log.bytes())) {
			return false;
		}
		this.dropping = true;
		intake.dropped();
		append.done();
		return true;
	}

	/**
	 * Whether a QoS 0 message was dropped, and less than a hundredth of the inbox is free
	 * for them since.
	 */
	public boolean isDropping() {
		InboxSpace space = this.log.space();
		this.dropping = this.dropping && space.roomForQos0(this.log.bytes()) <= space.limit() / 100;
		return this.dropping;
	}

	private Deque<PendingAppend> lineOf(PendingAppend append) {
		return append.isDeadLetter() ? this.deadLetters : this.pending;
	}

	public boolean isEmpty() {
		return this.pending.isEmpty() && this.deadLetters.isEmpty();
	}

	public boolean hasDeadLetters() {
		return !this.deadLetters.isEmpty();
	}

	/** Whether a message found no room, and not all have been stored since. */
	public boolean isFull() {
		return this.full;
	}

	/**
	 * Whether more messages can come, and no route would get to these soon. A sync now
	 * would only take the disk and a processor from the handlers.
	 */
	public boolean mayWaitForMore() {
		if (this.pending.isEmpty() || this.full || !this.deadLetters.isEmpty()) {
			return false;
		}
		int unacknowledged = countUnacknowledged(this.pending);
		if (!this.linger.wantsMore(unacknowledged) || this.pending.size() - unacknowledged >= MOST_WAITING_QOS0) {
			return false;
		}
		for (PendingAppend append : this.pending) {
			for (QueueKey key : append.keys) {
				if (this.queues.backlogOf(key) < BEHIND + this.pending.size()) {
					return false;
				}
			}
		}
		return true;
	}

	private static int countUnacknowledged(Collection<PendingAppend> appends) {
		return (int) appends.stream().filter((append) -> !append.isQos0() && !append.isDeadLetter()).count();
	}

	/** Returns whether anything was stored. */
	public boolean commit() throws IOException {
		List<PendingAppend> batch = take();
		this.linger.ended(countUnacknowledged(batch));
		if (batch.isEmpty()) {
			this.full &= !isEmpty();
			return false;
		}
		List<InboxRecord<InboxQueue>> records = new ArrayList<>(batch.size());
		List<MqttDelivery> messages = new ArrayList<>(batch.size());
		List<byte[]> values = new ArrayList<>(batch.size());
		long at;
		try {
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
				lineOf(batch.get(i)).addFirst(batch.get(i));
			}
			throw ex;
		}
		this.full &= !isEmpty();
		try {
			for (int i = 0; this.failover != null && i < batch.size(); i++) {
				this.failover.stored(records.get(i).sequence(), records.get(i).receivedAt(), batch.get(i).keys,
						values.get(i));
			}
			// Backwards, so that the acknowledgements leave together.
			for (int i = batch.size() - 1; i >= 0; i--) {
				batch.get(i).number(records.get(i).sequence());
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
		InboxSpace space = this.log.space();
		long bytes = take(this.deadLetters, space.roomForDeadLetters(this.log.bytes()), batch, 0);
		take(this.pending, space.roomForMessages(this.log.bytes()), batch, bytes);
		return batch;
	}

	/** Adds to a batch of some bytes, and returns how many it has then. */
	private long take(Deque<PendingAppend> line, long room, List<PendingAppend> batch, long batched) {
		long bytes = batched;
		long limit = Math.min(FRAME_BYTES, this.frameLimit.getAsLong());
		for (PendingAppend next = line.peek(); next != null && bytes < limit; next = line.peek()) {
			if (dropsForRoom(next, bytes)) {
				line.remove();
				continue;
			}
			long size = next.size();
			boolean fits = next.keys.isEmpty() || next.isAcknowledged() || bytes + size <= room;
			if (!fits && !(bytes == 0 && isTakenAlone(next))) {
				this.full = true;
				break;
			}
			line.remove();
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
		return bytes;
	}

	/** A message larger than the inbox is taken alone, or it would block it forever. */
	private boolean isTakenAlone(PendingAppend append) {
		return append.isDeadLetter() ? this.queues.backlogOf(append.keys.get(0)) == 0 : !this.queues.hasBacklog();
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
		for (Deque<PendingAppend> line : List.of(this.deadLetters, this.pending)) {
			line.removeIf((append) -> {
				boolean stale = append.intake.isStale();
				if (stale) {
					append.done();
				}
				return stale;
			});
		}
	}

	/** Sorts the messages without a route that are not on the disk yet. */
	public void sort(RecordSorter sorter) {
		for (PendingAppend append : this.pending) {
			if (append.keys.isEmpty() || append.keys.get(0).kind() == QueueKey.Kind.ROUTE) {
				giveToHeirs(append, sorter);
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

	/**
	 * A sweep sees only stored records. So a message whose route has changed meanwhile
	 * would be stranded, and later messages would pass it.
	 */
	private static void giveToHeirs(PendingAppend append, RecordSorter sorter) {
		List<QueueKey> unread = append.keys.stream().filter(sorter::concerns).toList();
		if (unread.isEmpty()) {
			return;
		}
		Map<String, QueueKey> byRoute = new LinkedHashMap<>();
		for (QueueKey key : append.keys) {
			List<QueueKey> heirs = unread.contains(key) ? sorter.sort(key, append.message, unread) : null;
			((heirs != null) ? heirs : List.of(key)).forEach((owner) -> byRoute.putIfAbsent(owner.route(), owner));
		}
		append.reassign(List.copyOf(byRoute.values()));
	}

	/** Refuses all that has another copy, which leaves the QoS 0 messages. */
	public void keepOnlyQos0() {
		// A recovery takes all, in their order.
		boolean recovering = this.failover != null && this.failover.isRecovering();
		refuseIf((append) -> recovering || !append.isQos0());
	}

	public void close() {
		refuseIf((append) -> true);
	}

	private void refuseIf(Predicate<PendingAppend> condition) {
		for (Deque<PendingAppend> line : List.of(this.deadLetters, this.pending)) {
			List<PendingAppend> refused = line.stream().filter(condition).toList();
			line.removeIf(condition);
			refused.forEach(this::refuse);
		}
	}

	/** Ends a message that is in no line, because the inbox closes. */
	public void refuse(PendingAppend append) {
		if (this.failover == null || !this.failover
			.takes(new FailoverBuffer.Unstored(append.message, append.identifiers, append.keys, append.intake))) {
			append.intake.refused();
		}
		append.done();
	}

	/** A message on its way to the disk. */
	public static final class PendingAppend {

		private final MqttDelivery message;

		private final int[] identifiers;

		private final IntakeCallback intake;

		private final AtomicInteger uncommitted;

		private List<QueueKey> keys = List.of();

		private boolean numbered;

		public PendingAppend(MqttDelivery message, int[] identifiers, List<QueueKey> keys, IntakeCallback intake,
				AtomicInteger uncommitted) {
			this.message = message;
			this.identifiers = identifiers;
			this.intake = intake;
			this.uncommitted = uncommitted;
			if (!isQos0()) {
				uncommitted.incrementAndGet();
			}
			reassign(keys);
		}

		public boolean isQos0() {
			return this.intake instanceof Qos0Callback;
		}

		/** Whether it is stored again after a failover, and so cannot wait for room. */
		private boolean isAcknowledged() {
			return this.intake instanceof FailoverBuffer.Acknowledged;
		}

		/**
		 * About its bytes on disk; at QoS 0 rather more, since that limit is promised.
		 */
		private long size() {
			int lists = isQos0() ? 1 + this.keys.size() : 1;
			return (long) lists * InboxRecord.LIST_BYTES + this.message.estimatedSize();
		}

		private boolean isDeadLetter() {
			return !this.keys.isEmpty() && this.keys.get(0).kind() == QueueKey.Kind.DEAD_LETTER;
		}

		private void reassign(List<QueueKey> keys) {
			keys.forEach((key) -> key.uncommitted.incrementAndGet());
			this.keys.forEach((key) -> key.uncommitted.decrementAndGet());
			this.keys = keys;
		}

		private void number(long sequence) {
			if (!this.numbered) {
				this.numbered = true;
				this.intake.numbered(sequence);
			}
		}

		private void done() {
			number(IntakeCallback.NOT_STORED);
			reassign(List.of());
			if (!isQos0()) {
				this.uncommitted.decrementAndGet();
			}
		}

	}

}
