package io.gobridge.mqtt.runtime;

import java.time.Duration;

import io.gobridge.mqtt.RunsOn;
import org.jspecify.annotations.Nullable;

/**
 * One task that is due later: setting another replaces it.
 */
@RunsOn(RunsOn.Kind.SESSION)
public final class SessionTimer {

	private final SessionLoop loop;

	private SessionLoop.@Nullable Cancellable scheduled;

	/**
	 * Creates a timer with nothing to do.
	 * @param loop the thread of the session
	 */
	public SessionTimer(SessionLoop loop) {
		this.loop = loop;
	}

	/**
	 * Runs a task later, in place of any that was set before.
	 * @param task the task
	 * @param delay how long from now
	 */
	public void set(Runnable task, Duration delay) {
		cancel();
		this.scheduled = this.loop.schedule(task, delay);
	}

	/**
	 * Cancels the task, if one is set.
	 */
	public void cancel() {
		SessionLoop.Cancellable scheduled = this.scheduled;
		if (scheduled != null) {
			scheduled.cancel();
			this.scheduled = null;
		}
	}

}
