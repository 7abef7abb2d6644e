package io.gobridge.mqtt.model;

import java.sql.SQLTransientConnectionException;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/** Decides which handler calls of an {@link InboxRun} fail, and how. */
final class HandlerFaults {

	private final Map<String, Failure> brokenTopics = new HashMap<>();

	private final Map<InboxMessage, Failure> badMessages = new HashMap<>();

	private @Nullable Failure ofAll;

	/**
	 * The percentage of calls that fail at random, apart from broken topics and bad
	 * messages.
	 */
	int percent;

	void breakTopic(String topic, Failure failure) {
		this.brokenTopics.put(topic, failure);
	}

	void breakMessage(InboxMessage message, Failure failure) {
		this.badMessages.put(message, failure);
	}

	void breakAll(Failure failure) {
		this.ofAll = failure;
	}

	boolean failsForAll() {
		return this.ofAll != null;
	}

	void mendDependency() {
		this.ofAll = null;
	}

	/**
	 * Ends the failure that affects all topics, and repairs each broken topic with a
	 * chance of one half.
	 */
	void mendSome(Random random) {
		mendDependency();
		this.brokenTopics.keySet().removeIf((topic) -> random.nextBoolean());
	}

	void end() {
		this.ofAll = null;
		this.brokenTopics.clear();
		this.badMessages.clear();
		this.percent = 0;
	}

	/**
	 * Returns the failure that every call with this message currently has, or
	 * {@code null}.
	 */
	@Nullable Failure lastingFailure(InboxMessage message) {
		if (this.ofAll != null) {
			return this.ofAll;
		}
		return this.brokenTopics.getOrDefault(message.topic, this.badMessages.get(message));
	}

	@Nullable Failure nextFailure(InboxMessage message, Random random) {
		Failure lasting = lastingFailure(message);
		return (lasting == null && random.nextInt(100) < this.percent) ? Failure.UNKNOWN : lasting;
	}

	enum Failure {

		/**
		 * An exception from which the engine cannot tell a bad message from an outage.
		 */
		UNKNOWN(() -> new IllegalStateException("failed as it should")),

		NOT_RETRYABLE(NotRetryableException::new),

		OUTAGE(() -> new IllegalStateException(new SQLTransientConnectionException("No connection", "08001")));

		final Supplier<RuntimeException> exception;

		Failure(Supplier<RuntimeException> exception) {
			this.exception = exception;
		}

	}

	static final class NotRetryableException extends RuntimeException {

		private static final long serialVersionUID = 1L;

	}

}
