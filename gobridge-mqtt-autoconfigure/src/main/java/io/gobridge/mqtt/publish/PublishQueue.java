package io.gobridge.mqtt.publish;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.MemoryBudget;
import org.jspecify.annotations.Nullable;

/**
 * The messages that have not been sent yet, in order, followed by those whose callers are
 * waiting for room. These move up without their callers, so that no later thread can
 * overtake them. Guarded by the lock of {@link OutboundMessages}.
 */
final class PublishQueue {

	private final Deque<PendingPublish> accepted = new ArrayDeque<>();

	private final Deque<PendingPublish> callers = new ArrayDeque<>();

	/** Requests whose replies cannot arrive yet. They count as accepted. */
	private final Deque<PendingPublish> withheld = new ArrayDeque<>();

	private final int capacity;

	/** The reply topic, or {@code null} while replies cannot arrive. */
	private @Nullable String replyTopic;

	/**
	 * How many of {@link #accepted} are stored elsewhere, where another limit applies.
	 */
	private int kept;

	/** The size of the accepted messages that are not stored elsewhere. */
	private final MemoryBudget.Share memory;

	PublishQueue(int capacity, MemoryBudget budget) {
		this.memory = budget.newShare();
		this.capacity = capacity;
	}

	int size() {
		return this.accepted.size() + this.withheld.size() + this.callers.size();
	}

	Stream<PendingPublish> stream() {
		return Stream.of(this.accepted, this.withheld, this.callers).flatMap(Deque::stream);
	}

	boolean offer(PendingPublish pending) {
		if (!this.callers.isEmpty() || isFull()) {
			return false;
		}
		entered(pending);
		accept(pending);
		return true;
	}

	private void accept(PendingPublish pending) {
		if (pending.request == null) {
			this.accepted.add(pending);
		}
		else if (this.replyTopic == null) {
			this.withheld.add(pending);
		}
		else {
			pending.replyTo(this.replyTopic);
			this.accepted.add(pending);
		}
	}

	/**
	 * Replies can arrive: requests move behind all other messages, in order.
	 */
	void release(String replyTopic) {
		this.replyTopic = replyTopic;
		this.withheld.forEach(this::accept);
		this.withheld.clear();
	}

	/**
	 * Replies can no longer arrive: unsent requests wait.
	 * @param over receives the messages that nothing waits for any more, which are
	 * removed
	 */
	void withhold(Consumer<PendingPublish> over) {
		this.replyTopic = null;
		this.accepted.removeIf((pending) -> {
			boolean request = pending.request != null && pending.connections == 0;
			if (request) {
				this.withheld.add(pending);
			}
			return request;
		});
		this.withheld.removeIf((pending) -> {
			if (pending.isOver()) {
				left(pending);
				over.accept(pending);
			}
			return pending.isOver();
		});
	}

	private boolean isFull() {
		return this.accepted.size() + this.withheld.size() - this.kept >= this.capacity || this.memory.free() <= 0;
	}

	/**
	 * Adds a message that is stored elsewhere. It takes no room from the others.
	 */
	void add(PendingPublish pending) {
		this.accepted.add(pending);
		entered(pending);
	}

	private void entered(PendingPublish pending) {
		if (pending.kept != null) {
			this.kept++;
		}
		else {
			this.memory.add(pending.bytes);
		}
	}

	private void left(PendingPublish pending) {
		if (pending.kept != null) {
			this.kept--;
		}
		else {
			this.memory.add(-pending.bytes);
		}
	}

	/**
	 * Queues a message whose caller waits until {@link PendingPublish#room} is
	 * {@code null}.
	 */
	void line(PendingPublish pending, Lock lock) {
		pending.room = lock.newCondition();
		this.callers.add(pending);
	}

	/**
	 * Puts a message before all others, even if that makes the queue longer than its
	 * limit.
	 */
	void putBack(PendingPublish pending) {
		this.accepted.addFirst(pending);
		entered(pending);
	}

	@Nullable PendingPublish peek() {
		while (!isFull() && !this.callers.isEmpty()) {
			PendingPublish caller = this.callers.remove();
			entered(caller);
			accept(caller);
			wake(caller);
		}
		return this.accepted.peek();
	}

	boolean isNext(PendingPublish pending) {
		return this.accepted.peek() == pending;
	}

	void remove() {
		left(this.accepted.remove());
	}

	/**
	 * Removes a message whose caller has stopped waiting.
	 */
	void leave(PendingPublish caller) {
		this.callers.remove(caller);
		wake(caller);
	}

	/**
	 * Removes messages that must not wait any longer.
	 * @param unsent receives those that had been accepted
	 * @param waiting receives those that had not
	 */
	void expire(long now, Consumer<PendingPublish> unsent, Consumer<PendingPublish> waiting) {
		removeLate(this.accepted, now, unsent);
		removeLate(this.withheld, now, unsent);
		removeLate(this.callers, now, waiting);
	}

	private void removeLate(Deque<PendingPublish> from, long now, Consumer<PendingPublish> action) {
		for (Iterator<PendingPublish> iterator = from.iterator(); iterator.hasNext();) {
			PendingPublish pending = iterator.next();
			if (pending.isTimedOut(now) || pending.isExpired(now)) {
				iterator.remove();
				if (from != this.callers) {
					left(pending);
				}
				action.accept(pending);
				wake(pending);
			}
		}
	}

	void clear() {
		this.callers.forEach(PublishQueue::wake);
		this.callers.clear();
		this.accepted.clear();
		this.withheld.clear();
		this.replyTopic = null;
		this.kept = 0;
		this.memory.set(0);
	}

	private static void wake(PendingPublish pending) {
		Condition room = pending.room;
		pending.room = null;
		if (room != null) {
			room.signal();
		}
	}

}
