package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.Segment;
import org.jspecify.annotations.Nullable;

/**
 * Bounds what the {@link KeptMessages} hold in memory and in each checkpoint. Redriven
 * messages become notes, and notes go into the frames. Only for the thread of the inbox.
 */
final class NoteUpkeep {

	/** The number of notes in memory beyond which a rewrite stores some in the frames. */
	private static final int MAX_NOTES = 1024;

	/**
	 * The same number for a while after the notes of a backlog were stored. Its expiry
	 * may add a note for each record, and would rewrite one segment again and again.
	 */
	private static final int MAX_NOTES_IN_BACKLOG = 32 * MAX_NOTES;

	private static final long BACKLOG_REST = Duration.ofSeconds(10).toMillis();

	/** How long redriven messages collect for one search, unless they are many. */
	private static final long MATCH_INTERVAL = Duration.ofMinutes(5).toMillis();

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final KeptMessages kept;

	private @Nullable RedriveMatch match;

	/** When the last search began, or no redriven message was waiting. */
	private long matchedAt;

	private long backlogNotedAt;

	NoteUpkeep(InboxLog<InboxQueue> log, QueueTable queues) {
		this.log = log;
		this.queues = queues;
		this.kept = queues.kept();
	}

	/** Rewrites at most one segment, and returns whether more can be done at once. */
	boolean advance(long now, Rewrite rewrite) throws IOException {
		return matchRedriven(now) | storeNotes(now, rewrite);
	}

	/** Takes a step of the search for redriven messages, once they have piled up. */
	private boolean matchRedriven(long now) throws IOException {
		if (this.kept.history.redriven.isEmpty()) {
			this.matchedAt = now;
		}
		if (this.match == null
				&& (this.kept.history.redriven.size() > MAX_NOTES || Math.abs(now - this.matchedAt) > MATCH_INTERVAL)) {
			this.matchedAt = now;
			this.match = new RedriveMatch(this.queues, BacklogSelection.of("", null, null));
		}
		BacklogCursor.Step step = (this.match != null) ? this.match.advance(this.log, this.queues) : null;
		if (step == BacklogCursor.Step.ENDED) {
			this.match = null;
			this.log.markDirty();
		}
		return step != null && step != BacklogCursor.Step.AWAITS_REPAIR;
	}

	private boolean storeNotes(long now, Rewrite rewrite) throws IOException {
		Long noted = this.kept.firstNoteBeyond(MAX_NOTES);
		if (noted == null) {
			return false;
		}
		Map.Entry<Long, Segment<InboxQueue>> holder = this.log.segments().floorEntry(noted);
		if (holder != null && holder.getValue().last() >= noted) {
			if (holder.getValue().hasUnfinished((queue) -> true)) {
				if (Math.abs(now - this.backlogNotedAt) < BACKLOG_REST
						&& this.kept.firstNoteBeyond(MAX_NOTES_IN_BACKLOG) == null) {
					return false;
				}
				this.backlogNotedAt = now;
			}
			rewrite.run(holder.getValue());
		}
		// The note's record may be gone, as after damage.
		this.kept.copied(noted, noted);
		return true;
	}

	interface Rewrite {

		void run(Segment<InboxQueue> segment) throws IOException;

	}

}
