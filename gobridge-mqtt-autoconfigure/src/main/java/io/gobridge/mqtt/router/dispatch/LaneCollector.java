package io.gobridge.mqtt.router.dispatch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.LaneTask;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * Collects the messages of a lane, to handle them together in one batch or transaction.
 * The collector can queue itself in the lane as a task, to run after the tasks that
 * already wait there.
 */
abstract class LaneCollector implements LaneTask {

	final Lane lane;

	final Mutex lock = new Mutex();

	/** The collected messages. Guarded by the lock. */
	final List<RoutedDelivery> waiting = new ArrayList<>();

	/** Whether this collector is queued in the lane as a task. */
	private final AtomicBoolean asked = new AtomicBoolean();

	LaneCollector(Lane lane) {
		this.lane = lane;
	}

	/**
	 * Collects a message. The caller has already asked the application's interceptors
	 * whether they accept it.
	 */
	abstract void add(RoutedDelivery delivery);

	/** Called when the lane runs this collector as a task. */
	abstract void reached();

	/**
	 * Queues this collector in the lane, unless it is queued already. The lane calls
	 * {@link #reached} after the tasks that are ahead in its queue.
	 */
	final void ask() {
		// A stopped lane refuses the task, so run() would never reset the flag.
		if (this.asked.compareAndSet(false, true) && !this.lane.offer(this)) {
			this.asked.set(false);
		}
	}

	@Override
	public final void run() {
		// The flag is reset before reached() runs. If another thread finds the flag still
		// set in ask(), and so queues no task, reached() sees that thread's changes.
		this.asked.set(false);
		reached();
	}

	final int size() {
		return this.lock.get(this.waiting::size);
	}

	/**
	 * The number to add to the lane's size in order to count the lane's waiting messages.
	 * It is the number of collected messages, minus one if the lane's size includes this
	 * collector as a task.
	 */
	final int queued() {
		return size() - (this.asked.get() ? 1 : 0);
	}

	/**
	 * Removes the messages that are no longer to be handled, for example because their
	 * connection has ended and the broker will redeliver them.
	 */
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
