package io.gobridge.mqtt.transaction;

import org.jspecify.annotations.Nullable;

/**
 * Records the transactions that end on a thread while a batch handler runs, to find out
 * whether a rollback may have undone the work for messages that the handler reports as
 * handled. Nothing tells which messages a transaction was for, so any rollback counts for
 * all of them.
 */
public final class RollbackDetector {

	private static final ThreadLocal<@Nullable RollbackDetector> CURRENT = new ThreadLocal<>();

	/** Whether the connection was lost during a commit. */
	private boolean aborted;

	/** Whether any work may have been undone, including by a rollback to a savepoint. */
	private boolean inDoubt;

	/** Starts recording a call on the calling thread, and forgets any earlier one. */
	public void start() {
		this.aborted = false;
		this.inDoubt = false;
		CURRENT.set(this);
	}

	/** Stops recording on the calling thread. */
	public void stop() {
		CURRENT.set(null);
	}

	/**
	 * Records that the handler has returned asynchronous work, whose transactions may run
	 * on other threads.
	 */
	public void continuesElsewhere() {
		this.inDoubt = true;
	}

	/**
	 * Whether a rollback may have undone the work for messages that the handler reports
	 * as handled.
	 * @return whether they must be handled again
	 */
	public boolean mayHaveUndone() {
		return this.inDoubt;
	}

	/**
	 * Whether a handler of several messages has lost its connection during a commit. It
	 * may have caught that failure, and returned normally.
	 * @param size the number of messages
	 * @return whether they must be handled again
	 */
	public boolean wasAborted(int size) {
		return this.aborted && size > 1;
	}

	static @Nullable RollbackDetector current() {
		return CURRENT.get();
	}

	void rolledBack() {
		this.inDoubt = true;
	}

	void aborted() {
		this.aborted = true;
		this.inDoubt = true;
	}

}
