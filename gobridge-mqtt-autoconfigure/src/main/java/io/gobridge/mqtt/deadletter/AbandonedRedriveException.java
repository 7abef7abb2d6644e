package io.gobridge.mqtt.deadletter;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Internal. Fails a redrive or a stored retry that an operator has skipped, either before
 * or during the call of its handler.
 */
public final class AbandonedRedriveException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final transient CompletableFuture<String> lateEnd = new CompletableFuture<>();

	private final transient CompletableFuture<Void> kept = new CompletableFuture<>();

	private final transient List<StackTraceElement> handlerStack;

	/**
	 * Creates the exception for a skipped message.
	 * @param called whether the handler had been called with the message
	 * @param handlerStack the handler's stack at the time of the skip; empty if the
	 * handler was not running on a thread
	 */
	public AbandonedRedriveException(boolean called, List<StackTraceElement> handlerStack) {
		super(called ? "An operator has abandoned the call of the handler. Check what it did before you redrive"
				: "An operator has withdrawn the redrive before the handler got it", null, false, false);
		this.handlerStack = handlerStack;
	}

	/**
	 * Returns the handler's stack at the time of the skip.
	 * @return empty if the handler was not running on a thread
	 */
	public List<StackTraceElement> handlerStack() {
		return this.handlerStack;
	}

	/**
	 * Returns the outcome of the abandoned handler call, which may end long after the
	 * skip.
	 * @return a future that completes with a text for the dead letter, or never completes
	 * if there is nothing to add
	 */
	public CompletableFuture<String> lateEnd() {
		return this.lateEnd;
	}

	/**
	 * Returns the future that the operator's skip request waits for.
	 * @return to be completed once the skip is recorded in the dead-letter store
	 */
	public CompletableFuture<Void> kept() {
		return this.kept;
	}

}
