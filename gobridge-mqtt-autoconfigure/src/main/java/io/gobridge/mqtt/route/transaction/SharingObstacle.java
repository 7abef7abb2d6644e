package io.gobridge.mqtt.route.transaction;

/**
 * Why a route with a {@code transactionSize} cannot handle several messages in one shared
 * transaction.
 */
public enum SharingObstacle {

	/** A deadlock, a serialization failure or a lock timeout. */
	LOCK_CONFLICT(true,
			"a shared transaction met a deadlock or another lock conflict. It keeps the locks of all its messages "
					+ "until it commits. Set concurrency=1, or choose orderBy so that one lane changes each row"),

	/** The handler has continued after a failure that forces a rollback. */
	CAUGHT_ERROR(true,
			"its handler caught the failure of JPA or of a transactional method, after which the transaction "
					+ "cannot commit. Avoid the error, for example with ON CONFLICT, or confine it to a savepoint"),

	/**
	 * The transaction was committed or rolled back during a handler's call. The engine
	 * cannot tell a commit from a rollback, since it only sees that its savepoint is
	 * gone.
	 */
	ENDED_IN_CALL(false,
			"a shared transaction ended during a call, through a stored procedure or statement that commits or rolls "
					+ "back. Its messages are repeated, which doubles the rows that were committed. Remove that "
					+ "commit, or remove transactionSize"),

	/**
	 * The handler did something that is refused inside a running transaction, such as
	 * calling a procedure that commits on PostgreSQL.
	 */
	REFUSED(false,
			"its handler does something that is refused inside a running transaction, such as a commit in a stored "
					+ "procedure, a change of the isolation, the propagation NEVER, or a nested transaction under JPA, "
					+ "as jOOQ's transaction(...) begins one. Remove that, or remove transactionSize"),

	/**
	 * Savepoints are unavailable, so a rollback during a handler's call would go
	 * unnoticed.
	 */
	NO_GUARD(false,
			"its JDBC driver or transaction manager cannot set and release savepoints, so a rollback during a "
					+ "call would go unnoticed. Remove transactionSize, or use a batch route"),

	/**
	 * A handler's call has lasted longer than {@code route.stuck-after}. It may only have
	 * waited for somebody else's lock.
	 */
	STUCK(true,
			"its handler got stuck in a shared transaction, which was rolled back. Work in REQUIRES_NEW or on another "
					+ "connection may have waited for the lock of an earlier message. If so, remove transactionSize");

	private final boolean passes;

	private final String explanation;

	SharingObstacle(boolean passes, String explanation) {
		this.passes = passes;
		this.explanation = explanation;
	}

	/**
	 * Whether the obstacle may be temporary, so that sharing is worth trying again in
	 * this process.
	 */
	boolean passes() {
		return this.passes;
	}

	/**
	 * Whether the obstacle also makes a transaction with a single message fail, so that
	 * no retry in a transaction would help.
	 */
	public boolean isInAnyTransaction() {
		return this == CAUGHT_ERROR || this == REFUSED;
	}

	/** The cause and its remedy, without any data of the application. */
	public String explanation() {
		return this.explanation;
	}

}
