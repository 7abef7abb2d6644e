package io.gobridge.mqtt.inbox.queue;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.RecordOwner;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;

/**
 * Tracks which records of a queue are unread, handed out to the reader, finished, or
 * parked. A parked record is dropped from memory until the reader recalls it. The memory
 * of this object grows with the number of records that were read but not finished, and
 * not with the backlog. Only for the thread of the inbox.
 */
class QueueProgress extends RecordOwner {

	/**
	 * Stored as a record's file offset when a rewrite of its segment has made the real
	 * offset unknown.
	 */
	static final long MOVED = -1;

	/**
	 * Stored in place of the number of unfinished records, to say that packed sequence
	 * numbers follow.
	 */
	private static final int PACKED = -1;

	/**
	 * If {@link #returned} and {@link #parked} together have more records than this, the
	 * checkpoint stores their sequence numbers in a compact encoding.
	 */
	private static final int MANY = 1024;

	final QueueKey key;

	/**
	 * The sequence numbers of the records that an operator is about to remove. No reader
	 * gets these records.
	 */
	final Set<Long> barred = new HashSet<>(0);

	/**
	 * The records that the queue's reader has in memory, by sequence number and in that
	 * order.
	 */
	private final Map<Long, InboxEntry> handedOut = new LinkedHashMap<>();

	/**
	 * The unfinished records before {@link #next} that count as unread, for example
	 * because a reader has put them back.
	 */
	private final SequenceTable returned = new SequenceTable(0);

	/**
	 * The parked records, which stay here until they are finished. Each has three values:
	 * its arrival time, its file offset, and its length and checksum packed into one
	 * long.
	 */
	private final SequenceTable parked = new SequenceTable(3);

	/** No record from this sequence number on has been handed out. */
	private long next;

	QueueProgress(long number, QueueKey key, long next) {
		super(number);
		this.key = key;
		this.next = next;
	}

	public QueueKey key() {
		return this.key;
	}

	@Override
	protected byte[] encodedKey() {
		return this.key.encode();
	}

	@Override
	protected long oldestInUseOr(long estimate) {
		if (this.parked.first() < firstHandedOut()) {
			return parked(this.parked.first()).receivedAt();
		}
		return this.handedOut.isEmpty() ? estimate : this.handedOut.values().iterator().next().receivedAt;
	}

	private long firstHandedOut() {
		return this.handedOut.isEmpty() ? Long.MAX_VALUE : this.handedOut.keySet().iterator().next();
	}

	boolean isUnread(long sequence) {
		return sequence >= this.next || this.returned.contains(sequence);
	}

	@Override
	protected boolean isUnfinished(long sequence) {
		return isUnread(sequence) || this.handedOut.containsKey(sequence) || isParked(sequence);
	}

	@Override
	protected boolean isFirstUnfinished(long sequence) {
		return sequence <= readPosition() && sequence <= firstHandedOut() && sequence <= this.parked.first();
	}

	boolean hasUnread() {
		return backlog() > this.handedOut.size() + this.parked.size();
	}

	/** No unread record is before this sequence number. */
	long readPosition() {
		return this.returned.isEmpty() ? this.next : this.returned.first();
	}

	InboxEntry handOut(InboxRecord<?> record, MqttDelivery message) {
		InboxEntry entry = new InboxEntry(this, this.key, record, message, false);
		readUpTo(entry.sequence);
		this.handedOut.put(entry.sequence, entry);
		return entry;
	}

	void readUpTo(long sequence) {
		while (!this.returned.isEmpty() && this.returned.first() <= sequence) {
			this.returned.remove(this.returned.first());
		}
		this.next = Math.max(this.next, sequence + 1);
	}

	Collection<InboxEntry> handedOut() {
		return this.handedOut.values();
	}

	/**
	 * Makes a record unread again. Call this method only for an entry that the reader's
	 * consumer has not polled.
	 */
	void putBack(InboxEntry entry) {
		if (this.handedOut.remove(entry.sequence, entry)) {
			this.returned.put(entry.sequence);
		}
	}

	/**
	 * Parks an entry, so that only its location on disk stays in memory. Ignores an entry
	 * that this queue has not handed out.
	 */
	void park(InboxEntry entry) {
		if (this.handedOut.remove(entry.sequence, entry)) {
			park(entry.sequence, entry.receivedAt, entry.at, entry.size - InboxRecord.LIST_BYTES, entry.checksum);
		}
	}

	private void park(long sequence, long receivedAt, long at, int length, int checksum) {
		this.parked.put(sequence, receivedAt, at, ((long) length << 32) | Integer.toUnsignedLong(checksum));
	}

	int parkedCount() {
		return this.parked.size();
	}

	boolean isParked(long sequence) {
		return this.parked.contains(sequence);
	}

	/**
	 * Returns the parked record with this sequence number. Its list of owners is empty.
	 */
	InboxRecord<?> parked(long sequence) {
		long[] values = this.parked.get(sequence);
		return new InboxRecord<>(sequence, values[0], List.of(), values[1], (int) (values[2] >>> 32), (int) values[2]);
	}

	/** Updates the file offset of a record, if the record is handed out or parked. */
	void locate(InboxRecord<?> record) {
		InboxEntry entry = this.handedOut.get(record.sequence());
		if (entry != null) {
			entry.at = record.at();
		}
		else if (isParked(record.sequence())) {
			move(record, record.at());
		}
	}

	private void move(InboxRecord<?> record, long at) {
		park(record.sequence(), record.receivedAt(), at, record.length(), record.checksum());
	}

	/**
	 * Advances {@link #next} past an unfinished record without handing the record out.
	 * The record still counts as unread.
	 */
	void pass(long sequence) {
		this.returned.put(sequence);
		this.next = Math.max(this.next, sequence + 1);
	}

	@Override
	protected boolean finish(long sequence) {
		return this.handedOut.remove(sequence) != null || this.returned.remove(sequence)
				|| this.parked.remove(sequence);
	}

	@Override
	protected void retain(long first, long last, Set<Long> copied) {
		LongPredicate rewritten = (sequence) -> sequence >= first && sequence <= last;
		this.handedOut.keySet().removeIf((sequence) -> rewritten.test(sequence) && !copied.contains(sequence));
		for (InboxEntry entry : this.handedOut.values()) {
			if (rewritten.test(entry.sequence)) {
				entry.at = MOVED;
			}
		}
		for (SequenceTable table : List.of(this.returned, this.parked)) {
			for (long sequence = table.ceiling(first); sequence <= last; sequence = table.ceiling(sequence + 1)) {
				if (!copied.contains(sequence)) {
					table.remove(sequence);
				}
				else if (table == this.parked) {
					move(parked(sequence), MOVED);
				}
			}
		}
	}

	@Override
	protected boolean wasHandedOut(long sequence) {
		return sequence < this.next;
	}

	/**
	 * Makes all unfinished records unread again when the reader closes, so that the next
	 * reader gets them.
	 */
	void detach() {
		this.parked.forEach(this.returned::put);
		this.parked.clear();
		this.handedOut.keySet().forEach(this.returned::put);
		this.handedOut.clear();
	}

	/** Makes the records unread again that were taken away from the reader's consumer. */
	void putBackAllExcept(Set<Long> inUse) {
		List.copyOf(this.handedOut.values())
			.stream()
			.filter((entry) -> !inUse.contains(entry.sequence))
			.forEach(this::putBack);
		for (long sequence = this.parked.first(); sequence < Long.MAX_VALUE; sequence = this.parked
			.ceiling(sequence + 1)) {
			if (!inUse.contains(sequence)) {
				this.parked.remove(sequence);
				this.returned.put(sequence);
			}
		}
	}

	/** Counts all records as finished, so that a late settlement has no effect. */
	void finishAll() {
		detach();
		this.returned.clear();
		this.next = Long.MAX_VALUE;
	}

	/**
	 * Writes {@link #next}, and the sequence numbers of the unfinished records before it.
	 */
	void writeProgress(FieldWriter fields) {
		fields.writeLong(this.next);
		int putBack = this.returned.size() + this.parked.size();
		if (putBack > MANY) {
			fields.writeInt(PACKED).writeBytes(this.returned.pack()).writeBytes(this.parked.pack());
			fields.writeInt(this.handedOut.size());
		}
		else {
			fields.writeInt(putBack + this.handedOut.size());
			this.returned.forEach(fields::writeLong);
			this.parked.forEach(fields::writeLong);
		}
		this.handedOut.keySet().forEach(fields::writeLong);
	}

	void readProgress(FieldReader fields) {
		this.next = fields.readLong();
		int count = fields.readInt();
		if (count == PACKED) {
			this.returned.addPacked(fields.readBytes());
			this.returned.addPacked(fields.readBytes());
			count = fields.readInt();
		}
		for (; count > 0; count--) {
			this.returned.put(fields.readLong());
		}
	}

}
