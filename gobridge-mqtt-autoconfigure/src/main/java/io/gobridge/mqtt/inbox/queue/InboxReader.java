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

import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.Overdraft;
import org.jspecify.annotations.Nullable;

/**
 * Hands out the records of one recipient, such as a route, in order of arrival. It reads
 * ahead by a bounded number of messages and bytes; the rest of the backlog is only on
 * disk. The consumer may {@link #park} an entry, which drops it from memory, and
 * {@link #recall} it from disk later by its sequence number.
 */
public final class InboxReader {

	final QueueKey key;

	/**
	 * Completes the sentence "the inbox could not be ..." when a failure of this reader
	 * is reported.
	 */
	final String action;

	/**
	 * The queues that this reader reads. This field and the four fields below are only
	 * for the thread of the inbox.
	 */
	final List<QueueProgress> queues = new ArrayList<>();

	/**
	 * The segment in which reading continues, at {@link #offset}. It is {@code null} if
	 * the position has to be searched for.
	 */
	@Nullable Segment<?> segment;

	long offset;

	/**
	 * Whether a read has failed, so that the reader waits for the inbox's periodic retry.
	 */
	boolean failed;

	/** Whether the reader is closed and has given up its queues. */
	boolean detached;

	/**
	 * Serves the requests to park and recall. Set before the reader gets its first entry.
	 */
	volatile @Nullable Parking parking;

	/**
	 * Whether reading is suspended, because older records may still be moved to this
	 * reader, or a discard is running.
	 */
	volatile boolean held = true;

	/** Whether this reader has unread records on disk. */
	volatile boolean behind;

	private final Callbacks inbox;

	private final Runnable available;

	private final int capacity;

	/** The heap budget that all readers of the inbox share. */
	private final MemoryBudget.Share memory;

	private final Queue<InboxEntry> ready = new ConcurrentLinkedQueue<>();

	private final AtomicInteger readyCount = new AtomicInteger();

	/**
	 * The heap bytes of the entries that were read ahead or handed out, and are not
	 * released yet. Recalled entries do not count.
	 */
	private final AtomicLong bytes = new AtomicLong();

	private final Queue<Recalled> recalled = new ConcurrentLinkedQueue<>();

	/**
	 * The heap bytes of the recalled entries, which are limited separately. Entries that
	 * were read ahead may have to wait for a parked entry. With a common limit, they
	 * could use up the memory that is needed to recall that entry.
	 */
	private final AtomicLong recalledBytes = new AtomicLong();

	private volatile boolean recallStarved;

	/** Whether the next record is large, and waits for an {@link Overdraft}. */
	private volatile boolean awaitsOverdraft;

	private volatile boolean paused;

	private final Runnable retryOverdraft = this::retryOverdraft;

	/**
	 * The room for the large record that is being loaded, and the part of it that is
	 * borrowed. Both are only for the thread of the inbox.
	 */
	private int reserved;

	private int borrowed;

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

	/**
	 * Says whether the consumer is paused. A paused consumer's large messages stay on
	 * disk, so that they do not take the room of other routes.
	 */
	public void setPaused(boolean paused) {
		if (this.paused != paused) {
			this.paused = paused;
			retryOverdraft();
		}
	}

	/** Finishes an entry. The next checkpoint makes that durable. */
	public void settle(InboxEntry entry) {
		release(entry);
		this.inbox.settled().accept(entry);
		if ((this.behind && wantsMore()) || this.recallStarved) {
			this.inbox.refill().run();
		}
	}

	/**
	 * Drops an entry from memory. Its record stays unfinished until it is recalled and
	 * settled.
	 */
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

	/**
	 * Whether recalls are waiting for memory. They continue when a recalled entry is
	 * released.
	 */
	public boolean isRecallStarved() {
		return this.recallStarved;
	}

	/** Takes the answer to the oldest recall, if it is ready. */
	public @Nullable Recalled pollRecalled() {
		return this.recalled.poll();
	}

	/**
	 * Frees the memory of an entry without settling it, so its record stays for the next
	 * reader.
	 */
	public void release(InboxEntry entry) {
		if (entry.release()) {
			(entry.recalled ? this.recalledBytes : this.bytes).addAndGet(-entry.weight);
			this.memory.add(-entry.weight);
			if (entry.overdrawn > 0) {
				overdraft(entry.recalled).repay(entry.overdrawn);
			}
		}
	}

	/**
	 * Removes the chosen entries that were read ahead. Their records stay unfinished.
	 * Must not run concurrently with {@link #poll()}.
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

	/** Whether the reader has handed out all of its stored records. */
	public boolean isExhausted() {
		// Check the stages in the order in which a message passes through them. In
		// another order, a message that reaches the next stage between two checks could
		// be missed.
		return !this.held && !this.behind && this.ready.isEmpty();
	}

	/**
	 * Whether a message for this reader waits to be stored. Call it before
	 * {@link #isExhausted()}, so as not to miss a message that is stored in between.
	 */
	public boolean isExpecting() {
		return this.key.uncommitted.get() > 0;
	}

	public boolean isHeld() {
		return this.held;
	}

	/**
	 * Whether reading is waiting for memory. It continues when an entry is settled, which
	 * for a large message may be an entry of another reader.
	 */
	public boolean isStarved() {
		return this.behind && this.ready.isEmpty() && !hasMemory();
	}

	/**
	 * Closes the reader. The next reader of the same recipient gets the unsettled
	 * records.
	 */
	public void close() {
		this.inbox.closed().accept(this);
	}

	/**
	 * Whether the reader has unread records on disk, and is ready to load some of them
	 * now.
	 */
	boolean needsFill() {
		return this.behind && !this.held && !this.failed && wantsMore();
	}

	private boolean wantsMore() {
		return this.readyCount.get() <= this.capacity / 2 && hasMemory();
	}

	boolean hasRoom() {
		return this.readyCount.get() < this.capacity && hasMemory();
	}

	/**
	 * Whether the reader may load another message. A reader may use as much memory as is
	 * still free in the shared budget. A reader that uses no memory may always load a
	 * small message.
	 */
	private boolean hasMemory() {
		long held = this.bytes.get();
		return !this.awaitsOverdraft && (held == 0 || held < this.memory.free());
	}

	/**
	 * Finds room for a record that is about to be loaded. {@link #endReservation} must
	 * follow, once its entry is added or its read has failed.
	 * @return {@code false} if the record is large and has to wait
	 */
	boolean reserve(InboxRecord<?> record, boolean recall) {
		if (!Overdraft.isLarge(record.length())) {
			return true;
		}
		int weight = InboxEntry.weightOf(record.length());
		if (!this.memory.addIfFits(weight)) {
			if (!borrow(weight, recall)) {
				return false;
			}
			this.borrowed = weight;
			this.memory.add(weight);
		}
		this.reserved = weight;
		return true;
	}

	private boolean borrow(int weight, boolean recall) {
		if (recall) {
			this.recallStarved = !overdraft(true).tryTake(weight, this.retryOverdraft);
			return !this.recallStarved;
		}
		// Set the flag first, so that a concurrent retry clears it.
		this.awaitsOverdraft = true;
		if (this.paused || !overdraft(false).tryTake(weight, this.retryOverdraft)) {
			return false;
		}
		this.awaitsOverdraft = false;
		return true;
	}

	void endReservation(boolean recall) {
		if (this.reserved > 0) {
			this.memory.add(-this.reserved);
			overdraft(recall).repay(this.borrowed);
			this.reserved = 0;
			this.borrowed = 0;
		}
	}

	private Overdraft.Account overdraft(boolean recall) {
		// Dead letters can wait long for a full store, and must not hold up routes.
		return this.memory.overdraft(recall ? Overdraft.RECALLS
				: (this.key.kind() == QueueKey.Kind.ROUTE) ? Overdraft.ROUTES : Overdraft.DEAD_LETTERS);
	}

	private void retryOverdraft() {
		if (this.awaitsOverdraft || this.recallStarved) {
			this.awaitsOverdraft = false;
			this.inbox.refill().run();
		}
	}

	/**
	 * Called periodically. Gives back what was borrowed for a consumer that has been
	 * paused since, and tries a waiting record again, since it may have been discarded.
	 */
	void reviewOverdraft() {
		this.awaitsOverdraft = false;
		if (this.paused && this.ready.stream().anyMatch((entry) -> entry.overdrawn > 0)) {
			putBack();
		}
	}

	private void passLoanTo(InboxEntry entry) {
		entry.overdrawn = this.borrowed;
		this.borrowed = 0;
	}

	boolean hasRoomForRecall() {
		// Set the flag before reading the byte count, so that a concurrent settlement
		// triggers a refill.
		this.recallStarved = true;
		long held = this.recalledBytes.get();
		boolean room = held == 0 || held < this.memory.free();
		this.recallStarved = !room;
		return room;
	}

	void recalled(@Nullable InboxEntry entry) {
		if (entry != null) {
			passLoanTo(entry);
			this.recalledBytes.addAndGet(entry.weight);
			this.memory.add(entry.weight);
		}
		this.recalled.add(new Recalled(entry));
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
		passLoanTo(entry);
		this.bytes.addAndGet(entry.weight);
		this.memory.add(entry.weight);
		this.readyCount.incrementAndGet();
		this.ready.add(entry);
	}

	/**
	 * Settles a duplicate of a record that is in several of this reader's queues. The
	 * settlement is also written to the inbox's journal, so that the duplicate is not
	 * delivered after a crash.
	 */
	void skipped(InboxEntry copy) {
		copy.release();
		this.inbox.settled().accept(copy);
	}

	/**
	 * Suspends reading and puts back the entries that were read ahead, so that older
	 * records can come first.
	 */
	void rewind() {
		this.held = true;
		putBack();
	}

	void putBack() {
		// Set first, so that the reader never seems exhausted.
		this.behind = true;
		// Lock out poll(). An entry that was polled during this loop would overtake the
		// entries that are put back.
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

	/** Notifies the consumer that entries may be ready. */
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

	/**
	 * Passes requests to park and recall from any thread to the thread of the inbox, in
	 * order.
	 */
	interface Parking {

		void park(InboxReader reader, InboxEntry entry);

		void recall(InboxReader reader, long sequence);

	}

	/**
	 * The answer to a recall.
	 *
	 * @param entry {@code null} if the record is gone, as after damage
	 */
	public record Recalled(@Nullable InboxEntry entry) {
	}

	/**
	 * The callbacks through which a reader passes work from any thread to the thread of
	 * the inbox.
	 */
	public record Callbacks(Runnable refill, Consumer<InboxEntry> settled, Consumer<InboxReader> closed) {
	}

}
