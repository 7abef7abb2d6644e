package io.gobridge.mqtt.inbox.queue;

import java.time.Instant;

/**
 * The unfinished messages of one key.
 *
 * @param key whom they are for
 * @param messages how many there are
 * @param oldest when the oldest was received
 * @param read whether a reader takes them
 */
public record QueueBacklog(QueueKey key, long messages, Instant oldest, boolean read) {
}
