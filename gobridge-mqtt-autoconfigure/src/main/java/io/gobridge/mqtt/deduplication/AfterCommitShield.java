package io.gobridge.mqtt.deduplication;

import java.util.List;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs the after-commit callbacks of a transaction, each whatever the others throw.
 * Spring stops at the first failure, and the later callbacks belong to other messages.
 */
final class AfterCommitShield implements TransactionSynchronization {

	private static final Logger logger = LoggerFactory.getLogger(AfterCommitShield.class);

	private final Runnable first;

	private boolean committed;

	/** Takes what runs ahead of the callbacks, any of which may hang. */
	AfterCommitShield(Runnable first) {
		this.first = first;
	}

	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	@Override
	public void afterCommit() {
		this.first.run();
		List<TransactionSynchronization> all = TransactionSynchronizationManager.getSynchronizations();
		List<TransactionSynchronization> later = all.subList(all.indexOf(this) + 1, all.size());
		if (later.size() <= 1) {
			// No callback follows the one that might fail.
			return;
		}
		for (TransactionSynchronization synchronization : later) {
			try {
				synchronization.afterCommit();
			}
			catch (Throwable ex) {
				// Kotlin throws checked exceptions too.
				report(ex);
			}
		}
		throw new CallbacksDoneException();
	}

	@Override
	public void afterCompletion(int status) {
		this.committed = status == STATUS_COMMITTED;
	}

	/** Takes what the commit has thrown, unless the commit itself has failed. */
	boolean absorbs(Throwable failure) {
		if (this.committed && !(failure instanceof CallbacksDoneException)) {
			report(failure);
		}
		return this.committed;
	}

	private static void report(Throwable failure) {
		logger.error("An after-commit callback of an MQTT handler failed. Its transaction has committed, "
				+ "so no message is repeated", failure);
	}

	/** Keeps Spring from running the callbacks a second time. */
	private static final class CallbacksDoneException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		CallbacksDoneException() {
			super("The after-commit callbacks have run", null, false, false);
		}

	}

}
