package io.gobridge.mqtt.retire;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.SmartLifecycle;

/**
 * Ends the sessions that are no longer needed, a few at a time, beside everything else:
 * neither the start nor the sessions in use wait for it. What cannot be ended yet is
 * tried again: within seconds during an outage, and otherwise after a minute at first and
 * every hour in the end.
 */
public final class Retirements implements SmartLifecycle {

	private static final Logger logger = LoggerFactory.getLogger(Retirements.class);

	private static final int AT_A_TIME = 4;

	private static final Duration STANDBY_CHECK = Duration.ofSeconds(1);

	private static final Duration MAX_DELAY = Duration.ofHours(1);

	private final boolean autoStartup;

	private final Duration begin;

	private final Duration firstDelay;

	private final BiFunction<String, Boolean, Retirement> used;

	private final Function<String, StoredWork> storedWork;

	private volatile Predicate<String> standingBy = (session) -> false;

	private final Mutex lock = new Mutex();

	/** Guarded by the lock, like all that follows. */
	private final List<Turn> turns = new ArrayList<>();

	private @Nullable ScheduledThreadPoolExecutor threads;

	/**
	 * Creates it. Does nothing before it is started.
	 * @param configured the sessions to be ended when the application has started
	 * @param autoStartup whether they begin with the context
	 * @param begin how long after that: in a rolling deployment the instance that uses
	 * one is still there
	 * @param firstDelay how long to wait after the first attempt that fails
	 * @param used creates what ends a session in use, by its name and whether the
	 * messages that wait in it may be thrown away
	 * @param storedWork counts what the stores of a session hold, by its name
	 */
	public Retirements(Collection<Retirement> configured, boolean autoStartup, Duration begin, Duration firstDelay,
			BiFunction<String, Boolean, Retirement> used, Function<String, StoredWork> storedWork) {
		this.autoStartup = autoStartup;
		this.begin = begin;
		this.firstDelay = firstDelay;
		this.used = used;
		this.storedWork = storedWork;
		configured.forEach((retirement) -> this.turns.add(new Turn(retirement, null)));
	}

	/**
	 * Postpones each retirement while the session that it belongs to stands by. The
	 * active instance may still use the client identifier that is to be retired.
	 * @param standingBy whether the session with the given name stands by
	 */
	public void postponeWhile(Predicate<String> standingBy) {
		this.standingBy = standingBy;
	}

	/**
	 * What is known about all of them, those that an operator has asked for included. Any
	 * thread.
	 * @return the configured ones first
	 */
	public List<RetirementStatus> statuses() {
		return this.lock.get(() -> this.turns.stream().map((turn) -> turn.retirement.status()).toList());
	}

	/**
	 * Counts what the end of a session in use leaves alone. May wait some seconds.
	 * @param session the name of the session
	 * @return what its stores hold
	 */
	public StoredWork countStoredWork(String session) {
		return this.storedWork.apply(session);
	}

	/**
	 * Ends a session because an operator has asked for it, whatever was recorded of it.
	 * Does nothing if that is going on. Any thread.
	 * @param session the name of the configured session that it belongs to
	 * @param clientId its client identifier
	 * @param broker the address of its broker, as its status has it
	 * @return whether there is such a session to be ended
	 */
	public boolean request(String session, String clientId, String broker) {
		return this.lock.get(() -> {
			Turn turn = find(session, clientId, broker);
			if (turn != null) {
				turn.request();
			}
			return turn != null;
		});
	}

	/**
	 * Ends a session that is in use until then.
	 * @param session the session
	 * @param discard whether the messages that wait in it may be thrown away
	 * @return completes when it is stopped, and its end begins
	 */
	public CompletableFuture<Void> request(ManagedSession session, boolean discard) {
		Retirement retirement = this.used.apply(session.name(), discard);
		return session.stop().thenRun(() -> this.lock.run(() -> {
			RetirementStatus status = retirement.status();
			Turn before = find(status.session(), status.clientId(), status.broker());
			if (before == null || !before.running) {
				if (before != null) {
					before.cancel();
					this.turns.remove(before);
				}
				Turn turn = new Turn(retirement, session);
				this.turns.add(turn);
				turn.request();
			}
		}));
	}

	/**
	 * Interrupts and forgets the purge of a session that has left, as a shutdown would.
	 * @param session the session, which has stopped
	 */
	public void forget(ManagedSession session) {
		this.lock.run(() -> {
			this.turns.stream().filter((turn) -> turn.used == session).forEach(Turn::abandon);
			this.turns.removeIf((turn) -> turn.used == session);
		});
	}

	private @Nullable Turn find(String session, String clientId, String broker) {
		return this.turns.stream().filter((turn) -> {
			RetirementStatus status = turn.retirement.status();
			return status.session().equals(session) && status.clientId().equals(clientId)
					&& status.broker().equals(broker);
		}).findFirst().orElse(null);
	}

	@Override
	public boolean isAutoStartup() {
		return this.autoStartup;
	}

	@Override
	public void start() {
		this.lock.run(() -> {
			if (this.threads == null) {
				open();
				this.turns.stream()
					.filter((turn) -> turn.used == null || turn.requested)
					.forEach((turn) -> turn.schedule(turn.requested ? Duration.ZERO : this.begin));
			}
		});
	}

	private void open() {
		if (this.threads == null) {
			ScheduledThreadPoolExecutor threads = Threads.scheduler(AT_A_TIME,
					(task) -> Threads.detached("gobridge-mqtt-retired", null, task));
			threads.setKeepAliveTime(10, TimeUnit.SECONDS);
			threads.allowCoreThreadTimeOut(true);
			this.threads = threads;
		}
	}

	/** Interrupts what is going on. The next start begins it again. */
	@Override
	public void stop() {
		ScheduledThreadPoolExecutor threads = this.lock.get(() -> {
			ScheduledThreadPoolExecutor running = this.threads;
			this.threads = null;
			return running;
		});
		if (threads != null) {
			threads.shutdownNow();
			try {
				threads.awaitTermination(10, TimeUnit.SECONDS);
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		}
	}

	@Override
	public boolean isRunning() {
		return this.lock.get(() -> this.threads != null);
	}

	/**
	 * The attempts to end one session.
	 */
	private final class Turn implements Runnable {

		private final Retirement retirement;

		/** In use until an operator asked for its end; {@code null} if configured. */
		private final @Nullable ManagedSession used;

		private final Backoff backoff = new Backoff(Retirements.this.firstDelay, MAX_DELAY);

		/** An operator has asked for it, and it is not settled. */
		private boolean requested;

		private boolean running;

		/** An operator has asked for it while it was running, which may fail. */
		private boolean again;

		private @Nullable Future<?> next;

		Turn(Retirement retirement, @Nullable ManagedSession used) {
			this.retirement = retirement;
			this.used = used;
		}

		void request() {
			this.requested = true;
			this.again = this.running;
			// A session may have been started by hand.
			open();
			if (!this.running) {
				schedule(Duration.ZERO);
			}
		}

		void cancel() {
			if (this.next != null) {
				this.next.cancel(false);
			}
		}

		void abandon() {
			if (this.next != null) {
				this.next.cancel(true);
			}
			RetirementStatus status = this.retirement.status();
			if (this.requested && status.state() != RetirementState.ENDED) {
				logger.warn(
						"Session '{}' was changed or removed before its purge had ended, so the broker may keep it until it expires. "
								+ "See docs/erasing-a-session.md",
						status.session());
			}
		}

		private void schedule(Duration delay) {
			cancel();
			ScheduledThreadPoolExecutor threads = Retirements.this.threads;
			this.next = (threads != null && Retirements.this.turns.contains(this))
					? threads.schedule(this, delay.toMillis(), TimeUnit.MILLISECONDS) : null;
		}

		@Override
		public void run() {
			if (!Retirements.this.lock.get(this::begin)) {
				return;
			}
			boolean requested = Retirements.this.lock.get(() -> this.requested);
			boolean settled = false;
			try {
				settled = this.retirement.attempt(requested);
			}
			catch (InterruptedException ex) {
				logger.debug("The application stops while a session is ended");
			}
			finally {
				ended(settled);
			}
		}

		/** It may have been requested at the moment at which it began by itself. */
		private boolean begin() {
			if (this.used != null && this.used.isRunning()) {
				logger.warn("Session '{}' was started again, so it is not ended", this.used.name());
				Retirements.this.turns.remove(this);
				return false;
			}
			if (Retirements.this.standingBy.test(this.retirement.status().session())) {
				schedule(STANDBY_CHECK);
				return false;
			}
			boolean first = !this.running;
			this.running = true;
			return first;
		}

		private void ended(boolean settled) {
			Retirements.this.lock.run(() -> {
				this.running = false;
				boolean again = this.again && this.retirement.status().state() != RetirementState.ENDED;
				this.again = false;
				if (again) {
					schedule(Duration.ZERO);
				}
				else if (settled) {
					this.requested = false;
				}
				else {
					schedule(this.retirement.isInOutage() ? Backoff.LONGEST_IN_OUTAGE : this.backoff.next());
				}
			});
		}

	}

}
