package io.gobridge.mqtt.transaction;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Finds the {@link ApplicationTransaction}s of the calling thread.
 * <p>
 * {@link TransactionSynchronizationManager} tells neither the phase of a transaction nor
 * which of several managers owns a resource, so this class listens to the transaction
 * managers. If a manager is not {@linkplain #track tracked}, a synchronization is
 * registered with its transaction when that transaction is first looked up.
 * <p>
 * With an untracked manager, durable publishes and manual acknowledgements take effect
 * when the innermost transaction commits.
 */
public final class TransactionTracker implements TransactionExecutionListener {

	private static final ThreadLocal<@Nullable Frame> INNERMOST = new ThreadLocal<>();

	private final boolean global;

	private TransactionTracker(boolean global) {
		this.global = global;
	}

	/**
	 * Tracks the transactions of a manager.
	 * @param manager a manager that binds transactions to threads
	 */
	public static void track(ConfigurableTransactionManager manager) {
		List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
		if (listeners.stream().noneMatch(TransactionTracker.class::isInstance)) {
			listeners.add(new TransactionTracker(manager instanceof JtaTransactionManager));
			listeners.add(new FailureNotes.Listener());
			manager.setTransactionExecutionListeners(listeners);
		}
	}

	/**
	 * Returns the innermost transaction that is neither suspended nor completed.
	 * @return the transaction, or {@code null}
	 */
	public static @Nullable ApplicationTransaction current() {
		boolean completing = false;
		for (Frame frame = innermost(); frame != null; frame = frame.outer) {
			if (frame.isBound()) {
				if (frame.transaction.isOpen()) {
					return frame.transaction;
				}
				completing = true;
			}
		}
		return completing ? null : untracked();
	}

	/** Whether the calling thread is in an open transaction that is not read-only. */
	public static boolean isWriting() {
		return !TransactionSynchronizationManager.isCurrentTransactionReadOnly() && current() != null;
	}

	/**
	 * Returns the transaction that owns a resource. It may be completed already:
	 * resources stay bound during the after-commit callbacks.
	 * @param resource a resource holder that a manager has bound to this thread
	 * @return the transaction, or {@code null} if it cannot be determined
	 */
	public static @Nullable ApplicationTransaction owning(Object resource) {
		for (Frame frame = innermost(); frame != null; frame = frame.outer) {
			if (frame.resources.containsValue(resource)) {
				return frame.transaction;
			}
		}
		return untracked();
	}

	/**
	 * Returns the open JTA transaction, in which resources enlist by themselves.
	 * @return the transaction, or {@code null}
	 */
	public static @Nullable ApplicationTransaction global() {
		Frame frame = innermost();
		return (frame != null && frame.global && frame.isBound() && frame.transaction.isOpen()) ? frame.transaction
				: null;
	}

	private static @Nullable ApplicationTransaction untracked() {
		if (!TransactionSynchronizationManager.isActualTransactionActive()
				|| !TransactionSynchronizationManager.isSynchronizationActive()) {
			return null;
		}
		for (TransactionSynchronization synchronization : TransactionSynchronizationManager.getSynchronizations()) {
			if (synchronization instanceof ApplicationTransaction transaction) {
				return transaction.isTracked() ? null : transaction;
			}
		}
		ApplicationTransaction transaction = new ApplicationTransaction(false);
		TransactionSynchronizationManager.registerSynchronization(transaction);
		return transaction;
	}

	private static @Nullable Frame innermost() {
		Frame frame = INNERMOST.get();
		// Drop completed transactions here, because transaction managers do not call
		// their listeners on some failure paths.
		while (frame != null && frame.execution.isCompleted()) {
			frame = frame.outer;
			INNERMOST.set(frame);
		}
		return frame;
	}

	private static @Nullable Frame frame(TransactionExecution execution) {
		Frame frame = innermost();
		while (frame != null && frame.execution != execution) {
			frame = frame.outer;
		}
		return frame;
	}

	@Override
	public void beforeBegin(TransactionExecution execution) {
		if (execution.isNewTransaction()) {
			INNERMOST.set(new Frame(execution, innermost(), this.global));
		}
	}

	@Override
	public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
		Frame frame = frame(execution);
		if (frame == null) {
			return;
		}
		if (failure != null) {
			INNERMOST.set(frame.outer);
			return;
		}
		TransactionSynchronizationManager.getResourceMap().forEach((key, resource) -> {
			if (frame.inherited.get(key) != resource) {
				frame.resources.put(key, resource);
			}
		});
		CommitGuard call = CommitGuard.current();
		if (call != null && AbortedTransactions.JDBC_PRESENT && !execution.isReadOnly()) {
			frame.transaction.guardWith(GuardedTransaction.begin(call, frame.resources.values(), frame.outer == null));
		}
		if (TransactionSynchronizationManager.isSynchronizationActive()) {
			TransactionSynchronizationManager.registerSynchronization(frame.transaction);
		}
	}

	@Override
	public void beforeCommit(TransactionExecution execution) {
		Frame frame = frame(execution);
		if (frame != null && !execution.isRollbackOnly()) {
			frame.transaction.prepare(() -> {
				if (!execution.isReadOnly() && execution instanceof TransactionStatus status) {
					status.flush();
				}
			});
			frame.committing = true;
			if (frame.transaction.acknowledgesSeveral() && frame.isAborted()) {
				frame.transaction.aborted();
			}
		}
	}

	@Override
	public void afterCommit(TransactionExecution execution, @Nullable Throwable failure) {
		end(execution, (failure != null) ? TransactionSynchronization.STATUS_UNKNOWN
				: TransactionSynchronization.STATUS_COMMITTED);
	}

	@Override
	public void afterRollback(TransactionExecution execution, @Nullable Throwable failure) {
		RollbackDetector detector = RollbackDetector.current();
		if (detector != null && execution.isNested()) {
			detector.rolledBack();
		}
		end(execution, (failure != null) ? TransactionSynchronization.STATUS_UNKNOWN
				: TransactionSynchronization.STATUS_ROLLED_BACK);
	}

	private static void end(TransactionExecution execution, int status) {
		Frame frame = frame(execution);
		if (frame != null) {
			RollbackDetector detector = frame.detector();
			if (detector != null && status != TransactionSynchronization.STATUS_COMMITTED) {
				detector.rolledBack();
				if (frame.committing && frame.isAborted()) {
					// The connection was lost during the commit. Record that as aborted,
					// since the handler may catch the exception and return normally.
					detector.aborted();
				}
			}
			frame.transaction.afterCompletion(status);
			if (INNERMOST.get() == frame) {
				INNERMOST.set(frame.outer);
			}
		}
	}

	private static final class Frame {

		private final ApplicationTransaction transaction = new ApplicationTransaction(true);

		private final Map<Object, Object> inherited = Map.copyOf(TransactionSynchronizationManager.getResourceMap());

		/** The resources that the manager bound when it began the transaction. */
		private final Map<Object, Object> resources = new IdentityHashMap<>(2);

		private final TransactionExecution execution;

		private final @Nullable Frame outer;

		private final boolean global;

		private boolean committing;

		Frame(TransactionExecution execution, @Nullable Frame outer, boolean global) {
			this.execution = execution;
			this.outer = outer;
			this.global = global;
		}

		@Nullable RollbackDetector detector() {
			return this.execution.isReadOnly() ? null : RollbackDetector.current();
		}

		boolean isAborted() {
			return this.resources.values().stream().anyMatch(AbortedTransactions::isAborted);
		}

		/**
		 * Whether the transaction is still active on the thread. If the transaction has
		 * resources, this checks that they are still bound, and ignores the suspended
		 * flag. A transaction of another manager sets that flag by suspending this
		 * transaction's synchronizations, although this transaction's resources stay
		 * bound and usable.
		 */
		boolean isBound() {
			return this.resources.isEmpty() ? !this.transaction.isSuspended()
					: TransactionSynchronizationManager.getResourceMap()
						.values()
						.stream()
						.anyMatch(this.resources::containsValue);
		}

	}

}
