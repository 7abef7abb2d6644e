package io.gobridge.mqtt.actuate;

import java.time.Instant;
import java.util.Objects;

import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.route.RouteState;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.traffic.RouteTraffic;
import io.gobridge.mqtt.runtime.SessionClock;
import io.micrometer.core.instrument.Tags;
import org.jspecify.annotations.Nullable;

/**
 * The meters of one route.
 */
record RouteMeters(MeterBinding meters) {

	void bind(String route, RecentActivity activity, SessionClock clock) {
		for (RouterStatistics.FailureOutcome outcome : RouterStatistics.FailureOutcome.values()) {
			this.meters.counter("route.failures", "failures",
					"Messages that a route could not handle, for good or for now, by what became of them",
					Tags.of("route", route, "outcome", outcome.tag()),
					(any) -> any.router().statistics().failureCount(route, outcome));
		}
		if (!route.equals(RouterStatistics.NO_ROUTE)) {
			deadLetters(route);
			this.meters.counter("route.duplicates", "messages",
					"Messages that a route settled as copies of those that it had handled before",
					Tags.of("route", route), (any) -> any.duplicates(route));
			this.meters.counter("route.skipped", "messages",
					"Messages that a route settled without a call, because an interceptor skipped them",
					Tags.of("route", route), (any) -> any.skipped(route));
			this.meters.gauge("route.sharing.suspended", "state",
					"1 while a route with a transaction size has returned to one transaction per message",
					Tags.of("route", route), (any) -> (any.sharingSuspension(route) != null) ? 1 : 0);
			this.meters.gauge("route.silence", "seconds",
					"How long ago a route last got a message, or became active without one; 0 in a standby",
					Tags.of("route", route), (any) -> SessionDescriber.seconds(silentSince(any.traffic(route)), clock));
		}
		Tags tags = Tags.of("route", route);

		this.meters.gauge("route.queued", "messages", "Messages that a route has taken and not begun with", tags,
				(any) -> activity.of(route).queued());
		this.meters.gauge("route.active", "handlers", "Handlers of a route that run", tags,
				(any) -> activity.of(route).active());
		this.meters.gauge("route.held", "keys",
				"Order keys whose messages wait in the inbox while a route handles others", tags,
				(any) -> activity.of(route).heldKeys());
		this.meters.gauge("route.oldest.age", "seconds",
				"How long ago the oldest QoS 1 or QoS 2 message came that a route has not settled", tags,
				(any) -> SessionDescriber.seconds(activity.of(route).oldest(), clock));
		for (RouteState state : RouteState.values()) {
			this.meters.gauge("route.state", "state", "1 for the state that a route is in, 0 for all others",
					tags.and("state", MeterBinding.tag(state)), (any) -> {
						RouteRegistration registration = any.registry().find(route);
						return ((registration != null) ? registration.state() : RouteState.STOPPED) == state ? 1 : 0;
					});
		}
	}

	private static @Nullable Instant silentSince(@Nullable RouteTraffic traffic) {
		return (traffic != null) ? Objects.requireNonNullElse(traffic.lastReceivedAt(), traffic.since()) : null;
	}

	void deadLetters(String route) {
		for (RouterStatistics.DeadLetterOutcome outcome : RouterStatistics.DeadLetterOutcome.values()) {
			this.meters.counter("dead.letters", "letters",
					"Writes of dead letters: shortened where the whole was too large, diverted to the embedded store "
							+ "where the configured one refuses it; while they fail nothing that fails is acknowledged",
					Tags.of("route", route, "outcome", outcome.tag()),
					(any) -> any.router().statistics().deadLetterCount(route, outcome));
		}
	}

}
