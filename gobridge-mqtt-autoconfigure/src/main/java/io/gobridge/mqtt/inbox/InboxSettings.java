package io.gobridge.mqtt.inbox;

import java.nio.file.Path;

/**
 * Where an inbox is, and what it may use.
 *
 * @param session the name of the session
 * @param directory holds its files and nothing else
 * @param maxSize the bytes on disk at which it takes no more messages
 * @param window how many messages a route may have unsettled
 * @param memory the bytes that all readers together may hold in memory
 */
public record InboxSettings(String session, Path directory, long maxSize, int window, long memory) {
}
