package io.gobridge.mqtt.transaction;

import java.util.Set;

/** Failures of work that is refused because a transaction is running. */
public final class TransactionRefusals {

	/** For a route that de-duplicates, which cannot do without its transaction. */
	public static final String REMEDY = "deduplicateBy runs the handler in a transaction, which refuses something that "
			+ "it does: a nested transaction under JPA, as jOOQ's transaction(...) begins one, the propagation NEVER, "
			+ "a commit or a change of the isolation. Run the statements directly, since that transaction makes them "
			+ "atomic, or remove deduplicateBy.";

	/** The standard's "invalid transaction termination" and "active SQL-transaction". */
	private static final Set<String> STATES = Set.of("2D000", "25001");

	private static final Set<String> TYPES = Set.of("org.springframework.transaction.IllegalTransactionStateException",
			"org.springframework.transaction.NestedTransactionNotSupportedException");

	private TransactionRefusals() {
	}

	/**
	 * Looks at a failure and its causes.
	 * @param failure any exception
	 * @return whether the same work may succeed outside a transaction
	 */
	public static boolean contains(Throwable failure) {
		return DatabaseFailures.causes(failure)
			.stream()
			.anyMatch((cause) -> STATES.contains(String.valueOf(OutageTable.sqlState(cause)))
					|| OutageTable.types(cause).map(Class::getName).anyMatch(TYPES::contains));
	}

}
