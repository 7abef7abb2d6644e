package io.gobridge.mqtt.publish;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.message.UserProperties;
import org.jspecify.annotations.Nullable;

/**
 * Observes one publish, and keeps the context of its caller. A failure here never fails
 * the publish.
 */
interface PublishWatch {

	/**
	 * The user properties to publish with the message.
	 * @param own the user properties set by the application
	 * @return the same, with the headers of a tracer
	 */
	default UserProperties userProperties(UserProperties own) {
		return own;
	}

	/**
	 * The publish has ended. Only the first call counts.
	 */
	default void ended(@Nullable PublishResult result, @Nullable Throwable failure) {
	}

	/** Estimates the bytes that this keeps on the heap. */
	default long memorySize() {
		return 0;
	}

	/**
	 * Ends the observation before the publish has ended.
	 * @return what is left: the context of the caller
	 */
	default PublishWatch endEarly() {
		return this;
	}

	/**
	 * Also notices if the application completes the future itself, for example by
	 * cancelling it.
	 */
	default void follow(CompletableFuture<PublishResult> future) {
	}

	/**
	 * Runs the dependent stages of the future in the context that the caller had when it
	 * published.
	 */
	void inContext(Runnable completion);

}
