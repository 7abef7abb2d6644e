package io.gobridge.mqtt.transaction;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Distinguishes two failures that both have the SQL state 25006: a write in the
 * application's own read-only transaction, and a write to a read-only server. Only the
 * second is an outage. This class watches the transactions of a handler's thread. If a
 * read-only transaction has caused a failure, it marks the failure by adding a note as a
 * suppressed exception.
 * <p>
 * A write in a read-only transaction is still mistaken for an outage if that transaction
 * runs on another thread, or is reactive and not declared on the handler.
 */
public final class ReadOnlyWriteDetector {

	private static final ThreadLocal<@Nullable ReadOnlyWriteDetector> CURRENT = new ThreadLocal<>();

	/** Whether a read-only transaction was rolled back. */
	private boolean rolledBack;

	/**
	 * Whether a statement may have failed in a read-only transaction that was rolled
	 * back.
	 */
	private boolean aborted;

	/**
	 * Whether the read-only transaction that is being rolled back was still usable.
	 * PostgreSQL aborts a transaction in which it refuses a write, so a usable
	 * transaction cannot have caused such a failure.
	 */
	private boolean intact;

	private ReadOnlyWriteDetector() {
	}

	/**
	 * Watches one attempt of a handler.
	 * @param attempt calls the handler
	 * @return what the attempt returns
	 * @throws Exception what the attempt throws
	 */
	public static @Nullable CompletionStage<?> during(Callable<@Nullable CompletionStage<?>> attempt) throws Exception {
		ReadOnlyWriteDetector detector = new ReadOnlyWriteDetector();
		CURRENT.set(detector);
		try {
			CompletionStage<?> stage = attempt.call();
			if (stage != null && detector.rolledBack) {
				return stage.whenComplete((result, failure) -> detector.explain(failure));
			}
			return stage;
		}
		catch (Exception ex) {
			detector.explain(ex);
			throw ex;
		}
		finally {
			CURRENT.set(null);
		}
	}

	/**
	 * Adds the note to the failure of an asynchronous handler whose transaction is
	 * declared read-only. A reactive transaction ends on another thread, where it cannot
	 * be watched, so the declaration is the only evidence.
	 * @param work completes when the transaction has ended
	 * @return completes in the same way, once a failure has its note
	 */
	public static CompletionStage<?> declared(CompletionStage<?> work) {
		return work.whenComplete((result, failure) -> explain(failure, (cause) -> !(cause instanceof SQLException)));
	}

	private void explain(@Nullable Throwable failure) {
		if (this.rolledBack) {
			explain(failure, (cause) -> this.aborted || !SqlError.READ_ONLY_THAT_ABORTS.is(cause));
		}
	}

	private static void explain(@Nullable Throwable failure, Predicate<Throwable> ours) {
		if (failure == null) {
			return;
		}
		for (Throwable cause : DatabaseFailures.causes(failure)) {
			if (ours.test(cause) && OutageTable.signOf(cause) == OutageTable.Sign.READ_ONLY && !isExplained(cause)) {
				cause.addSuppressed(new Note());
			}
		}
	}

	/** Whether a read-only transaction of the application has caused an exception. */
	static boolean isExplained(Throwable failure) {
		return Arrays.stream(failure.getSuppressed()).anyMatch(Note.class::isInstance);
	}

	/**
	 * Records the rollbacks of read-only transactions. A separate class, because
	 * {@code spring-tx} is optional.
	 */
	static final class Listener implements TransactionExecutionListener {

		@Override
		public void beforeRollback(TransactionExecution execution) {
			ReadOnlyWriteDetector detector = CURRENT.get();
			if (detector != null && execution.isReadOnly()) {
				detector.intact = TransactionSynchronizationManager.getResourceMap()
					.values()
					.stream()
					.noneMatch(AbortedTransactions::isAborted);
			}
		}

		/**
		 * Records the rollback. After a failed commit, Spring does not call
		 * {@link #beforeRollback}, so that transaction counts as aborted.
		 */
		@Override
		public void afterRollback(TransactionExecution execution, @Nullable Throwable failure) {
			ReadOnlyWriteDetector detector = CURRENT.get();
			if (detector != null && execution.isReadOnly()) {
				detector.rolledBack = true;
				detector.aborted |= !detector.intact;
				detector.intact = false;
			}
		}

	}

	private static final class Note extends Exception {

		private static final long serialVersionUID = 1L;

		Note() {
			super("The application's transaction is read-only. Remove readOnly = true from it", null, false, false);
		}

	}

}
