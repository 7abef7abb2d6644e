package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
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
import io.gobridge.mqtt.runtime.Overdraft;
import io.gobridge.mqtt.store.SharedVolume;
import org.jspecify.annotations.Nullable;

/**
 * Writes the messages that have arrived since the last sync as one batch (frame).
 * Messages that do not fit, or could not be written, stay unacknowledged in memory; the
 * broker's in-flight window limits their number. Dead letters are written first and may
 * use more disk space, since a failed message frees its space only once its dead letter
 * is stored.
 * <p>
 * QoS 0 messages share a queue with QoS 1 and 2, which keeps the order. QoS 0 has a lower
 * limit of disk space, and a QoS 0 message that exceeds this limit is dropped. If it
 * waited, it would block the QoS 1 and 2 messages behind it, which still fit. Only for
 * the thread of the inbox.
 */
public final class InboxAppender {

	private static final int FRAME_BYTES = 1 << 20;

	/**
	 * A route with a backlog of this many messages will not get to a new message soon.
	 * The sync of that message may then wait for further messages.
	 */
	private static final int BEHIND = 32;

	/**
	 * A sync waits for no further messages once this many QoS 0 messages are pending. The
	 * broker's window does not limit their number, and a crash would lose them.
	 */
	private static final int MOST_WAITING_QOS0 = 16;

	/**
	 * The bytes allowed for the header and the keys of a frame. The size estimates of the
	 * single messages do not include these bytes.
	 */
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
	 * Queues the messages from the failover buffer that the database has lost. Call this
	 * method before the first checkpoint. That checkpoint makes the {@link RouteHistory}
	 * mark all earlier routes as ended, and the routes of these messages must be in the
	 * history by then.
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
				// The routes have changed since the connection's thread matched this
				// message to them.
				giveToHeirs(append, sorter);
				break;
			}
		}
		// If a QoS 0 message has no room, drop it right away. In the queue, it could wait
		// a long time behind messages that do not fit.
		if (!dropsForRoom(append, 0)) {
			lineOf(append).add(append);
		}
	}

	/**
	 * Drops a QoS 0 message that does not fit on top of the bytes already batched, and
	 * returns whether it did.
	 */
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
	 * Whether a QoS 0 message was dropped, and the free room for QoS 0 has not risen
	 * above 1% of the inbox's limit since.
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

	/** Roughly the size of the next batch, if there is room for it. */
	public long nextBatchBytes() {
		long bytes = 0;
		for (Deque<PendingAppend> line : List.of(this.deadLetters, this.pending)) {
			for (Iterator<PendingAppend> next = line.iterator(); next.hasNext() && bytes < FRAME_BYTES;) {
				bytes += next.next().size();
			}
		}
		return bytes;
	}

	public boolean hasDeadLetters() {
		return !this.deadLetters.isEmpty();
	}

	/**
	 * Whether a message did not fit into the inbox, and there have been pending messages
	 * ever since.
	 */
	public boolean isFull() {
		return this.full;
	}

	/**
	 * Whether the sync may wait for more messages. It may if the broker can still send
	 * more, and every recipient of the pending messages has a long backlog. An immediate
	 * sync would then only take disk and CPU time from the handlers.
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

	/** Writes and syncs the next batch, and returns whether anything was stored. */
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
				Overdraft.COPIES.hold(append.size());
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
			// Report the messages as stored in reverse order, so that their
			// acknowledgements are sent together. Acknowledgements go out in order of
			// arrival, so none is sent until the first message is reported.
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

	/**
	 * Moves the messages that fit into the given room from a queue to the batch, and
	 * returns the new size of the batch in bytes.
	 */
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

	/**
	 * Whether a message has to be stored although it does not fit, because there is no
	 * backlog whose handling could make room. A message larger than the inbox would
	 * otherwise block the inbox forever.
	 */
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

	/**
	 * Drops the pending messages of connections that have ended, since the broker sends
	 * those messages again. While the inbox is full, each reconnect would otherwise add
	 * more copies.
	 */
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

	/**
	 * Has the sorter reassign the pending messages that have no route, or whose route has
	 * changed.
	 */
	public void sort(RecordSorter sorter) {
		for (PendingAppend append : this.pending) {
			if (append.keys.isEmpty() || append.keys.get(0).kind() == QueueKey.Kind.ROUTE) {
				giveToHeirs(append, sorter);
				continue;
			}
			QueueKey key = append.keys.get(0);
			List<QueueKey> keys = sorter.sort(key, append.message, List.of(key));
			if (keys != null) {
				append.reassign(keys);
				if (keys.isEmpty()) {
					sorter.dropped(append.message);
				}
			}
		}
	}

	/**
	 * Reassigns a pending message from routes that have ended to their successors. A
	 * {@link QueueSweep} sees only stored records, so the message would otherwise be left
	 * without a reader, and later messages would overtake it.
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

	/**
	 * Refuses all pending messages except QoS 0 messages, which the broker would not send
	 * again.
	 */
	public void keepOnlyQos0() {
		// In the recovery from a failover, hand the QoS 0 messages to the reopened inbox
		// along with the other messages. Storing them here would break the order.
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

	/**
	 * Called for a message that cannot be stored because the inbox closes. Hands the
	 * message to the failover buffer if the buffer accepts it, and otherwise refuses it.
	 * The message must not be in a queue of this appender.
	 */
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

		/**
		 * Whether the message was already acknowledged, and is being stored again after a
		 * failover. Such a message is stored even if the inbox is full.
		 */
		private boolean isAcknowledged() {
			return this.intake instanceof FailoverBuffer.Acknowledged;
		}

		/**
		 * The estimated size on disk. The estimate for a QoS 0 message is too high on
		 * purpose, so that QoS 0 never exceeds its documented share of the inbox.
		 */
		public long size() {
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
