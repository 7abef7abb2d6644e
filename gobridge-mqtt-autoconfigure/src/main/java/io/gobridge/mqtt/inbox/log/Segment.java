package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.LongStream;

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

	/**
	 * The owners that have adopted finished records, and so are not named in the frames.
	 * Checkpoints store them, until a rewrite names them in the frames of a new segment.
	 */
	final Map<O, Adoption> adoptions = new HashMap<>(0);

	/** How many bytes of the file are synced. */
	long length = FrameFile.START;

	/** The sequence number of the last record. */
	long last;

	/** The bytes of all records, finished or not. */
	long recordBytes;

	/** Whether it has records that a rewrite has copied only because they are kept. */
	private boolean hasLeftovers;

	private long earliest = Long.MAX_VALUE;

	private long latest = Long.MIN_VALUE;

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
		// A formatter is slow in a cold JVM, and a takeover names each segment.
		String number = Long.toString(first);
		return directory.resolve("0".repeat(19 - number.length()) + number + SUFFIX);
	}

	public long length() {
		return this.length;
	}

	public long last() {
		return this.last;
	}

	/** The earliest arrival of a kept record. */
	public long earliest() {
		return this.earliest;
	}

	/** The latest arrival of a kept record. */
	public long latest() {
		return this.latest;
	}

	/** Whether a log that keeps no finished records would have reclaimed some space. */
	public boolean isReclaimable(long neededBytes) {
		return this.hasLeftovers || 2 * neededBytes <= this.recordBytes;
	}

	public boolean hasUnfinished(Predicate<O> owners) {
		return this.shares.keySet().stream().anyMatch(owners);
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

	/** Decodes the records of one of this segment's frames. */
	public List<InboxRecord<O>> records(FrameFile.Frame frame, InboxRecord.OwnerLookup<O> owners) {
		List<InboxRecord<O>> records = InboxRecord.decode(frame, owners);
		this.adoptions.forEach((owner, adoption) -> records
			.replaceAll((record) -> adoption.sequences.contains(record.sequence()) ? adopted(record, owner) : record));
		return records;
	}

	private InboxRecord<O> adopted(InboxRecord<O> record, O owner) {
		List<O> owners = new ArrayList<>(record.owners());
		owners.add(owner);
		return record.withOwners(owners);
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
	void add(InboxRecord<O> record, long keptFrom) {
		this.last = record.sequence();
		this.recordBytes += record.size();
		this.hasLeftovers |= record.owners().isEmpty();
		if (record.sequence() >= keptFrom) {
			this.earliest = Math.min(this.earliest, record.receivedAt());
			this.latest = Math.max(this.latest, record.receivedAt());
		}
		for (O owner : record.owners()) {
			Share share = this.shares.computeIfAbsent(owner, (absent) -> new Share());
			if (share.count++ == 0) {
				share.oldest = record.receivedAt();
			}
			share.bytes += record.size();
			share.last = record.sequence();
		}
	}

	/** Makes records of some size unfinished for a new owner, and returns how many. */
	long adopt(O owner, LongStream sequences, long bytes) throws IOException {
		SequenceBits adopted = new SequenceBits();
		Share share = new Share();
		sequences.forEachOrdered((sequence) -> {
			adopted.set(sequence, true);
			share.count++;
			share.last = sequence;
		});
		if (share.count > 0) {
			share.bytes = bytes;
			// A bound is enough, and saves reading the file.
			share.oldest = this.earliest;
			this.adoptions.put(owner, new Adoption(adopted, adopted.encode()));
			this.shares.put(owner, share);
		}
		return share.count;
	}

	void finished(RecordOwner owner, int size, long receivedAt) {
		Share share = Objects.requireNonNull(this.shares.get(owner));
		share.bytes -= size;
		share.oldest = Math.max(share.oldest, receivedAt);
		if (--share.count == 0) {
			this.shares.remove(owner);
			this.adoptions.remove(owner);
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
			for (InboxRecord<O> record : records(frame, owners)) {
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

	public long unfinishedBytes(Predicate<O> owners) {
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
			for (InboxRecord<O> record : records(frame, owners)) {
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

	/** Writes what a checkpoint needs only while finished records are kept. */
	void writeKept(FieldWriter fields) {
		this.adoptions.keySet().retainAll(this.shares.keySet());
		fields.writeLong(this.earliest)
			.writeLong(this.latest)
			.writeBoolean(this.hasLeftovers)
			.writeInt(this.adoptions.size());
		this.adoptions.forEach((owner, adoption) -> fields.writeLong(owner.number).writeBytes(adoption.encoded));
	}

	void readKept(FieldReader fields, Map<Long, O> owners) throws IOException {
		this.earliest = fields.readLong();
		this.latest = fields.readLong();
		this.hasLeftovers = fields.readBoolean();
		for (int count = fields.readInt(); count > 0; count--) {
			O owner = Objects.requireNonNull(owners.get(fields.readLong()));
			byte[] encoded = fields.readBytes();
			this.adoptions.put(owner, new Adoption(SequenceBits.decode(encoded), encoded));
		}
	}

	/** The records that an owner has adopted, also in the form that checkpoints store. */
	record Adoption(SequenceBits sequences, byte[] encoded) {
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
