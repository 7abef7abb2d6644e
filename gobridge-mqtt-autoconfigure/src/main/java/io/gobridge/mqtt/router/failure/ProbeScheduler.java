package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.LaneTurns;
import io.gobridge.mqtt.runtime.CallerThreads;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * Schedules the probes of a session, from a start to the next stop. Each {@link Waiter}
 * has to get a {@link Permit} before it probes, so the number of threads and probes does
 * not grow with the number of waiters. One timer checks all waiters, and runs only while
 * there are waiters.
 * <p>
 * Probes rotate among the causes of failure, so a small outage does not queue behind a
 * large outage. Each successful probe starts two more at once, for the waiters with the
 * {@link CauseTree most similar causes}. The number of probes thus grows quickly when an
 * outage ends.
 * <p>
 * A probing lane has priority over other lanes in {@link LaneTurns}, and a probe may
 * hang. To leave room for the other lanes, the probes that the timer starts use at most a
 * quarter of the lanes that the session may run at once. The two probes that a success
 * starts have a separate count. The first begins only if such probes use less than half
 * of those lanes, and the second only if they use less than a quarter.
 */
public final class ProbeScheduler {

	/**
	 * The interval between checks of the waiters. It decides how soon a waiter notices
	 * that its route was paused or removed, or that the connection has ended.
	 */
	static final Duration TICK = Duration.ofMillis(100);

	static final int MAX_RUNNING = 16;

	static final int MAX_PER_TICK = 5;

	/**
	 * If {@link #MAX_RUNNING} probes are running and all of them hang, one more probe
	 * begins after this many ticks.
	 */
	static final int MAX_STALLED_TICKS = 10;

	private static final int[] ANY_CAUSE = {};

	private static final Logger logger = LoggerFactory.getLogger(ProbeScheduler.class);

	private final Executor executor;

	private final HandlerLife life;

	private final IntSupplier busyLanes;

	private final Mutex lock = new Mutex();

	/**
	 * The waiters' requests for a probe. Guarded by the lock, like the next four fields.
	 */
	private final CauseTree<Permit> waiting = new CauseTree<>();

	/** The probes that count against {@link #MAX_RUNNING}, oldest first. */
	private final Set<Permit> running = new LinkedHashSet<>();

	/** The running probes of lanes that are limited by {@link LaneTurns}. */
	private final Set<Permit> limited = new LinkedHashSet<>();

	private int stalledTicks;

	private boolean watching;

	/**
	 * The requests of waiters that must stop waiting without a probe. The limits on
	 * probes do not apply to them.
	 */
	private final Queue<Permit> ending = new ConcurrentLinkedQueue<>();

	/**
	 * Creates the scheduler of a session.
	 * @param busyLanes how many of the session's lanes {@link LaneTurns} lets run at once
	 */
	public ProbeScheduler(Executor executor, HandlerLife life, IntSupplier busyLanes) {
		this.busyLanes = busyLanes;
		this.executor = executor;
		this.life = life;
		life.whenStopping(() -> {
			if (hasWaiters()) {
				life.after(Duration.ZERO, this::checkWaiters);
			}
		});
	}

	/**
	 * Resumes a waiter once, after a delay or later. Never blocks.
	 * @param cause see {@link CauseTree#pathOf}
	 */
	void schedule(Waiter waiter, int[] cause, Duration delay) {
		this.lock.run(() -> {
			// If the timer is already running, its current tick is partly over. One tick
			// is added, so that the delay is not cut short.
			long ticks = delay.dividedBy(TICK) + (this.watching ? 1 : 0);
			this.waiting.add(cause, new Permit(waiter, cause, ticks));
		});
		watchIfNeeded(this.life.isStopping() ? Duration.ZERO : TICK);
	}

	/** Starts further probes, since an outage with this cause has ended for a waiter. */
	void recovered(int[] cause) {
		// The first probe replaces the probe that has succeeded. The second adds to the
		// number of running probes, so it has a lower limit.
		for (int room : new int[] { lanesDividedBy(2), lanesDividedBy(4) }) {
			Permit next = this.lock.<@Nullable Permit>get(() -> take(cause, true, room));
			if (next != null) {
				start(next);
			}
		}
	}

	private int lanesDividedBy(int divisor) {
		return Math.max(1, this.busyLanes.getAsInt() / divisor);
	}

	private boolean hasWaiters() {
		return this.lock.get(() -> !this.waiting.isEmpty() || !this.ending.isEmpty());
	}

	private void watchIfNeeded(Duration delay) {
		this.lock.run(() -> {
			if (!this.watching && hasWaiters()) {
				this.life.after(delay, this::tick);
				this.watching = true;
			}
		});
	}

	private void tick() {
		try {
			checkWaiters();
			this.lock.get(this::grantPermits).forEach(this::start);
		}
		finally {
			this.lock.run(() -> this.watching = false);
			watchIfNeeded(TICK);
		}
	}

	/**
	 * Finds the waiters whose probe is due, and resumes the waiters that must stop
	 * waiting. The waiters are called outside the lock, since they take other locks.
	 */
	private void checkWaiters() {
		for (Permit permit : this.lock.get(this.waiting::all)) {
			if (!permit.waiter.mustEnd()) {
				boolean due = --permit.ticks <= 0 && permit.waiter.mayProbe(false);
				permit.due = due;
				permit.ready = due || permit.waiter.mayProbe(true);
			}
			else if (this.lock.get(() -> this.waiting.remove(permit.cause, permit))) {
				this.ending.add(permit);
			}
		}
		resumeEnding();
	}

	/**
	 * Resumes the waiters that stop waiting without a probe. Most of these calls return
	 * at once, so a few threads are enough. If those threads block, the next tick adds
	 * more.
	 */
	private void resumeEnding() {
		for (int i = Math.min(this.ending.size(), MAX_RUNNING); i > 0; i--) {
			if (!execute(this::drainEnding) && this.life.isStopping()) {
				// The executor may have shut down during the stop, so a new thread does
				// the work.
				CallerThreads.SINGLE_USE.execute(this::drainEnding);
			}
		}
	}

	private void drainEnding() {
		for (Permit permit = this.ending.poll(); permit != null; permit = this.ending.poll()) {
			permit.waiter.resume(permit);
		}
	}

	private List<Permit> grantPermits() {
		if (++this.stalledTicks >= MAX_STALLED_TICKS) {
			for (Iterator<Permit> oldest = this.running.iterator(); this.running.size() >= MAX_RUNNING;) {
				oldest.next();
				oldest.remove();
			}
		}
		this.limited.removeIf((permit) -> --permit.ticksInLane <= 0);

		List<Permit> permits = new ArrayList<>();
		while (permits.size() < MAX_PER_TICK && this.running.size() < MAX_RUNNING) {
			Permit permit = take(ANY_CAUSE, false, lanesDividedBy(4));
			if (permit == null) {
				break;
			}
			this.stalledTicks = 0;
			permits.add(permit);
		}
		return permits;
	}

	/**
	 * Removes and returns the request whose cause is most similar to the given cause,
	 * among those that may probe now.
	 * @param early whether the probe follows a recovery, and so need not be due
	 * @param room how many probes of this kind, early or scheduled, may run in lanes that
	 * are limited by {@link LaneTurns}
	 */
	private @Nullable Permit take(int[] cause, boolean early, int room) {
		boolean full = this.limited.stream().filter((other) -> other.early == early).count() >= room;
		Predicate<Permit> suitable = (other) -> early ? other.ready : other.due;
		Permit permit = full ? this.waiting.nearestUnlimited(cause, suitable) : this.waiting.nearest(cause, suitable);
		if (permit != null) {
			permit.early = early;
			this.waiting.remove(permit.cause, permit);
			this.running.add(permit);
			if (CauseTree.isLimited(permit.cause)) {
				this.limited.add(permit);
			}
		}
		return permit;
	}

	private void start(Permit permit) {
		if (!execute(() -> permit.waiter.resume(permit))) {
			permit.end();
			schedule(permit.waiter, permit.cause, Duration.ZERO);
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
	 * A group of messages that waits for permission to probe. It is either the messages
	 * that wait in memory in one lane, or all messages of one route that wait on disk.
	 */
	interface Waiter {

		/** Whether the wait is over without a probe. Must not block. */
		boolean mustEnd();

		/**
		 * Whether a probe makes sense now. Must not block.
		 * @param early whether the reason is another waiter's recovery, and not the end
		 * of a delay
		 */
		boolean mayProbe(boolean early);

		/**
		 * Probes or ends the wait, on a thread that may block. The waiter must call
		 * {@link Permit#end} afterwards.
		 */
		void resume(Permit permit);

	}

	/**
	 * A waiter's request for one probe. Once granted, it is the permit for that probe.
	 */
	final class Permit {

		private final Waiter waiter;

		final int[] cause;

		/** The ticks until the probe is due, counted down by the timer. */
		private long ticks;

		/**
		 * The ticks until a probe that hangs is removed from {@code limited}, to make
		 * room for another.
		 */
		private long ticksInLane = LaneTurns.LONGEST_CALL.dividedBy(TICK);

		private volatile boolean due;

		/** Whether another waiter's recovery may start the probe. */
		private volatile boolean ready;

		/** Whether another waiter's recovery has started the probe. */
		boolean early;

		private Permit(Waiter waiter, int[] cause, long ticks) {
			this.waiter = waiter;
			this.cause = cause;
			this.ticks = ticks;
		}

		/** Makes room for another probe. */
		void end() {
			ProbeScheduler.this.lock.run(() -> {
				ProbeScheduler.this.running.remove(this);
				ProbeScheduler.this.limited.remove(this);
			});
		}

	}

}
