package io.gobridge.mqtt.comparison;

import java.util.Optional;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * What the handler has attempted in one transaction of the reference, and what Spring has
 * reported about it. A route's transactions have none, so the static methods then only
 * run their statement.
 */
final class PlainTransaction implements TransactionSynchronization {

	/**
	 * Names the row that the reference writes first in the transaction. If Spring reports
	 * a commit and the row is missing, the database has silently undone the transaction.
	 */
	final String witness;

	/** Whether the whole handler runs in it. */
	final boolean outermost;

	private int writes;

	private RuntimeException writeError;

	private boolean readFailed;

	private boolean ending;

	private boolean committed;

	PlainTransaction(String witness, boolean outermost) {
		this.witness = witness;
		this.outermost = outermost;
	}

	/** Returns the transaction that a statement on this thread would be a part of. */
	static Optional<PlainTransaction> current() {
		if (!TransactionSynchronizationManager.isSynchronizationActive()) {
			return Optional.empty();
		}
		return TransactionSynchronizationManager.getSynchronizations()
			.stream()
			.filter(PlainTransaction.class::isInstance)
			.map(PlainTransaction.class::cast)
			.filter((transaction) -> !transaction.ending)
			.findFirst();
	}

	static void noteWrite(int rows, Runnable statement) {
		current().ifPresent((transaction) -> transaction.writes += rows);
		try {
			statement.run();
		}
		catch (RuntimeException ex) {
			current().ifPresent((transaction) -> transaction.writeError = ex);
			throw ex;
		}
	}

	static void noteRead(Runnable statement) {
		try {
			statement.run();
		}
		catch (RuntimeException ex) {
			current().ifPresent((transaction) -> transaction.readFailed = true);
			throw ex;
		}
	}

	@Override
	public void beforeCompletion() {
		this.ending = true;
	}

	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	@Override
	public void afterCompletion(int status) {
		this.committed = status == STATUS_COMMITTED;
	}

	boolean isReportedAsCommitted() {
		return this.committed;
	}

	/**
	 * Whether its only write has violated a unique key, and no later statement failed.
	 */
	boolean isIdempotencyKey() {
		return this.writes == 1 && Outcome.hasSqlState(this.writeError, "23505") && !this.readFailed;
	}

}
