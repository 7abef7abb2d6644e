package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.route.transaction.SharingObstacle;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.transaction.ApplicationTransaction;
import io.gobridge.mqtt.transaction.ApplicationTransaction.Outcome;
import io.gobridge.mqtt.transaction.BlockedStatementException;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.GuardedTransaction;
import io.gobridge.mqtt.transaction.TransactionTracker;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * One transaction that the engine has begun around a handler, until its commit or
 * rollback. Confined to its thread, except for {@link #abort}.
 */
final class OpenTransaction {

	private static final ThreadLocal<@Nullable OpenTransaction> CURRENT = new ThreadLocal<>();

	private final PlatformTransactionManager manager;

	private final TransactionStatus status;

	private final @Nullable Connection connection;

	private final @Nullable GuardedTransaction guard;

	private final ConnectionAbort abort;

	private final PendingIdleTimeout idleTimeout;

	private final @Nullable Consumer<Throwable> idleWarning;

	private @Nullable AfterCommitShield shield;

	private @Nullable SharingObstacleDetector detector;

	private @Nullable Runnable lastWrite;

	private @Nullable Runnable firstWrite;

	/**
	 * The exception that prevented the commit. Kept because Spring throws another
	 * exception instead if the rollback fails too.
	 */
	private @Nullable RuntimeException veto;

	/**
	 * Whether the outcome of the commit is unknown. If so, the commit may be lost even
	 * though Spring reports a success.
	 */
	private boolean unconfirmed;

	OpenTransaction(PlatformTransactionManager manager, TransactionStatus status, @Nullable ConnectionHolder holder,
			@Nullable HandlerIdleTimeout idleTimeout) {
		this.guard = (holder != null) ? GuardedTransaction.own(holder) : null;
		Connection connection = (holder != null) ? holder.getConnection() : null;
		this.idleTimeout = new PendingIdleTimeout(connection, idleTimeout);
		this.idleWarning = (idleTimeout != null) ? idleTimeout.watch() : null;
		this.manager = manager;
		this.status = status;
		this.connection = connection;
		this.abort = new ConnectionAbort(connection);
		ApplicationTransaction transaction = TransactionTracker.current();
		if (transaction != null) {
			transaction.enlist((outcome) -> this.unconfirmed = outcome == Outcome.UNKNOWN);
		}
	}

	/** Returns the transaction whose work the calling thread is running. */
	static OpenTransaction current() {
		return Objects.requireNonNull(CURRENT.get());
	}

	/**
	 * Returns the idle timeout of the current transaction. During the commit, when the
	 * handler is done, returns a timeout that does nothing.
	 */
	static PendingIdleTimeout currentIdleTimeout() {
		OpenTransaction current = CURRENT.get();
		return (current != null) ? current.idleTimeout : new PendingIdleTimeout(null, null);
	}

	/** Runs work, and commits unless it throws. */
	<T> T complete(Callable<T> work) throws Exception {
		AbandonableCall.cancelWithCurrent(() -> abort(() -> {
		}));
		try {
			T result = run(work);
			commit();
			TransactionalHandler.committed();
			return result;
		}
		catch (Throwable failure) {
			// Do not report the failure if another thread has aborted the transaction,
			// since the failure then says nothing about the handler.
			if (!this.abort.close()) {
				failed(failure);
			}
			throw failure;
		}
	}

	private void failed(Throwable failure) {
		if (this.idleWarning != null) {
			this.idleWarning.accept(failure);
		}
		if (this.detector != null) {
			this.detector.failed(failure);
		}
	}

	private <T> T run(Callable<T> work) throws Exception {
		OpenTransaction outer = CURRENT.get();
		CURRENT.set(this);
		try {
			T result = work.call();
			// JPA's manager would notice this only after the before-commit callbacks.
			failIfRollbackOnly();
			if (TransactionSynchronizationManager.isSynchronizationActive()) {
				TransactionSynchronizationManager.registerSynchronization(new LastCallback());
			}
			else {
				prepare();
			}
			return result;
		}
		catch (Throwable failure) {
			beforeEnd();
			rollBack(failure);
			throw failure;
		}
		finally {
			CURRENT.set(outer);
		}
	}

	/** Runs the last checks and writes before the commit, and throws to prevent it. */
	private void prepare() throws Exception {
		if (this.shield != null && this.status.isRollbackOnly()) {
			// Throw to force a rollback. Spring checks the rollback-only flag only before
			// the before-commit callbacks. If a callback sets the flag, Spring would
			// commit and yet report a rollback. All messages of the transaction would
			// then be handled again.
			throw new IllegalStateException("A before-commit callback has marked the transaction as rollback-only");
		}
		TransactionalHandler.awaitPublishes();
		if (this.guard != null && this.guard.check(this.status::flush) && this.firstWrite != null) {
			// The handler has nothing to lose, but the engine's write is undone too.
			Objects.requireNonNull(this.connection).rollback();
			this.firstWrite.run();
			this.guard.handlerBegins();
		}
		if (this.detector != null) {
			this.detector.beforeCommit();
		}
		if (this.lastWrite != null) {
			this.lastWrite.run();
		}
		if (this.abort.close()) {
			throw new CancellationException("The transaction was aborted while its handler ran");
		}
	}

	private void commit() {
		try {
			this.manager.commit(this.status);
		}
		catch (Throwable ex) {
			if (this.veto != null) {
				throw this.veto;
			}
			if (this.shield == null || !this.shield.absorbs(ex)) {
				throw ex;
			}
		}
		if (this.unconfirmed) {
			throw new TransactionSystemException("The commit is not confirmed", new BlockedStatementException(null));
		}
	}

	/**
	 * Refuses further aborts, and lets the {@link SharingObstacleDetector} inspect the
	 * transaction before a rollback. After a successful {@link #prepare()}, this method
	 * has no effect.
	 */
	private void beforeEnd() {
		if (!this.abort.close() && this.detector != null) {
			this.detector.beforeRollback();
		}
	}

	/**
	 * Rolls back after a failure. If the rollback fails with an outage and the original
	 * failure is not an outage, the rollback's exception is thrown, so that the route
	 * sees the outage.
	 */
	private void rollBack(Throwable failure) {
		try {
			this.manager.rollback(this.status);
		}
		catch (RuntimeException ex) {
			if (DatabaseFailures.isUnavailable(ex) && !DatabaseFailures.isUnavailable(failure)) {
				ex.addSuppressed(failure);
				throw ex;
			}
			failure.addSuppressed(ex);
		}
	}

	PendingIdleTimeout idleTimeout() {
		return this.idleTimeout;
	}

	/** Rolls back from another thread; see {@link ConnectionAbort#abort}. */
	void abort(Runnable before) {
		this.abort.abort(before);
	}

	SharingObstacleDetector detectObstacles(boolean declared, Consumer<SharingObstacle> listener) {
		this.detector = new SharingObstacleDetector(this.connection, declared, listener);
		return this.detector;
	}

	/**
	 * Marks the end of the engine's statements before the handler.
	 * @param firstWrite repeats them, if they have written something
	 */
	void handlerBegins(@Nullable Runnable firstWrite) {
		this.firstWrite = firstWrite;
		if (this.guard != null) {
			this.guard.handlerBegins();
		}
	}

	/**
	 * Registers a write to run just before the commit, after the application's code and
	 * after the check that the transaction is intact.
	 */
	void writeLast(Runnable write) {
		this.lastWrite = write;
	}

	void containAfterCommitFailures(Runnable committed) {
		if (TransactionSynchronizationManager.isSynchronizationActive()) {
			this.shield = new AfterCommitShield(() -> {
				if (!this.unconfirmed) {
					committed.run();
				}
			});
			TransactionSynchronizationManager.registerSynchronization(this.shield);
		}
	}

	void flush() {
		failIfRollbackOnly();
		this.status.flush();
	}

	private void failIfRollbackOnly() {
		if (this.status.isRollbackOnly()) {
			throw new UnexpectedRollbackException("The handler has marked its transaction as rollback-only");
		}
	}

	/**
	 * Runs the final checks before the commit. This callback is registered last, so that
	 * it runs after the application's before-commit callbacks. Like the handler, those
	 * callbacks may publish, catch SQL errors or ask for a rollback.
	 */
	private final class LastCallback implements TransactionSynchronization {

		@Override
		public void beforeCommit(boolean readOnly) {
			try {
				prepare();
			}
			catch (TransactionException | SQLException ex) {
				// Wrap the exception, because Spring does not roll back if this callback
				// throws a TransactionException, such as a timeout.
				throw prevent(new IllegalStateException(ex.getMessage(), ex));
			}
			catch (RuntimeException ex) {
				throw prevent(ex);
			}
			catch (Exception ex) {
				ReflectionUtils.rethrowRuntimeException(ex);
			}
		}

		private RuntimeException prevent(RuntimeException veto) {
			OpenTransaction.this.veto = veto;
			return veto;
		}

		@Override
		public void beforeCompletion() {
			beforeEnd();
		}

		/**
		 * Reports the commit even if an after-commit callback makes {@code commit()}
		 * throw.
		 */
		@Override
		public void afterCompletion(int status) {
			if (status == STATUS_COMMITTED && !OpenTransaction.this.unconfirmed) {
				TransactionalHandler.committed();
			}
		}

	}

}
