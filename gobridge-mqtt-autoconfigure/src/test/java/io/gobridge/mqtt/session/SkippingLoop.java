package io.gobridge.mqtt.session;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

import io.gobridge.mqtt.runtime.SessionLoop;

/**
 * A real session loop whose timers a test can bring forward.
 */
public final class SkippingLoop implements SessionLoop {

	private final SessionLoop loop;

	/** The pending timers. The set and the timers' fields are guarded by {@code this}. */
	private final Set<Timer> timers = new HashSet<>();

	public SkippingLoop(SessionLoop loop) {
		this.loop = loop;
	}

	/** Brings every pending timer forward by the given time. */
	public synchronized void skip(Duration time) {
		for (Timer timer : this.timers) {
			timer.scheduled.cancel();
			timer.due -= time.toNanos();
			timer.arm();
		}
	}

	@Override
	public synchronized Cancellable schedule(Runnable task, Duration delay) {
		Timer timer = new Timer(task, System.nanoTime() + delay.toNanos());
		this.timers.add(timer);
		timer.arm();
		return () -> take(timer);
	}

	private synchronized boolean take(Timer timer) {
		timer.scheduled.cancel();
		return this.timers.remove(timer);
	}

	@Override
	public void execute(Runnable task) {
		this.loop.execute(task);
	}

	@Override
	public void scheduleAtLatestOnClose(Runnable task, Duration delay) {
		this.loop.scheduleAtLatestOnClose(task, delay);
	}

	@Override
	public boolean inLoop() {
		return this.loop.inLoop();
	}

	@Override
	public void open() {
		this.loop.open();
	}

	@Override
	public void close() {
		synchronized (this) {
			this.timers.clear();
		}
		this.loop.close();
	}

	private final class Timer {

		private final Runnable task;

		private long due;

		private Cancellable scheduled;

		Timer(Runnable task, long due) {
			this.task = task;
			this.due = due;
		}

		void arm() {
			this.scheduled = SkippingLoop.this.loop.schedule(() -> {
				if (take(this)) {
					this.task.run();
				}
			}, Duration.ofNanos(Math.max(0, this.due - System.nanoTime())));
		}

	}

}
