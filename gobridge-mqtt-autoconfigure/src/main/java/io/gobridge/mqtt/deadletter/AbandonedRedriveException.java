package io.gobridge.mqtt.deadletter;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Internal. An operator has taken a redrive or a stored retry away from its route.
 */
public final class AbandonedRedriveException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final transient CompletableFuture<String> lateEnd = new CompletableFuture<>();

	private final transient CompletableFuture<Void> kept = new CompletableFuture<>();

	private final transient List<StackTraceElement> handlerStack;

	/**
	 * Creates it.
	 * @param called whether the handler had the message
	 * @param handlerStack where the handler was; empty if it was not on a thread
	 */
	public AbandonedRedriveException(boolean called, List<StackTraceElement> handlerStack) {
		super(called ? "An operator has abandoned the call of the handler. Check what it did before you redrive"
				: "An operator has withdrawn the redrive before the handler got it", null, false, false);
		this.handlerStack = handlerStack;
	}

	/**
	 * Returns where the handler was.
	 * @return empty if it was not on a thread
	 */
	public List<StackTraceElement> handlerStack() {
		return this.handlerStack;
	}

	/**
	 * Returns how the call has ended after all.
	 * @return completes with a text for the dead letter; never if there is nothing to add
	 */
	public CompletableFuture<String> lateEnd() {
		return this.lateEnd;
	}

	/**
	 * Returns what the operator's request waits for.
	 * @return to be completed when the store has been told
	 */
	public CompletableFuture<Void> kept() {
		return this.kept;
	}

}
