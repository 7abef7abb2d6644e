package io.gobridge.mqtt.session;

import java.time.Instant;

/**
 * Why connections or attempts ended, one entry for as long as the reason was the same.
 *
 * @param message what happened, without credentials and payload
 * @param times how often in a row
 * @param since when it happened first
 * @param at when it happened last
 */
public record SessionError(String message, int times, Instant since, Instant at) {
}
