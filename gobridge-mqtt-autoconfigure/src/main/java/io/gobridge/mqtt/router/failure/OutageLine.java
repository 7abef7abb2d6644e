package io.gobridge.mqtt.router.failure;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;

import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Lane;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one lane whose futures have failed in an outage. A whole window of them
 * can fail at once, so one thread takes them in their order, and only the first probes.
 * The lane begins no other message until all are done.
 */
final class OutageLine {

	private final Lane lane;

	private final Executor executor;

	private final HandlerLife life;

	private final ReentrantLock lock = new ReentrantLock();

	private final PriorityQueue<Entry> entries = new PriorityQueue<>(1, Comparator.comparingLong(Entry::place));

	private boolean working;

	OutageLine(Lane lane, Executor executor, HandlerLife life) {
		this.lane = lane;
		this.executor = executor;
		this.life = life;
	}

	/**
	 * Adds a message. Never blocks.
	 * @param handling handles it to its end
	 * @param ended runs after that, or instead if the session has no threads any more
	 */
	void add(long place, Runnable handling, Runnable ended) {
		this.lock.lock();
		try {
			this.entries.add(new Entry(place, handling, ended));
			if (this.working) {
				return;
			}
			this.working = true;
			this.lane.hold();
		}
		finally {
			this.lock.unlock();
		}
		work(() -> {
			// Futures fail in any order: gives the earlier ones time to join.
			this.life.waitBeforeRetry(Outages.FIRST_DELAY);
			handleNext();
		});
	}

	private void work(Runnable task) {
		try {
			this.executor.execute(task);
		}
		catch (RejectedExecutionException ex) {
			// Stopping: left unsettled.
			for (Entry next = take(); next != null; next = take()) {
				next.ended().run();
			}
		}
	}

	private void handleNext() {
		for (Entry next = take(); next != null; next = take()) {
			try {
				next.handling().run();
			}
			catch (RuntimeException | Error ex) {
				// The rest would wait forever.
				work(this::handleNext);
				throw ex;
			}
			finally {
				next.ended().run();
			}
		}
	}

	private @Nullable Entry take() {
		Entry next;
		this.lock.lock();
		try {
			next = this.entries.poll();
			this.working = next != null;
		}
		finally {
			this.lock.unlock();
		}
		if (next == null) {
			this.lane.release();
		}
		return next;
	}

	private record Entry(long place, Runnable handling, Runnable ended) {
	}

}
