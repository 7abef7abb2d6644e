package io.gobridge.mqtt.deadletter;

import org.jspecify.annotations.Nullable;

/**
 * A run with all of its conditions and its size. A snapshot.
 *
 * @param run the run
 * @param query selects its dead letters
 * @param total how many it selected at its start, and once it is completed how many had
 * their turn; {@code null} if that is unknown
 */
public record DeadLetterProgress(DeadLetterRun run, DeadLetterQuery query, @Nullable Long total) {
}
