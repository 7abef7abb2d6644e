package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.util.Map;

import io.gobridge.mqtt.router.inbound.HandlerWatch;
import io.gobridge.mqtt.router.support.RouteActivity;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * The current work of a session's routes, looked up once for all gauges of a scrape.
 */
final class RecentActivity {

	private static final long AGE = Duration.ofMillis(500).toNanos();

	private final HandlerWatch watch;

	private final SessionClock clock;

	private volatile Seen seen;

	RecentActivity(HandlerWatch watch, SessionClock clock) {
		this.watch = watch;
		this.clock = clock;
		this.seen = new Seen(Map.of(), clock.nanoTime() - AGE);
	}

	RouteActivity of(String route) {
		Seen known = this.seen;
		long now = this.clock.nanoTime();
		if (now - known.at >= AGE) {
			known = new Seen(this.watch.activities(), now);
			this.seen = known;
		}
		return known.activities.getOrDefault(route, RouteActivity.IDLE);
	}

	private record Seen(Map<String, RouteActivity> activities, long at) {
	}

}
