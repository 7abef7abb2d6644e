package io.gobridge.mqtt.router.traffic;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of an {@link Arrival}, one of a route's recent messages.
 *
 * @param id unique among the recent messages of a session
 * @param payloadSize the size of the whole payload
 * @param payload its first bytes, or {@code null} if none are kept
 */
public record RecentMessage(long id, String topic, int qos, boolean retained, Instant receivedAt, int payloadSize,
		byte @Nullable [] payload, ArrivalOutcome outcome) {
}
