package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.OwnerTable;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.log.SegmentRewriter;
import org.jspecify.annotations.Nullable;

/**
 * Ends the keeping of {@linkplain KeptMessages messages}, oldest first, when they expire
 * or their room is needed. The kept messages are thus always one range of the log. Only
 * for the thread of the inbox, except for {@link #oldest()}.
 */
public final class Retention {

	/**
	 * A segment is rewritten once its oldest record has outlasted the retention by this
	 * fraction. Most segments expire as a whole before that.
	 */
	private static final int GRACE = 8;

	private static final long SHORTEST_GRACE = Duration.ofSeconds(10).toMillis();

	/** The number of notes in memory beyond which a rewrite stores some in the frames. */
	private static final int MAX_NOTES = 1024;

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final KeptMessages kept;

	/** In milliseconds, or 0 if the retention is off. */
	private final long period;

	private final Function<Duration, Instant> ago;

	private final Runnable rewritten;

	private long limit = Long.MAX_VALUE;

	private volatile @Nullable Instant oldest;

	/**
	 * Begins to keep new messages, if there is a period.
	 * @param ago tells the arrival time of a message of an age
	 * @param rewritten runs when segments were replaced or removed
	 */
	public Retention(InboxLog<InboxQueue> log, QueueTable queues, @Nullable Duration period,
			Function<Duration, Instant> ago, Runnable rewritten) {
		this.log = log;
		this.queues = queues;
		this.kept = queues.kept();
		this.period = (period != null) ? Collections.min(List.of(period, ChronoUnit.MILLENNIA.getDuration())).toMillis()
				: 0;
		this.ago = ago;
		this.rewritten = rewritten;
		if (this.period > 0) {
			this.kept.begin(log.nextSequence());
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

	/** Works out the room for kept messages, after the volume was measured. */
	public void measure() {
		// Also without a retention, since other inboxes on the volume need the sizes.
		long needed = isActive() ? this.log.unfinishedBytes((queue) -> !queue.key.isReplay()) : this.log.bytes();
		this.limit = this.log.space().limitForKept(this.log.bytes(), needed);
	}

	/**
	 * Drops the messages that have expired, and stores notes that have piled up. Rewrites
	 * at most one segment, and returns whether it did.
	 */
	public boolean advance() throws IOException {
		long cutoff = cutoff();
		// The clock may have been set back.
		this.kept.expiredBefore = Math.min(this.kept.expiredBefore, cutoff);
		Segment<InboxQueue> first = dropExpired(cutoff);
		this.oldest = (first != null && this.period > 0) ? Instant.ofEpochMilli(Math.max(first.earliest(), cutoff))
				: null;
		if (first == null && this.period == 0) {
			dropBefore(OwnerTable.KEEPS_NONE);
		}
		long overdue = cutoff - Math.max(SHORTEST_GRACE, this.period / GRACE);
		if (first != null && Math.max(first.earliest(), this.kept.expiredBefore) < overdue && !isReplayed(first)) {
			this.kept.expiredBefore = cutoff;
			rewrite(first);
			return true;
		}
		Long noted = this.kept.firstNoteBeyond(MAX_NOTES);
		if (noted != null) {
			Map.Entry<Long, Segment<InboxQueue>> holder = this.log.segments().floorEntry(noted);
			if (holder != null && holder.getValue().last() >= noted) {
				rewrite(holder.getValue());
			}
			// The note's record may be gone, as after damage.
			this.kept.copied(noted, noted);
		}
		return noted != null;
	}

	/**
	 * Drops whole segments, up to one that a replay still needs. Returns the first
	 * segment that stays.
	 */
	private @Nullable Segment<InboxQueue> dropExpired(long cutoff) {
		for (Segment<InboxQueue> segment : segments()) {
			if (this.log.keeps(segment)) {
				if (segment.latest() >= cutoff || isReplayed(segment)) {
					return segment;
				}
				dropBefore(segment.last() + 1);
			}
		}
		return null;
	}

	/** Drops as many kept messages as are in the way of new messages of a size. */
	public boolean makeRoom(long incoming) throws IOException {
		evict(this.log.bytes() + incoming - this.limit, false);
		evict(this.log.bytes() + incoming - this.log.space().limitForReplayed(), true);
		return false;
	}

	private void evict(long excess, boolean evenReplayed) throws IOException {
		if (excess <= 0) {
			return;
		}
		List<Segment<InboxQueue>> chosen = new ArrayList<>();
		long freed = 0;
		for (Segment<InboxQueue> segment : segments()) {
			boolean replayed = isReplayed(segment);
			if (freed >= excess || this.log.isActive(segment)
					|| (replayed && !evenReplayed && this.log.keeps(segment))) {
				break;
			}
			long needed = segment.unfinishedBytes((queue) -> !queue.key.isReplay());
			// A segment that is mostly backlog frees nothing, and so is no reason to drop
			// its few finished records, or the backlog once that is handled.
			if (this.log.keeps(segment) && (replayed || segment.isReclaimable(needed))) {
				chosen.add(segment);
				freed += Math.max(0, segment.length() - needed);
			}
		}
		if (!chosen.isEmpty()) {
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
			// A rewrite has to keep what a reader has read ahead.
			for (InboxQueue queue : this.queues.all()) {
				InboxReader reader = queue.reader;
				if (reader != null && queue.key.isReplay() && segment.lastSequenceOf(queue) >= 0) {
					reader.putBack();
				}
			}
			rewrite(segment);
		}
	}

	/** The segments that may have kept records, oldest first. */
	private Collection<Segment<InboxQueue>> segments() {
		Long first = this.log.segments().floorKey(this.kept.from());
		return this.log.segments().tailMap((first != null) ? first : 0).values();
	}

	private static boolean isReplayed(Segment<InboxQueue> segment) {
		return segment.hasUnfinished((queue) -> queue.key.isReplay());
	}

	private void dropBefore(long sequence) {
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
