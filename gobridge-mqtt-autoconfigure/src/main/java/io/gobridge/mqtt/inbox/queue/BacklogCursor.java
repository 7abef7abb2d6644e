package io.gobridge.mqtt.inbox.queue;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.store.FrameFile;
import org.jspecify.annotations.Nullable;

/**
 * Walks through the unfinished records of one route in small steps. The cursor's position
 * is a sequence number, so segments may be rewritten or deleted between two steps. A
 * cursor that is no longer used does not prevent the deletion of any file. Records that
 * are stored after the first step are not visited. Only the thread of the inbox moves a
 * cursor.
 */
public final class BacklogCursor {

	/**
	 * The bytes that one step may read. After each step, the inbox can store new
	 * messages.
	 */
	private static final int BUDGET = 128 << 10;

	/**
	 * Charged to the budget for each frame (a batch of records), on top of its bytes,
	 * since small frames cost time too.
	 */
	private static final int FRAME_COST = 256;

	private final long after;

	private BacklogSelection selection;

	/** All records before this sequence number have been visited. */
	private volatile long position;

	/**
	 * The segment that {@link #offset} refers to. Remembering segment and offset saves
	 * searching for the position at each step.
	 */
	private @Nullable Segment<InboxQueue> segment;

	private long offset;

	private long budget;

	/**
	 * From this sequence number on, records of other routes and kept ones are visited
	 * too.
	 */
	private LongSupplier allFrom = () -> Long.MAX_VALUE;

	/** The queues whose unfinished records are visited. */
	private BiPredicate<BacklogSelection, InboxQueue> reaches = BacklogSelection::includes;

	/** Creates a cursor that begins after a sequence number. */
	public BacklogCursor(BacklogSelection selection, long after) {
		this.selection = selection;
		this.after = after;
		this.position = after + 1;
	}

	/**
	 * Returns a new cursor that starts at the beginning of the same range. Call this
	 * method only while no scan uses this cursor.
	 */
	public BacklogCursor again() {
		return new BacklogCursor(this.selection, this.after);
	}

	/**
	 * The next sequence number to visit. Any thread may read it, to see whether the
	 * cursor advances.
	 */
	public long position() {
		return this.position;
	}

	BacklogSelection selection() {
		return this.selection;
	}

	/** The segment of the record that is being visited, or was visited last. */
	Segment<InboxQueue> segment() {
		return Objects.requireNonNull(this.segment);
	}

	/**
	 * Limits the selection to the queues whose number is below the given number, unless
	 * the selection already has such a limit.
	 */
	void endWithQueue(LongSupplier number) {
		if (this.selection.endQueue() == Long.MAX_VALUE) {
			this.selection = this.selection.endingAt(this.selection.endSequence(), number.getAsLong());
		}
	}

	/** Lets the cursor visit every kept record in the segments of the selected time. */
	void includeKept(QueueTable queues) {
		this.allFrom = queues::keptFrom;
	}

	/** Lets the cursor visit all that an erasure removes. */
	void includeErased(QueueTable queues) {
		includeKept(queues);
		this.reaches = BacklogSelection::discardsFrom;
	}

	void restart() {
		this.position = this.after + 1;
		this.segment = null;
	}

	/**
	 * Takes one step, which visits the next unfinished records of the selected queues.
	 */
	Step advance(InboxLog<InboxQueue> log, QueueTable queues, Visitor visitor) throws IOException {
		if (this.selection.endSequence() == Long.MAX_VALUE) {
			this.selection = this.selection.endingAt(log.nextSequence(), this.selection.endQueue());
		}
		List<InboxQueue> own = queues.all()
			.stream()
			.filter((queue) -> this.reaches.test(this.selection, queue))
			.toList();
		Segment<InboxQueue> next = nextSegment(log, own);
		if (next == null) {
			return Step.ENDED;
		}
		if (next != this.segment) {
			this.segment = next;
			this.offset = FrameFile.START;
		}
		if (next.isDamaged()) {
			return Step.AWAITS_REPAIR;
		}
		try {
			return read(next, lastSequence(next, own), queues, visitor);
		}
		catch (NoSuchFileException | EOFException ex) {
			log.markDamaged(next);
			return Step.AWAITS_REPAIR;
		}
	}

	private @Nullable Segment<InboxQueue> nextSegment(InboxLog<InboxQueue> log, List<InboxQueue> own) {
		long end = this.selection.endSequence();
		if (this.position >= end) {
			return null;
		}
		Long from = log.segments().floorKey(this.position);
		for (Segment<InboxQueue> candidate : log.segments().subMap((from != null) ? from : 0, end).values()) {
			if (lastSequence(candidate, own) >= this.position) {
				return candidate;
			}
		}
		return null;
	}

	private long lastSequence(Segment<InboxQueue> segment, List<InboxQueue> queues) {
		if (segment.last() >= this.allFrom.getAsLong()
				&& this.selection.overlaps(segment.earliest(), segment.latest())) {
			return segment.last();
		}
		return queues.stream().mapToLong(segment::lastSequenceOf).max().orElse(-1);
	}

	private Step read(Segment<InboxQueue> segment, long last, QueueTable queues, Visitor visitor) throws IOException {
		this.budget = BUDGET;
		while (this.position <= last && this.offset < segment.length()) {
			if (this.budget <= 0) {
				return Step.CONTINUES;
			}
			FrameFile.Frame frame = segment.frameAt(this.offset);
			if (frame == null) {
				throw new EOFException("A frame is damaged");
			}
			this.budget -= FRAME_COST + frame.list().length;
			for (InboxRecord<InboxQueue> record : segment.records(frame, queues)) {
				if (record.sequence() >= this.selection.endSequence()) {
					return Step.ENDED;
				}
				if (record.sequence() >= this.position && !visit(record, visitor)) {
					return Step.STOPPED;
				}
			}
			this.offset = frame.end();
		}
		this.position = Math.max(this.position, last + 1);
		return Step.CONTINUES;
	}

	private boolean visit(InboxRecord<InboxQueue> record, Visitor visitor) throws IOException {
		List<InboxQueue> owners = record.unfinishedOwners();
		owners.removeIf((queue) -> !this.reaches.test(this.selection, queue));
		boolean wanted = !owners.isEmpty() || record.sequence() >= this.allFrom.getAsLong();
		if (wanted && !visitor.visit(record, owners, isSelected(record))) {
			return false;
		}
		this.position = record.sequence() + 1;
		return true;
	}

	private boolean isSelected(InboxRecord<InboxQueue> record) throws IOException {
		return this.selection.mayInclude(record.sequence(), record.receivedAt())
				&& (this.selection.topicFilter() == null || this.selection.matches(value(record)));
	}

	/** Reads the encoded message of the record that is being visited. */
	byte[] value(InboxRecord<InboxQueue> record) throws IOException {
		this.budget -= record.length();
		byte[] value = segment().value(record);
		if (value == null) {
			throw new EOFException("A value is damaged");
		}
		return value;
	}

	/** How a step has ended. */
	enum Step {

		CONTINUES, AWAITS_REPAIR,

		/**
		 * The visitor has returned {@code false} for a record. The next step begins with
		 * that record.
		 */
		STOPPED,

		ENDED

	}

	interface Visitor {

		/**
		 * Visits a record, and returns whether the cursor may move past it.
		 * @param owners the queues of the selection that have not finished the record
		 * @param selected whether the record matches the selection's topic filter and age
		 * limit
		 */
		boolean visit(InboxRecord<InboxQueue> record, List<InboxQueue> owners, boolean selected) throws IOException;

	}

}
