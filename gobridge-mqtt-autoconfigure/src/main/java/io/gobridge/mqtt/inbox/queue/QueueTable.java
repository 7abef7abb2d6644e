package io.gobridge.mqtt.inbox.queue;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.OwnerTable;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import org.jspecify.annotations.Nullable;

/**
 * The queues of an inbox. Only for the thread of the inbox, except for
 * {@link #backlogs()}, {@link #strandedOf} and the thread-safe history and orders.
 * <p>
 * In a checkpoint of format 2, this table writes the number for the next queue, the
 * marker -1, the {@link RouteHistory}, and the count of queues. Each queue then has its
 * number, its {@link QueueKey} and its {@link QueueProgress}. If there are
 * {@link BacklogOrder orders}, the checkpoint ends with a trailer: the version of their
 * format, their count, and each order. With a retention, the {@link KeptMessages} follow.
 */
public final class QueueTable implements OwnerTable<InboxQueue> {

	/**
	 * In a checkpoint, this marker says that the route history follows. At this position,
	 * format 1 has the number of queues.
	 */
	private static final int HISTORY = -1;

	private final RouteHistory history = new RouteHistory();

	private final BacklogOrderBook orders = new BacklogOrderBook();

	private final KeptMessages kept = new KeptMessages(this::find, this.orders);

	private final Map<Long, InboxQueue> byNumber = new ConcurrentSkipListMap<>();

	/** The queue to which the new records of a key are appended. */
	private final Map<QueueKey, InboxQueue> appending = new HashMap<>();

	private long nextNumber = 1;

	/** The first queue number that was unused when the loaded checkpoint was written. */
	private long firstNewNumber = 1;

	private long sealedBelow;

	public RouteHistory history() {
		return this.history;
	}

	public KeptMessages kept() {
		return this.kept;
	}

	@Override
	public long keptFrom() {
		return this.kept.from();
	}

	@Override
	public @Nullable InboxRecord<InboxQueue> copyOf(InboxRecord<InboxQueue> record, List<InboxQueue> owners) {
		return this.kept.copyOf(record, owners);
	}

	@Override
	public void copied(long first, long last) {
		this.kept.copied(first, last);
	}

	public BacklogOrderBook orders() {
		return this.orders;
	}

	/**
	 * How many records are stored under a route's id, but have no running route that
	 * reads them. For any thread.
	 */
	long strandedOf(String route) {
		long stranded = 0;
		for (InboxQueue queue : all()) {
			InboxReader reader = queue.reader;
			boolean fed = reader != null && reader.key.kind() == QueueKey.Kind.ROUTE;
			if (!fed && queue.key.kind() == QueueKey.Kind.ROUTE && queue.key.route().equals(route)) {
				stranded += queue.backlog();
			}
		}
		return stranded;
	}

	/**
	 * Seals all existing queues: from now on, a sweep moves records only into newer
	 * queues.
	 * @return the lowest number that a later queue can get
	 */
	long sealQueues() {
		this.sealedBelow = this.nextNumber;
		return this.nextNumber;
	}

	/** Whether a queue accepts no more moved records; see {@link #sealQueues()}. */
	boolean isSealed(InboxQueue queue) {
		return queue.number < this.sealedBelow;
	}

	Collection<InboxQueue> all() {
		return this.byNumber.values();
	}

	InboxQueue create(QueueKey key) {
		InboxQueue queue = new InboxQueue(this.nextNumber++, key, 0);
		this.byNumber.put(queue.number, queue);
		return queue;
	}

	public InboxQueue appendingTo(QueueKey key) {
		return this.appending.computeIfAbsent(key, this::create);
	}

	/** Forgets a queue without a backlog. */
	void remove(InboxQueue queue) {
		this.byNumber.remove(queue.number);
		this.appending.remove(queue.key, queue);
	}

	public boolean hasBacklog() {
		return all().stream().anyMatch((queue) -> queue.backlog() > 0);
	}

	/**
	 * How many records the reader of a key has to get through before it reaches a new
	 * record. Parked records, which wait on disk behind a failed message, do not count.
	 */
	long backlogOf(QueueKey key) {
		InboxQueue queue = this.appending.get(key);
		return (queue != null) ? queue.backlog() - queue.parkedCount() : 0;
	}

	public List<QueueBacklog> backlogs() {
		List<QueueBacklog> backlogs = new ArrayList<>();
		for (InboxQueue queue : all()) {
			long messages = queue.backlog();
			if (messages > 0) {
				// Replayed messages have waited only since their replay began.
				long oldest = queue.key.isReplay() ? queue.key.replay() : queue.oldest();
				backlogs.add(new QueueBacklog(queue.key, messages, Instant.ofEpochMilli(oldest), queue.reader != null));
			}
		}
		return backlogs;
	}

	@Override
	public @Nullable InboxQueue find(long number, byte[] encodedKey) {
		return find(number);
	}

	@Nullable InboxQueue find(long number) {
		return this.byNumber.get(number);
	}

	/**
	 * Finds or recreates a queue. If a queue existed at the checkpoint but is not listed
	 * there, it had no backlog then. Its records from before the checkpoint therefore
	 * count as finished.
	 */
	@Override
	public InboxQueue recover(long number, byte[] encodedKey, long checkpointEnd) {
		this.nextNumber = Math.max(this.nextNumber, number + 1);
		long next = (number < this.firstNewNumber) ? checkpointEnd : 0;
		return this.byNumber.computeIfAbsent(number,
				(absent) -> new InboxQueue(number, this.history.restore(encodedKey), next));
	}

	@Override
	public void skipNumbers(long count) {
		this.nextNumber += count;
	}

	/**
	 * Writes the route history and the queues. An empty queue to which new records are
	 * appended is left out, since recovery can recreate it from those records.
	 */
	@Override
	public void write(FieldWriter checkpoint) {
		List<InboxQueue> listed = all().stream()
			.filter((queue) -> queue.backlog() > 0 || this.appending.get(queue.key) != queue)
			.toList();
		this.history.write(checkpoint.writeLong(this.nextNumber).writeInt(HISTORY));
		checkpoint.writeInt(listed.size());
		for (InboxQueue queue : listed) {
			queue.writeProgress(checkpoint.writeLong(queue.number).writeBytes(queue.key.encode()));
		}
	}

	@Override
	public void writeTrailer(FieldWriter checkpoint) {
		if (this.orders.write(checkpoint, keptFrom() != KEEPS_NONE)) {
			this.kept.write(checkpoint);
		}
	}

	@Override
	public void readTrailer(FieldReader checkpoint, Path directory) {
		this.orders.read(checkpoint, directory);
		if (checkpoint.hasRemaining()) {
			this.kept.read(checkpoint);
		}
	}

	@Override
	public void writeEnd(FieldWriter checkpoint) {
		this.kept.history.write(checkpoint);
	}

	@Override
	public void readEnd(FieldReader checkpoint) {
		this.kept.history.read(checkpoint);
	}

	@Override
	public void lost(long latestArrival) {
		this.kept.history.gaps.addUntil(latestArrival);
	}

	@Override
	public Map<Long, InboxQueue> read(FieldReader checkpoint) {
		this.nextNumber = checkpoint.readLong();
		this.firstNewNumber = this.nextNumber;
		int count = checkpoint.readInt();
		if (count == HISTORY) {
			this.history.read(checkpoint);
			count = checkpoint.readInt();
		}
		for (; count > 0; count--) {
			InboxQueue queue = new InboxQueue(checkpoint.readLong(), this.history.restore(checkpoint.readBytes()), 0);
			queue.readProgress(checkpoint);
			this.byNumber.put(queue.number, queue);
		}
		return this.byNumber;
	}

}
