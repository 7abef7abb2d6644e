package io.gobridge.mqtt.inbox.queue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;

import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.OwnerTable;
import io.gobridge.mqtt.inbox.log.Recipient;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Knows which records the inbox keeps for replays, and what their routes have done with
 * them. Only for the thread of the inbox, except for {@link #from()}.
 * <p>
 * A frame names the routes of each record, so a handled record needs nothing more. Any
 * other {@link Fate} is a {@link Note}. Notes stay in memory and in the checkpoint, until
 * a rewrite of their segment stores them in the frames. For its route, a note in memory
 * replaces those in the frame.
 */
public final class KeptMessages {

	final KeptHistory history;

	/** Finds a queue by its number. */
	private final LongFunction<@Nullable InboxQueue> queues;

	private final BacklogOrderBook orders;

	/** The notes that are not in the frames yet, by sequence number. */
	private final NavigableMap<Long, List<Note>> notes = new TreeMap<>();

	/**
	 * The stored form of the notes of a rewrite, so that a frame names each only once.
	 */
	private final Map<Note, Recipient> encoded = new HashMap<>();

	private volatile long from = OwnerTable.KEEPS_NONE;

	/** A rewrite drops the finished records that arrived before this time. */
	long expiredBefore = Long.MIN_VALUE;

	KeptMessages(LongFunction<@Nullable InboxQueue> queues, BacklogOrderBook orders) {
		this.queues = queues;
		this.orders = orders;
		this.history = new KeptHistory(orders);
	}

	/** The first sequence number that is kept, or {@link OwnerTable#KEEPS_NONE}. */
	public long from() {
		return this.from;
	}

	/** Keeps the records from a sequence number on, unless records are kept already. */
	public void begin(long sequence) {
		this.from = Math.min(this.from, sequence);
	}

	/** The retention that the inbox last ran with, or {@code null} if it is unknown. */
	public @Nullable Duration lastRetention() {
		return (this.history.period >= 0 && this.from != OwnerTable.KEEPS_NONE) ? Duration.ofMillis(this.history.period)
				: null;
	}

	/** Records that messages up to now are missing, as after an import. */
	public void interrupt() {
		this.history.gaps.addUntil(ReplayGaps.OPEN);
	}

	/** Stops keeping the records before a sequence number. */
	void dropBefore(long sequence) {
		this.from = Math.max(this.from, sequence);
		this.notes.headMap(this.from).clear();
	}

	void note(long sequence, Fate fate, String route) {
		if (sequence >= this.from) {
			List<Note> own = this.notes.computeIfAbsent(sequence, (absent) -> new ArrayList<>(1));
			own.removeIf((note) -> note.route.equals(route));
			own.add(new Note(fate, route));
		}
	}

	/** Whether a record was erased, and no rewrite has removed it yet. */
	boolean awaitsErasure(long sequence) {
		return this.notes.getOrDefault(sequence, List.of()).contains(Note.ERASED);
	}

	/**
	 * The sequence number of the first note in memory, if more than a limit are there.
	 */
	@Nullable Long firstNoteBeyond(int limit) {
		return (this.notes.size() > limit) ? this.notes.firstKey() : null;
	}

	/**
	 * Notes a discard. A replayed record only leaves its replay, since it was handled.
	 */
	void discarded(InboxQueue queue, long sequence) {
		if (queue.key.isReplay()) {
			this.orders.countMissed(queue.key);
		}
		else {
			note(sequence, Fate.DISCARDED, queue.key.route());
		}
	}

	/** What has become of a record, for each route that has finished it. */
	List<Note> notesOf(InboxRecord<InboxQueue> record) {
		List<Note> newer = this.notes.getOrDefault(record.sequence(), List.of());
		List<Note> found = new ArrayList<>(newer);
		for (Recipient recipient : record.recipients()) {
			String route = QueueKey.routeOf(recipient.encodedKey());
			InboxQueue queue = this.queues.apply(recipient.number());
			if (recipient.isNote()) {
				if (newer.stream().noneMatch((note) -> note.route.equals(route))) {
					found.add(new Note(Fate.ALL.get((int) -recipient.number()), route));
				}
			}
			else if (!route.isEmpty() && (queue == null || !queue.isUnfinished(record.sequence()))) {
				found.add(new Note(Fate.FINISHED, route));
			}
		}
		return found;
	}

	/** Whether a route with these ids has handled a record with these notes. */
	static boolean isHandledBy(Set<String> ids, List<Note> notes) {
		boolean handled = false;
		for (Note note : notes) {
			if (ids.contains(note.route)) {
				if (note.fate == Fate.LEFT_OUT) {
					return false;
				}
				handled |= !notes.contains(new Note(Fate.DISCARDED, note.route));
			}
		}
		return handled;
	}

	/**
	 * Erases a record. That is a gap for the routes that have handled it, or still will.
	 * @param filter matches its topic
	 * @param leaving the queues from which it is discarded
	 */
	void erase(InboxRecord<InboxQueue> record, TopicFilter filter, Predicate<InboxQueue> leaving) {
		long time = record.receivedAt();
		this.history.adoptions.routesOf(time, filter::intersects)
			.forEach((route) -> this.history.gaps.add(route, time, time));
		List<Note> notes = notesOf(record);
		for (Note note : notes) {
			if (note.fate == Fate.FINISHED && isHandledBy(Set.of(note.route), notes)) {
				this.history.gaps.add(note.route, time, time);
			}
		}
		for (InboxQueue queue : record.unfinishedOwners()) {
			QueueKey.Kind kind = queue.key.kind();
			if (kind == QueueKey.Kind.ROUTE && !leaving.test(queue)) {
				this.history.gaps.add(queue.key.route(), time, time);
			}
			else if (kind == QueueKey.Kind.COVERED || kind == QueueKey.Kind.UNMATCHED) {
				this.history.gaps.addUntil(time);
			}
		}
		note(record.sequence(), Fate.ERASED, "");
	}

	/** Whether a record stays after its routes have finished it. */
	boolean isKept(InboxRecord<InboxQueue> record) {
		return record.sequence() >= this.from && !notesOf(record).contains(Note.ERASED);
	}

	/** Whether a record is in the kept range, and its frame does not call it erased. */
	boolean lacksErasure(InboxRecord<InboxQueue> record) {
		return record.sequence() >= this.from
				&& record.recipients().stream().noneMatch((recipient) -> recipient.number() == -Fate.ERASED.ordinal());
	}

	/** Whether a record is kept, and a route has finished it without a discard. */
	boolean isHandled(InboxRecord<InboxQueue> record) {
		List<Note> notes = (record.sequence() >= this.from) ? notesOf(record) : List.of();
		return !notes.contains(Note.ERASED) && isHandled(notes);
	}

	static boolean isHandled(List<Note> notes) {
		for (Note note : notes) {
			if (!notes.contains(new Note(Fate.DISCARDED, note.route))) {
				return true;
			}
		}
		return false;
	}

	@Nullable InboxRecord<InboxQueue> copyOf(InboxRecord<InboxQueue> record, List<InboxQueue> owners) {
		List<Note> notes = (record.sequence() >= this.from) ? notesOf(record) : List.of();
		boolean kept = record.sequence() >= this.from && !notes.contains(Note.ERASED);
		if (owners.isEmpty() && (!kept || notes.isEmpty())) {
			return null;
		}
		if (owners.isEmpty() && record.receivedAt() < this.expiredBefore) {
			this.history.gaps.addUntil(record.receivedAt());
			return null;
		}
		return record.with(owners, notes.stream().distinct().map(this::encode).toList());
	}

	private Recipient encode(Note note) {
		return this.encoded.computeIfAbsent(note, (absent) -> new Recipient(-note.fate.ordinal(),
				QueueKey.ofRoute(note.route, List.of(), false).encode()));
	}

	void copied(long first, long last) {
		this.notes.subMap(first, Math.max(first, last + 1)).clear();
		this.encoded.clear();
	}

	void write(FieldWriter checkpoint) {
		Map<Note, SequenceTable> tables = new HashMap<>();
		this.notes.forEach((sequence, own) -> own
			.forEach((note) -> tables.computeIfAbsent(note, (absent) -> new SequenceTable(0)).put(sequence)));
		checkpoint.writeLong(this.from).writeInt(tables.size());
		tables.forEach((note,
				table) -> checkpoint.writeByte(note.fate.ordinal()).writeText(note.route).writeBytes(table.pack()));
	}

	void read(FieldReader checkpoint) {
		this.from = checkpoint.readLong();
		for (int count = checkpoint.readInt(); count > 0; count--) {
			Fate fate = Fate.ALL.get(checkpoint.readByte());
			String route = checkpoint.readText();
			SequenceTable table = new SequenceTable(0);
			table.addPacked(checkpoint.readBytes());
			table.forEach((sequence) -> note(sequence, fate, route));
		}
	}

	/**
	 * What has become of a record. The positions are stored, and must never change. In a
	 * frame, the negated position stands in place of a queue's number.
	 */
	enum Fate {

		/** The route has finished it. Another note may say how. */
		FINISHED,

		/**
		 * The route has made it a dead letter or a stored retry, or found it a copy or
		 * expired.
		 */
		LEFT_OUT,

		/** An operator has discarded it from the route's backlog. */
		DISCARDED,

		/** No replay of any route may get it. The note names no route. */
		ERASED;

		static final List<Fate> ALL = List.of(values());

	}

	/** The fate of a record on one route. */
	record Note(Fate fate, String route) {

		static final Note ERASED = new Note(Fate.ERASED, "");

	}

}
