package io.gobridge.mqtt.router.support;

import java.time.Duration;
import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * The messages in the inbox that one route has not settled.
 *
 * @param messages how many there are
 * @param oldest when the oldest was received
 * @param catchUp when there will be none, at the speed of the last seconds; {@code null}
 * unless the backlog shrinks
 * @param missing whether the route does not exist
 */
public record RouteBacklog(long messages, Instant oldest, @Nullable Duration catchUp, boolean missing) {
}
