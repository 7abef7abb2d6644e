package io.gobridge.mqtt.deadletter;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * The dead letters with the same session, route, code and exception class.
 * {@link DeadLetterQuery#withGroup} selects them.
 *
 * @param session the name of the session
 * @param route the route, or {@code null} if none was involved
 * @param code why they were given up
 * @param exceptionClass the class of the exception, or {@code null} if there was none
 * @param count how many there are
 * @param first when the earliest one failed
 * @param last when the latest one failed
 * @param lastRedrive the latest failed redrive of any of them, or {@code null} if none is
 * recorded
 */
public record DeadLetterGroup(String session, @Nullable String route, DeadLetterCode code,
		@Nullable String exceptionClass, long count, Instant first, Instant last, @Nullable FailedRedrive lastRedrive) {
}
