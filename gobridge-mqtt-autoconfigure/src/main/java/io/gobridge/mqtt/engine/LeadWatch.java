package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.ProcessTimer;

/**
 * Tells a listener when a replica begins or ceases to be certain that it leads. A leader
 * that is cut off from the database never learns of its successor, so the listener is
 * told as soon as the lease lapses. Thread-safe.
 */
final class LeadWatch {

	/**
	 * A timer has to notice a lapse, since the renewal may hang until after a takeover.
	 * The interval is well below the time between a lapse and the earliest takeover.
	 */
	private static final Duration INTERVAL = Duration.ofMillis(100);

	private final BooleanSupplier certain;

	private final Supplier<EngineState> state;

	private final Consumer<Boolean> listener;

	private boolean leads;

	LeadWatch(BooleanSupplier certain, Supplier<EngineState> state, Consumer<Boolean> listener) {
		this.certain = certain;
		this.state = state;
		this.listener = listener;
	}

	/** Watches a session that has become active, until its grant ends. */
	void follow(Grant grant) {
		check();
		Future<?> timer = ProcessTimer.every(INTERVAL.toNanos(), this::check);
		grant.ended().thenRun(() -> {
			timer.cancel(false);
			check();
		});
	}

	private synchronized void check() {
		// A lease that is confirmed again during a stop must not start the leader's work.
		boolean now = this.certain.getAsBoolean() && (this.leads || this.state.get() == EngineState.ACTIVE);
		if (now != this.leads) {
			this.leads = now;
			this.listener.accept(now);
		}
	}

}
