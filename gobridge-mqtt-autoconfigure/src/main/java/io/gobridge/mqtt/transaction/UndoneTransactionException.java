package io.gobridge.mqtt.transaction;

import io.gobridge.mqtt.runtime.ValueFreeText;

/**
 * A handler has continued after an SQL error that made PostgreSQL undo its transaction. A
 * retry would do the same, so there is none. Internal.
 */
public final class UndoneTransactionException extends IllegalStateException {

	private static final long serialVersionUID = 1L;

	private UndoneTransactionException(Throwable cause) {
		super("PostgreSQL has undone the whole transaction after an SQL error that the handler caught. "
				+ "Avoid the error with ON CONFLICT, or confine it to a nested transaction. If each caught error "
				+ "is to undo only its statement, add autosave=always&cleanupSavepoints=true to the JDBC URL. "
				+ "See docs/databases.md#caught-sql-errors", cause);
	}

	/**
	 * Names the remedies for a failure that comes from an aborted transaction.
	 * @param failure any failure of a handler
	 * @return the same failure if it has another cause, or if the caught error may pass
	 */
	public static Throwable explain(Throwable failure) {
		return (DatabaseFailures.has(failure, SqlError.TRANSACTION_ABORTED::is) && !mayPass(failure)
				&& !(failure instanceof UndoneTransactionException))
						? ValueFreeText.mark(new UndoneTransactionException(failure)) : failure;
	}

	/** PostgreSQL's driver gives each refused statement the first error as its cause. */
	static boolean mayPass(Throwable failure) {
		return DatabaseFailures.isLockConflict(failure) || DatabaseFailures.isOutage(failure);
	}

}
