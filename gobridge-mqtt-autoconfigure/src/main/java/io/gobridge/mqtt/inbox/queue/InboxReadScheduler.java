package io.gobridge.mqtt.inbox.queue;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

import io.gobridge.mqtt.inbox.log.InboxHealth;
import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.store.FrameFile;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the queues of a log to the open readers, and fills these from the disk. Only
 * for the thread of the inbox.
 */
public final class InboxReadScheduler {

	/** How many frames one reader gets through before other work has its turn. */
	private static final int FRAMES_AT_A_TIME = 1024;

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final InboxHealth health;

	private final String session;

	/** A handler of an earlier run may have had the records before this one. */
	private final long firstSequence;

	/** By recipient, oldest first: a route may be registered again while it finishes. */
	private final Map<String, List<InboxReader>> open = new LinkedHashMap<>();

	public InboxReadScheduler(InboxLog<InboxQueue> log, QueueTable queues, InboxHealth health, String session) {
		this.log = log;
		this.queues = queues;
		this.health = health;
		this.session = session;
		this.firstSequence = log.nextSequence();
	}

	public void add(InboxReader reader) {
		this.open.computeIfAbsent(reader.key.recipient(), (absent) -> new ArrayList<>(1)).add(reader);
	}

	public void remove(InboxReader reader) {
		this.open.computeIfPresent(reader.key.recipient(),
				(recipient, readers) -> (readers.remove(reader) && readers.isEmpty()) ? null : readers);
		reader.detach();
		this.health.succeeded(reader.action);
	}

	/** Gives a queue to its reader, if that is open. */
	void assign(InboxQueue queue) {
		InboxReader reader = (queue.reader == null) ? readerOf(queue.key) : null;
		if (reader != null) {
			queue.reader = reader;
			reader.queues.add(queue);
			reader.segment = null;
			reader.behind = reader.hasUnread();
		}
	}

	/** A route that has lost a filter gets its earlier records only through a sweep. */
	private @Nullable InboxReader readerOf(QueueKey key) {
		InboxReader found = null;
		for (InboxReader reader : this.open.getOrDefault(key.recipient(), List.of())) {
			if (reader.key == key) {
				return reader;
			}
			if (reader.key.continues(key)) {
				found = reader;
			}
		}
		List<InboxReader> givingUp = (found == null && key.kind() == QueueKey.Kind.ROUTE)
				? this.open.get(QueueKey.givingUp(key.route()).recipient()) : null;
		return (givingUp != null) ? givingUp.get(0) : found;
	}

	/**
	 * Lets each reader begin that cannot get any older records.
	 * @param unsorted whether a sweep has yet to get through a queue
	 */
	public void release(RecordSorter sorter, Predicate<InboxQueue> unsorted) {
		List<InboxQueue> undecided = this.queues.all()
			.stream()
			.filter((queue) -> queue.backlog() > 0
					&& (queue.reader != null || unsorted.test(queue) || !sorter.concerns(queue.key)))
			.toList();
		for (List<InboxReader> readers : this.open.values()) {
			InboxReader reader = readers.get(0);
			Predicate<InboxQueue> mayGiveOlder = (queue) -> queue.reader != reader
					&& sorter.mayGive(queue.key, reader.key);
			if (reader.held && sorter.knows(reader.key) && undecided.stream().noneMatch(mayGiveOlder)) {
				reader.behind = reader.hasUnread();
				reader.held = false;
				reader.announce();
			}
		}
	}

	/** Assigns all queues, and returns those with a backlog that no reader takes. */
	public List<InboxQueue> assignAll() {
		List<InboxQueue> unassigned = new ArrayList<>();
		for (InboxQueue queue : this.queues.all()) {
			assign(queue);
			if (queue.reader == null && queue.backlog() > 0) {
				unassigned.add(queue);
			}
		}
		return unassigned;
	}

	/** Forgets the queues without a backlog that no open reader appends to. */
	public void forgetFinishedQueues() {
		for (InboxQueue queue : this.queues.all()) {
			InboxReader reader = queue.reader;
			if (queue.backlog() == 0 && (reader == null || reader.key != queue.key)) {
				this.queues.remove(queue);
				if (reader != null) {
					reader.queues.remove(queue);
				}
			}
		}
	}

	/**
	 * Returns whether a reader could get more at once. One that fails delays no other.
	 */
	public boolean fill() {
		boolean more = false;
		for (List<InboxReader> readers : this.open.values()) {
			InboxReader reader = readers.get(0);
			if (reader.needsFill()) {
				try {
					more |= fill(reader);
					this.health.succeeded(reader.action);
				}
				catch (IOException | RuntimeException | OutOfMemoryError ex) {
					reader.failed = true;
					this.health.failed(reader.action, new IOException(
							((reader.segment != null) ? reader.segment.path.getFileName() + ": " : "") + ex, ex));
				}
				reader.announce();
			}
		}
		return more;
	}

	public void retryFailed() {
		this.open.values().forEach((readers) -> readers.get(0).failed = false);
	}

	private boolean fill(InboxReader reader) throws IOException {
		Segment<InboxQueue> segment = nextSegment(reader);
		if (segment == null) {
			return false;
		}
		if (reader.segment != segment) {
			reader.segment = segment;
			reader.offset = FrameFile.START;
		}
		try {
			for (int frames = 0; !segment.isDamaged() && reader.offset < segment.length(); frames++) {
				if (frames == FRAMES_AT_A_TIME || !readFrame(reader, segment)) {
					return reader.hasRoom() && !segment.isDamaged();
				}
			}
		}
		catch (NoSuchFileException | EOFException ex) {
			this.log.markDamaged(segment);
		}
		if (!segment.isDamaged()) {
			reader.queues.forEach((queue) -> queue.readUpTo(segment.lastSequenceOf(queue)));
		}
		// A damaged segment is read again once it is repaired.
		return !segment.isDamaged();
	}

	private @Nullable Segment<InboxQueue> nextSegment(InboxReader reader) {
		Segment<InboxQueue> next = null;
		for (QueueProgress queue : reader.queues) {
			long position = queue.readPosition();
			Long from = this.log.segments().floorKey(position);
			for (Segment<InboxQueue> segment : this.log.segments().tailMap((from != null) ? from : 0).values()) {
				if (segment.lastSequenceOf(queue) >= position) {
					next = (next == null || segment.first < next.first) ? segment : next;
					break;
				}
			}
		}
		return next;
	}

	/** Returns whether the reader has got through the frame. */
	private boolean readFrame(InboxReader reader, Segment<InboxQueue> segment) throws IOException {
		FrameFile.Frame frame = segment.frameAt(reader.offset);
		if (frame == null) {
			this.log.markDamaged(segment);
			return false;
		}
		for (InboxRecord<InboxQueue> record : InboxRecord.decode(frame, this.queues)) {
			if (!read(reader, segment, record)) {
				return false;
			}
		}
		reader.offset = frame.end();
		return true;
	}

	private boolean read(InboxReader reader, Segment<InboxQueue> segment, InboxRecord<InboxQueue> record)
			throws IOException {
		MqttDelivery message = null;
		for (InboxQueue queue : record.owners()) {
			if (queue.reader != reader || !queue.isUnread(record.sequence())) {
				continue;
			}
			if (message != null) {
				// A route gets a message once, however many of its queues have it.
				finish(queue.handOut(record, message));
				continue;
			}
			if (!reader.hasRoom()) {
				return false;
			}
			byte[] value = segment.value(record);
			if (value == null) {
				this.log.markDamaged(segment);
				return false;
			}
			message = MessageCodec.decode(value, this.session, record.receivedAt(),
					record.sequence() < this.firstSequence);
			reader.add(queue.handOut(record, message));
		}
		return true;
	}

	/**
	 * Hands the records of a new frame to the readers that have caught up, which saves
	 * reading them back.
	 * @param at where the frame begins in the last segment
	 */
	void appended(List<InboxRecord<InboxQueue>> records, List<MqttDelivery> messages, long at) {
		Set<InboxReader> readers = new LinkedHashSet<>();
		for (int i = 0; i < records.size(); i++) {
			InboxRecord<InboxQueue> record = records.get(i);
			for (InboxQueue queue : record.owners()) {
				InboxReader reader = queue.reader;
				if (reader == null) {
					continue;
				}
				readers.add(reader);
				if (!reader.behind && !reader.held && reader.hasRoom()) {
					reader.add(queue.handOut(record, messages.get(i)));
				}
				else if (!reader.behind) {
					reader.behind = true;
					reader.segment = this.log.segments().lastEntry().getValue();
					reader.offset = at;
				}
			}
		}
		readers.forEach(InboxReader::announce);
	}

	/** A rewrite may have given records to queues that are being read, or taken some. */
	public void rewritten() {
		this.open.values().forEach((readers) -> readers.forEach((reader) -> reader.behind = reader.hasUnread()));
	}

	public void finish(InboxEntry entry) {
		this.log.finish(entry.owner, entry.sequence, entry.size, entry.receivedAt);
	}

}
