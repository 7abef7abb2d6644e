package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.util.Map;

import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;
import io.gobridge.mqtt.router.support.RouteActivity;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * The current work of a session's routes and its inbox, looked up once for all gauges of
 * a scrape.
 */
final class RecentActivity {

	private static final long AGE = Duration.ofMillis(500).toNanos();

	private final Router router;

	private final SessionClock clock;

	private volatile Seen seen;

	RecentActivity(Router router, SessionClock clock) {
		this.router = router;
		this.clock = clock;
		this.seen = new Seen(Map.of(), null, clock.nanoTime() - AGE);
	}

	RouteActivity of(String route) {
		return seen().activities.getOrDefault(route, RouteActivity.IDLE);
	}

	@Nullable InboxSnapshot inbox() {
		return seen().inbox;
	}

	private Seen seen() {
		Seen known = this.seen;
		long now = this.clock.nanoTime();
		if (now - known.at >= AGE) {
			known = new Seen(this.router.watch().activities(), this.router.inbox(), now);
			this.seen = known;
		}
		return known;
	}

	private record Seen(Map<String, RouteActivity> activities, @Nullable InboxSnapshot inbox, long at) {
	}

}
