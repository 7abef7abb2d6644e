package io.gobridge.mqtt.chaos.replicated;

import java.util.Set;

import io.gobridge.mqtt.chaos.replicated.History.Replay;
import io.gobridge.mqtt.chaos.replicated.History.Span;

/**
 * A run of the procedure of {@code replay.md} that has reached its deletion. The rows
 * stay in the table for the other rules.
 *
 * @param time from the request for the pause until the deletion
 * @param deleted the tokens of the rows that count as deleted
 */
record Repair(Replay replay, Span time, Set<String> deleted) {
}
