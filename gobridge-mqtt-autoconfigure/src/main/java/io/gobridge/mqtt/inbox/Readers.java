package io.gobridge.mqtt.inbox;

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

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.store.FrameFile;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the queues of a log to the open readers, and fills these from the disk. Only
 * for the thread of the inbox.
 */
final class Readers {

	/** How many frames one reader gets through before other work has its turn. */
	private static final int FRAMES_AT_A_TIME = 1024;

	private final InboxLog log;

	private final InboxHealth health;

	private final String session;

	/** A handler of an earlier run may have had the records before this one. */
	private final long firstSequence;

	/** By recipient, oldest first: a route may be registered again while it finishes. */
	private final Map<String, List<InboxReader>> open = new LinkedHashMap<>();

	Readers(InboxLog log, InboxHealth health, String session) {
		this.log = log;
		this.health = health;
		this.session = session;
		this.firstSequence = log.nextSequence;
	}

	void add(InboxReader reader) {
		this.open.computeIfAbsent(reader.address.recipient(), (absent) -> new ArrayList<>(1)).add(reader);
	}

	void remove(InboxReader reader) {
		this.open.computeIfPresent(reader.address.recipient(),
				(recipient, readers) -> (readers.remove(reader) && readers.isEmpty()) ? null : readers);
		reader.detach();
		this.health.succeeded(reader.action);
	}

	/** Gives a queue to its reader, if that is open. */
	void assign(InboxQueue queue) {
		InboxReader reader = (queue.reader == null) ? readerOf(queue.address) : null;
		if (reader != null) {
			queue.reader = reader;
			reader.queues.add(queue);
			reader.segment = null;
			reader.behind = reader.hasUnread();
		}
	}

	/** A route that has lost a filter gets its earlier records only through a sweep. */
	private @Nullable InboxReader readerOf(Address address) {
		InboxReader found = null;
		for (InboxReader reader : this.open.getOrDefault(address.recipient(), List.of())) {
			if (reader.address == address) {
				return reader;
			}
			if (address.kind() != Address.Kind.ROUTE || reader.address.filters().containsAll(address.filters())) {
				found = reader;
			}
		}
		List<InboxReader> givingUp = (found == null && address.kind() == Address.Kind.ROUTE)
				? this.open.get(Address.givingUp(address.route()).recipient()) : null;
		return (givingUp != null) ? givingUp.get(0) : found;
	}

	/**
	 * Lets each reader begin that cannot get any older records.
	 * @param unsorted whether a sweep has yet to get through a queue
	 */
	void release(Sorter sorter, Predicate<InboxQueue> unsorted) {
		List<InboxQueue> undecided = this.log.queues.values()
			.stream()
			.filter((queue) -> queue.backlog > 0
					&& (queue.reader != null || unsorted.test(queue) || !sorter.concerns(queue.address)))
			.toList();
		for (List<InboxReader> readers : this.open.values()) {
			InboxReader reader = readers.get(0);
			if (reader.held && sorter.knows(reader.address) && undecided.stream()
				.noneMatch((queue) -> queue.reader != reader && sorter.mayGive(queue.address, reader.address))) {
				reader.behind = reader.hasUnread();
				reader.held = false;
				reader.announce();
			}
		}
	}

	/** Assigns all queues, and returns those with a backlog that no reader takes. */
	List<InboxQueue> assignAll() {
		List<InboxQueue> unassigned = new ArrayList<>();
		for (InboxQueue queue : this.log.queues.values()) {
			assign(queue);
			InboxReader reader = queue.reader;
			if (reader != null) {
				queue.address.addPeers(reader.address.peers());
			}
			else if (queue.backlog > 0) {
				unassigned.add(queue);
			}
		}
		return unassigned;
	}

	/** Forgets the queues without a backlog that no open reader appends to. */
	void forgetFinishedQueues() {
		for (InboxQueue queue : this.log.queues.values()) {
			InboxReader reader = queue.reader;
			if (queue.backlog == 0 && (reader == null || reader.address != queue.address)) {
				this.log.remove(queue);
				if (reader != null) {
					reader.queues.remove(queue);
				}
			}
		}
	}

	/**
	 * Returns whether a reader could get more at once. One that fails delays no other.
	 */
	boolean fill() {
		boolean more = false;
		for (List<InboxReader> readers : this.open.values()) {
			InboxReader reader = readers.get(0);
			if (reader.behind && !reader.held && !reader.failed && reader.wantsMore()) {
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

	void retryFailed() {
		this.open.values().forEach((readers) -> readers.get(0).failed = false);
	}

	private boolean fill(InboxReader reader) throws IOException {
		Segment segment = nextSegment(reader);
		if (segment == null) {
			return false;
		}
		if (reader.segment != segment) {
			reader.segment = segment;
			reader.offset = FrameFile.START;
		}
		try {
			for (int frames = 0; !segment.damaged && reader.offset < segment.length; frames++) {
				if (frames == FRAMES_AT_A_TIME || !readFrame(reader, segment)) {
					return reader.hasRoom() && !segment.damaged;
				}
			}
		}
		catch (NoSuchFileException | EOFException ex) {
			this.log.markDamaged(segment);
		}
		if (!segment.damaged) {
			reader.queues.forEach((queue) -> {
				Segment.Share share = segment.shares.get(queue);
				if (share != null) {
					queue.readUpTo(share.last);
				}
			});
		}
		// A damaged segment is read again once it is repaired.
		return !segment.damaged;
	}

	private @Nullable Segment nextSegment(InboxReader reader) {
		Segment next = null;
		for (InboxQueue queue : reader.queues) {
			long position = queue.readPosition();
			Long from = this.log.segments.floorKey(position);
			for (Segment segment : this.log.segments.tailMap((from != null) ? from : 0).values()) {
				Segment.Share share = segment.shares.get(queue);
				if (share != null && share.last >= position) {
					next = (next == null || segment.first < next.first) ? segment : next;
					break;
				}
			}
		}
		return next;
	}

	/** Returns whether the reader has got through the frame. */
	private boolean readFrame(InboxReader reader, Segment segment) throws IOException {
		FrameFile.Frame frame = segment.file().read(reader.offset, segment.length);
		if (frame == null) {
			this.log.markDamaged(segment);
			return false;
		}
		for (InboxRecord record : InboxRecord.decode(frame, this.log)) {
			if (!read(reader, segment, record)) {
				return false;
			}
		}
		reader.offset = frame.end();
		return true;
	}

	private boolean read(InboxReader reader, Segment segment, InboxRecord record) throws IOException {
		MqttDelivery message = null;
		for (InboxQueue queue : record.queues()) {
			if (queue.reader != reader || !queue.isUnread(record.sequence())) {
				continue;
			}
			if (message != null) {
				// A route gets a message once, however many of its queues have it.
				InboxEntry copy = entry(queue, record, message);
				queue.handOut(copy);
				this.log.finish(copy);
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
			reader.add(entry(queue, record, message));
		}
		return true;
	}

	/**
	 * Hands the records of a new frame to the readers that have caught up, which saves
	 * reading them back.
	 * @param at where the frame begins in the last segment
	 */
	void appended(List<InboxRecord> records, List<MqttDelivery> messages, long at) {
		Set<InboxReader> readers = new LinkedHashSet<>();
		for (int i = 0; i < records.size(); i++) {
			InboxRecord record = records.get(i);
			for (InboxQueue queue : record.queues()) {
				InboxReader reader = queue.reader;
				if (reader == null) {
					continue;
				}
				readers.add(reader);
				if (!reader.behind && !reader.held && reader.hasRoom()) {
					reader.add(entry(queue, record, messages.get(i)));
				}
				else if (!reader.behind) {
					reader.behind = true;
					reader.segment = this.log.segments.lastEntry().getValue();
					reader.offset = at;
				}
			}
		}
		readers.forEach(InboxReader::announce);
	}

	/** A rewrite may have given records to queues that are being read, or taken some. */
	void rewritten() {
		this.open.values().forEach((readers) -> readers.forEach((reader) -> reader.behind = reader.hasUnread()));
	}

	private static InboxEntry entry(InboxQueue queue, InboxRecord record, MqttDelivery message) {
		return new InboxEntry(queue, record.sequence(), record.size(), record.receivedAt(), message);
	}

}
