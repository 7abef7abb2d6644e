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
 * Blocks a lane while its failed messages or replies wait in memory for an outage to end.
 * Messages wait here if they cannot wait on disk: {@code route.isolate-failures} is off,
 * or the inbox does not have them.
 * <p>
 * Several messages can wait at one gate, since many futures that a handler has returned
 * can fail at once. Only the oldest message probes, when the {@link ProbeScheduler}
 * allows it. The other messages follow one at a time. Replies do not use the scheduler,
 * since they are simply published again.
 */
final class LaneGate implements ProbeScheduler.Waiter {

	/** The waits for which the session is reported as degraded. */
	final Set<Outages.Wait> reported = new HashSet<>();

	private final RouteScheduler scheduler;

	private final Mutex lock;

	final Lane lane;

	/** The failed messages, oldest first, including the message that is probing. */
	private final PriorityQueue<FailedDelivery> entries = new PriorityQueue<>(1,
			Comparator.comparingLong(FailedDelivery::place));

	/**
	 * The rest of the lane's current task, such as a batch, to run after the failed
	 * messages.
	 */
	private @Nullable Runnable rest;

	/**
	 * True from the first failure until all {@link #entries} have left the gate, and the
	 * {@link #rest} has run.
	 */
	private boolean busy;

	/**
	 * The scheduler's permit for the running probe, or {@code null}. The gate gives the
	 * permit back when the probe has an outcome.
	 */
	private ProbeScheduler.@Nullable Permit permit;

	/**
	 * Whether the last probe skipped its back-off because another lane or route had
	 * recovered. If so, the next probe must wait for its back-off. Otherwise an unrelated
	 * route that recovers often would disable the back-off.
	 */
	private volatile boolean probedEarly;

	LaneGate(RouteScheduler scheduler, Mutex lock, Lane lane) {
		this.scheduler = scheduler;
		this.lock = lock;
		this.lane = lane;
	}

	/**
	 * Adds a failed message, and returns whether the gate was idle, in which case the
	 * caller has to call {@link #awaitPermit}.
	 */
	boolean add(FailedDelivery entry) {
		this.entries.add(entry);
		boolean first = !this.busy;
		this.busy = true;
		return first;
	}

	/**
	 * Keeps the rest of the lane's task for later if a failed message waits, and returns
	 * whether it was kept.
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

	/**
	 * The oldest failed message. Empty only if another thread has just resumed the gate.
	 */
	private Optional<FailedDelivery> oldest() {
		return this.lock.get(() -> Optional.ofNullable(this.entries.peek()));
	}

	@Override
	public boolean mustEnd() {
		return oldest().filter(FailedDelivery::mustEnd).isPresent();
	}

	@Override
	public boolean mayProbe(boolean early) {
		return !(early && this.probedEarly)
				&& oldest().filter(early ? FailedDelivery::mayProbeEarly : FailedDelivery::mayProbe).isPresent();
	}

	void awaitPermit(FailedDelivery entry) {
		this.scheduler.route.beginWait();
		this.scheduler.probes.schedule(this, entry.cause(), entry.nextDelay());
	}

	/**
	 * Probes on the calling thread. If {@code LaneTurns} limits the lane, the probe runs
	 * on another thread instead, once the lane is allowed to run.
	 */
	@Override
	public void resume(ProbeScheduler.Permit permit) {
		this.permit = permit;
		this.probedEarly = permit.early;
		this.scheduler.route.endWait();
		this.lane.expectProbe();
		this.lane.runBeside(Runnable::run, () -> resume(oldest().orElseThrow()));
	}

	private void resume(FailedDelivery entry) {
		entry.resume((outcome) -> {
			ProbeScheduler.Permit ended = this.permit;
			this.permit = null;
			if (ended != null) {
				ended.end();
				if (outcome == Outcome.HANDLED) {
					this.scheduler.probes.recovered(ended.cause);
				}
			}
			if (outcome == Outcome.WAITS) {
				awaitPermit(entry);
			}
			else {
				this.lock.run(() -> this.entries.remove(entry));
				Worker.then(this::followOn);
			}
		});
	}

	/**
	 * Resumes the next failed message. If there is none, runs the rest of the lane's
	 * task, and after that lets the lane continue.
	 */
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

	/** The state of a failed message after its latest attempts. */
	enum Outcome {

		/** The message has to wait for its next probe. */
		WAITS,

		/** The handler has succeeded. */
		HANDLED,

		/**
		 * The message was given up, left for redelivery, acknowledged by the application,
		 * or put back into the inbox to wait there.
		 */
		ENDED

	}

}
