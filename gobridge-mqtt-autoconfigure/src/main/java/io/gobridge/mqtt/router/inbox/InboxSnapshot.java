package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * The state of a session's inbox, which stores received messages until they are handled.
 * The counts may include a handled message for up to half a second.
 *
 * @param bytes the inbox's size on disk
 * @param maxBytes the size at which it takes no more messages
 * @param unrouted how many messages wait for a route, or to become dead letters
 * @param routes the routes that have a backlog, by id
 * @param retention how long handled messages are kept, or {@code null} for not at all
 * @param oldestKept when the oldest message that a replay can get arrived, if there is
 * one
 */
public record InboxSnapshot(long bytes, long maxBytes, long unrouted, Map<String, RouteBacklog> routes,
		@Nullable Duration retention, @Nullable Instant oldestKept) {
}
