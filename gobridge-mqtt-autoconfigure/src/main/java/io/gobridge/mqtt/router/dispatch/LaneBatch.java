package io.gobridge.mqtt.router.dispatch;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Worker;
import io.gobridge.mqtt.runtime.SessionLoop;

/**
 * What one lane of a batch route has taken and not handled yet. No handler has begun with
 * it, so it goes back to the broker when its connection ends, like anything that waits.
 * <p>
 * The lane itself hands the batch over: when the last message that fits arrives, or when
 * it reaches the task that somebody put behind everything that waits, because there is
 * nothing more to wait for. With interceptors, each group may reach the size of a batch,
 * and all are handed over when the first one does.
 */
final class LaneBatch extends LaneCollector {

	private final BatchCalls calls;

	private final BatchTiming timing;

	/** Guarded by the lock, like the fields below. */
	private SessionLoop.Cancellable timer = () -> {
	};

	/** How many of the waiting messages each group has. */
	private final Map<Object, Integer> groupSizes = new HashMap<>();

	/** Bytes of the QoS 0 budget that the waiting messages hold. */
	private long charged;

	/** Bytes of the waiting payloads, once they are inflated. */
	private long content;

	/** Whether the source delivers no more before something is settled. */
	private BooleanSupplier full;

	/** The oldest has waited long enough. */
	private boolean due;

	/** There is nothing more to wait for. */
	private boolean finishing;

	LaneBatch(Lane lane, BatchCalls calls, BatchTiming timing) {
		super(lane);
		this.calls = calls;
		this.timing = timing;
		this.full = timing::isFull;
	}

	void endWhen(BooleanSupplier full) {
		this.lock.run(() -> this.full = full);
	}

	private boolean cannotGrow() {
		return this.lock.get(() -> this.full).getAsBoolean();
	}

	@Override
	@RunsOn(RunsOn.Kind.HANDLER)
	void add(RoutedDelivery delivery) {
		boolean complete = false;
		if (delivery.interception() != Interception.SKIPPED) {
			// Handled later, the failure of an interceptor might be out of date. A
			// message that was held has had its wait.
			complete = isFullWith(delivery) || delivery.interception().hasFailed()
					|| delivery.progress().heldWith() != null;
		}
		else if (delivery.begins()) {
			delivery.skips();
		}
		// The thread that found the window full may have asked ahead of the last
		// messages, and a broker that exceeds our Receive Maximum sends no other that
		// would ask again.
		if (complete || (this.lane.size() == 0 && cannotGrow())) {
			handOver();
		}
		else if (this.lock.get(() -> this.finishing)) {
			ask();
		}
	}

	private boolean isFullWith(RoutedDelivery delivery) {
		int size = delivery.contentSize();
		this.lock.lock();
		try {
			this.waiting.add(delivery);
			if (this.waiting.size() == 1) {
				this.timer = this.timing.after(this.calls.batch().timeout(), this::timeIsOver);
			}
			this.charged += delivery.charged();
			this.content += size;
			// Leaves room for the messages that arrive while the batch is handled.
			return countInGroup(delivery) >= this.calls.batch().size() || this.content >= this.calls.memory().limit()
					|| (delivery.charged() > 0 && 2 * this.charged >= this.lane.memory().allowance());
		}
		finally {
			this.lock.unlock();
		}
	}

	/** Counts a waiting message, and returns the size of its group. */
	private int countInGroup(RoutedDelivery delivery) {
		Interception interception = delivery.interception();
		return (interception == Interception.NONE) ? this.waiting.size()
				: this.groupSizes.merge(interception.group(), 1, Integer::sum);
	}

	private void handOver() {
		List<RoutedDelivery> batch = take();
		if (!batch.isEmpty()) {
			Worker.then(this.timing::handled);
			RoutedDelivery.abortOnError(batch, () -> this.calls.handle(batch));
		}
	}

	@Override
	List<RoutedDelivery> take() {
		this.lock.lock();
		try {
			this.timer.cancel();
			this.due = false;
			this.charged = 0;
			this.content = 0;
			this.groupSizes.clear();
			return super.take();
		}
		finally {
			this.lock.unlock();
		}
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void timeIsOver() {
		this.lock.run(() -> this.due = true);
		ask();
	}

	/**
	 * From now on everything is handed over at once. Anyone who then asks whether the
	 * lane is idle does not overlook what waits here, because its task is in the lane.
	 */
	void finish() {
		this.lock.run(() -> this.finishing = true);
		ask();
	}

	@Override
	void reached() {
		Worker.then(this.calls::flushProgress);
		if (this.lock.get(() -> this.due || this.finishing) || (this.lane.size() == 0 && cannotGrow())) {
			handOver();
		}
		else if (size() > 0 && cannotGrow()) {
			// The window may have been filled by messages that are still in the lane.
			ask();
		}
	}

	@Override
	void purge() {
		this.lock.run(() -> {
			this.waiting.removeIf(RoutedDelivery::stale);
			this.groupSizes.clear();
			this.waiting.forEach(this::countInGroup);
			if (this.waiting.isEmpty()) {
				this.timer.cancel();
			}
		});
	}

}
