package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.store.FrameFile;

/**
 * Replaces neighbouring segments by one that holds their unfinished, readable records.
 * This reclaims space, gets rid of damage, and moves records to other queues. Sequence
 * numbers stay, and with them the order.
 */
final class SegmentRewrite {

	private static final int FRAME_BYTES = 32 << 10;

	private final InboxLog log;

	private final InboxHealth health;

	private final Readdressing readdressing;

	private final List<InboxRecord> records = new ArrayList<>();

	private final List<byte[]> values = new ArrayList<>();

	/** The copied records that a reader has or had. */
	private final Map<InboxQueue, Set<Long>> open = new HashMap<>();

	private int buffered;

	private boolean unreadable;

	SegmentRewrite(InboxLog log, InboxHealth health, Readdressing readdressing) {
		this.log = log;
		this.health = health;
		this.readdressing = readdressing;
	}

	SegmentRewrite(InboxLog log, InboxHealth health) {
		this(log, health, (record, value) -> record.queues());
	}

	/**
	 * Chooses segments to be merged: those that are mostly finished and that no route is
	 * working through, with their small neighbours.
	 */
	static List<Segment> sparse(InboxLog log) {
		List<Segment> run = new ArrayList<>();
		long bytes = 0;
		boolean worthwhile = false;
		for (Segment segment : log.segments.values()) {
			long unfinished = segment.unfinishedBytes();
			boolean sparse = 2 * unfinished <= segment.recordBytes;
			boolean eligible = !log.isActive(segment) && !segment.advancing
					&& (sparse || segment.length < log.segmentSize / 4);
			if (!eligible || bytes + unfinished > log.segmentSize || run.size() == 8) {
				if (worthwhile) {
					break;
				}
				run.clear();
				bytes = 0;
			}
			if (eligible && unfinished > 0) {
				run.add(segment);
				bytes += unfinished;
				worthwhile |= sparse || run.size() > 1;
			}
		}
		return worthwhile ? run : List.of();
	}

	void run(List<Segment> sources) throws IOException {
		Segment target;
		try (FrameFile file = this.log.createTemporary()) {
			target = new Segment(this.log.directory.path(), sources.get(0).first, file.salt());
			for (Segment source : sources) {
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
		this.log.directory.replace(this.log.temporary(), target.path);
		for (Segment source : sources) {
			this.log.remove(source);
			source.shares.keySet()
				.forEach((queue) -> queue.retain(source.first, source.last, this.open.getOrDefault(queue, Set.of())));
		}
		this.log.add(target);
	}

	private void copy(Segment source, Segment target, FrameFile file) throws IOException {
		long unfinished = source.unfinishedCount();
		if (!Files.exists(source.path)) {
			if (!source.reported) {
				this.health.missing(source.path, unfinished + " unhandled messages were in it");
				source.reported = true;
			}
			return;
		}
		long[] readable = { 0 };
		this.unreadable = source.damaged;
		boolean intact = source.scan(this.log, (record) -> readable[0] += copy(record, source, target, file));
		if ((this.unreadable || !intact) && !source.reported) {
			this.health.damaged(source.path, (unfinished > readable[0])
					? (unfinished - readable[0]) + " unhandled messages are unreadable" : "a part is unreadable");
			source.reported = true;
		}
	}

	/** Returns for how many queues the record was unfinished and readable. */
	private int copy(InboxRecord record, Segment source, Segment target, FrameFile file) throws IOException {
		List<InboxQueue> unfinished = record.unfinished();
		if (unfinished.isEmpty()) {
			return 0;
		}
		byte[] value = source.value(record);
		if (value == null) {
			this.unreadable = true;
			return 0;
		}
		List<InboxQueue> queues = this.readdressing.queues(record.in(unfinished), value);
		for (InboxQueue queue : queues) {
			if (queue.wasHandedOut(record.sequence())) {
				this.open.computeIfAbsent(queue, (absent) -> new HashSet<>()).add(record.sequence());
			}
		}
		if (!queues.isEmpty()) {
			this.records.add(record.in(queues));
			this.values.add(value);
			this.buffered += record.size();
			if (this.buffered >= FRAME_BYTES) {
				flush(target, file);
			}
		}
		return unfinished.size();
	}

	private void flush(Segment target, FrameFile file) throws IOException {
		if (!this.records.isEmpty()) {
			target.length = file.write(target.length, this.records.get(0).sequence(), InboxRecord.encode(this.records),
					this.values);
			this.records.forEach(target::add);
			this.records.clear();
			this.values.clear();
			this.buffered = 0;
		}
	}

	/** Decides which queues a record is in from now on. */
	interface Readdressing {

		List<InboxQueue> queues(InboxRecord record, byte[] value);

	}

}
