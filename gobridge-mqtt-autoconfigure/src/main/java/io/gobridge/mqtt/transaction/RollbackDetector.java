package io.gobridge.mqtt.transaction;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

/**
 * Records the transactions that end on a thread while a batch handler runs, to find out
 * whether a rollback has undone the work for messages that the handler reports as
 * handled. Transactions are told apart by their call site, which is the stack from which
 * they were begun.
 */
public final class RollbackDetector {

	private static final ThreadLocal<@Nullable RollbackDetector> CURRENT = new ThreadLocal<>();

	private final Map<Long, Integer> commits = new HashMap<>();

	/**
	 * How many transactions from the call site of the last rollback had committed before
	 * that rollback.
	 */
	private int commitsBeforeRollback = Integer.MAX_VALUE;

	/**
	 * The call site of the last transaction whose commit the database has ignored, or
	 * whose connection was lost during the commit.
	 */
	private @Nullable Long aborted;

	/** Whether any work may have been undone, including by a rollback to a savepoint. */
	private boolean inDoubt;

	private final boolean byCallSite;

	/**
	 * Creates a detector.
	 * @param byCallSite whether repeated commits from one call site mean that the handler
	 * uses one transaction per message. With {@code false}, any rollback is assumed to
	 * undo the work for all messages
	 */
	public RollbackDetector(boolean byCallSite) {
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

	/**
	 * Records that the handler has returned asynchronous work, whose transactions may run
	 * on other threads.
	 */
	public void continuesElsewhere() {
		this.inDoubt = true;
	}

	/**
	 * Whether a rollback may have undone the work for messages that the handler reports
	 * as handled. With {@code byCallSite}, the work counts as safe if, before the
	 * rollback, the same call site had committed at least one transaction per handled
	 * message.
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

	static @Nullable RollbackDetector current() {
		return CURRENT.get();
	}

	/**
	 * Returns a hash of the stack from which a transaction is being begun. The
	 * transaction's name could not tell two cases apart: a handler that calls a
	 * transactional method once per message, and a handler that calls that method from
	 * two places, each time with the whole batch.
	 */
	static long callSite() {
		RollbackDetector detector = current();
		return (detector == null || !detector.byCallSite) ? 0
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
