package io.gobridge.mqtt.deadletter;

import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a bulk redrive or deletion of dead letters, with its full query and its
 * size.
 *
 * @param run the state of the redrive or deletion
 * @param query selects the dead letters of the run
 * @param total how many dead letters were selected at the start, or {@code null} if that
 * is unknown. Once the run is completed, it is the number of dead letters that were
 * processed
 */
public record DeadLetterProgress(DeadLetterRun run, DeadLetterQuery query, @Nullable Long total) {
}
