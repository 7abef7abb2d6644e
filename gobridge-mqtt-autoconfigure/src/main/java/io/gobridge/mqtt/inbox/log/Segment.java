package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

import io.gobridge.mqtt.runtime.Closeables;
import io.gobridge.mqtt.runtime.Overdraft;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.store.FrameFile;
import io.gobridge.mqtt.store.StoreDirectory;
import org.jspecify.annotations.Nullable;

/**
 * One file of the inbox's log. For each owner (a queue), this object counts the
 * unfinished records in the file. Records are written in checksummed batches called
 * frames, in the order of their sequence numbers. Each frame carries the number of its
 * first record.
 * <p>
 * A frame lists the keys of its queues, and then each record's sequence number, time,
 * length, checksum and queues. The messages follow.
 */
public final class Segment<O extends RecordOwner> {

	static final FrameFile.Format FORMAT = new FrameFile.Format(0x474F42494E424F58L, 2);

	public static final String SUFFIX = ".inbox";

	public final Path path;

	/** The lower bound of the segment's sequence numbers, which is also its file name. */
	public final long first;

	final long salt;

	final Map<O, Share> shares = new LinkedHashMap<>();

	/** How many bytes of the file are synced. */
	long length = FrameFile.START;

	/** The sequence number of the last record. */
	long last;

	/** The bytes of all records, finished or not. */
	long recordBytes;

	/**
	 * Whether one of this segment's records was finished since segments were last chosen
	 * for compaction. Such a segment is not chosen, since it is still being read.
	 */
	boolean advancing;

	/** Whether the segment has to be rewritten without its unreadable parts. */
	boolean damaged;

	/**
	 * Whether the damage was reported, so that a repeated repair does not report it
	 * again.
	 */
	boolean damageReported;

	private final StoreDirectory directory;

	private @Nullable FrameFile file;

	Segment(StoreDirectory directory, long first, long salt) {
		this.directory = directory;
		this.path = path(directory.path(), first);
		this.first = first;
		this.salt = salt;
	}

	static Path path(Path directory, long first) {
		return directory.resolve(String.format(Locale.ROOT, "%019d%s", first, SUFFIX));
	}

	public long length() {
		return this.length;
	}

	public boolean isDamaged() {
		return this.damaged;
	}

	/**
	 * The upper bound of an owner's unfinished sequence numbers in this segment, or -1 if
	 * it has none.
	 */
	public long lastSequenceOf(RecordOwner owner) {
		Share share = this.shares.get(owner);
		return (share != null) ? share.last : -1;
	}

	/** Returns {@code null} if the frame is damaged. */
	public FrameFile.@Nullable Frame frameAt(long offset) throws IOException {
		return file().read(offset, this.length);
	}

	/** Opens the file, unless it is open. */
	FrameFile file() throws IOException {
		FrameFile open = this.file;
		if (open == null) {
			open = this.directory.open(this.path, this.salt);
			this.file = open;
		}
		return open;
	}

	void closeFile() {
		FrameFile open = this.file;
		this.file = null;
		// A failed close loses nothing, since every stored record was synced.
		Closeables.closeQuietly(open);
	}

	/** Counts a record as unfinished for each of its owners. */
	void add(InboxRecord<O> record) {
		this.last = record.sequence();
		this.recordBytes += record.size();
		for (O owner : record.owners()) {
			Share share = this.shares.computeIfAbsent(owner, (absent) -> new Share());
			if (share.count++ == 0) {
				share.oldest = record.receivedAt();
			}
			share.bytes += record.size();
			share.last = record.sequence();
		}
	}

	void finished(RecordOwner owner, int size, long receivedAt) {
		Share share = Objects.requireNonNull(this.shares.get(owner));
		share.bytes -= size;
		share.oldest = Math.max(share.oldest, receivedAt);
		if (--share.count == 0) {
			this.shares.remove(owner);
		}
		this.advancing = true;
	}

	/**
	 * Reads, remembers and returns the arrival time of an owner's first unfinished record
	 * in this segment.
	 */
	long measureOldest(O owner, InboxRecord.OwnerLookup<O> owners) throws IOException {
		Share share = Objects.requireNonNull(this.shares.get(owner));
		for (FrameFile.Frame frame = frameAt(FrameFile.START); frame != null; frame = frameAt(frame.end())) {
			for (InboxRecord<O> record : InboxRecord.decode(frame, owners)) {
				if (record.owners().contains(owner) && owner.isUnfinished(record.sequence())) {
					share.oldest = record.receivedAt();
					return share.oldest;
				}
			}
		}
		return share.oldest;
	}

	/**
	 * The number of unfinished records. A record counts once for each owner that has not
	 * finished it.
	 */
	long unfinishedCount() {
		return this.shares.values().stream().mapToLong((share) -> share.count).sum();
	}

	long unfinishedBytes() {
		return unfinishedBytes((owner) -> true);
	}

	long unfinishedBytes(Predicate<O> owners) {
		long bytes = 0;
		for (Map.Entry<O, Share> share : this.shares.entrySet()) {
			if (owners.test(share.getKey())) {
				bytes += share.getValue().bytes;
			}
		}
		return bytes;
	}

	public byte @Nullable [] value(InboxRecord<?> record) throws IOException {
		Overdraft.COPIES.hold(record.length());
		return file().value(record.at(), record.length(), record.checksum(), this.length);
	}

	/**
	 * Visits the records of all intact frames.
	 * @return whether the whole segment is intact
	 */
	public boolean scan(InboxRecord.OwnerLookup<O> owners, Visitor<O> visitor) throws IOException {
		long limit = Math.min(this.length, file().size());
		boolean intact = limit == this.length;
		for (long at = FrameFile.START; at >= 0 && at < limit;) {
			FrameFile.Frame frame = file().read(at, limit);
			if (frame == null) {
				intact = false;
				at = file().find(at + 1, limit, -1);
				continue;
			}
			for (InboxRecord<O> record : InboxRecord.decode(frame, owners)) {
				visitor.visit(record);
			}
			at = frame.end();
		}
		return intact && !hasBadSectors();
	}

	/**
	 * Whether a part of the file could not be read, even after retries. The segment then
	 * counts as damaged, even if that part held only finished records.
	 */
	boolean hasBadSectors() {
		return this.directory.readErrors().hasGivenUp(this.path);
	}

	void write(FieldWriter fields) {
		// The counts of a damaged segment may leave out its unreadable records. So store
		// a wrong length for such a segment, which makes the next start scan the file
		// again.
		fields.writeLong(this.first)
			.writeLong(this.salt)
			.writeLong(this.damageReported ? FrameFile.START : this.length)
			.writeLong(this.last)
			.writeLong(this.recordBytes)
			.writeInt(this.shares.size());
		this.shares.forEach((owner, share) -> fields.writeLong(owner.number)
			.writeLong(share.count)
			.writeLong(share.bytes)
			.writeLong(share.last)
			.writeLong(share.oldest));
	}

	static <O extends RecordOwner> Segment<O> read(FieldReader fields, StoreDirectory directory, Map<Long, O> owners) {
		Segment<O> segment = new Segment<>(directory, fields.readLong(), fields.readLong());
		segment.length = fields.readLong();
		segment.last = fields.readLong();
		segment.recordBytes = fields.readLong();
		for (int count = fields.readInt(); count > 0; count--) {
			Share share = new Share();
			segment.shares.put(Objects.requireNonNull(owners.get(fields.readLong())), share);
			share.count = fields.readLong();
			share.bytes = fields.readLong();
			share.last = fields.readLong();
			share.oldest = fields.readLong();
		}
		return segment;
	}

	/** The unfinished records of one owner. */
	static final class Share {

		long count;

		long bytes;

		/** The upper bound of the unfinished records' sequence numbers. */
		long last;

		/** Roughly when the first unfinished record was received. */
		long oldest;

	}

	public interface Visitor<O extends RecordOwner> {

		void visit(InboxRecord<O> record) throws IOException;

	}

}
