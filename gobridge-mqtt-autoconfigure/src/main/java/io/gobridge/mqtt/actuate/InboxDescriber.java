package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import io.gobridge.mqtt.actuate.SessionDescription.InboxRoute;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.inbox.BacklogControl;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;
import io.gobridge.mqtt.router.inbox.RouteBacklog;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Describes a session's inbox, its durable store of received messages, for the endpoint
 * and for health.
 */
record InboxDescriber(MqttSessionParts parts, Instant now) {

	/**
	 * The maximum number of routes in the health details. Health is polled often, and a
	 * session may have thousands of routes.
	 */
	private static final int ROUTES_IN_HEALTH = 20;

	private static final String NO_TIME = Duration.ZERO.toString();

	/**
	 * Describes the backlog of every route, including routes that no longer exist.
	 * Returns {@code null} without an inbox.
	 */
	SessionDescription.@Nullable Inbox describe() {
		InboxSnapshot inbox = this.parts.router().inbox();
		if (inbox == null) {
			return null;
		}
		BacklogControl control = this.parts.router().backlogs();
		Map<String, List<String>> candidates = (control != null) ? control.candidates((id) -> true) : Map.of();
		Map<String, InboxRoute> routes = new TreeMap<>();
		for (RouteRegistration route : this.parts.registry().routes(this.parts.name())) {
			String id = route.id();
			routes.put(id, new InboxRoute(id, 0, NO_TIME, NO_TIME, route.expired(), false, List.of()));
		}
		inbox.routes()
			.forEach((id, backlog) -> routes.compute(id,
					(any, known) -> new InboxRoute(id, backlog.messages(), oldest(backlog), catchUp(backlog),
							(known != null) ? known.expired() : 0, backlog.missing(),
							candidates.getOrDefault(id, List.of()))));
		return new SessionDescription.Inbox(inbox.bytes(), inbox.maxBytes(), inbox.unrouted(),
				List.copyOf(routes.values()),
				(control != null) ? control.orders().stream().map(InboxDescriber::describe).toList() : List.of(),
				Objects.toString(inbox.retention(), null), inbox.oldestKept());
	}

	private static SessionDescription.InboxOperation describe(BacklogOrder order) {
		BacklogOrder.Outcome outcome = order.outcome();
		String state = (outcome == null) ? "RUNNING" : outcome.completed() ? "COMPLETED" : "FAILED";
		BacklogSelection selection = order.selection();
		// The filter of a finished discard may name a device that was erased.
		boolean shown = outcome == null || order.action() == BacklogOrder.Action.REPLAY;
		TopicFilter filter = shown ? selection.topicFilter() : null;
		return new SessionDescription.InboxOperation(order.route(), order.action().name(), order.target(), state,
				order.total(), order.done(), order.startedAt(), (outcome != null) ? outcome.at() : null,
				(outcome != null) ? outcome.message() : null, (filter != null) ? filter.value() : null,
				selection.from(), selection.olderThan());
	}

	/**
	 * Returns the inbox's totals and its most urgent backlogs, for health. Returns
	 * {@code null} without an inbox.
	 */
	@Nullable Map<String, Object> summarize() {
		InboxSnapshot inbox = this.parts.router().inbox();
		if (inbox == null) {
			return null;
		}
		Comparator<RouteBacklog> urgency = Comparator.comparing((RouteBacklog backlog) -> !backlog.missing())
			.thenComparing(RouteBacklog::oldest);
		Map<String, Object> summary = new LinkedHashMap<>();
		summary.put("bytes", inbox.bytes());
		summary.put("maxBytes", inbox.maxBytes());
		summary.put("unrouted", inbox.unrouted());
		summary.put("backlog", inbox.routes().values().stream().mapToLong(RouteBacklog::messages).sum());
		summary.put("routes",
				inbox.routes()
					.entrySet()
					.stream()
					.sorted(Map.Entry.comparingByValue(urgency))
					.limit(ROUTES_IN_HEALTH)
					.map((route) -> summarize(route.getKey(), route.getValue()))
					.toList());
		return summary;
	}

	private Map<String, Object> summarize(String id, RouteBacklog backlog) {
		Map<String, Object> route = new LinkedHashMap<>();
		route.put("id", id);
		route.put("backlog", backlog.messages());
		route.put("oldest", oldest(backlog));
		String catchUp = catchUp(backlog);
		if (catchUp != null) {
			route.put("catchUp", catchUp);
		}
		route.put("missing", backlog.missing());
		return route;
	}

	private String oldest(RouteBacklog backlog) {
		return text(SessionDescriber.age(backlog.oldest(), this.now));
	}

	private static @Nullable String catchUp(RouteBacklog backlog) {
		Duration catchUp = backlog.catchUp();
		return (catchUp != null) ? text(catchUp) : null;
	}

	private static String text(Duration duration) {
		return duration.truncatedTo(ChronoUnit.MILLIS).toString();
	}

}
