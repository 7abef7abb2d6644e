package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The timer that all sessions share. Its tasks must neither block nor call the
 * application. Its thread ends when no task is scheduled. The JDK's shared timer is not
 * used, because the application's callbacks may block it, and would then delay the MQTT
 * keep alive.
 */
public final class ProcessTimer {

	private static final ScheduledThreadPoolExecutor TIMER = Threads.scheduler(1,
			WireThreads.shared("gobridge-mqtt-timer"));

	static {
		TIMER.setKeepAliveTime(1, TimeUnit.SECONDS);
		TIMER.allowCoreThreadTimeOut(true);
	}

	private ProcessTimer() {
	}

	/** Runs a task later, unless the returned future is cancelled. */
	public static Future<?> after(Duration delay, Runnable task) {
		return TIMER.schedule(() -> Threads.survive(task), delay.toNanos(), TimeUnit.NANOSECONDS);
	}

	/**
	 * Runs a task repeatedly, on the {@link Ticks} of its period, until the returned
	 * future is cancelled. Runs missed while the process was suspended are not made up
	 * for.
	 * @param period the time between two runs, in nanoseconds
	 */
	public static Future<?> every(long period, Runnable task) {
		AtomicLong lastRun = new AtomicLong(SessionClock.SYSTEM.nanoTime());
		return TIMER.scheduleAtFixedRate(() -> {
			long now = SessionClock.SYSTEM.nanoTime();
			if (now - lastRun.get() >= period / 2) {
				lastRun.set(now);
				Threads.survive(task);
			}
		}, Ticks.until(lastRun.get(), period), period, TimeUnit.NANOSECONDS);
	}

}
