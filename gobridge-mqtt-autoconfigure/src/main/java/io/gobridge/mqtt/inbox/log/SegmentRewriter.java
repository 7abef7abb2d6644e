package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

import io.gobridge.mqtt.store.FrameFile;

/**
 * Replaces neighbouring segments by one new segment that holds their unfinished or kept,
 * readable records. A rewrite reclaims space, removes damaged parts, and can move records
 * to other owners (the queues for which a record is kept). The records keep their
 * sequence numbers, and so their order.
 */
public final class SegmentRewriter<O extends RecordOwner> {

	private static final int FRAME_BYTES = 32 << 10;

	private static final int LONGEST_RUN = 8;

	private final InboxLog<O> log;

	/** Returns the new owners of a record, given the record and its encoded message. */
	private final BiFunction<InboxRecord<O>, byte[], List<O>> reassignment;

	private final List<InboxRecord<O>> records = new ArrayList<>();

	private final List<byte[]> values = new ArrayList<>();

	/**
	 * For each owner, the sequence numbers of the copied records that were already handed
	 * to its reader.
	 */
	private final Map<O, Set<Long>> handedOut = new HashMap<>();

	private int buffered;

	private boolean unreadable;

	public SegmentRewriter(InboxLog<O> log, BiFunction<InboxRecord<O>, byte[], List<O>> reassignment) {
		this.log = log;
		this.reassignment = reassignment;
	}

	/**
	 * Chooses segments to compact: segments whose records are mostly finished, and their
	 * small neighbours. It skips a segment in which a record was finished since the last
	 * call. With little room on the volume, it chooses only the segment with the fewest
	 * bytes to copy.
	 */
	public static <O extends RecordOwner> List<Segment<O>> chooseSparse(InboxLog<O> log) {
		List<Segment<O>> chosen = log.space.isTight() ? sparsest(log) : sparseRun(log);
		log.segments.values().forEach((segment) -> segment.advancing = false);
		return chosen;
	}

	private static <O extends RecordOwner> List<Segment<O>> sparsest(InboxLog<O> log) {
		return log.segments.values()
			.stream()
			.filter((segment) -> isIdle(log, segment) && isSparse(log, segment) && !segment.shares.isEmpty())
			.min(Comparator.comparingLong((segment) -> segment.unfinishedBytes()))
			.stream()
			.toList();
	}

	private static <O extends RecordOwner> boolean isIdle(InboxLog<O> log, Segment<O> segment) {
		return !log.isActive(segment) && !segment.advancing;
	}

	private static <O extends RecordOwner> boolean isSparse(InboxLog<O> log, Segment<O> segment) {
		return 2 * bytesToCopy(log, segment) <= segment.recordBytes;
	}

	private static <O extends RecordOwner> long bytesToCopy(InboxLog<O> log, Segment<O> segment) {
		return log.keeps(segment) ? segment.recordBytes : segment.unfinishedBytes();
	}

	private static <O extends RecordOwner> List<Segment<O>> sparseRun(InboxLog<O> log) {
		long segmentSize = log.space.segmentSize();
		List<Segment<O>> run = new ArrayList<>();
		long bytes = 0;
		boolean worthwhile = false;
		for (Segment<O> segment : log.segments.values()) {
			long unfinished = bytesToCopy(log, segment);
			boolean sparse = isSparse(log, segment);
			boolean eligible = isIdle(log, segment) && (sparse || segment.length < segmentSize / 4);
			boolean runIsFull = bytes + unfinished > segmentSize || run.size() == LONGEST_RUN;
			if (!eligible || runIsFull) {
				if (worthwhile) {
					break;
				}
				run.clear();
				bytes = 0;
			}
			if (eligible && unfinished > 0) {
				run.add(segment);
				bytes += unfinished;
				// Kept segments stay long, so joining each new one would copy their
				// records many times.
				worthwhile |= sparse || run.size() >= (log.keeps(segment) ? LONGEST_RUN : 2);
			}
		}
		return worthwhile ? run : List.of();
	}

	public void run(List<Segment<O>> sources) throws IOException {
		Segment<O> target;
		try (FrameFile file = this.log.createTemporary()) {
			target = new Segment<>(this.log.directory, sources.get(0).first, file.salt());
			for (Segment<O> source : sources) {
				copy(source, target, file);
			}
			flush(target, file);
			file.force();
		}
		catch (IOException | RuntimeException ex) {
			Files.deleteIfExists(this.log.temporary());
			throw ex;
		}
		// Some operating systems do not replace an open file.
		sources.forEach(Segment::closeFile);
		this.log.install(target);
		for (Segment<O> source : sources) {
			this.log.remove(source);
			this.log.owners.copied(source.first, source.last);
			source.shares.keySet()
				.forEach((owner) -> owner.retain(source.first, source.last,
						this.handedOut.getOrDefault(owner, Set.of())));
		}
		this.log.add(target);
		if (sources.stream().anyMatch(this.log.stale()::contains)) {
			this.log.stale().add(target.first);
		}
	}

	private void copy(Segment<O> source, Segment<O> target, FrameFile file) throws IOException {
		long unfinished = source.unfinishedCount();
		if (Files.notExists(source.path)) {
			this.log.owners.lost(source.latest());
			if (!source.damageReported) {
				this.log.health.missing(source.path, unfinished + " unhandled messages were in it");
				source.damageReported = true;
			}
			return;
		}
		long[] readable = { 0 };
		this.unreadable = source.damaged;
		boolean intact = source.scan(this.log.owners, (record) -> readable[0] += copy(record, source, target, file));
		if (!this.unreadable && intact) {
			return;
		}
		this.log.owners.lost(source.latest());
		if (!source.damageReported) {
			this.log.health.damaged(source.path, (unfinished > readable[0])
					? (unfinished - readable[0]) + " unhandled messages are unreadable" : "a part is unreadable");
			source.damageReported = true;
		}
	}

	/**
	 * Copies a record, and returns the number of owners that had not finished it. Returns
	 * 0 if the record is unreadable.
	 */
	private int copy(InboxRecord<O> record, Segment<O> source, Segment<O> target, FrameFile file) throws IOException {
		List<O> unfinished = record.unfinishedOwners();
		if (unfinished.isEmpty() && record.sequence() < this.log.owners.keptFrom()) {
			return 0;
		}
		byte[] value = source.value(record);
		if (value == null) {
			this.unreadable = true;
			return 0;
		}
		InboxRecord<O> copy = this.log.owners.copyOf(record,
				this.reassignment.apply(record.withOwners(unfinished), value));
		if (copy == null) {
			return unfinished.size();
		}
		for (O owner : copy.owners()) {
			if (owner.wasHandedOut(record.sequence())) {
				this.handedOut.computeIfAbsent(owner, (absent) -> new HashSet<>()).add(record.sequence());
			}
		}
		this.records.add(copy);
		this.values.add(value);
		this.buffered += record.size();
		if (this.buffered >= FRAME_BYTES) {
			flush(target, file);
		}
		return unfinished.size();
	}

	private void flush(Segment<O> target, FrameFile file) throws IOException {
		if (!this.records.isEmpty()) {
			target.length = file.write(target.length, this.records.get(0).sequence(), InboxRecord.encode(this.records),
					this.values);
			this.records.forEach((record) -> target.add(record, this.log.owners.keptFrom()));
			this.records.clear();
			this.values.clear();
			this.buffered = 0;
		}
	}

}
