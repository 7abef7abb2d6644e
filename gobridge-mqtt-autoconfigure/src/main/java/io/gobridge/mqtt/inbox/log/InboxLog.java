package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;

import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.store.FrameFile;
import io.gobridge.mqtt.store.StoreDirectory;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * The segment files of an inbox. Records are appended to the last segment, in checksummed
 * batches called frames. A sealed segment gets no more records, and can only be replaced
 * or deleted as a whole. A record is kept until each {@link RecordOwner}, normally the
 * queue of a route, has finished it. A checkpoint stores the owners' progress and the
 * list of segments. Only for the thread of the inbox, except for {@link #bytes()}.
 */
public final class InboxLog<O extends RecordOwner> {

	/**
	 * An active segment below this size is not deleted when all its records are finished.
	 * Nor is one that has grown by this much since the previous checkpoint, unless space
	 * is short. Continuing to use it saves creating a new file, for which the next
	 * message would wait.
	 */
	private static final int WORTH_DELETING = 64 << 10;

	final StoreDirectory directory;

	final CheckpointStore checkpoints;

	final NavigableMap<Long, Segment<O>> segments = new TreeMap<>();

	final OwnerTable<O> owners;

	final InboxHealth health;

	final InboxSpace space;

	private final StaleSegments<O> stale;

	/**
	 * Segment files to delete after the next checkpoint. The last checkpoint still lists
	 * them, so a start would report missing files as damage.
	 */
	private final List<Path> obsolete = new ArrayList<>();

	long nextSequence = 1;

	long recoveredEnd;

	private @Nullable Segment<O> active;

	/**
	 * The segment that still has to be truncated after a failed write. Despite the
	 * failure, that write may have left a valid frame in the file.
	 */
	private @Nullable Segment<O> untrimmed;

	private volatile long bytes;

	/** The bytes appended since the last checkpoint. */
	private long grown;

	private boolean anyDamaged = true;

	/** Whether the last checkpoint is out of date. */
	private boolean dirty = true;

	/**
	 * Whether the directory needs a sync, because this or an earlier process may have
	 * renamed a rewritten segment.
	 */
	private boolean renamed = true;

	InboxLog(StoreDirectory directory, long maxSize, OwnerTable<O> owners, InboxHealth health) {
		this.directory = directory;
		this.checkpoints = new CheckpointStore(directory);
		this.space = new InboxSpace(directory, maxSize);
		this.owners = owners;
		this.health = health;
		this.stale = new StaleSegments<>(directory, this.segments);
	}

	/**
	 * The segments by their first sequence numbers. The caller must not change the map.
	 */
	public NavigableMap<Long, Segment<O>> segments() {
		return this.segments;
	}

	public long nextSequence() {
		return this.nextSequence;
	}

	/**
	 * The sequence number after the last record, finished or not, that the log had when
	 * it was opened. The next record may get a higher number.
	 */
	public long recoveredEnd() {
		return this.recoveredEnd;
	}

	/** Makes sure that all later records get a sequence number above the given number. */
	public void neverUse(long sequence) {
		this.nextSequence = Math.max(this.nextSequence, sequence + 1);
	}

	public Path path() {
		return this.directory.path();
	}

	/** Wraps an I/O failure in an exception that names its cause and its remedy. */
	public StoreException explain(String action, IOException failure) {
		return this.directory.explain(action, failure);
	}

	/**
	 * Creates the record of an encoded message with the next sequence number, for
	 * {@link #append}.
	 */
	public InboxRecord<O> newRecord(long receivedAt, List<O> owners, byte[] value) {
		return new InboxRecord<>(this.nextSequence++, receivedAt, owners, -1, value.length, FrameFile.checksum(value));
	}

	/** The size of all segments. */
	public long bytes() {
		return this.bytes;
	}

	public StaleSegments<O> stale() {
		return this.stale;
	}

	public InboxSpace space() {
		return this.space;
	}

	/** Roughly the bytes of the records that the chosen owners have not finished. */
	public long unfinishedBytes(Predicate<O> owners) {
		long unfinished = 0;
		for (Segment<O> segment : this.segments.values()) {
			unfinished += Math.min(segment.length, segment.unfinishedBytes(owners));
		}
		return unfinished;
	}

	/**
	 * Writes records as one frame and syncs it. If that fails, none of the records counts
	 * as stored.
	 * @return where the frame begins in the last segment
	 */
	public long append(List<InboxRecord<O>> records, List<byte[]> values) throws IOException {
		trimFailedWrite();
		long first = records.get(0).sequence();
		Segment<O> segment = (this.active != null) ? this.active : create(first);
		long at = segment.length;
		try {
			long end = segment.file().write(at, first, InboxRecord.encode(records), values);
			segment.file().force();
			segment.length = end;
		}
		catch (IOException ex) {
			// Write no more to this segment: after a failed sync, a later sync of the
			// file cannot be trusted.
			seal();
			this.untrimmed = segment;
			try {
				trimFailedWrite();
			}
			catch (IOException next) {
				ex.addSuppressed(next);
			}
			throw ex;
		}
		this.bytes += segment.length - at;
		this.grown += segment.length - at;
		this.space.appended(segment.length - at);
		this.dirty = true;
		for (InboxRecord<O> record : records) {
			segment.add(record, this.owners.keptFrom());
			for (O owner : record.owners()) {
				if (owner.backlog == 0) {
					owner.oldest = record.receivedAt();
				}
				owner.backlog++;
			}
		}
		if (segment.length >= this.space.segmentSize()) {
			seal();
		}
		return at;
	}

	/**
	 * Cuts the frame of a failed write off its segment. The frame's messages are written
	 * again, so the next start would otherwise find them twice.
	 */
	private void trimFailedWrite() throws IOException {
		Segment<O> segment = this.untrimmed;
		if (segment != null && this.segments.get(segment.first) == segment && !Files.notExists(segment.path)) {
			segment.file().truncate(segment.length);
		}
		this.untrimmed = null;
	}

	/**
	 * Creates a segment under a temporary name and renames it, so that a crash never
	 * leaves a segment without its file header.
	 */
	private Segment<O> create(long first) throws IOException {
		Segment<O> segment;
		try (FrameFile file = createTemporary()) {
			file.force();
			segment = new Segment<>(this.directory, first, file.salt());
		}
		try {
			this.directory.replace(temporary(), segment.path);
		}
		catch (IOException ex) {
			// Delete the segment in case the rename took effect. The next attempt uses
			// another name, so this file would be left behind.
			Files.deleteIfExists(segment.path);
			throw ex;
		}
		add(segment);
		this.active = segment;
		return segment;
	}

	/**
	 * Gives the temporary file the name of a segment. The next checkpoint makes the
	 * rename durable.
	 */
	void install(Segment<O> segment) throws IOException {
		this.renamed = true;
		this.directory.rename(temporary(), segment.path);
	}

	Path temporary() {
		return this.directory.path().resolve("segment" + CheckpointStore.TEMPORARY);
	}

	FrameFile createTemporary() throws IOException {
		Files.deleteIfExists(temporary());
		return FrameFile.create(temporary(), Segment.FORMAT);
	}

	/** The first segment that has to be repaired, if any. */
	public @Nullable Segment<O> firstDamaged() {
		if (this.anyDamaged) {
			for (Segment<O> segment : this.segments.values()) {
				if (segment.damaged) {
					return segment;
				}
			}
			this.anyDamaged = false;
		}
		return null;
	}

	public void markDamaged(Segment<O> segment) {
		segment.damaged = true;
		this.anyDamaged = true;
	}

	public boolean isActive(Segment<O> segment) {
		return segment == this.active;
	}

	/**
	 * Stops appending to the active segment, so that the next record begins a new one.
	 */
	public void seal() {
		this.active = null;
	}

	void add(Segment<O> segment) {
		this.segments.put(segment.first, segment);
		this.obsolete.remove(segment.path);
		count(segment, 1);
	}

	public void remove(Segment<O> segment) {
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

	private void count(Segment<O> segment, int sign) {
		this.bytes += sign * segment.length;
		this.dirty = true;
		segment.shares.forEach((owner, share) -> {
			if (sign > 0 && (owner.backlog == 0 || share.oldest < owner.oldest)) {
				owner.oldest = share.oldest;
			}
			owner.backlog += sign * share.count;
		});
	}

	/**
	 * Marks a record as finished for one owner. Does nothing if that owner has finished
	 * the record already.
	 */
	public void finish(RecordOwner owner, long sequence, int size, long receivedAt) {
		// If this record was the owner's oldest, its arrival time is a lower bound for
		// the remaining records. A record that finishes out of order gives no such bound.
		long othersSince = owner.isFirstUnfinished(sequence) ? receivedAt : Long.MIN_VALUE;
		if (owner.finish(sequence)) {
			Objects.requireNonNull(this.segments.floorEntry(sequence)).getValue().finished(owner, size, othersSince);
			owner.backlog--;
			this.dirty = true;
		}
	}

	/**
	 * Reads the arrival time of an owner's first unfinished record from disk. Without
	 * this call, that time is estimated from the last finished record, until a reader
	 * reads the unfinished record.
	 */
	public void measureOldest(O owner) throws IOException {
		for (Segment<O> segment : this.segments.values()) {
			if (segment.shares.containsKey(owner)) {
				owner.oldest = owner.oldestInUseOr(segment.measureOldest(owner, this.owners));
				this.dirty = true;
				return;
			}
		}
	}

	/**
	 * Stores the progress, and deletes the segments that are finished.
	 * @param all whether to delete the active segment too if its records are finished,
	 * even if it is small
	 */
	public void checkpoint(boolean all) throws IOException {
		if (this.renamed) {
			// Make the rename of a rewritten segment durable first. This checkpoint lists
			// the new segment, and then deletes the segments that it replaces.
			this.directory.sync();
			this.renamed = false;
		}
		Segment<O> last = this.active;
		if (last != null && Files.notExists(last.path)) {
			// The file of the active segment was deleted from outside. Writes to the open
			// file would still succeed, but their data would be lost.
			seal();
			if (!last.shares.isEmpty() || keeps(last)) {
				markDamaged(last);
			}
		}
		boolean worthKeeping = this.grown >= WORTH_DELETING
				&& this.space.roomForQos0(this.bytes) > this.space.segmentSize();
		this.grown = 0;
		Set<O> seen = new HashSet<>();
		for (Segment<O> segment : List.copyOf(this.segments.values())) {
			if (segment.hasBadSectors()) {
				markDamaged(segment);
			}
			boolean staysOpen = isActive(segment) && !all;
			boolean finished = segment.shares.isEmpty() && !segment.damaged;
			if (finished && (!staysOpen || (!worthKeeping && segment.length >= WORTH_DELETING))) {
				retire(segment);
			}
			else if (!staysOpen) {
				segment.closeFile();
			}
			segment.shares.forEach((owner, share) -> {
				if (seen.add(owner)) {
					owner.oldest = owner.oldestInUseOr(share.oldest);
				}
			});
		}
		this.stale.writeMarkers();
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
		trimFailedWrite();
	}

	/**
	 * Removes a finished segment, unless its records are kept. A kept segment is sealed
	 * instead, since a start after a crash reads all of the active segment.
	 */
	private void retire(Segment<O> segment) {
		if (!keeps(segment)) {
			remove(segment);
			return;
		}
		if (isActive(segment)) {
			seal();
		}
		segment.closeFile();
	}

	/** Whether the finished records of a segment are kept. */
	public boolean keeps(Segment<O> segment) {
		return segment.last >= this.owners.keptFrom();
	}

	/** Gives kept records of a segment to a new owner, without changing the file. */
	public void adopt(Segment<O> segment, O owner, LongStream sequences, long bytes) throws IOException {
		owner.backlog += segment.adopt(owner, sequences, bytes);
		this.dirty = true;
	}

	/** Forgets all records of an owner. */
	public void abandon(O owner) {
		for (Segment<O> segment : this.segments.values()) {
			segment.shares.remove(owner);
			segment.adoptions.remove(owner);
		}
		owner.backlog = 0;
		this.dirty = true;
	}

	/** Whether a later checkpoint may find the active segment worth deleting. */
	public boolean hasLargeActiveSegment() {
		return this.active != null && this.active.length >= WORTH_DELETING;
	}

	/**
	 * Replaces obsolete segments with empty marker files, to free space when no
	 * checkpoint can be written. The last checkpoint still lists these segments, so
	 * without the markers a start would report them as missing.
	 */
	private void emptyObsolete() throws IOException {
		for (Path file : this.obsolete) {
			if (Files.exists(file)) {
				this.directory.replace(file, finishedMarker(file));
				Files.write(finishedMarker(file), new byte[0]);
			}
		}
	}

	/**
	 * The path of the empty marker file that {@link #emptyObsolete} leaves in place of a
	 * segment.
	 */
	static Path finishedMarker(Path segment) {
		return segment.resolveSibling(segment.getFileName() + ".finished");
	}

	private byte[] encode() {
		FieldWriter fields = new FieldWriter(4096).writeLong(this.nextSequence);
		this.owners.write(fields);
		fields.writeInt(this.segments.size());
		this.segments.values().forEach((segment) -> segment.write(fields));
		this.owners.writeTrailer(fields);
		if (this.owners.keptFrom() != OwnerTable.KEEPS_NONE) {
			this.segments.values().forEach((segment) -> segment.writeKept(fields));
			this.owners.writeEnd(fields);
		}
		return fields.toByteArray();
	}

	/** Restores the owners of a checkpoint, and returns its segments. */
	NavigableMap<Long, Segment<O>> decode(byte[] checkpoint) throws IOException {
		FieldReader fields = new FieldReader(checkpoint);
		this.nextSequence = fields.readLong();
		Map<Long, O> owners = this.owners.read(fields);
		NavigableMap<Long, Segment<O>> listed = new TreeMap<>();
		for (int count = fields.readInt(); count > 0; count--) {
			Segment<O> segment = Segment.read(fields, this.directory, owners);
			listed.put(segment.first, segment);
		}
		if (fields.hasRemaining()) {
			this.owners.readTrailer(fields, path());
		}
		if (this.owners.keptFrom() != OwnerTable.KEEPS_NONE) {
			for (Segment<O> segment : listed.values()) {
				segment.readKept(fields, owners);
			}
			this.owners.readEnd(fields);
		}
		return listed;
	}

	/**
	 * Whether a checkpoint exists. A checkpoint must be written before the first segment,
	 * or the next start would report the progress as lost.
	 */
	public boolean hasCheckpoint() {
		return this.checkpoints.hasCheckpoint();
	}

	/**
	 * Whether both checkpoint files exist, so that a checkpoint needs no new file on a
	 * full disk.
	 */
	public boolean hasBothCheckpointFiles() {
		return this.checkpoints.hasBothFiles();
	}

	/** Notes a change that the next checkpoint has to store. */
	public void markDirty() {
		this.dirty = true;
	}

	public void close() {
		this.segments.values().forEach(Segment::closeFile);
		this.space.close();
		this.directory.release();
	}

}
