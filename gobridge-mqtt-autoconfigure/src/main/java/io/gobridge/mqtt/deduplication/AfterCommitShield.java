package io.gobridge.mqtt.deduplication;

import java.util.List;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs every after-commit callback of a transaction that several messages share, even if
 * some callbacks throw. Spring alone would stop at the first failure, and so skip the
 * callbacks of other messages.
 */
final class AfterCommitShield implements TransactionSynchronization {

	private static final Logger logger = LoggerFactory.getLogger(AfterCommitShield.class);

	private final Runnable first;

	private boolean committed;

	/**
	 * Creates the synchronization for one transaction.
	 * @param first runs after the commit and before the callbacks, so that a callback
	 * that hangs cannot delay it
	 */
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
			// Leave a single callback to Spring: if it fails, there is no other callback
			// to skip.
			return;
		}
		for (TransactionSynchronization synchronization : later) {
			try {
				synchronization.afterCommit();
			}
			catch (Throwable ex) {
				// Catch Throwable, because a callback written in Kotlin may throw checked
				// exceptions.
				report(ex);
			}
		}
		throw new CallbacksDoneException();
	}

	@Override
	public void afterCompletion(int status) {
		this.committed = status == STATUS_COMMITTED;
	}

	/**
	 * Returns whether an exception from {@code commit()} can be ignored, because the
	 * transaction has committed. Logs the exception if a callback threw it.
	 */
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
