package io.gobridge.mqtt.transaction;

import java.util.concurrent.Callable;

import io.gobridge.mqtt.runtime.AbandonableCall.AbandonedException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one call of a handler from succeeding if the database has undone its writes, as
 * it does after some SQL errors that a handler may catch. {@link TransactionTracker}
 * gives each writing transaction on the call's thread a {@link GuardedTransaction}, which
 * refuses such a commit. Confined to the call's thread. Internal.
 */
public final class CommitGuard {

	private static final ScopedValue<CommitGuard> CURRENT = ScopedValue.newInstance();

	private final int messages;

	private final boolean declared;

	/**
	 * Whether the engine's own transaction has committed. A refusal in one of its
	 * after-commit callbacks then fails only that callback.
	 */
	private boolean settled;

	private @Nullable RuntimeException refusal;

	/**
	 * Prepares a call.
	 * @param messages the number of messages in the call
	 * @param declared whether the handler is a batch handler with a declared transaction
	 */
	public CommitGuard(int messages, boolean declared) {
		this.messages = messages;
		this.declared = declared;
	}

	/**
	 * Makes the call.
	 * @param <T> the type of the result
	 * @param work calls the handler
	 * @return the result of the work
	 * @throws Exception what the work throws, or the refusal of a commit, even if the
	 * handler has caught that
	 */
	public <T extends @Nullable Object> T call(Callable<T> work) throws Exception {
		T result;
		try {
			result = ScopedValue.where(CURRENT, this).call(work::call);
		}
		catch (Exception ex) {
			// A failure that follows the refusal must not hide it, or lead to a retry.
			if (this.refusal != null && !(ex instanceof AbandonedException)
					&& !DatabaseFailures.has(ex, (cause) -> cause == this.refusal)) {
				failIfRefused();
			}
			throw ex;
		}
		failIfRefused();
		return result;
	}

	/** Whether a commit was refused in the calling thread's call, which then fails. */
	public static boolean hasRefused() {
		return CURRENT.isBound() && CURRENT.get().refusal != null;
	}

	static @Nullable CommitGuard current() {
		return CURRENT.isBound() ? CURRENT.get() : null;
	}

	boolean hasSeveral() {
		return this.messages > 1;
	}

	/**
	 * Whether an outermost transaction that begins now covers several messages. One that
	 * a batch handler begins in its body may be for just one of them.
	 */
	boolean beginsForSeveral() {
		return hasSeveral() && (this.declared || RollbackDetector.current() == null);
	}

	void settled(boolean settled) {
		this.settled = settled;
	}

	/** Makes the call fail, whatever the handler does with the exception. */
	RuntimeException refuse(RuntimeException refusal) {
		if (!this.settled) {
			this.refusal = refusal;
		}
		return refusal;
	}

	void failIfRefused() {
		if (this.refusal != null) {
			// A new exception, since a handler may add one to the other as suppressed.
			throw new IllegalStateException(this.refusal.getMessage(), this.refusal.getCause());
		}
	}

}
