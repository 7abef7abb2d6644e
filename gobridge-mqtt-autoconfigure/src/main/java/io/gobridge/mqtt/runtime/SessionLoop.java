package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.concurrent.Executor;

import org.jspecify.annotations.Nullable;

/**
 * The one thread of a session: its tasks need no locks among themselves. They run in the
 * order in which they were submitted; a task that throws is logged and does not end the
 * loop. After {@link #close()} tasks are dropped.
 */
public interface SessionLoop extends Executor, AutoCloseable {

	/**
	 * A loop on a daemon thread of its own, which starts with the first task and ends
	 * when the loop is closed.
	 * @param session the name of the session; the thread is called
	 * {@code gobridge-mqtt-<session>}
	 * @return the loop, open
	 */
	static SessionLoop singleThread(String session) {
		return new SingleThreadSessionLoop("gobridge-mqtt-" + session);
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
	 * Whether the caller is the thread of this session.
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
	 * Drops tasks that have not begun. The thread ends; a running task is not
	 * interrupted, and may be the caller.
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
