package io.gobridge.mqtt.inbox.queue;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.gobridge.mqtt.inbox.log.InboxHealth;
import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.store.FrameFile;
import org.jspecify.annotations.Nullable;

/**
 * Reads records from disk for the readers that have fallen behind. The readers are served
 * round-robin, and share one budget of bytes for each {@link #fill()}. The storing of new
 * messages thus waits no longer if there are more readers. Readers at the same position
 * share one pass over the segment. Only for the thread of the inbox.
 */
final class ReadAhead {

	/** The bytes that all readers together may read before the inbox does other work. */
	private static final int BUDGET = 1 << 20;

	/**
	 * Charged to the budget for each frame (a batch of records), on top of its bytes,
	 * since small frames cost time too.
	 */
	private static final int FRAME_COST = 1024;

	private static final int READER_COST = 16;

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final InboxHealth health;

	private final String session;

	/**
	 * Records below this sequence number were stored before the inbox was opened. An
	 * earlier run may have handled them, so they are marked as duplicates.
	 */
	private final long firstSequence;

	/** The readers with unread records on disk, in the order in which they are served. */
	private final Set<InboxReader> behind = new LinkedHashSet<>();

	/**
	 * Caches the last decoded frame, since a reader that ran out of room continues within
	 * that frame.
	 */
	private @Nullable DecodedFrame lastFrame;

	private long budget;

	ReadAhead(InboxLog<InboxQueue> log, QueueTable queues, InboxHealth health, String session) {
		this.log = log;
		this.queues = queues;
		this.health = health;
		this.session = session;
		this.firstSequence = log.nextSequence();
	}

	/** Queues a reader to be filled, if it has unread records on disk. */
	void track(InboxReader reader) {
		if (reader.behind) {
			this.behind.add(reader);
		}
	}

	/** Empties the cache, since the records of a frame may have other owners now. */
	void forgetFrame() {
		this.lastFrame = null;
	}

	void remove(InboxReader reader) {
		this.behind.remove(reader);
	}

	/**
	 * Fills the readers within one budget, and returns whether more records can be read
	 * without waiting.
	 */
	boolean fill() {
		this.behind.removeIf((reader) -> !reader.behind);
		if (this.behind.isEmpty()) {
			this.lastFrame = null;
			return false;
		}
		Map<InboxReader, Segment<InboxQueue>> due = new LinkedHashMap<>();
		Map<Segment<InboxQueue>, List<InboxReader>> bySegment = new HashMap<>();
		for (InboxReader reader : this.behind) {
			Segment<InboxQueue> segment = reader.needsFill() ? position(reader) : null;
			// Skip a damaged segment. Its readers continue once it is repaired.
			if (segment != null && !segment.isDamaged()) {
				due.put(reader, segment);
				bySegment.computeIfAbsent(segment, (absent) -> new ArrayList<>()).add(reader);
			}
		}
		this.budget = BUDGET;
		Set<InboxReader> served = new LinkedHashSet<>();
		due.forEach((reader, segment) -> {
			if (this.budget > 0 && !served.contains(reader)) {
				new Pass(segment, reader, Objects.requireNonNull(bySegment.get(segment)), served).run();
			}
		});
		for (InboxReader reader : served) {
			if (!reader.failed) {
				this.health.succeeded(reader.action);
			}
			reader.announce();
			this.behind.remove(reader);
			track(reader);
		}
		return due.entrySet().stream().anyMatch((next) -> next.getKey().needsFill() && !next.getValue().isDamaged());
	}

	/**
	 * Moves a reader to the first segment that has unread records for it. Returns that
	 * segment, or {@code null} if there is none.
	 */
	private @Nullable Segment<InboxQueue> position(InboxReader reader) {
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
		if (next == null) {
			reader.announce();
		}
		else if (reader.segment != next) {
			reader.segment = next;
			reader.offset = FrameFile.START;
		}
		return next;
	}

	/**
	 * Reads a segment for one reader ({@code leader}), until that reader has no more
	 * room. Other readers of the segment get their records too, once the pass reaches
	 * their position.
	 */
	private final class Pass {

		private final Segment<InboxQueue> segment;

		private final InboxReader leader;

		private final Set<InboxReader> members = new LinkedHashSet<>();

		private final Set<InboxReader> served;

		private long offset;

		Pass(Segment<InboxQueue> segment, InboxReader leader, List<InboxReader> readers, Set<InboxReader> served) {
			this.segment = segment;
			this.leader = leader;
			this.served = served;
			this.offset = leader.offset;
			for (InboxReader reader : readers) {
				if (reader.offset >= this.offset && !reader.failed) {
					this.members.add(reader);
				}
			}
		}

		void run() {
			try {
				int readers = this.members.size();
				while (hasNextFrame()) {
					readFrame();
				}
				ReadAhead.this.budget -= (long) READER_COST * readers;
			}
			catch (IOException | RuntimeException | OutOfMemoryError ex) {
				fail(reached(), ex);
			}
			for (InboxReader reader : reached()) {
				leave(reader);
				if (this.offset >= this.segment.length() && !this.segment.isDamaged()) {
					reader.queues.forEach((queue) -> queue.readUpTo(this.segment.lastSequenceOf(queue)));
				}
			}
		}

		private boolean hasNextFrame() {
			boolean readable = !this.segment.isDamaged() && this.offset < this.segment.length();
			return readable && ReadAhead.this.budget > 0 && this.members.contains(this.leader);
		}

		private List<InboxReader> reached() {
			return this.members.stream().filter((reader) -> reader.offset <= this.offset).toList();
		}

		/**
		 * Takes a reader out of this pass. The reader continues with the current frame
		 * next time.
		 */
		private void leave(InboxReader reader) {
			this.members.remove(reader);
			this.served.add(reader);
			reader.offset = this.offset;
		}

		private void readFrame() throws IOException {
			DecodedFrame frame = decodeFrame();
			if (frame == null) {
				ReadAhead.this.log.markDamaged(this.segment);
				return;
			}
			ReadAhead.this.budget -= FRAME_COST + frame.listLength();
			for (InboxRecord<InboxQueue> record : frame.records()) {
				read(record);
				if (this.segment.isDamaged()) {
					return;
				}
			}
			this.offset = frame.end();
		}

		private @Nullable DecodedFrame decodeFrame() throws IOException {
			DecodedFrame known = ReadAhead.this.lastFrame;
			if (known != null && known.segment() == this.segment && known.offset() == this.offset) {
				return known;
			}
			FrameFile.Frame frame = this.segment.frameAt(this.offset);
			ReadAhead.this.lastFrame = (frame != null) ? new DecodedFrame(this.segment, this.offset, frame.end(),
					frame.list().length, this.segment.records(frame, ReadAhead.this.queues)) : null;
			return ReadAhead.this.lastFrame;
		}

		private void read(InboxRecord<InboxQueue> record) {
			Map<InboxReader, List<InboxQueue>> takers = takers(record);
			try {
				handOut(record, takers);
			}
			finally {
				takers.keySet().forEach((reader) -> reader.endReservation(false));
			}
		}

		private void handOut(InboxRecord<InboxQueue> record, Map<InboxReader, List<InboxQueue>> takers) {
			MqttDelivery message = takers.isEmpty() ? null : load(record, takers.keySet());
			if (message == null) {
				return;
			}
			takers.forEach((reader, queues) -> {
				// A route gets a message once, however many of its queues have it.
				for (InboxQueue queue : queues.subList(1, queues.size())) {
					InboxEntry copy = queue.handOut(record, message);
					ReadAhead.this.log.finish(queue, copy.sequence, copy.size, copy.receivedAt);
					reader.skipped(copy);
				}
				reader.add(queues.get(0).handOut(record, message));
			});
		}

		/**
		 * The readers that get a record now. A reader without room for the record leaves
		 * the pass.
		 */
		private Map<InboxReader, List<InboxQueue>> takers(InboxRecord<InboxQueue> record) {
			Map<InboxReader, List<InboxQueue>> takers = new LinkedHashMap<>();
			for (InboxQueue queue : record.owners()) {
				InboxReader reader = queue.reader;
				if (reader == null || !queue.isUnread(record.sequence()) || !this.members.contains(reader)) {
					continue;
				}
				if (takers.containsKey(reader) || (reader.hasRoom() && reader.reserve(record, false))) {
					takers.computeIfAbsent(reader, (absent) -> new ArrayList<>(1)).add(queue);
				}
				else {
					leave(reader);
				}
			}
			return takers;
		}

		/**
		 * Reads and decodes a message, or returns {@code null} if that fails. A read
		 * failure affects only the readers that were to get this record.
		 */
		private @Nullable MqttDelivery load(InboxRecord<InboxQueue> record, Set<InboxReader> takers) {
			ReadAhead.this.budget -= record.length();
			try {
				byte[] value = this.segment.value(record);
				if (value != null) {
					return MessageCodec.decode(value, ReadAhead.this.session, record.receivedAt(),
							record.sequence() < ReadAhead.this.firstSequence);
				}
				ReadAhead.this.log.markDamaged(this.segment);
			}
			catch (IOException | RuntimeException | OutOfMemoryError ex) {
				fail(List.copyOf(takers), ex);
			}
			return null;
		}

		private void fail(List<InboxReader> readers, Throwable failure) {
			if (failure instanceof NoSuchFileException || failure instanceof EOFException) {
				ReadAhead.this.log.markDamaged(this.segment);
				return;
			}
			IOException named = new IOException(this.segment.path.getFileName() + ": " + failure, failure);
			for (InboxReader reader : readers) {
				leave(reader);
				reader.failed = true;
				ReadAhead.this.health.failed(reader.action, named);
			}
		}

	}

	private record DecodedFrame(Segment<InboxQueue> segment, long offset, long end, int listLength,
			List<InboxRecord<InboxQueue>> records) {
	}

}
