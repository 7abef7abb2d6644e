package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * Limits the memory of the durable publishes that wait to be written by an asynchronous
 * store. Thread-safe.
 */
final class WriteBuffer {

	private final MemoryBudget.Share memory;

	private final Mutex lock = new Mutex();

	/**
	 * The waiting callers, served in order of arrival so that small messages cannot
	 * starve a large message.
	 */
	private final Deque<Condition> callers = new ArrayDeque<>();

	WriteBuffer(MemoryBudget budget) {
		this.memory = budget.newShare();
	}

	/**
	 * Waits for room for a message, and reserves it. A message larger than the buffer
	 * waits until the buffer is empty.
	 * @return whether there was room in time
	 */
	boolean reserve(long bytes, Duration maxWait) {
		Condition caller = this.lock.newCondition();
		this.lock.lock();
		try {
			this.callers.add(caller);
			long nanos = TimeUnit.NANOSECONDS.convert(maxWait);
			while (this.callers.peek() != caller || (this.memory.held() > 0 && this.memory.free() < bytes)) {
				if (nanos <= 0) {
					return false;
				}
				nanos = caller.awaitNanos(nanos);
			}
			this.memory.add(bytes);
			return true;
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return false;
		}
		finally {
			this.callers.remove(caller);
			wakeFirst();
			this.lock.unlock();
		}
	}

	void release(long bytes) {
		this.memory.add(-bytes);
		this.lock.run(this::wakeFirst);
	}

	private void wakeFirst() {
		if (!this.callers.isEmpty()) {
			this.callers.element().signal();
		}
	}

}
