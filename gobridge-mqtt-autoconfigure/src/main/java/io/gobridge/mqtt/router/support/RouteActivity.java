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
 * @param heldKeys how many of its keys wait in the inbox while it handles others
 */
public record RouteActivity(int queued, int active, @Nullable Instant oldest, int heldKeys) {

	/** Nothing. */
	public static final RouteActivity IDLE = new RouteActivity(0, 0, null);

	/** Creates one without held keys. */
	public RouteActivity(int queued, int active, @Nullable Instant oldest) {
		this(queued, active, oldest, 0);
	}

	/** A route that was registered again may still drain under the same id. */
	public RouteActivity and(RouteActivity other) {
		return new RouteActivity(this.queued + other.queued, this.active + other.active,
				older(this.oldest, other.oldest), this.heldKeys + other.heldKeys);
	}

	/** Returns the earlier of two times, either of which may be absent. */
	public static @Nullable Instant older(@Nullable Instant one, @Nullable Instant other) {
		if (one == null || other == null) {
			return (one != null) ? one : other;
		}
		return one.isBefore(other) ? one : other;
	}

}
