package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * The stored messages in the inbox that one route has not finished with.
 *
 * @param messages how many there are
 * @param oldest when the oldest was received
 * @param catchUp how long the route needs to finish them, at the speed of the last
 * seconds; {@code null} unless the backlog shrinks
 * @param missing whether some of the messages are not read by any route, because the
 * route does not exist or has changed
 */
public record RouteBacklog(long messages, Instant oldest, @Nullable Duration catchUp, boolean missing) {
}
