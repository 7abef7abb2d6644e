package io.gobridge.mqtt.inbox;

import java.time.Instant;

/**
 * The unfinished messages of one address.
 *
 * @param address whom they are for
 * @param messages how many there are
 * @param oldest when the oldest was received
 * @param read whether a reader takes them
 */
public record Backlog(Address address, long messages, Instant oldest, boolean read) {
}
