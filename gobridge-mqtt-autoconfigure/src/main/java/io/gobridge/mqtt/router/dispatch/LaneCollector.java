package io.gobridge.mqtt.router.dispatch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.LaneTask;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * Keeps the messages that a lane has taken, to handle them together. It can put itself
 * into the lane as a task, behind everything that waits there.
 */
abstract class LaneCollector implements LaneTask {

	final Lane lane;

	final Mutex lock = new Mutex();

	/** Guarded by the lock. */
	final List<RoutedDelivery> waiting = new ArrayList<>();

	/** Whether this is in the lane, as a task. */
	private final AtomicBoolean asked = new AtomicBoolean();

	LaneCollector(Lane lane) {
		this.lane = lane;
	}

	/** Takes a message that the interceptors have been asked about. */
	abstract void add(RoutedDelivery delivery);

	/** The lane has reached this task. */
	abstract void reached();

	/** Makes the lane check whether there is anything left to wait for. */
	final void ask() {
		// A lane that was stopped refuses; then it never hands anything over.
		if (this.asked.compareAndSet(false, true) && !this.lane.offer(this)) {
			this.asked.set(false);
		}
	}

	@Override
	public final void run() {
		// In this order: a thread that finds this in the lane has made its change before
		// it is read here.
		this.asked.set(false);
		reached();
	}

	final int size() {
		return this.lock.get(this.waiting::size);
	}

	/** What it adds to the length of its lane, where it is a task but no message. */
	final int queued() {
		return size() - (this.asked.get() ? 1 : 0);
	}

	/** The connection of some of them has ended. */
	void purge() {
		this.lock.run(() -> this.waiting.removeIf(RoutedDelivery::stale));
	}

	/** Removes all messages. */
	List<RoutedDelivery> take() {
		return this.lock.get(() -> {
			List<RoutedDelivery> taken = new ArrayList<>(this.waiting);
			this.waiting.clear();
			return taken;
		});
	}

	@Override
	public final void discarded() {
		this.asked.set(false);
		take().forEach(RoutedDelivery::discarded);
	}

}
