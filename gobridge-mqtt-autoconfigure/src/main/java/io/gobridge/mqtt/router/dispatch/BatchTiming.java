package io.gobridge.mqtt.router.dispatch;

import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.SessionLoop;

/**
 * Says when no batch of a session can grow: the broker sends no more until it gets
 * acknowledgements. Each batch is then handed over as it is, because the messages that
 * fill the window may be spread over all of them.
 */
public final class BatchTiming {

	private final BrokerWindow window;

	/** How many messages at QoS 1 and QoS 2 are not acknowledged. */
	private final IntSupplier unacknowledged;

	private final SessionLoop loop;

	private volatile List<LaneBatch> batches = List.of();

	public BatchTiming(BrokerWindow window, IntSupplier unacknowledged, SessionLoop loop) {
		this.window = window;
		this.unacknowledged = unacknowledged;
		this.loop = loop;
	}

	/** These are the routes from now on. */
	public void of(List<RouteDispatch> routes) {
		this.batches = routes.stream().flatMap((route) -> route.batches().stream()).toList();
	}

	/** One more message has been taken. */
	@RunsOn(RunsOn.Kind.WIRE)
	public void accepted() {
		List<LaneBatch> batches = this.batches;
		if (!batches.isEmpty()) {
			int unacknowledged = this.unacknowledged.getAsInt();
			this.window.arrived(unacknowledged);
			if (this.window.isFull(unacknowledged)) {
				batches.forEach(LaneBatch::ask);
			}
		}
	}

	public boolean isFull() {
		return this.window.isFull(this.unacknowledged.getAsInt());
	}

	/** Runs a task if a batch has not filled up in time. */
	SessionLoop.Cancellable after(Duration timeout, Runnable task) {
		return this.loop.schedule(() -> {
			this.window.waited(timeout, this.unacknowledged.getAsInt());
			task.run();
		}, timeout);
	}

	/** A batch has been handled. */
	@RunsOn(RunsOn.Kind.HANDLER)
	void handled() {
		this.window.acknowledged();
	}

}
