package io.gobridge.mqtt.inbox.queue;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.gobridge.mqtt.inbox.log.InboxHealth;
import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.Segment;
import org.jspecify.annotations.Nullable;

/**
 * Serves the readers' requests to park and to recall records. Parking keeps only a
 * record's disk location in memory, and recalling reads the record from disk again. Any
 * thread may make a request; {@link #fill()} is for the thread of the inbox.
 */
final class RecordRecall implements InboxReader.Parking {

	/** The bytes that all recalls together may read before the inbox does other work. */
	private static final int BUDGET = 1 << 20;

	/**
	 * Charged to the budget for each record, on top of its bytes, since each may need its
	 * own disk read.
	 */
	private static final int RECORD_COST = 4096;

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final InboxHealth health;

	private final String session;

	/**
	 * Records below this sequence number were stored before the inbox was opened. An
	 * earlier run may have handled them, so they are marked as duplicates.
	 */
	private final long firstSequence;

	/**
	 * Park and recall requests share one queue, so that a record is parked before it is
	 * recalled.
	 */
	private final Queue<Runnable> requests = new ConcurrentLinkedQueue<>();

	/**
	 * The sequence numbers of each reader's unanswered recalls. The readers are served in
	 * the order of this map.
	 */
	private final Map<InboxReader, Deque<Long>> wanted = new LinkedHashMap<>();

	private long budget;

	RecordRecall(InboxLog<InboxQueue> log, QueueTable queues, InboxHealth health, String session) {
		this.log = log;
		this.queues = queues;
		this.health = health;
		this.session = session;
		this.firstSequence = log.nextSequence();
	}

	@Override
	public void park(InboxReader reader, InboxEntry entry) {
		this.requests.add(() -> reader.queues.forEach((queue) -> queue.park(entry)));
	}

	@Override
	public void recall(InboxReader reader, long sequence) {
		this.requests.add(() -> this.wanted.computeIfAbsent(reader, (absent) -> new ArrayDeque<>()).add(sequence));
	}

	/**
	 * Serves the requests within one budget, and returns whether more records can be read
	 * without waiting.
	 */
	boolean fill() {
		for (Runnable request = this.requests.poll(); request != null; request = this.requests.poll()) {
			request.run();
		}
		if (this.wanted.isEmpty()) {
			return false;
		}
		this.budget = BUDGET;
		for (InboxReader reader : List.copyOf(this.wanted.keySet())) {
			Deque<Long> sequences = Objects.requireNonNull(this.wanted.remove(reader));
			if (!reader.detached && !serve(reader, sequences)) {
				this.wanted.put(reader, sequences);
			}
			if (this.budget <= 0) {
				return true;
			}
		}
		return false;
	}

	/** Answers a reader's recalls in order, and returns whether all are answered. */
	private boolean serve(InboxReader reader, Deque<Long> sequences) {
		int before = sequences.size();
		while (!sequences.isEmpty() && this.budget > 0 && answer(reader, sequences.element())) {
			sequences.remove();
		}
		if (sequences.size() < before) {
			reader.announce();
		}
		return sequences.isEmpty();
	}

	/**
	 * Answers one recall. Returns {@code false} if the recall has to wait for memory, for
	 * the end of a discard or move, for a repair, or for the retry of a failed read.
	 */
	private boolean answer(InboxReader reader, long sequence) {
		if (reader.failed || reader.held || !reader.hasRoomForRecall()) {
			return false;
		}
		for (QueueProgress queue : reader.queues) {
			if (queue.isParked(sequence)) {
				if (!reader.reserve(queue.parked(sequence), true)) {
					// The route may be collecting messages that it has to finish first.
					reader.announce();
					return false;
				}
				InboxEntry entry = read(reader, queue, sequence);
				if (entry != null) {
					reader.recalled(entry);
				}
				reader.endReservation(true);
				return entry != null;
			}
		}
		reader.recalled(null);
		return true;
	}

	private @Nullable InboxEntry read(InboxReader reader, QueueProgress queue, long sequence) {
		Segment<InboxQueue> segment = Objects.requireNonNull(this.log.segments().floorEntry(sequence)).getValue();
		if (segment.isDamaged()) {
			return null;
		}
		try {
			if (queue.parked(sequence).at() == QueueProgress.MOVED) {
				locate(segment);
			}
			InboxRecord<?> record = queue.parked(sequence);
			this.budget -= RECORD_COST + record.length();
			byte[] value = (record.at() != QueueProgress.MOVED) ? segment.value(record) : null;
			if (value != null) {
				return new InboxEntry(queue, queue.key, record,
						MessageCodec.decode(value, this.session, record.receivedAt(), sequence < this.firstSequence),
						true);
			}
			this.log.markDamaged(segment);
		}
		catch (NoSuchFileException | EOFException ex) {
			this.log.markDamaged(segment);
		}
		catch (IOException | RuntimeException | OutOfMemoryError ex) {
			reader.failed = true;
			this.health.failed(reader.action, new IOException(segment.path.getFileName() + ": " + ex, ex));
		}
		return null;
	}

	/**
	 * Updates the offsets of all parked and handed-out records of a rewritten segment, so
	 * that each rewrite needs only one scan.
	 */
	private void locate(Segment<InboxQueue> segment) throws IOException {
		this.budget -= segment.length();
		segment.scan(this.queues, (record) -> record.owners().forEach((queue) -> queue.locate(record)));
	}

}
