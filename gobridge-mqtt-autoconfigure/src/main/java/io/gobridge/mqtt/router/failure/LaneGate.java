package io.gobridge.mqtt.router.failure;

import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;

import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Worker;
import io.gobridge.mqtt.runtime.Mutex;
import org.jspecify.annotations.Nullable;

/**
 * The gate of a lane whose messages or replies wait out an outage in memory, because
 * failures are not isolated or the inbox does not have the message. A whole window of
 * futures can fail at once, so only the oldest message probes, and the others follow it
 * one at a time. Replies need no turn, since the publisher sends them again.
 */
final class LaneGate implements ProbeScheduler.Waiter {

	/** The waits that have degraded the session. */
	final Set<Outages.Wait> reported = new HashSet<>();

	private final RouteScheduler scheduler;

	private final Mutex lock;

	final Lane lane;

	/** Includes the one that probes. */
	private final PriorityQueue<FailedDelivery> entries = new PriorityQueue<>(1,
			Comparator.comparingLong(FailedDelivery::place));

	/** What the lane's task has left to do after the entries. */
	private @Nullable Runnable rest;

	/** From the first entry until the last one and the rest have ended. */
	private boolean busy;

	/** Ends with the outcome of the probe. */
	private ProbeScheduler.@Nullable Turn turn;

	LaneGate(RouteScheduler scheduler, Mutex lock, Lane lane) {
		this.scheduler = scheduler;
		this.lock = lock;
		this.lane = lane;
	}

	/** Returns whether the message is the first, and so has to ask for a turn. */
	boolean add(FailedDelivery entry) {
		this.entries.add(entry);
		boolean first = !this.busy;
		this.busy = true;
		return first;
	}

	/**
	 * Keeps the rest of the lane's task, and returns whether a message is ahead of it.
	 */
	boolean postpone(Runnable rest) {
		if (this.entries.isEmpty()) {
			return false;
		}
		this.rest = rest;
		this.lane.suspendTask();
		return true;
	}

	boolean isEmpty() {
		return !this.busy && this.reported.isEmpty();
	}

	/** Missing only if another thread has resumed the gate just now. */
	private Optional<FailedDelivery> oldest() {
		return this.lock.get(() -> Optional.ofNullable(this.entries.peek()));
	}

	@Override
	public boolean mustEnd() {
		return oldest().filter(FailedDelivery::mustEnd).isPresent();
	}

	@Override
	public boolean mayProbe() {
		return oldest().filter(FailedDelivery::mayProbe).isPresent();
	}

	void awaitTurn(FailedDelivery entry) {
		this.scheduler.route.beginWait();
		this.scheduler.probes.schedule(this, entry.cause(), entry.nextDelay());
	}

	/** Probes on the calling thread. */
	@Override
	public void resume(ProbeScheduler.Turn turn) {
		this.turn = turn;
		this.scheduler.route.endWait();
		this.lane.runBeside(() -> resume(oldest().orElseThrow()));
	}

	private void resume(FailedDelivery entry) {
		entry.resume((outcome) -> {
			ProbeScheduler.Turn ended = this.turn;
			this.turn = null;
			if (ended != null) {
				ended.end(outcome == Outcome.HANDLED);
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
			FailedDelivery next = this.entries.peek();
			Runnable task = this.rest;
			if (next != null) {
				return () -> resume(next);
			}
			if (task != null) {
				this.rest = null;
				return () -> {
					Worker.then(this::followOn);
					task.run();
				};
			}
			this.busy = false;
			this.lane.finishTask();
			return () -> this.scheduler.removeIfEmpty(this);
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

}
