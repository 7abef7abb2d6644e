package io.gobridge.mqtt.transport;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.runtime.Ticks;
import org.slf4j.LoggerFactory;

/**
 * One daemon thread for the timers of all connections of a session: it bounds attempts
 * and closings, keeps connections alive and tidies up after Paho. Nothing that it runs
 * blocks.
 */
final class WireTimer implements Executor {

	private final ScheduledThreadPoolExecutor executor;

	WireTimer(String name) {
		this.executor = Threads.scheduler((task) -> Threads.daemon(name, null, task));
		this.executor.setKeepAliveTime(1, TimeUnit.SECONDS);
		this.executor.allowCoreThreadTimeOut(true);
	}

	@Override
	public void execute(Runnable task) {
		this.executor.execute(task);
	}

	/**
	 * Runs a task later.
	 * @param delay how long from now
	 * @param task the task
	 * @return cancels it
	 */
	Future<?> after(Duration delay, Runnable task) {
		return this.executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
	}

	/**
	 * Runs a task repeatedly, on the {@link Ticks} of its period. Runs missed while the
	 * process was suspended are not made up for.
	 * @param period the time between two runs, in nanoseconds
	 * @param task the task
	 * @return cancels it
	 */
	Future<?> every(long period, Runnable task) {
		AtomicLong lastRun = new AtomicLong(SessionClock.SYSTEM.nanoTime());
		return this.executor.scheduleAtFixedRate(() -> {
			try {
				long now = SessionClock.SYSTEM.nanoTime();
				if (now - lastRun.get() >= period / 2) {
					lastRun.set(now);
					task.run();
				}
			}
			catch (Throwable ex) {
				logFailure(ex);
			}
		}, Ticks.until(lastRun.get(), period), period, TimeUnit.NANOSECONDS);
	}

	private static void logFailure(Throwable failure) {
		try {
			LoggerFactory.getLogger(WireTimer.class)
				.error("Periodic connection check failed and will be repeated", failure);
		}
		catch (Throwable ex) {
			// Out of memory. Throwing would cancel all later runs.
		}
	}

}
