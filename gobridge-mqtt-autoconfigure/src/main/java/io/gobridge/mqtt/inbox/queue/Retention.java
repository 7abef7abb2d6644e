package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxSpace;
import io.gobridge.mqtt.inbox.log.OwnerTable;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.log.SegmentRewriter;
import io.gobridge.mqtt.store.Scrubbing;
import org.jspecify.annotations.Nullable;

/**
 * Ends the keeping of {@linkplain KeptMessages messages}, oldest first, when they expire
 * or their room is needed. The kept messages are thus always one range of the log. The
 * records of a replay are backlog, and stay beyond that range. Only for the thread of the
 * inbox, except for {@link #oldest()}.
 */
public final class Retention {

	/**
	 * A segment is rewritten once its oldest record has outlasted the retention by this
	 * fraction, or by {@link Scrubbing#LONGEST_GRACE}. Most segments expire as a whole
	 * before that.
	 */
	private static final int GRACE = 8;

	private static final long SHORTEST_GRACE = Duration.ofSeconds(10).toMillis();

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final KeptMessages kept;

	/** In milliseconds, or 0 if the retention is off. */
	private final long period;

	private final Function<Duration, Instant> ago;

	private final Runnable rewritten;

	private final NoteUpkeep notes;

	private long limit = Long.MAX_VALUE;

	/** The latest arrival of a message that was dropped for room in this run. */
	private long evicted = Long.MIN_VALUE;

	/** The size that the whole retention would have needed at that time. */
	private long wantedSize;

	private volatile @Nullable Instant oldest;

	/**
	 * Begins to keep new messages, if there is a period.
	 * @param ago tells the arrival time of a message of an age
	 * @param crashed whether the last run has ended without a stop
	 * @param rewritten runs when segments were replaced or removed
	 */
	public Retention(InboxLog<InboxQueue> log, QueueTable queues, @Nullable Duration period,
			Function<Duration, Instant> ago, boolean crashed, Runnable rewritten) {
		this.log = log;
		this.queues = queues;
		this.kept = queues.kept();
		this.period = (period != null) ? Collections.min(List.of(period, ChronoUnit.MILLENNIA.getDuration())).toMillis()
				: 0;
		this.kept.history.period = this.period;
		this.ago = ago;
		this.rewritten = rewritten;
		this.notes = new NoteUpkeep(log, queues);
		if (this.period == 0 || (log.segments().isEmpty() && log.nextSequence() > 1)) {
			// An inbox without segments stays closed while it is switched off.
			this.kept.interrupt();
		}
		if (this.period > 0) {
			this.kept.begin(log.nextSequence());
			// The clock may have been set back.
			long before = segments().stream().mapToLong(Segment::latest).reduce(cutoff(Duration.ZERO) - 1, Math::max);
			this.kept.history.resume(log.nextSequence(), before, crashed);
		}
	}

	/** Whether messages are kept. After the retention is switched off, that ends soon. */
	public boolean isActive() {
		return this.kept.from() != OwnerTable.KEEPS_NONE;
	}

	/** When the oldest kept message arrived, or {@code null} if none is kept. */
	public @Nullable Instant oldest() {
		return this.oldest;
	}

	/**
	 * Messages that arrived before this time, in milliseconds of the epoch, have expired.
	 */
	long cutoff() {
		return (this.period > 0) ? cutoff(Duration.ofMillis(this.period)) : Long.MAX_VALUE;
	}

	/** The arrival time, in milliseconds of the epoch, of a message of an age. */
	long cutoff(Duration age) {
		return this.ago.apply(age).toEpochMilli();
	}

	/**
	 * The maximum size that the inbox would need for its retention, or 0 if no message of
	 * that time was dropped for room.
	 */
	public long lackingSize() {
		return (this.evicted >= cutoff()) ? this.wantedSize : 0;
	}

	/** Works out the room for kept messages, after the volume was measured. */
	public void measure() {
		// Also without a retention, since other inboxes on the volume need the sizes.
		long needed = isActive() ? this.log.unfinishedBytes((queue) -> true) : this.log.bytes();
		this.limit = this.log.space().limitForKept(this.log.bytes(), needed);
	}

	/**
	 * Drops the messages that have expired, and stores notes that have piled up. Rewrites
	 * at most one segment, and returns whether more can be done without waiting.
	 */
	public boolean advance() throws IOException {
		long cutoff = cutoff();
		// The clock may have been set back.
		this.kept.expiredBefore = Math.min(this.kept.expiredBefore, cutoff);
		Segment<InboxQueue> first = dropExpired(cutoff);
		this.oldest = (first != null && this.period > 0) ? Instant.ofEpochMilli(Math.max(first.earliest(), cutoff))
				: null;
		// Only a checkpoint with kept messages stores the records of a replay.
		if (first == null && this.period == 0 && this.queues.orders().running(BacklogOrder.Action.REPLAY).isEmpty()) {
			dropBefore(OwnerTable.KEEPS_NONE);
		}
		long overdue = cutoff - Math.clamp(this.period / GRACE, SHORTEST_GRACE, Scrubbing.LONGEST_GRACE.toMillis());
		if (first != null && Math.max(first.earliest(), this.kept.expiredBefore) < overdue) {
			this.kept.expiredBefore = cutoff;
			rewrite(first);
			return true;
		}
		return this.notes.advance(cutoff(Duration.ZERO), this::rewrite);
	}

	/** Drops whole segments, and returns the first segment that stays. */
	private @Nullable Segment<InboxQueue> dropExpired(long cutoff) {
		for (Segment<InboxQueue> segment : segments()) {
			if (this.log.keeps(segment)) {
				if (segment.latest() >= cutoff) {
					return segment;
				}
				dropBefore(segment.last() + 1);
			}
		}
		return null;
	}

	/** Drops as many kept messages as are in the way of new messages of a size. */
	public boolean makeRoom(long incoming) throws IOException {
		evict(this.log.bytes() + incoming - this.limit);
		return false;
	}

	private void evict(long excess) throws IOException {
		if (excess <= 0) {
			return;
		}
		List<Segment<InboxQueue>> chosen = new ArrayList<>();
		long freed = 0;
		for (Segment<InboxQueue> segment : segments()) {
			if (freed >= excess || this.log.isActive(segment)) {
				break;
			}
			long needed = segment.unfinishedBytes((queue) -> true);
			// A segment that is mostly backlog frees nothing, and so is no reason to drop
			// its few finished records, or the backlog once that is handled.
			if (this.log.keeps(segment) && segment.isReclaimable(needed)) {
				chosen.add(segment);
				freed += Math.max(0, segment.length() - needed);
			}
		}
		if (!chosen.isEmpty()) {
			long reach = Math.max(1, cutoff(Duration.ZERO) - chosen.getFirst().earliest());
			this.wantedSize = InboxSpace.sizeForKept((double) this.log.bytes() * this.period / reach);
			this.evicted = Math.max(this.evicted, chosen.getLast().latest());
			dropBefore(chosen.getLast().last() + 1);
			free(chosen);
		}
	}

	/** Removes the finished segments first, since a rewrite needs room and may fail. */
	private void free(List<Segment<InboxQueue>> segments) throws IOException {
		List<Segment<InboxQueue>> needed = new ArrayList<>();
		for (Segment<InboxQueue> segment : segments) {
			if (segment.hasUnfinished((queue) -> true)) {
				needed.add(segment);
			}
			else {
				this.log.remove(segment);
			}
		}
		this.rewritten.run();
		// Store the new range before a rewrite. After a crash, it would otherwise seem
		// longer than it is. This also deletes the removed files.
		this.log.checkpoint(false);
		this.log.space().measure(this.log.bytes());
		for (Segment<InboxQueue> segment : needed) {
			rewrite(segment);
		}
	}

	/** The segments that may have kept records, oldest first. */
	private Collection<Segment<InboxQueue>> segments() {
		Long first = this.log.segments().floorKey(this.kept.from());
		return this.log.segments().tailMap((first != null) ? first : 0).values();
	}

	private void dropBefore(long sequence) {
		segments().stream().takeWhile((segment) -> segment.first < sequence).forEach((segment) -> {
			this.kept.history.gaps.addUntil(segment.latest());
			this.log.stale().add(segment.first);
		});
		this.kept.dropBefore(sequence);
		this.log.markDirty();
	}

	private void rewrite(Segment<InboxQueue> segment) throws IOException {
		try {
			new SegmentRewriter<>(this.log, (record, value) -> record.owners()).run(List.of(segment));
		}
		finally {
			this.rewritten.run();
		}
	}

}
