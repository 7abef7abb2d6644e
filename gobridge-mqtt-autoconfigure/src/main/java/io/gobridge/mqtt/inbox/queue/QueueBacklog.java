package io.gobridge.mqtt.inbox.queue;

import java.time.Instant;

/**
 * A snapshot of the unfinished messages in one queue of the inbox.
 *
 * @param key their recipient, such as a route
 * @param messages how many there are
 * @param oldest when the oldest was received
 * @param read whether a reader takes them
 */
public record QueueBacklog(QueueKey key, long messages, Instant oldest, boolean read) {
}
