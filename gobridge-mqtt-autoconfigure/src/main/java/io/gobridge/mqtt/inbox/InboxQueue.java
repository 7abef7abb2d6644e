package io.gobridge.mqtt.inbox;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import org.jspecify.annotations.Nullable;

/**
 * The records that carry one number, and which of them are finished. Its size depends on
 * what has been handed out, not on the backlog. Only for the thread of the inbox, except
 * for the volatile fields.
 */
final class InboxQueue {

	final long number;

	final Address address;

	/** The records that its reader has, by sequence number and in that order. */
	final Map<Long, InboxEntry> handedOut = new LinkedHashMap<>();

	/** Unfinished records before {@link #next} that no reader has. */
	private final NavigableSet<Long> returned = new TreeSet<>();

	/** No record from this sequence number on has been handed out. */
	private long next;

	volatile @Nullable InboxReader reader;

	/** How many records are unfinished. */
	volatile long backlog;

	/** When the oldest of them was received, in milliseconds of the epoch. */
	volatile long oldest;

	InboxQueue(long number, Address address, long next) {
		this.number = number;
		this.address = address;
		this.next = next;
	}

	boolean isUnread(long sequence) {
		return sequence >= this.next || this.returned.contains(sequence);
	}

	boolean isUnfinished(long sequence) {
		return isUnread(sequence) || this.handedOut.containsKey(sequence);
	}

	boolean hasUnread() {
		return this.backlog > this.handedOut.size();
	}

	/** No unread record is before this sequence number. */
	long readPosition() {
		return this.returned.isEmpty() ? this.next : this.returned.first();
	}

	void handOut(InboxEntry entry) {
		readUpTo(entry.sequence);
		this.handedOut.put(entry.sequence, entry);
	}

	void readUpTo(long sequence) {
		while (!this.returned.isEmpty() && this.returned.first() <= sequence) {
			this.returned.pollFirst();
		}
		this.next = Math.max(this.next, sequence + 1);
	}

	/** Returns whether the record was unfinished. */
	boolean finish(long sequence) {
		return this.handedOut.remove(sequence) != null || this.returned.remove(sequence);
	}

	/**
	 * Forgets records in a range that the disk no longer has, since nothing counts them.
	 */
	void retain(long first, long last, Set<Long> present) {
		Predicate<Long> lost = (sequence) -> sequence >= first && sequence <= last && !present.contains(sequence);
		this.handedOut.keySet().removeIf(lost);
		this.returned.removeIf(lost);
	}

	boolean wasHandedOut(long sequence) {
		return sequence < this.next;
	}

	/** The next reader gets what this one has not finished. */
	void detach() {
		this.returned.addAll(this.handedOut.keySet());
		this.handedOut.clear();
		this.reader = null;
	}

	void write(FieldWriter fields) {
		fields.writeLong(this.number).writeBytes(this.address.encode()).writeLong(this.next);
		fields.writeInt(this.returned.size() + this.handedOut.size());
		this.returned.forEach(fields::writeLong);
		this.handedOut.keySet().forEach(fields::writeLong);
	}

	static InboxQueue read(FieldReader fields) {
		InboxQueue queue = new InboxQueue(fields.readLong(), Address.decode(fields.readBytes()), fields.readLong());
		for (int count = fields.readInt(); count > 0; count--) {
			queue.returned.add(fields.readLong());
		}
		return queue;
	}

}
