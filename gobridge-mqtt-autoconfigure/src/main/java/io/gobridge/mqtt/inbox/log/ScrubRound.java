package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Rewrites each of the {@link StaleSegments} that has a record which is neither
 * unfinished nor kept. A segment that fails or lacks room is left to the next round. Only
 * for the thread of the inbox.
 */
public final class ScrubRound<O extends RecordOwner> {

	private final InboxLog<O> log;

	/** The first sequence numbers of the remaining segments. */
	private final Queue<Long> remaining;

	public ScrubRound(InboxLog<O> log) {
		this.log = log;
		this.remaining = new ArrayDeque<>(log.stale().unscrubbed());
		// The older checkpoint file may still have the topic filter of a discard.
		log.markDirty();
	}

	public boolean hasNext() {
		return !this.remaining.isEmpty();
	}

	/**
	 * Scrubs the next segment. If nothing in it is needed, the next checkpoint deletes
	 * it.
	 * @return whether segments remain
	 */
	public boolean advance() throws IOException {
		Segment<O> segment = this.log.segments.get(this.remaining.remove());
		if (segment == null) {
			return hasNext();
		}
		if (this.log.isActive(segment)) {
			this.log.seal();
		}
		if (!segment.shares.isEmpty() || this.log.keeps(segment)) {
			if (this.log.space.isTight()) {
				return hasNext();
			}
			if (Files.notExists(segment.path) || hasUnneededRecord(segment)) {
				new SegmentRewriter<>(this.log, (record, value) -> record.owners()).run(List.of(segment));
			}
		}
		this.log.stale().scrubbed(segment);
		return hasNext();
	}

	private boolean hasUnneededRecord(Segment<O> segment) throws IOException {
		boolean[] found = { false };
		boolean intact = segment.scan(this.log.owners,
				(record) -> found[0] = found[0] || this.log.owners.copyOf(record, record.unfinishedOwners()) == null);
		return found[0] || !intact;
	}

}
