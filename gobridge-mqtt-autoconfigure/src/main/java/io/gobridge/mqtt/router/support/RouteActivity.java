package io.gobridge.mqtt.router.support;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * What a route has to do at one moment.
 *
 * @param queued how many deliveries it has taken but not begun
 * @param active how many of its handlers are running
 * @param oldest when the oldest QoS 1 or QoS 2 delivery that it has not settled came, or
 * {@code null} if there is none
 */
public record RouteActivity(int queued, int active, @Nullable Instant oldest) {

	/** Nothing. */
	public static final RouteActivity IDLE = new RouteActivity(0, 0, null);

	/** A route that was registered again may still drain under the same id. */
	public RouteActivity and(RouteActivity other) {
		return new RouteActivity(this.queued + other.queued, this.active + other.active,
				older(this.oldest, other.oldest));
	}

	/** Returns the earlier of two times, either of which may be absent. */
	public static @Nullable Instant older(@Nullable Instant one, @Nullable Instant other) {
		if (one == null || other == null) {
			return (one != null) ? one : other;
		}
		return one.isBefore(other) ? one : other;
	}

}
