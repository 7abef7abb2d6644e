package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * Schedules a session's <i>probes</i>, the handler calls that show whether an outage is
 * over, from a start to the next stop. A <i>waiter</i> is a queue of messages that an
 * outage holds up. Waiters take turns, so that neither threads nor probes grow with their
 * number. One thread watches all waiters, and only while there are any.
 * <p>
 * Causes take turns, so a small outage does not queue behind a large one. Each success
 * starts two more probes of its cause beyond the limits, so the end of an outage spreads
 * quickly.
 */
public final class ProbeScheduler {

	/**
	 * The interval between checks of the waiters, and so how soon they notice a paused or
	 * removed route, or the end of the connection.
	 */
	static final Duration TICK = Duration.ofMillis(100);

	static final int MAX_RUNNING = 16;

	static final int MAX_PER_TICK = 5;

	/** While all running probes hang, another begins after this many ticks. */
	static final int MAX_STALLED_TICKS = 10;

	private static final Logger logger = LoggerFactory.getLogger(ProbeScheduler.class);

	private final Executor executor;

	private final HandlerLife life;

	private final Mutex lock = new Mutex();

	/**
	 * The waiting turns by cause, starting with the cause that is served next. Guarded by
	 * the lock, like the next three fields.
	 */
	private final Map<String, Set<Turn>> waiting = new LinkedHashMap<>();

	/** The probes that count against the limit, oldest first. */
	private final Set<Turn> running = new LinkedHashSet<>();

	private int stalledTicks;

	private boolean watching;

	/** Waits that end without a probe, and so need no turn. */
	private final Queue<Turn> ending = new ConcurrentLinkedQueue<>();

	public ProbeScheduler(Executor executor, HandlerLife life) {
		this.executor = executor;
		this.life = life;
	}

	/**
	 * Resumes a waiter once, after a delay or later. Never blocks.
	 * @param cause equal for waiters that may depend on the same thing
	 */
	void schedule(Waiter waiter, String cause, Duration delay) {
		this.lock.run(() -> {
			// Adds a tick if the watching thread runs, since its current tick is partly
			// over.
			long ticks = delay.dividedBy(TICK) + (this.watching ? 1 : 0);
			enqueue(new Turn(waiter, cause, ticks));
		});
		watchIfNeeded();
	}

	private void enqueue(Turn turn) {
		this.waiting.computeIfAbsent(turn.cause, (cause) -> new LinkedHashSet<>()).add(turn);
	}

	private boolean dequeue(Turn turn) {
		Set<Turn> turns = this.waiting.get(turn.cause);
		if (turns == null || !turns.remove(turn)) {
			return false;
		}
		// Moves the cause to the end of the map, so that other causes go first.
		this.waiting.remove(turn.cause);
		if (!turns.isEmpty()) {
			this.waiting.put(turn.cause, turns);
		}
		return true;
	}

	private boolean hasWaiters() {
		return this.lock.get(() -> !this.waiting.isEmpty() || !this.ending.isEmpty());
	}

	private void watchIfNeeded() {
		boolean begins = this.lock.get(() -> {
			boolean needed = !this.watching && hasWaiters();
			this.watching |= needed;
			return needed;
		});
		if (begins && !execute(this::watch)) {
			this.lock.run(() -> this.watching = false);
			if (!this.life.isStopping()) {
				this.life.delayUntilStopping(Duration.ofSeconds(1)).thenRun(this::watchIfNeeded);
			}
		}
	}

	private void watch() {
		try {
			boolean stopping = false;
			while (hasWaiters()) {
				if (stopping) {
					this.life.sleep(TICK);
				}
				else {
					this.life.waitBeforeRetry(TICK);
					stopping = this.life.isStopping();
				}
				checkWaiters();
				resumeEnding();
				this.lock.get(this::takeTurns).forEach(this::start);
			}
		}
		finally {
			this.lock.run(() -> this.watching = false);
			watchIfNeeded();
		}
	}

	/**
	 * Finds the waiters that are due or must end. They are asked outside the lock, since
	 * they take other locks.
	 */
	private void checkWaiters() {
		for (Turn turn : this.lock.get(() -> this.waiting.values().stream().flatMap(Set::stream).toList())) {
			if (!turn.waiter.mustEnd()) {
				boolean due = --turn.ticks <= 0 && turn.waiter.mayProbe();
				this.lock.run(() -> turn.due = due);
			}
			else if (this.lock.get(() -> dequeue(turn))) {
				this.ending.add(turn);
			}
		}
	}

	/**
	 * Resumes the waiters that end without a probe. Most return at once, so a few threads
	 * serve all. If those threads block, the next tick adds more.
	 */
	private void resumeEnding() {
		for (int i = Math.min(this.ending.size(), MAX_RUNNING); i > 0; i--) {
			if (!execute(this::drainEnding) && this.life.isStopping()) {
				// Runs on this thread, since the executor may have shut down.
				drainEnding();
			}
		}
	}

	private void drainEnding() {
		for (Turn turn = this.ending.poll(); turn != null; turn = this.ending.poll()) {
			turn.waiter.resume(turn);
		}
	}

	private List<Turn> takeTurns() {
		if (++this.stalledTicks >= MAX_STALLED_TICKS) {
			for (Iterator<Turn> oldest = this.running.iterator(); this.running.size() >= MAX_RUNNING;) {
				oldest.next();
				oldest.remove();
			}
		}
		List<Turn> turns = new ArrayList<>();
		while (turns.size() < MAX_PER_TICK && this.running.size() < MAX_RUNNING) {
			Turn turn = takeDue(this.waiting.values());
			if (turn == null) {
				break;
			}
			this.stalledTicks = 0;
			turns.add(turn);
		}
		return turns;
	}

	private @Nullable Turn takeDue(Iterable<Set<Turn>> causes) {
		for (Set<Turn> turns : causes) {
			for (Turn turn : turns) {
				if (turn.due) {
					dequeue(turn);
					this.running.add(turn);
					return turn;
				}
			}
		}
		return null;
	}

	private void start(Turn turn) {
		if (!execute(() -> turn.waiter.resume(turn))) {
			this.lock.run(() -> {
				this.running.remove(turn);
				enqueue(turn);
			});
			watchIfNeeded();
		}
	}

	private boolean execute(Runnable task) {
		try {
			this.executor.execute(task);
			return true;
		}
		catch (RuntimeException | Error ex) {
			if (!this.life.isStopping()) {
				logger.error("No thread is available to probe an outage. Its messages keep waiting", ex);
			}
			return false;
		}
	}

	/**
	 * Messages that wait for a turn to probe: one of a route's queues, or all of its
	 * topics that wait on disk.
	 */
	interface Waiter {

		/** Whether the wait is over without a probe. Must not block. */
		boolean mustEnd();

		/** Whether a probe that is due makes sense now. Must not block. */
		boolean mayProbe();

		/**
		 * Probes or ends the wait, on a thread that may block. The waiter must end the
		 * turn afterwards.
		 */
		void resume(Turn turn);

	}

	/** One wait, and the probe that follows it. */
	final class Turn {

		private final Waiter waiter;

		private final String cause;

		/** The ticks until the probe is due, counted down by the watching thread. */
		private long ticks;

		private boolean due;

		private Turn(Waiter waiter, String cause, long ticks) {
			this.waiter = waiter;
			this.cause = cause;
			this.ticks = ticks;
		}

		/** Makes room for another probe. */
		void end(boolean succeeded) {
			ProbeScheduler.this.lock.run(() -> ProbeScheduler.this.running.remove(this));
			for (int i = 0; succeeded && i < 2; i++) {
				Turn next = ProbeScheduler.this.lock
					.get(() -> takeDue(List.of(ProbeScheduler.this.waiting.getOrDefault(this.cause, Set.of()))));
				if (next != null) {
					start(next);
				}
			}
		}

	}

}
