package io.gobridge.mqtt.deadletter;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * Selects the dead letters that match everything that is set.
 *
 * @param session the name of the session that received the message
 * @param route the route whose handler failed
 * @param code why the message was given up
 * @param topicFilter an MQTT topic filter that its topic matches
 * @param from the time of the earliest failure
 * @param until the time before which it failed
 */
public record DeadLetterFilter(@Nullable String session, @Nullable String route, @Nullable DeadLetterCode code,
		@Nullable String topicFilter, @Nullable Instant from, @Nullable Instant until) {

	/** All dead letters. */
	public static final DeadLetterFilter ALL = new DeadLetterFilter(null, null, null, null, null, null);

	/**
	 * Also selects by session.
	 * @param session the name of the session that received the message
	 * @return a new filter
	 */
	public DeadLetterFilter withSession(String session) {
		return new DeadLetterFilter(session, this.route, this.code, this.topicFilter, this.from, this.until);
	}

	/**
	 * Also selects by route.
	 * @param route the route whose handler failed
	 * @return a new filter
	 */
	public DeadLetterFilter withRoute(String route) {
		return new DeadLetterFilter(this.session, route, this.code, this.topicFilter, this.from, this.until);
	}

	/**
	 * Also selects by code.
	 * @param code why the message was given up
	 * @return a new filter
	 */
	public DeadLetterFilter withCode(DeadLetterCode code) {
		return new DeadLetterFilter(this.session, this.route, code, this.topicFilter, this.from, this.until);
	}

	/**
	 * Also selects by topic.
	 * @param topicFilter an MQTT topic filter, such as {@code sensors/+/temperature}
	 * @return a new filter
	 */
	public DeadLetterFilter withTopicFilter(String topicFilter) {
		return new DeadLetterFilter(this.session, this.route, this.code, topicFilter, this.from, this.until);
	}

	/**
	 * Also selects by time.
	 * @param from the time of the earliest failure
	 * @return a new filter
	 */
	public DeadLetterFilter withFrom(Instant from) {
		return new DeadLetterFilter(this.session, this.route, this.code, this.topicFilter, from, this.until);
	}

	/**
	 * Also selects by time.
	 * @param until the time before which it failed
	 * @return a new filter
	 */
	public DeadLetterFilter withUntil(Instant until) {
		return new DeadLetterFilter(this.session, this.route, this.code, this.topicFilter, this.from, until);
	}

	/**
	 * Also selects by exception.
	 * @param exceptionClass the full name of the exception's class
	 * @return a query with the conditions of this filter and that one
	 */
	public DeadLetterQuery withExceptionClass(String exceptionClass) {
		return DeadLetterQuery.of(this).withExceptionClass(exceptionClass);
	}

	/**
	 * Whether a record matches in everything but its topic.
	 */
	boolean matchesExceptTopic(DeadLetterMetadata metadata) {
		return (this.session == null || this.session.equals(metadata.session()))
				&& (this.route == null || this.route.equals(metadata.route()))
				&& (this.code == null || this.code == metadata.code())
				&& (this.from == null || !metadata.failedAt().isBefore(this.from))
				&& (this.until == null || metadata.failedAt().isBefore(this.until));
	}

}
