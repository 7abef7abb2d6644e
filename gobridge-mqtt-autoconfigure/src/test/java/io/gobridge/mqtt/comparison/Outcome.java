package io.gobridge.mqtt.comparison;

import java.sql.SQLException;
import java.util.List;

/**
 * What plain Spring did with one message.
 *
 * @param thrown the exception of the call, or {@code null}
 * @param effects the sorted names of the rows and publishes that the call has left
 * @param undone the transactions that Spring reported as committed, although the database
 * had undone them
 * @param rolledBack whether Spring has rolled back a transaction or a savepoint
 * @param calls how often the handler was called, which is twice only by
 * {@link DocumentedDifferences#isCalledOutsideTransaction}
 */
record Outcome(Exception thrown, List<String> effects, List<PlainTransaction> undone, boolean rolledBack, int calls) {

	/** Whether the message must become a dead letter. */
	boolean fails() {
		return this.thrown != null || silentlyLost();
	}

	boolean silentlyLost() {
		return !this.undone.stream().allMatch(PlainTransaction::isIdempotencyKey);
	}

	/** Whether the failure follows from a caught error, so that it gets no retries. */
	boolean failsAtOnce() {
		return (this.thrown != null) ? hasSqlState(this.thrown, "25P02") : silentlyLost();
	}

	/**
	 * Whether the message takes the others of its batch or shared transaction with it.
	 */
	boolean spoilsOthers() {
		return fails() || this.calls > 1 || this.undone.stream().anyMatch((transaction) -> transaction.outermost);
	}

	static boolean hasSqlState(Throwable failure, String state) {
		return failure != null && ((failure instanceof SQLException sql && state.equals(sql.getSQLState()))
				|| hasSqlState(failure.getCause(), state));
	}

	@Override
	public String toString() {
		return "plain Spring "
				+ ((this.thrown != null) ? "threw " + this.thrown.getClass().getSimpleName() : "returned")
				+ (silentlyLost() ? ", silently lost a transaction" : "") + " and left " + this.effects;
	}

}
