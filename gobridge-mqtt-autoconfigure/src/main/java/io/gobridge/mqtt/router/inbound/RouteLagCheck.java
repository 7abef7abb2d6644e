package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.lane.LaneTask;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.Settlement.Participant;
import io.gobridge.mqtt.router.support.RouteActivity;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.runtime.ClockSteps;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.ProblemKind;

/**
 * Reports the session as degraded while the oldest message of a route is older than the
 * route's {@code max-lag}. It polls once a second, and so adds no cost to each message.
 */
public final class RouteLagCheck {

	private static final Duration INTERVAL = Duration.ofSeconds(1);

	/** How many routes get a report of their own. Further routes share one report. */
	private static final int NAMED_ROUTES = 20;

	private static final String OTHER_ROUTES = "";

	private final RouterContext context;

	private final Degradations degradations;

	private final Supplier<List<RouteDispatch>> routes;

	private final Supplier<Map<String, RouteActivity>> activities;

	private final ClockSteps ages;

	/** Guards the fields below, so that no report begins after a stop. */
	private final Mutex lock = new Mutex();

	private SessionLoop.@Nullable Cancellable next;

	/** The oldest message of each route at the last check, by route id. */
	private Map<String, Sighting> sightings = Map.of();

	RouteLagCheck(RouterContext context, Supplier<List<RouteDispatch>> routes,
			Supplier<Map<String, RouteActivity>> activities) {
		this.context = context;
		this.degradations = context.ports().degradations();
		this.routes = routes;
		this.activities = activities;
		this.ages = new ClockSteps(context.clock());
	}

	/**
	 * Begins to check, even without a connection, since routes keep handling the messages
	 * stored in the inbox.
	 */
	public void start() {
		this.lock.run(() -> {
			stop();
			schedule();
		});
	}

	/** Ends the checks and their reports. */
	public void stop() {
		this.lock.run(() -> {
			if (this.next != null) {
				this.next.cancel();
				this.next = null;
			}
			this.sightings = Map.of();
			report(List.of());
		});
	}

	private void schedule() {
		this.next = this.context.loop().scheduleCheck(this::update, INTERVAL);
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void update() {
		this.lock.run(() -> {
			if (this.next != null) {
				this.next.cancel();
				schedule();
				report(lagging());
			}
		});
	}

	private List<Lag> lagging() {
		// If a removed route is still finishing its messages and a new route has the same
		// id, the new route replaces the removed route in this map.
		Map<String, Route> limited = new HashMap<>();
		for (RouteDispatch dispatch : this.routes.get()) {
			if (dispatch.route().registration().maxLag() != null) {
				limited.put(dispatch.route().id(), dispatch.route());
			}
		}
		Map<String, RouteActivity> current = limited.isEmpty() ? Map.of() : this.activities.get();
		Map<String, Sighting> seen = new HashMap<>();
		List<Lag> lagging = new ArrayList<>();
		limited.forEach((id, route) -> {
			RouteActivity activity = current.getOrDefault(id, RouteActivity.IDLE);
			Instant oldest = oldest(route, activity);
			Duration limit = route.registration().maxLag();
			if (oldest != null && limit != null) {
				Sighting sighting = sight(id, oldest);
				seen.put(id, sighting);
				if (sighting.age().compareTo(limit) > 0) {
					lagging.add(new Lag(route, sighting.age(), limit, activity.heldKeys()));
				}
			}
		});
		this.sightings = seen;
		return lagging;
	}

	/**
	 * When the route's oldest message arrived, or {@code null} if the route has no
	 * message. {@link RouteActivity} omits QoS 0 messages that are not stored in the
	 * inbox. To cover those, the messages that are being handled are checked too. Each of
	 * them is the oldest message of its lane.
	 */
	private static @Nullable Instant oldest(Route route, RouteActivity activity) {
		Instant oldest = activity.oldest();
		for (LaneTask task : route.running()) {
			if (task.isAtMostOnce() && task instanceof Participant delivery) {
				oldest = RouteActivity.older(oldest, delivery.delivery().receivedAt());
			}
		}
		return oldest;
	}

	/**
	 * Measures the age of a route's oldest message. While the same message stays the
	 * oldest, its age is advanced by the monotonic clock, in case the wall clock is set
	 * back.
	 */
	private Sighting sight(String route, Instant oldest) {
		long now = this.context.clock().nanoTime();
		Sighting last = this.sightings.get(route);
		if (last != null && last.receivedAt().equals(oldest)) {
			return new Sighting(oldest, last.age().plusNanos(now - last.at()), now);
		}
		Duration age = this.ages.since(oldest);
		return new Sighting(oldest, age.isNegative() ? Duration.ZERO : age, now);
	}

	private void report(List<Lag> lagging) {
		// A route that has its own report keeps that report as long as the route lags.
		// Moving the route to the shared report would end its own report, and so wrongly
		// announce a recovery.
		List<Lag> named = lagging.stream()
			.sorted(Comparator.comparing((Lag lag) -> !this.degradations.has(ProblemKind.ROUTE_LAG, lag.route().id()))
				.thenComparing(Lag::age, Comparator.reverseOrder()))
			.limit(NAMED_ROUTES)
			.toList();
		Set<String> subjects = new HashSet<>();
		for (Lag lag : named) {
			subjects.add(lag.route().id());
			this.degradations.begin(ProblemKind.ROUTE_LAG, lag.route().id(), lag.problem(), lag.remedy());
		}
		if (lagging.size() > named.size()) {
			subjects.add(OTHER_ROUTES);
			this.degradations.begin(ProblemKind.ROUTE_LAG, OTHER_ROUTES,
					(lagging.size() - named.size()) + " more routes have a message that is older than their max-lag",
					"The meter gobridge.mqtt.route.oldest.age has the lag of each.");
		}
		this.degradations.endAllExcept(ProblemKind.ROUTE_LAG, subjects);
	}

	/**
	 * The arrival time of a route's oldest message, and the message's age at the time
	 * {@code at} of the monotonic clock.
	 */
	private record Sighting(Instant receivedAt, Duration age, long at) {
	}

	private record Lag(Route route, Duration age, Duration limit, int heldKeys) {

		String problem() {
			return "route '" + this.route.id() + "' lags: its oldest message came " + LogText.duration(this.age)
					+ " ago, and its max-lag is " + LogText.duration(this.limit);
		}

		String remedy() {
			if (this.route.isPaused()) {
				return "The route is paused: resume it.";
			}
			if (this.route.waitsOutOutage()) {
				return "The route waits for a dependency: restore that.";
			}
			if (this.heldKeys > 0) {
				return "The route holds back failing keys: fix their causes. The console names one, "
						+ "and the mqtt endpoint lists them in heldKeys.";
			}
			return "This ends when the route has caught up. If it does not, speed up its handler or raise its "
					+ "concurrency; raise route.max-lag if it may be that far behind.";
		}

	}

}
