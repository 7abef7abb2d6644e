package io.gobridge.mqtt.inbox.log;

import java.util.Set;

/**
 * A recipient for which the log keeps records, such as the queue of a route. The owner
 * knows which of its records are finished, and the log counts the unfinished records. Any
 * thread may read the counts.
 */
public abstract class RecordOwner {

	public final long number;

	volatile long backlog;

	volatile long oldest;

	protected RecordOwner(long number) {
		this.number = number;
	}

	/** How many records this owner has not finished. */
	public long backlog() {
		return this.backlog;
	}

	/** When the oldest unfinished record was received, in milliseconds of the epoch. */
	public long oldest() {
		return this.oldest;
	}

	/**
	 * The owner's identity, which is stored with its records so that recovery can
	 * recreate the owner.
	 */
	protected abstract byte[] encodedKey();

	protected abstract boolean isUnfinished(long sequence);

	/** Whether this owner has finished all records before the given sequence number. */
	protected abstract boolean isFirstUnfinished(long sequence);

	protected abstract boolean wasHandedOut(long sequence);

	/** Marks a record as finished, and returns whether it was unfinished before. */
	protected abstract boolean finish(long sequence);

	/**
	 * Called after a segment was rewritten. Forgets the records from {@code first} to
	 * {@code last} that were not copied to the new segment.
	 */
	protected abstract void retain(long first, long last, Set<Long> copied);

	/**
	 * The arrival time of the oldest unfinished record that was handed to a reader, or
	 * the given estimate if there is no such record.
	 */
	protected abstract long oldestInUseOr(long estimate);

}
