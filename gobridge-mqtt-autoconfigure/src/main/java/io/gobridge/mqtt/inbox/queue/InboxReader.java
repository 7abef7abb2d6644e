package io.gobridge.mqtt.inbox.queue;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.runtime.MemoryBudget;
import org.jspecify.annotations.Nullable;

/**
 * Hands out the records of one recipient in order of arrival. It reads ahead by a bounded
 * number of messages and bytes; the rest of the backlog is only on disk. Its consumer may
 * park an entry there again, and recall it later by its sequence number.
 */
public final class InboxReader {

	final QueueKey key;

	/** Names its work in reports of failures. */
	final String action;

	/** Only for the thread of the inbox, like the four fields below. */
	final List<QueueProgress> queues = new ArrayList<>();

	/** No unread record is before this offset in this segment. */
	@Nullable Segment<?> segment;

	long offset;

	/** Whether reading has failed, and waits for the timer. */
	boolean failed;

	/** Whether its queues have been taken from it. */
	boolean detached;

	/** Set before it gets its first entry. */
	volatile @Nullable Parking parking;

	/**
	 * Whether it waits for older records that may yet become its own, or for a discard.
	 */
	volatile boolean held = true;

	/** Whether records are on disk that it has not read. */
	volatile boolean behind;

	private final Callbacks inbox;

	private final Runnable available;

	private final int capacity;

	/** The bytes that all readers together hold. */
	private final MemoryBudget.Share memory;

	private final Queue<InboxEntry> ready = new ConcurrentLinkedQueue<>();

	private final AtomicInteger readyCount = new AtomicInteger();

	/** Of the entries that are ready or unsettled. */
	private final AtomicLong bytes = new AtomicLong();

	private final Queue<Recalled> recalled = new ConcurrentLinkedQueue<>();

	/** Counted apart, since entries that are ready may have to wait for these. */
	private final AtomicLong recalledBytes = new AtomicLong();

	private volatile boolean recallStarved;

	public InboxReader(Callbacks inbox, QueueKey key, int window, MemoryBudget.Share memory, Runnable available) {
		this.inbox = inbox;
		this.key = key;
		this.action = "read for '" + key.route() + "'";
		this.capacity = Math.max(64, 3 * window);
		this.memory = memory;
		this.available = available;
	}

	/** Takes the next entry, if one is ready. */
	public @Nullable InboxEntry poll() {
		InboxEntry entry;
		synchronized (this.ready) {
			entry = this.ready.poll();
		}
		if (entry != null && this.readyCount.decrementAndGet() == this.capacity / 2 && this.behind) {
			this.inbox.refill().run();
		}
		return entry;
	}

	/** Finishes an entry. That is durable with the next checkpoint. */
	public void settle(InboxEntry entry) {
		release(entry);
		this.inbox.settled().accept(entry);
		if ((this.behind && wantsMore()) || this.recallStarved) {
			this.inbox.refill().run();
		}
	}

	/** Lets go of an entry that stays unfinished until it is recalled and settled. */
	public void park(InboxEntry entry) {
		release(entry);
		Objects.requireNonNull(this.parking).park(this, entry);
		this.inbox.refill().run();
	}

	/** Asks for a parked entry, which {@link #pollRecalled()} then returns. */
	public void recall(long sequence) {
		Objects.requireNonNull(this.parking).recall(this, sequence);
		this.inbox.refill().run();
	}

	/** Whether it answers no more recalls before a recalled entry is let go. */
	public boolean isRecallStarved() {
		return this.recallStarved;
	}

	/** Takes the next answer, in the order of the recalls, if one is ready. */
	public @Nullable Recalled pollRecalled() {
		return this.recalled.poll();
	}

	/** Lets go of an entry that stays in the inbox for the next reader. */
	public void release(InboxEntry entry) {
		if (entry.release()) {
			(entry.recalled ? this.recalledBytes : this.bytes).addAndGet(-entry.weight);
			this.memory.add(-entry.weight);
		}
	}

	/**
	 * Lets go of the entries that are ready and chosen. Their records stay unfinished.
	 * Not at the same time as {@link #poll()}.
	 */
	public void withdraw(LongPredicate chosen) {
		for (Iterator<InboxEntry> entries = this.ready.iterator(); entries.hasNext();) {
			InboxEntry entry = entries.next();
			if (chosen.test(entry.sequence)) {
				entries.remove();
				this.readyCount.decrementAndGet();
				release(entry);
			}
		}
		this.inbox.refill().run();
	}

	/** Whether it has handed out everything that is on the disk for it. */
	public boolean isExhausted() {
		// In the order in which a message passes these stages.
		return !this.held && !this.behind && this.ready.isEmpty();
	}

	/** Whether a message for it waits to be stored. Ask before {@link #isExhausted()}. */
	public boolean isExpecting() {
		return this.key.uncommitted.get() > 0;
	}

	public boolean isHeld() {
		return this.held;
	}

	/** Whether it reads no more before something is settled, for lack of memory. */
	public boolean isStarved() {
		return this.behind && this.ready.isEmpty() && !hasMemory();
	}

	/** Leaves what is unsettled to the next reader of the same recipient. */
	public void close() {
		this.inbox.closed().accept(this);
	}

	/** Whether it has to be filled from the disk, and can be. */
	boolean needsFill() {
		return this.behind && !this.held && !this.failed && wantsMore();
	}

	private boolean wantsMore() {
		return this.readyCount.get() <= this.capacity / 2 && hasMemory();
	}

	boolean hasRoom() {
		return this.readyCount.get() < this.capacity && hasMemory();
	}

	/** It may take as much as it leaves to the others, and always one message. */
	private boolean hasMemory() {
		long held = this.bytes.get();
		return held == 0 || held < this.memory.free();
	}

	boolean hasRoomForRecall() {
		// Before the bytes are read, so that no settlement goes unnoticed.
		this.recallStarved = true;
		long held = this.recalledBytes.get();
		boolean room = held == 0 || held < this.memory.free();
		this.recallStarved = !room;
		return room;
	}

	void recalled(long sequence, @Nullable InboxEntry entry) {
		if (entry != null) {
			this.recalledBytes.addAndGet(entry.weight);
			this.memory.add(entry.weight);
		}
		this.recalled.add(new Recalled(sequence, entry));
	}

	boolean hasUnread() {
		for (QueueProgress queue : this.queues) {
			if (queue.hasUnread()) {
				return true;
			}
		}
		return false;
	}

	void add(InboxEntry entry) {
		if (entry.owner instanceof QueueProgress queue && !queue.barred.isEmpty()
				&& queue.barred.contains(entry.sequence)) {
			entry.release();
			return;
		}
		this.bytes.addAndGet(entry.weight);
		this.memory.add(entry.weight);
		this.readyCount.incrementAndGet();
		this.ready.add(entry);
	}

	/** Journals a copy that its consumer does not get, or a crash would bring it back. */
	void skipped(InboxEntry copy) {
		copy.release();
		this.inbox.settled().accept(copy);
	}

	/** Waits for older records. What is ready is read again behind them. */
	void rewind() {
		this.held = true;
		// An entry that is polled in between would overtake those that are put back.
		synchronized (this.ready) {
			for (InboxEntry entry = this.ready.poll(); entry != null; entry = this.ready.poll()) {
				this.readyCount.decrementAndGet();
				release(entry);
				for (QueueProgress queue : this.queues) {
					queue.putBack(entry);
				}
			}
		}
		this.segment = null;
		this.behind = hasUnread();
	}

	/** Tells its consumer to look. */
	void announce() {
		this.behind = hasUnread();
		this.available.run();
	}

	void detach() {
		for (InboxEntry entry = this.ready.poll(); entry != null; entry = this.ready.poll()) {
			release(entry);
		}
		for (Recalled answer = pollRecalled(); answer != null; answer = pollRecalled()) {
			InboxEntry entry = answer.entry();
			if (entry != null) {
				release(entry);
			}
		}
		this.detached = true;
		this.queues.forEach(QueueProgress::detach);
	}

	/** Takes requests from any thread to that of the inbox, in their order. */
	interface Parking {

		void park(InboxReader reader, InboxEntry entry);

		void recall(InboxReader reader, long sequence);

	}

	/**
	 * The answer to a recall.
	 *
	 * @param sequence what was asked for
	 * @param entry {@code null} if the record is gone, as after damage
	 */
	public record Recalled(long sequence, @Nullable InboxEntry entry) {
	}

	/** How a reader reaches the thread of the inbox, from any other. */
	public record Callbacks(Runnable refill, Consumer<InboxEntry> settled, Consumer<InboxReader> closed) {
	}

}
