package io.gobridge.mqtt.transaction;

import java.util.function.Predicate;

/**
 * Recognizes failures of operations that are not allowed inside a running transaction.
 */
public final class TransactionRefusals {

	/**
	 * The advice to log when a route with {@code deduplicateBy} fails in this way. Such a
	 * route always calls its handler in a transaction.
	 */
	public static final String REMEDY = "deduplicateBy runs the handler in a transaction, which refuses something that "
			+ "it does: a nested transaction under JPA, as jOOQ's transaction(...) begins one, the propagation NEVER, "
			+ "a commit or a change of the isolation. Run the statements directly, since that transaction makes them "
			+ "atomic, or remove deduplicateBy.";

	/**
	 * Matches an exception that reports an operation as not allowed in a transaction,
	 * without examining its causes. The SQL states are the standard's "invalid
	 * transaction termination" and "active SQL-transaction".
	 */
	private static final Predicate<Throwable> REFUSAL = OutageTable.state("2D000|25001")
		.or(OutageTable.type("org.springframework.transaction.", "IllegalTransactionStateException",
				"NestedTransactionNotSupportedException"));

	private TransactionRefusals() {
	}

	/**
	 * Whether a failure, or one of its causes, is due to a running transaction.
	 * @param failure any exception
	 * @return whether the same work may succeed outside a transaction
	 */
	public static boolean contains(Throwable failure) {
		return DatabaseFailures.has(failure, REFUSAL);
	}

}
