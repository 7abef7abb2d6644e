package io.gobridge.mqtt.actuate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.reconcile.SubscriptionStatus;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.topic.InvalidTopicNameException;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** Tells which routes of a session would get a message on a topic, or why none would. */
record MatchOperation(MqttSessionParts parts) {

	/**
	 * The maximum number of routes for which a response explains why they do not match.
	 */
	private static final int DIFFERENCES = 100;

	WebEndpointResponse<Object> run(@Nullable String topic) {
		if (topic == null) {
			return Responses.badRequest("Field 'topic' is required: the topic to which a device publishes");
		}
		try {
			TopicNames.validate(topic);
		}
		catch (InvalidTopicNameException ex) {
			return Responses.badRequest("Field 'topic' is invalid: " + ex.getMessage());
		}
		List<RouteRegistration> routes = List.copyOf(this.parts.registry().routes(this.parts.name()));
		List<Map<String, @Nullable Object>> matches = matches(routes, topic);
		List<Miss> misses = matches.isEmpty() ? misses(routes, topic) : List.of();
		Map<String, Object> described = new LinkedHashMap<>();
		described.put("session", this.parts.name());
		described.put("topic", topic);
		described.put("routes", matches);
		described.put("differences", misses.stream().limit(DIFFERENCES).map(Miss::describe).toList());
		described.put("omitted", Math.max(0, misses.size() - DIFFERENCES));
		return new WebEndpointResponse<>(described);
	}

	/**
	 * Returns an entry for each matching filter of each route, since each filter has its
	 * own subscription.
	 */
	private List<Map<String, @Nullable Object>> matches(List<RouteRegistration> routes, String topic) {
		Map<String, SubscriptionStatus> subscriptions = new HashMap<>();
		this.parts.subscriptions().forEach((status) -> subscriptions.put(status.filter(), status));
		List<Map<String, @Nullable Object>> matches = new ArrayList<>();
		for (RouteRegistration route : routes) {
			route.routedFilters()
				.stream()
				.distinct()
				.filter((filter) -> filter.matches(topic))
				.forEach((filter) -> matches.add(describe(route, filter, subscriptions.get(filter.value()))));
		}
		return matches;
	}

	private static Map<String, @Nullable Object> describe(RouteRegistration route, TopicFilter filter,
			@Nullable SubscriptionStatus subscription) {
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("id", route.id());
		described.put("state", route.state().name());
		described.put("filter", filter.value());
		described.put("subscription", (subscription != null) ? subscription.state().name() : null);
		described.put("reason", (subscription != null) ? subscription.problem() : null);
		return described;
	}

	/**
	 * Returns, for each route, the filter that comes closest to matching the topic. The
	 * list begins with the closest of these filters.
	 */
	private static List<Miss> misses(List<RouteRegistration> routes, String topic) {
		List<Miss> misses = new ArrayList<>();
		for (RouteRegistration route : routes) {
			route.routedFilters()
				.stream()
				.map((filter) -> FilterDifference.of(filter, topic))
				.min(FilterDifference.CLOSEST_FIRST)
				.ifPresent((closest) -> misses.add(new Miss(route.id(), closest)));
		}
		misses.sort(Comparator.comparing(Miss::difference, FilterDifference.CLOSEST_FIRST).thenComparing(Miss::route));
		return misses;
	}

	private record Miss(String route, FilterDifference difference) {

		Map<String, @Nullable Object> describe() {
			Map<String, @Nullable Object> described = new LinkedHashMap<>();
			described.put("id", this.route);
			described.put("filter", this.difference.filter().value());
			described.put("level", this.difference.level());
			described.put("expected", this.difference.expected());
			described.put("actual", this.difference.actual());
			described.put("explanation", this.difference.explanation());
			return described;
		}

	}

}
