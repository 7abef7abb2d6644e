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
 * Watches the transactions of a handler's thread, and adds a note to a failure whose
 * meaning depends on them. A note is a suppressed exception. There are two:
 * <ul>
 * <li>The application's own read-only transaction has refused a write. A read-only server
 * reports the same SQL state, 25006, but only that is an outage.
 * <li>A stale version has rolled back a transaction, and the call has committed no other.
 * The call can then be repeated often without doubling its writes.
 * </ul>
 * A transaction on another thread leads to no note. Nor does a reactive transaction,
 * unless it is read-only and declared on the handler.
 */
public final class FailureNotes {

	private static final ThreadLocal<@Nullable FailureNotes> CURRENT = new ThreadLocal<>();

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

	private boolean writesRolledBack;

	private boolean writesCommitted;

	private FailureNotes() {
	}

	/**
	 * Watches one attempt of a handler.
	 * @param attempt calls the handler
	 * @return what the attempt returns
	 * @throws Exception what the attempt throws
	 */
	public static @Nullable CompletionStage<?> during(Callable<@Nullable CompletionStage<?>> attempt) throws Exception {
		FailureNotes notes = new FailureNotes();
		CURRENT.set(notes);
		try {
			CompletionStage<?> stage = attempt.call();
			if (stage != null && notes.rolledBack) {
				return stage.whenComplete((result, failure) -> notes.explain(failure));
			}
			return stage;
		}
		catch (Exception ex) {
			notes.explain(ex);
			if (notes.writesRolledBack && !notes.writesCommitted) {
				add(Note.ROLLED_BACK, ex, DatabaseFailures.STALE_VERSION);
			}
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
		if (failure != null) {
			add(Note.READ_ONLY, failure, ours.and((cause) -> OutageTable.signOf(cause) == OutageTable.Sign.READ_ONLY));
		}
	}

	private static void add(Note note, Throwable failure, Predicate<Throwable> concerned) {
		for (Throwable cause : DatabaseFailures.causes(failure)) {
			if (concerned.test(cause) && !note.isOn(cause)) {
				cause.addSuppressed(note);
			}
		}
	}

	/**
	 * Records how transactions end. A separate class, because {@code spring-tx} is
	 * optional.
	 */
	static final class Listener implements TransactionExecutionListener {

		@Override
		public void beforeRollback(TransactionExecution execution) {
			FailureNotes notes = CURRENT.get();
			if (notes != null && execution.isReadOnly()) {
				notes.intact = TransactionSynchronizationManager.getResourceMap()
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
			FailureNotes notes = CURRENT.get();
			if (notes != null && execution.isReadOnly()) {
				notes.rolledBack = true;
				notes.aborted |= !notes.intact;
				notes.intact = false;
			}
			else if (notes != null && execution.isNewTransaction()) {
				notes.writesRolledBack = true;
			}
		}

		@Override
		public void afterCommit(TransactionExecution execution, @Nullable Throwable failure) {
			FailureNotes notes = CURRENT.get();
			if (notes != null && execution.isNewTransaction() && !execution.isReadOnly()) {
				notes.writesCommitted = true;
			}
		}

	}

	static final class Note extends Exception {

		static final Note READ_ONLY = new Note(
				"The application's transaction is read-only. Remove readOnly = true from it");

		static final Note ROLLED_BACK = new Note("The handler's transaction was rolled back");

		private static final long serialVersionUID = 1L;

		private Note(String text) {
			super(text, null, false, false);
		}

		/** Whether an exception has this note. Its causes are not examined. */
		boolean isOn(Throwable failure) {
			return Arrays.asList(failure.getSuppressed()).contains(this);
		}

	}

}
