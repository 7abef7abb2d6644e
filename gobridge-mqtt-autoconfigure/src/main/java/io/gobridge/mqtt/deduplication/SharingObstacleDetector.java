package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import org.springframework.transaction.UnexpectedRollbackException;

import io.gobridge.mqtt.route.transaction.SharingObstacle;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.TransactionRefusals;

/**
 * Watches a transaction that the engine has begun only so that several handler calls can
 * share it ({@code transactionSize}). Uses a savepoint to detect that the database has
 * undone work of the calls, and then prevents the commit. If a call may have failed only
 * because it ran in this transaction, reports a {@link SharingObstacle}.
 */
final class SharingObstacleDetector {

	private final @Nullable Connection connection;

	/** Whether the handler's own {@code @Transactional} demands a transaction. */
	private final boolean declared;

	private final Consumer<SharingObstacle> listener;

	/**
	 * The savepoint of a transaction with several messages. It is {@code null} if the
	 * transaction has a single message. It also becomes {@code null} when the savepoint
	 * is released or the transaction rolls back.
	 */
	private @Nullable SavepointGuard guard;

	private boolean unguarded;

	private boolean ended;

	SharingObstacleDetector(@Nullable Connection connection, boolean declared, Consumer<SharingObstacle> listener) {
		this.connection = connection;
		this.declared = declared;
		this.listener = listener;
	}

	/**
	 * Sets the savepoint before the handler is called for several messages. Throws if no
	 * savepoint can be set.
	 */
	void guard(Set<String> provenDrivers, PendingIdleTimeout idleTimeout) {
		if (this.connection == null) {
			this.unguarded = true;
			throw new IllegalStateException("No JDBC connection is bound to the transaction");
		}
		try {
			this.guard = SavepointGuard.set(this.connection, provenDrivers, idleTimeout);
		}
		catch (SQLException ex) {
			this.unguarded = !DatabaseFailures.isUnavailable(ex);
			throw new IllegalStateException("The savepoint of a shared transaction cannot be set", ex);
		}
	}

	/** Throws if a transaction with several messages has ended during their calls. */
	void beforeCommit() {
		try {
			if (this.guard != null) {
				this.guard.release();
				this.guard = null;
			}
		}
		catch (SQLException ex) {
			throw new IllegalStateException("The transaction of the handler cannot commit", ex);
		}
	}

	void beforeRollback() {
		if (this.guard != null) {
			this.ended = this.guard.findsEnded();
			this.guard = null;
		}
	}

	/**
	 * Notifies the listener if a {@link SharingObstacle} may have caused the failure.
	 */
	void failed(Throwable failure) {
		SharingObstacle obstacle = obstacle(failure);
		if (obstacle != null) {
			this.listener.accept(obstacle);
		}
	}

	private @Nullable SharingObstacle obstacle(Throwable failure) {
		if (this.unguarded) {
			return SharingObstacle.NO_GUARD;
		}
		// Check for a lock conflict first. It can make the database end or abort the
		// transaction, which the checks below would blame on the handler.
		if (DatabaseFailures.isLockConflict(failure)) {
			return SharingObstacle.LOCK_CONFLICT;
		}
		// A missing savepoint is not the handler's fault if the failure is a rollback by
		// the database or an outage. For example, a driver that switches to another
		// server also loses the savepoint.
		if (this.ended && !DatabaseFailures.isRollback(failure) && !DatabaseFailures.isUnavailable(failure)) {
			return SharingObstacle.ENDED_IN_CALL;
		}
		if (TransactionRefusals.contains(failure)) {
			return SharingObstacle.REFUSED;
		}
		if (!this.declared && failure instanceof UnexpectedRollbackException) {
			return SharingObstacle.CAUGHT_ERROR;
		}
		return null;
	}

}
