package io.gobridge.mqtt.transaction;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

/**
 * Records the tracked transactions that end on a thread while a batch handler runs.
 */
public final class RollbackWatch {

	private static final ThreadLocal<@Nullable RollbackWatch> CURRENT = new ThreadLocal<>();

	private final Map<Long, Integer> commits = new HashMap<>();

	/** How often the transaction that was last rolled back had committed before. */
	private int commitsBeforeRollback = Integer.MAX_VALUE;

	/** The call site of the last transaction whose commit was ignored or cut off. */
	private @Nullable Long aborted;

	/** Whether any work may have been undone, a savepoint's included. */
	private boolean inDoubt;

	private final boolean byCallSite;

	/**
	 * Creates a watch.
	 * @param byCallSite whether repeated commits from one call site are taken for a
	 * transaction per message; otherwise every rollback may concern all messages
	 */
	public RollbackWatch(boolean byCallSite) {
		this.byCallSite = byCallSite;
	}

	/** Starts recording on the calling thread. */
	public void start() {
		CURRENT.set(this);
	}

	/** Stops recording on the calling thread. */
	public void stop() {
		CURRENT.set(null);
	}

	/** The handler has returned work whose transactions may run on other threads. */
	public void continuesElsewhere() {
		this.inDoubt = true;
	}

	/**
	 * Whether a rollback may have undone the work for messages that the handler reports
	 * as handled. By call site, it has not if each of them had a transaction of its own.
	 * @param handled the number of those messages
	 * @return whether they must be handled again
	 */
	public boolean mayHaveUndone(int handled) {
		return this.byCallSite ? this.commitsBeforeRollback < handled : this.inDoubt;
	}

	/**
	 * Whether the database has silently undone the work of a handler that returned
	 * normally, in a transaction that covered several messages.
	 * @param size the number of messages
	 * @return whether they must be handled again
	 */
	public boolean wasAborted(int size) {
		if (this.aborted == null) {
			return false;
		}
		int transactions = this.byCallSite ? this.commits.getOrDefault(this.aborted, 1) : 1;
		return transactions < size;
	}

	static @Nullable RollbackWatch current() {
		return CURRENT.get();
	}

	/**
	 * Identifies a beginning transaction by its stack. A name would not tell a loop over
	 * the messages from two calls with the whole batch.
	 */
	static long callSite() {
		RollbackWatch watch = current();
		return (watch == null || !watch.byCallSite) ? 0
				: StackWalker.getInstance()
					.walk((frames) -> frames
						.mapToLong((frame) -> ((long) Objects.hash(frame.getClassName(), frame.getMethodName()) << 16)
								+ frame.getByteCodeIndex())
						.reduce(0, (hash, frame) -> hash * 1_000_003 + frame));
	}

	void committed(long callSite) {
		this.commits.merge(callSite, 1, Integer::sum);
	}

	void rolledBack(long callSite) {
		this.commitsBeforeRollback = this.commits.getOrDefault(callSite, 0);
		this.inDoubt = true;
	}

	void rolledBackToSavepoint() {
		this.inDoubt = true;
	}

	void aborted(long callSite) {
		this.aborted = callSite;
		rolledBack(callSite);
	}

}
