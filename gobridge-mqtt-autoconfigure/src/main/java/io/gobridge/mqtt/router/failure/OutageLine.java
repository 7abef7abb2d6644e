package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.lane.Worker;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * The messages of one lane that wait out an outage. They hold the lane, but no thread. A
 * whole window of futures can fail at once, so only the oldest message probes, and the
 * others follow it one at a time.
 */
final class OutageLine implements ProbeScheduler.Waiter {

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
		this.lane.runBeside(() -> resume(Objects.requireNonNull(oldest()), turn));
	}

	/** Only the first entry needs a turn; the others follow, until one has to wait. */
	private void resume(Entry entry, ProbeScheduler.@Nullable Turn turn) {
		entry.resume((outcome) -> {
			if (turn != null) {
				turn.end(outcome == Outcome.HANDLED);
			}
			if (outcome == Outcome.WAITS) {
				awaitTurn(entry);
			}
			else {
				this.lock.run(() -> this.entries.remove(entry));
				Worker.then(this::followOn);
			}
		});
	}

	/** Continues with the next entry, then the rest of the lane's task, then the lane. */
	private void followOn() {
		this.lock.<Runnable>get(() -> {
			Entry next = this.entries.peek();
			Runnable task = this.rest;
			if (next != null) {
				return () -> resume(next, null);
			}
			if (task != null) {
				this.rest = null;
				return () -> {
					Worker.then(this::followOn);
					task.run();
				};
			}
			this.holding = false;
			this.lane.finishTask();
			return this.lane::release;
		}).run();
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

		/**
		 * Probes if it may, and continues in the steps of the calling worker until it has
		 * to wait again.
		 */
		void resume(Consumer<Outcome> then);

	}

}
