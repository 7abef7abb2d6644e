package io.gobridge.mqtt.router.lane;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.gobridge.mqtt.runtime.ElasticPool;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * Limits how many lanes of an application run at once, like a semaphore whose permits are
 * {@link Turn}s. The session that has the fewest turns gets the next turn, and ties are
 * broken round-robin. A session without any turn gets one even beyond the limit.
 * <p>
 * Safe for any thread. It starts no thread and never waits, and no callback runs under
 * its lock.
 * <p>
 * A turn stops counting against the limit after a minute, so that hanging handlers do not
 * block other lanes. Time spent waiting for the journal or the lease is not part of that
 * minute. Letting more lanes run would not help then, since they would wait for the same
 * journal or lease.
 */
public final class LaneTurns {

	/** The default limit, which is the same as Tomcat's default number of threads. */
	static final int DEFAULT_LIMIT = 200;

	/**
	 * How many spare turns a session can get. Spare turns are granted beyond the limit,
	 * and only for {@link Rank#ENDING} work. Such work is brief, but thousands of lanes
	 * may have it at once.
	 */
	static final int SPARE_TURNS = 16;

	/**
	 * A handler call that takes longer stops counting against the limit, since it may be
	 * waiting for another route that needs a turn.
	 */
	public static final Duration LONGEST_CALL = Duration.ofMinutes(1);

	/** A lane that waits this long for a turn causes a warning. */
	private static final Duration LONG_WAIT = Duration.ofSeconds(10);

	private static final Logger logger = LoggerFactory.getLogger(LaneTurns.class);

	private final boolean configured;

	private final SessionClock clock;

	private final Executor inASecond;

	/**
	 * Guards all changes, including the changes of each {@link Share} and {@link Turn}.
	 */
	private final Mutex lock = new Mutex();

	/**
	 * The sessions that have waiting lanes, starting with the session that got a turn
	 * longest ago.
	 */
	private final Set<Share> rotation = new LinkedHashSet<>();

	/** The turns that are granted and not yet released, spare turns included. */
	private final Set<Turn> granted = new HashSet<>();

	/**
	 * For each session, the highest concurrency among its routes. A session is listed
	 * only if that number exceeds the default limit.
	 */
	private final Map<Share, Integer> wideRoutes = new HashMap<>();

	private int limit;

	private int busyLanes;

	private int busySessions;

	private long requests;

	/**
	 * The time since which there has always been a waiting lane, or {@code null} if no
	 * lane waits.
	 */
	private @Nullable Long waitingSince;

	private boolean warned;

	private boolean checkScheduled;

	private volatile boolean contended;

	/**
	 * Creates the turns of an application.
	 * @param limit a positive number, or {@code null} for the default
	 * @param inASecond runs a short task a second later
	 */
	public LaneTurns(@Nullable Integer limit, SessionClock clock, Executor inASecond) {
		this.configured = limit != null;
		this.limit = (limit != null) ? limit : DEFAULT_LIMIT;
		this.clock = clock;
		this.inASecond = inASecond;
	}

	/**
	 * Creates the object through which a session gets its turns. It need not be closed.
	 */
	public Share newShare(String session) {
		return new Share(session);
	}

	/** Makes a change under the lock, and then starts the turns that it allows. */
	private void change(Runnable change) {
		List<Turn> begun = new ArrayList<>(1);
		boolean needsCheck = this.lock.get(() -> {
			change.run();
			for (Share share = nextShare(); share != null; share = nextShare()) {
				begun.add(share.grantFirst());
			}
			return noteWaiting();
		});
		begun.forEach((turn) -> turn.start.accept(turn));
		if (needsCheck) {
			this.inASecond.execute(this::check);
		}
	}

	private @Nullable Share nextShare() {
		Share next = null;
		for (Share share : this.rotation) {
			if ((next == null || share.busy < next.busy) && (share.hasRoom() || share.needsSpare())) {
				next = share;
			}
		}
		return next;
	}

	/** Records whether lanes wait, and returns whether a check has to be scheduled. */
	private boolean noteWaiting() {
		this.contended = !this.rotation.isEmpty() || this.busyLanes > this.limit;
		if (this.rotation.isEmpty()) {
			this.waitingSince = null;
			this.warned = false;
			return false;
		}
		if (this.waitingSince == null) {
			this.waitingSince = this.clock.nanoTime();
		}
		boolean needsCheck = !this.checkScheduled;
		this.checkScheduled = true;
		return needsCheck;
	}

	private void check() {
		Runnable warning = this.lock.<@Nullable Runnable>get(this::takeWarning);
		change(() -> {
			this.checkScheduled = false;
			this.granted.stream()
				.filter((turn) -> turn.timed && hasPassed(LONGEST_CALL, turn.since))
				.toList()
				.forEach(Turn::release);
		});
		if (warning != null) {
			warning.run();
		}
	}

	/**
	 * Returns an action that logs a warning if lanes have waited too long, and otherwise
	 * {@code null}. There is no second warning until there has been a moment at which no
	 * lane waits.
	 */
	private @Nullable Runnable takeWarning() {
		if (this.warned || !isWaitTooLong()) {
			return null;
		}
		this.warned = true;
		Map<String, Integer> held = new HashMap<>();
		this.granted.forEach((turn) -> held.merge(turn.share.session, 1, Integer::sum));
		// The map is not empty, since a lane has to wait only while its session already
		// has a turn.
		Map.Entry<String, Integer> most = Collections.max(held.entrySet(), Map.Entry.comparingByValue());
		int lanes = this.limit;
		return () -> logger.warn("Provided or registered routes keep waiting for a turn, since "
				+ "gobridge.mqtt.max-busy-lanes is {}. Session '{}' holds the most turns: {}. "
				+ "Look there for an outage, and for handlers that hang or are slow. "
				+ "If their dependencies can take more calls, raise that limit, or set it to 0 for none. "
				+ "docs/provided-routes.md#thousands-of-routes", lanes, most.getKey(), most.getValue());
	}

	/**
	 * Whether there have been waiting lanes for a minute without a break, or one lane has
	 * waited for {@link #LONG_WAIT}.
	 */
	private boolean isWaitTooLong() {
		return (this.waitingSince != null && hasPassed(LONGEST_CALL, this.waitingSince)) || this.rotation.stream()
			.flatMap((share) -> share.waiting.stream())
			.anyMatch((turn) -> hasPassed(LONG_WAIT, turn.created));
	}

	private boolean hasPassed(Duration time, long since) {
		return this.clock.nanoTime() - since >= time.toNanos();
	}

	/** The order in which the requests of one session are served. */
	enum Rank {

		/**
		 * Work that continues after a wait, or that finishes a route at a stop or an
		 * edit. It gets a spare turn if no other turn is free.
		 */
		ENDING,

		/** A probe, which finds out whether an outage is over. */
		PROBE,

		ORDINARY

	}

	/** The turns of one session. */
	public final class Share {

		private final TreeSet<Turn> waiting = new TreeSet<>(
				Comparator.comparing((Turn turn) -> turn.rank).thenComparingLong((turn) -> turn.number));

		private final String session;

		private int busy;

		private int spare;

		private Share(String session) {
			this.session = session;
		}

		/**
		 * Creates a turn that is not requested yet.
		 * @param start called once, when the turn is granted. It must not block or throw
		 */
		Turn newTurn(Consumer<Turn> start) {
			return new Turn(this, start);
		}

		/**
		 * How many turns the session can have at once: an equal share of the limit, or
		 * all turns that other sessions do not use, whichever is more.
		 */
		public int allowance() {
			return LaneTurns.this.lock
				.get(() -> Math.max(LaneTurns.this.limit / Math.max(1, LaneTurns.this.busySessions),
						LaneTurns.this.limit - LaneTurns.this.busyLanes + this.busy));
		}

		/**
		 * Returns an executor whose tasks each need a turn. The executor gets its turns
		 * as if it were a separate session. Otherwise lanes that wait for the executor's
		 * tasks could hold all of the session's turns, and the tasks would never run.
		 */
		public Executor beside(Executor threads) {
			Share own = newShare(this.session);
			return (task) -> own.newTurn((turn) -> threads.execute(() -> {
				turn.restartClock();
				try {
					task.run();
				}
				finally {
					ElasticPool.endWith(turn::end);
				}
			})).request(Rank.ORDINARY);
		}

		/**
		 * Raises the default limit to the highest concurrency among the session's routes,
		 * if that is higher. A configured limit is not changed.
		 */
		public void widestRoute(int lanes) {
			if (!LaneTurns.this.configured) {
				change(() -> {
					Map<Share, Integer> wide = LaneTurns.this.wideRoutes;
					wide.put(this, lanes);
					wide.values().removeIf((width) -> width <= DEFAULT_LIMIT);
					LaneTurns.this.limit = wide.values().stream().reduce(DEFAULT_LIMIT, Math::max);
				});
			}
		}

		private boolean hasRoom() {
			return this.busy == 0 || LaneTurns.this.busyLanes < LaneTurns.this.limit;
		}

		private boolean needsSpare() {
			return this.spare < SPARE_TURNS && this.waiting.first().rank == Rank.ENDING;
		}

		private Turn grantFirst() {
			Turn turn = this.waiting.first();
			this.waiting.remove(turn);
			LaneTurns.this.rotation.remove(this);
			if (!this.waiting.isEmpty()) {
				LaneTurns.this.rotation.add(this);
			}
			turn.spare = !hasRoom();
			LaneTurns.this.granted.add(turn);
			count(turn, 1);
			return turn;
		}

		private void count(Turn turn, int change) {
			if (turn.spare) {
				this.spare += change;
				return;
			}
			LaneTurns.this.busySessions += Integer.signum(this.busy + change) - Integer.signum(this.busy);
			LaneTurns.this.busyLanes += change;
			this.busy += change;
		}

	}

	/** A permit for one worker to run, from its request until it is given back. */
	final class Turn {

		private final Share share;

		private final Consumer<Turn> start;

		private final long created = LaneTurns.this.clock.nanoTime();

		private Rank rank = Rank.ORDINARY;

		/** The sequence number of the turn's request, or 0 if it is not requested yet. */
		private long number;

		private boolean spare;

		private volatile boolean released;

		private volatile boolean timed;

		private volatile long since;

		private Turn(Share share, Consumer<Turn> start) {
			this.share = share;
			this.start = start;
		}

		/** Asks for the turn. A further request can only improve its rank. */
		void request(Rank wanted) {
			change(() -> {
				if (this.number == 0 || (wanted.compareTo(this.rank) < 0 && this.share.waiting.remove(this))) {
					this.rank = wanted;
					this.number = ++LaneTurns.this.requests;
					this.share.waiting.add(this);
					LaneTurns.this.rotation.add(this.share);
				}
			});
		}

		/**
		 * Restarts the {@link #LONGEST_CALL} timeout, after which the turn stops counting
		 * against the limit.
		 */
		void restartClock() {
			this.since = LaneTurns.this.clock.nanoTime();
			this.timed = true;
		}

		/**
		 * Suspends the {@link #LONGEST_CALL} timeout until {@link #restartClock}, so that
		 * the turn keeps counting against the limit.
		 */
		void stopClock() {
			this.timed = false;
		}

		/**
		 * Whether the turn counts against the limit, so that its worker may call a
		 * handler.
		 */
		boolean counts() {
			return !this.spare && !this.released;
		}

		/** Whether other lanes wait, or more lanes run than the limit allows. */
		boolean isContended() {
			return LaneTurns.this.contended;
		}

		/** Gives a granted turn back. A second call does nothing. */
		void end() {
			change(this::release);
		}

		private void release() {
			if (LaneTurns.this.granted.remove(this)) {
				this.released = true;
				this.share.count(this, -1);
			}
		}

	}

}
