package io.gobridge.mqtt.integration;

import io.gobridge.mqtt.runtime.ClassNames;

import org.springframework.messaging.MessagingException;

/**
 * Unwraps the exceptions of a flow for its route. Messaging exceptions contain and print
 * the whole message, which would put the payload into the log. They also hide the
 * exception of the application, which decides whether a retry can help.
 */
final class FlowFailures {

	private FlowFailures() {
	}

	/**
	 * Finds the exception that was thrown in the flow.
	 * @return the first cause that is not a messaging exception, or else the messaging
	 * exception without the message
	 */
	static Exception unwrap(MessagingException failure) {
		Throwable inner = withoutMessage(failure);
		if (inner instanceof Error error) {
			throw error;
		}
		return (inner instanceof Exception exception) ? exception : failure;
	}

	static Throwable withoutMessage(Throwable failure) {
		Throwable inner = failure;
		while (inner instanceof MessagingException messaging && messaging.getFailedMessage() != null) {
			Throwable cause = inner.getCause();
			if (cause == null) {
				MessagingException bare = new MessagingException(
						ClassNames.ofInstance(inner) + ": " + inner.getMessage());
				bare.setStackTrace(inner.getStackTrace());
				return bare;
			}
			inner = cause;
		}
		return inner;
	}

}
