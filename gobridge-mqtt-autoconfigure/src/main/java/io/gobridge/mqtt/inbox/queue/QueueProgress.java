package io.gobridge.mqtt.inbox.queue;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.RecordOwner;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;

/**
 * Which records of a queue are unread, handed out or finished. Its size depends on what
 * has been handed out, not on the backlog. Only for the thread of the inbox.
 */
class QueueProgress extends RecordOwner {

	final QueueKey key;

	/** The records that its reader has, by sequence number and in that order. */
	private final Map<Long, InboxEntry> handedOut = new LinkedHashMap<>();

	/** Unfinished records before {@link #next} that no reader has. */
	private final NavigableSet<Long> returned = new TreeSet<>();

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
		return this.handedOut.isEmpty() ? estimate : this.handedOut.values().iterator().next().receivedAt;
	}

	boolean isUnread(long sequence) {
		return sequence >= this.next || this.returned.contains(sequence);
	}

	@Override
	protected boolean isUnfinished(long sequence) {
		return isUnread(sequence) || this.handedOut.containsKey(sequence);
	}

	@Override
	protected boolean isFirstUnfinished(long sequence) {
		return sequence <= readPosition()
				&& (this.handedOut.isEmpty() || sequence <= this.handedOut.keySet().iterator().next());
	}

	boolean hasUnread() {
		return backlog() > this.handedOut.size();
	}

	/** No unread record is before this sequence number. */
	long readPosition() {
		return this.returned.isEmpty() ? this.next : this.returned.first();
	}

	InboxEntry handOut(InboxRecord<?> record, MqttDelivery message) {
		InboxEntry entry = new InboxEntry(this, this.key, record, message);
		readUpTo(entry.sequence);
		this.handedOut.put(entry.sequence, entry);
		return entry;
	}

	void readUpTo(long sequence) {
		while (!this.returned.isEmpty() && this.returned.first() <= sequence) {
			this.returned.pollFirst();
		}
		this.next = Math.max(this.next, sequence + 1);
	}

	/** Moves past an unfinished record that an earlier process has handed out. */
	void pass(long sequence) {
		this.returned.add(sequence);
		this.next = Math.max(this.next, sequence + 1);
	}

	@Override
	protected boolean finish(long sequence) {
		return this.handedOut.remove(sequence) != null || this.returned.remove(sequence);
	}

	@Override
	protected void retain(long first, long last, Set<Long> copied) {
		Predicate<Long> lost = (sequence) -> sequence >= first && sequence <= last && !copied.contains(sequence);
		this.handedOut.keySet().removeIf(lost);
		this.returned.removeIf(lost);
	}

	@Override
	protected boolean wasHandedOut(long sequence) {
		return sequence < this.next;
	}

	/** The next reader gets what this one has not finished. */
	void detach() {
		this.returned.addAll(this.handedOut.keySet());
		this.handedOut.clear();
	}

	/** Writes the position and the unfinished records before it. */
	void writeProgress(FieldWriter fields) {
		fields.writeLong(this.next).writeInt(this.returned.size() + this.handedOut.size());
		this.returned.forEach(fields::writeLong);
		this.handedOut.keySet().forEach(fields::writeLong);
	}

	void readProgress(FieldReader fields) {
		this.next = fields.readLong();
		for (int count = fields.readInt(); count > 0; count--) {
			this.returned.add(fields.readLong());
		}
	}

}
