package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.concurrent.Executor;

import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of a session one at a time, so they need no locks among themselves. They
 * run in the order in which they were submitted; a task that throws is logged and does
 * not end the loop. After {@link #close()} tasks are dropped.
 * <p>
 * Sessions share a few threads, so a task must neither block nor call the application.
 */
public interface SessionLoop extends Executor, AutoCloseable {

	/**
	 * Creates a loop on the threads that all sessions share.
	 * @param session the name of the session; during its tasks, a thread is called
	 * {@code gobridge-mqtt-<session>}
	 * @return the loop, open
	 */
	static SessionLoop pooled(String session) {
		return new PooledSessionLoop("gobridge-mqtt-" + session);
	}

	/**
	 * Runs a task later.
	 * @param task the task
	 * @param delay how long from now
	 * @return cancels the task if it has not begun
	 */
	Cancellable schedule(Runnable task, Duration delay);

	/**
	 * Runs the next of a series of checks, in about one period. A loop may move it by
	 * half a period, so that checks fall due together.
	 * @param check the task
	 * @param period the time between two checks
	 * @return cancels the task if it has not begun
	 */
	default Cancellable scheduleCheck(Runnable check, Duration period) {
		return schedule(check, period);
	}

	/**
	 * Runs a task later, or on the thread that closes the loop if that comes first.
	 * @param task the task; short, and safe for any thread
	 * @param delay how long from now at most
	 */
	default void scheduleAtLatestOnClose(Runnable task, Duration delay) {
		schedule(task, delay);
	}

	/**
	 * Whether the caller is a task of this loop.
	 * @return whether the current thread is the owner
	 */
	boolean inLoop();

	/**
	 * Returns the error that aborted a task since the loop was opened. Whatever that task
	 * would have scheduled never runs.
	 * @return the error, or {@code null} if there was none
	 */
	default @Nullable Error failure() {
		return null;
	}

	/**
	 * Takes tasks again after {@link #close()}; called by a session that is started
	 * again. Does nothing if the loop is open. A loop that is used only once need not
	 * implement it.
	 */
	default void open() {
	}

	/**
	 * Drops tasks that have not begun. A running task is not interrupted, and may be the
	 * caller.
	 */
	@Override
	void close();

	/**
	 * A task that can be cancelled.
	 */
	interface Cancellable {

		/**
		 * Cancels the task. Does nothing if it has already run; when called on the thread
		 * of the loop, the task is certain not to run after that.
		 */
		void cancel();

	}

}
