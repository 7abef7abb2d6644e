package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.store.FrameFile;
import io.gobridge.mqtt.store.StoreDirectory;
import org.jspecify.annotations.Nullable;

/**
 * The segments and queues of an inbox. Records are appended to the last segment; a sealed
 * one is only ever replaced as a whole. Only for the thread of the inbox, except for
 * {@link #queues} and {@link #bytes()}.
 */
final class InboxLog implements InboxRecord.QueueLookup {

	/** The suffix of a file that is not complete yet. */
	static final String TEMPORARY = ".new";

	/** A finished segment that is smaller stays in use, which saves creating the next. */
	private static final int WORTH_DELETING = 64 << 10;

	final StoreDirectory directory;

	final Checkpoints checkpoints;

	/** By their first sequence numbers. */
	final NavigableMap<Long, Segment> segments = new TreeMap<>();

	final Map<Long, InboxQueue> queues = new ConcurrentSkipListMap<>();

	final long segmentSize;

	/** The queue to which the new records of an address are appended. */
	private final Map<Address, InboxQueue> appending = new HashMap<>();

	/** Deleted after the next checkpoint, since a missing segment counts as damage. */
	private final List<Path> obsolete = new ArrayList<>();

	long nextSequence = 1;

	long nextQueue = 1;

	private @Nullable Segment active;

	private volatile long bytes;

	private boolean anyDamaged = true;

	/** Whether the last checkpoint is out of date. */
	private boolean dirty = true;

	InboxLog(StoreDirectory directory, long maxSize) {
		this.directory = directory;
		this.checkpoints = new Checkpoints(directory);
		this.segmentSize = Math.min(8 << 20, maxSize / 16);
	}

	@Override
	public @Nullable InboxQueue find(long number, byte[] address) {
		return this.queues.get(number);
	}

	/** The size of all segments. */
	long bytes() {
		return this.bytes;
	}

	InboxQueue newQueue(Address address) {
		InboxQueue queue = new InboxQueue(this.nextQueue++, address, 0);
		this.queues.put(queue.number, queue);
		return queue;
	}

	InboxQueue appendingTo(Address address) {
		return this.appending.computeIfAbsent(address, this::newQueue);
	}

	boolean hasBacklog() {
		return this.queues.values().stream().anyMatch((queue) -> queue.backlog > 0);
	}

	long backlogOf(Address address) {
		InboxQueue queue = this.appending.get(address);
		return (queue != null) ? queue.backlog : 0;
	}

	/** Forgets a queue without a backlog. */
	void remove(InboxQueue queue) {
		this.queues.remove(queue.number);
		this.appending.remove(queue.address, queue);
	}

	/**
	 * Writes records as one frame and syncs it. After a failure none of them counts.
	 * @return where the frame begins in the last segment
	 */
	long append(List<InboxRecord> records, List<byte[]> values) throws IOException {
		long first = records.get(0).sequence();
		Segment segment = (this.active != null) ? this.active : create(first);
		long at = segment.length;
		try {
			long end = segment.file().write(at, first, InboxRecord.encode(records), values);
			segment.file().force();
			segment.length = end;
		}
		catch (IOException ex) {
			// After a failed sync, nobody knows what another would write.
			seal();
			try {
				segment.file().truncate(at);
			}
			catch (IOException next) {
				ex.addSuppressed(next);
			}
			throw ex;
		}
		this.bytes += segment.length - at;
		this.dirty = true;
		for (InboxRecord record : records) {
			segment.add(record);
			for (InboxQueue queue : record.queues()) {
				if (queue.backlog == 0) {
					queue.oldest = record.receivedAt();
				}
				queue.backlog++;
			}
		}
		if (segment.length >= this.segmentSize) {
			seal();
		}
		return at;
	}

	/** Under another name first, so that a segment never lacks its preamble. */
	private Segment create(long first) throws IOException {
		Segment segment;
		try (FrameFile file = createTemporary()) {
			file.force();
			segment = new Segment(this.directory.path(), first, file.salt());
		}
		this.directory.replace(temporary(), segment.path);
		add(segment);
		this.active = segment;
		return segment;
	}

	Path temporary() {
		return this.directory.path().resolve("segment" + TEMPORARY);
	}

	FrameFile createTemporary() throws IOException {
		Files.deleteIfExists(temporary());
		return FrameFile.create(temporary(), Segment.FORMAT);
	}

	/** The first segment that has to be repaired, if any. */
	@Nullable Segment damaged() {
		if (this.anyDamaged) {
			for (Segment segment : this.segments.values()) {
				if (segment.damaged) {
					return segment;
				}
			}
			this.anyDamaged = false;
		}
		return null;
	}

	void markDamaged(Segment segment) {
		segment.damaged = true;
		this.anyDamaged = true;
	}

	boolean isActive(Segment segment) {
		return segment == this.active;
	}

	/** The next record begins a new segment. */
	void seal() {
		this.active = null;
	}

	void add(Segment segment) {
		this.segments.put(segment.first, segment);
		this.obsolete.remove(segment.path);
		count(segment, 1);
	}

	void remove(Segment segment) {
		if (isActive(segment)) {
			seal();
		}
		segment.closeFile();
		this.segments.remove(segment.first);
		count(segment, -1);
		discard(segment.path);
	}

	void discard(Path file) {
		this.obsolete.add(file);
		this.dirty = true;
	}

	private void count(Segment segment, int sign) {
		this.bytes += sign * segment.length;
		this.dirty = true;
		segment.shares.forEach((queue, share) -> {
			if (sign > 0 && (queue.backlog == 0 || share.oldest < queue.oldest)) {
				queue.oldest = share.oldest;
			}
			queue.backlog += sign * share.count;
		});
	}

	void finish(InboxEntry entry) {
		if (entry.queue.finish(entry.sequence)) {
			Objects.requireNonNull(this.segments.floorEntry(entry.sequence)).getValue().finished(entry);
			entry.queue.backlog--;
			this.dirty = true;
		}
	}

	/**
	 * Stores the progress, and deletes the segments that are finished.
	 * @param all whether the last segment goes too, however small
	 */
	void checkpoint(boolean all) throws IOException {
		Set<InboxQueue> seen = new HashSet<>();
		for (Segment segment : List.copyOf(this.segments.values())) {
			if (segment.shares.isEmpty() && !segment.damaged
					&& (all || !isActive(segment) || segment.length >= WORTH_DELETING)) {
				remove(segment);
			}
			else if (all || !isActive(segment)) {
				segment.closeFile();
			}
			segment.shares.forEach((queue, share) -> {
				if (seen.add(queue)) {
					queue.oldest = queue.handedOut.isEmpty() ? share.oldest
							: queue.handedOut.values().iterator().next().receivedAt;
				}
			});
		}
		try {
			if (this.dirty) {
				this.checkpoints.write(encode());
				this.dirty = false;
			}
		}
		catch (IOException ex) {
			emptyObsolete();
			throw ex;
		}
		while (!this.obsolete.isEmpty()) {
			Files.deleteIfExists(this.obsolete.get(0));
			Files.deleteIfExists(finishedMarker(this.obsolete.remove(0)));
		}
	}

	/** Makes room on the disk while the last checkpoint still lists these segments. */
	private void emptyObsolete() throws IOException {
		for (Path file : this.obsolete) {
			if (Files.exists(file)) {
				this.directory.replace(file, finishedMarker(file));
				Files.write(finishedMarker(file), new byte[0]);
			}
		}
	}

	/** Exists in place of a segment that was given up without a checkpoint. */
	static Path finishedMarker(Path segment) {
		return segment.resolveSibling(segment.getFileName() + ".finished");
	}

	/**
	 * An appending queue without a backlog is left out: its later records are recognized
	 * by their sequence numbers.
	 */
	private byte[] encode() {
		List<InboxQueue> listed = this.queues.values()
			.stream()
			.filter((queue) -> queue.backlog > 0 || this.appending.get(queue.address) != queue)
			.toList();
		FieldWriter fields = new FieldWriter(4096).writeLong(this.nextSequence).writeLong(this.nextQueue);
		fields.writeInt(listed.size());
		listed.forEach((queue) -> queue.write(fields));
		fields.writeInt(this.segments.size());
		this.segments.values().forEach((segment) -> segment.write(fields));
		return fields.toByteArray();
	}

	/** Takes over the queues of a checkpoint, and returns its segments. */
	NavigableMap<Long, Segment> decode(byte[] checkpoint) {
		FieldReader fields = new FieldReader(checkpoint);
		this.nextSequence = fields.readLong();
		this.nextQueue = fields.readLong();
		for (int count = fields.readInt(); count > 0; count--) {
			InboxQueue queue = InboxQueue.read(fields);
			this.queues.put(queue.number, queue);
		}
		NavigableMap<Long, Segment> listed = new TreeMap<>();
		for (int count = fields.readInt(); count > 0; count--) {
			Segment segment = Segment.read(fields, this.directory.path(), this.queues);
			listed.put(segment.first, segment);
		}
		return listed;
	}

	/** Something has changed that only the checkpoint holds. */
	void touch() {
		this.dirty = true;
	}

	void close() {
		this.segments.values().forEach(Segment::closeFile);
		this.directory.release();
	}

}
