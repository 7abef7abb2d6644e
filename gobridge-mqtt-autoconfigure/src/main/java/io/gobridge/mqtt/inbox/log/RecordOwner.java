package io.gobridge.mqtt.inbox.log;

import java.util.Set;

/**
 * One of those for whom the log keeps a record. The owner knows which of its records are
 * finished, and the log counts the others. Any thread may read the counts.
 */
public abstract class RecordOwner {

	public final long number;

	volatile long backlog;

	volatile long oldest;

	protected RecordOwner(long number) {
		this.number = number;
	}

	/** How many of its records are unfinished. */
	public long backlog() {
		return this.backlog;
	}

	/** When the oldest unfinished one was received, in milliseconds of the epoch. */
	public long oldest() {
		return this.oldest;
	}

	/** Stored in each frame, so that recovery can recreate the owner. */
	protected abstract byte[] encodedKey();

	protected abstract boolean isUnfinished(long sequence);

	/** Whether no earlier record is unfinished. */
	protected abstract boolean isFirstUnfinished(long sequence);

	protected abstract boolean wasHandedOut(long sequence);

	/** Returns whether the record was unfinished. */
	protected abstract boolean finish(long sequence);

	/** Forgets the records in a range that a rewrite could not copy. */
	protected abstract void retain(long first, long last, Set<Long> copied);

	/** When the oldest record in use was received, or the estimate if none is in use. */
	protected abstract long oldestInUseOr(long estimate);

}
