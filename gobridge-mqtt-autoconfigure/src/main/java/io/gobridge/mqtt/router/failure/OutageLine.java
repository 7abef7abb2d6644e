package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.PriorityQueue;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.runtime.HandlerShift;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * The messages of one lane that wait out an outage. They hold the lane, but no thread. A
 * whole window of futures can fail at once, so only the oldest message probes, and the
 * others follow it one at a time.
 */
final class OutageLine implements ProbeScheduler.Waiter {

	private static final Logger logger = LoggerFactory.getLogger(OutageLine.class);

	private final Route route;

	private final Lane lane;

	private final ProbeScheduler scheduler;

	private final Mutex lock = new Mutex();

	/** Includes the one that probes. Guarded by the lock, like what follows. */
	private final PriorityQueue<Entry> entries = new PriorityQueue<>(1, Comparator.comparingLong(Entry::place));

	/** What the lane's task has left to do after the entries. */
	private @Nullable Runnable rest;

	private boolean holding;

	OutageLine(Route route, Lane lane, ProbeScheduler scheduler) {
		this.route = route;
		this.lane = lane;
		this.scheduler = scheduler;
	}

	/**
	 * Adds a message. Never blocks.
	 * @param onLane whether it belongs to the task that the lane runs
	 */
	void add(Entry entry, boolean onLane) {
		boolean first = this.lock.get(() -> {
			this.entries.add(entry);
			if (onLane) {
				this.lane.suspendTask();
			}
			if (this.holding) {
				return false;
			}
			this.holding = true;
			this.lane.hold();
			return true;
		});
		if (first) {
			awaitTurn(entry);
		}
	}

	/**
	 * Runs the rest of the lane's task after the messages that wait.
	 * @return {@code false} if none waits, so that the caller has to run it
	 */
	boolean postpone(Runnable rest) {
		return this.lock.get(() -> {
			if (this.entries.isEmpty()) {
				return false;
			}
			this.rest = rest;
			this.lane.suspendTask();
			return true;
		});
	}

	private void awaitTurn(Entry entry) {
		this.route.beginWait();
		this.scheduler.schedule(this, entry.cause(), entry.nextDelay());
	}

	private @Nullable Entry oldest() {
		return this.lock.get(this.entries::peek);
	}

	@Override
	public boolean mustEnd() {
		Entry oldest = oldest();
		return oldest != null && oldest.mustEnd();
	}

	@Override
	public boolean mayProbe() {
		Entry oldest = oldest();
		return oldest != null && oldest.mayProbe();
	}

	@Override
	public void resume(ProbeScheduler.Turn turn) {
		this.route.endWait();
		this.lane.runBeside(() -> HandlerShift.run(() -> work(turn), () -> {
			turn.end(false);
			workOnRest();
		}));
	}

	private void work(ProbeScheduler.Turn turn) {
		Entry entry = Objects.requireNonNull(oldest());
		Outcome outcome = proceed(entry);
		turn.end(outcome == Outcome.HANDLED);
		if (outcome == Outcome.WAITS) {
			awaitTurn(entry);
		}
		else {
			followOn();
		}
	}

	private void workOnRest() {
		HandlerShift.run(this::followOn, this::workOnRest);
	}

	/** Lets the others follow an entry that has ended, until one has to wait. */
	private void followOn() {
		for (Entry entry = next(); entry != null; entry = next()) {
			if (proceed(entry) == Outcome.WAITS) {
				awaitTurn(entry);
				return;
			}
		}
	}

	private Outcome proceed(Entry entry) {
		Outcome[] outcome = { Outcome.ENDED };
		HandlerShift.run(() -> outcome[0] = resume(entry), () -> this.lock.run(() -> this.entries.remove(entry)));
		return outcome[0];
	}

	private Outcome resume(Entry entry) {
		Outcome outcome = Outcome.ENDED;
		try {
			outcome = entry.resume();
		}
		catch (Throwable ex) {
			logUnexpected(ex);
		}
		if (outcome != Outcome.WAITS) {
			this.lock.run(() -> this.entries.remove(entry));
		}
		return outcome;
	}

	/** Returns the next entry, or finishes the lane's task and releases the lane. */
	private @Nullable Entry next() {
		while (true) {
			if (HandlerShift.isRelieved()) {
				return null;
			}
			Runnable task;
			this.lock.lock();
			try {
				if (!this.entries.isEmpty()) {
					return this.entries.peek();
				}
				task = this.rest;
				this.rest = null;
				if (task == null) {
					this.holding = false;
					this.lane.finishTask();
					break;
				}
			}
			finally {
				this.lock.unlock();
			}
			try {
				task.run();
			}
			catch (Throwable ex) {
				logUnexpected(ex);
			}
		}
		this.lane.release();
		return null;
	}

	private void logUnexpected(Throwable failure) {
		logger.error("A task of {} failed unexpectedly. The lane continues with the next one", this.lane, failure);
	}

	/** How far a message has come. */
	enum Outcome {

		/** It needs another turn. */
		WAITS,

		/** Its handler has succeeded. */
		HANDLED,

		/** It was given up, left to its source, or settled by hand. */
		ENDED

	}

	/** A message that waits. */
	interface Entry {

		/** Lower for older messages. */
		long place();

		/** Names its last failure. */
		String cause();

		Duration nextDelay();

		/** See {@link ProbeScheduler.Waiter#mustEnd()}. */
		boolean mustEnd();

		/** See {@link ProbeScheduler.Waiter#mayProbe()}. */
		boolean mayProbe();

		/** Probes if it may, and continues until it has to wait again. */
		Outcome resume();

	}

}
