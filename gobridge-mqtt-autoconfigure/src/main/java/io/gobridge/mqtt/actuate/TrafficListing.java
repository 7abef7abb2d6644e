package io.gobridge.mqtt.actuate;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.router.traffic.RecentMessage;
import io.gobridge.mqtt.router.traffic.RouteTraffic;
import io.gobridge.mqtt.router.traffic.TopicActivity;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Lists one page of a route's recent messages or of its topics.
 *
 * @param topics selects the listed messages or topics by their topic name
 * @param after the field {@code next} of the previous page, or {@code null} for the first
 * page
 */
record TrafficListing(MqttSessionParts parts, String route, RouteTraffic traffic, Predicate<String> topics,
		@Nullable String after, int limit) {

	private static final String KEYS = "management.endpoint.mqtt.recording.";

	/**
	 * The paging cursor of the topic list: the time of a topic's last message, and the
	 * topic's ordinal. The cursor does not contain the topic name, which may be too long
	 * for a URL.
	 */
	private static final Pattern TOPIC_CURSOR = Pattern.compile("(\\d{1,18})-(\\d{1,9})");

	private static final Comparator<TopicActivity> LONGEST_SILENCE = Comparator
		.comparingLong(TopicActivity::lastReceivedAt)
		.thenComparingInt(TopicActivity::ordinal);

	/** Answers a request if the route exists here and its traffic is recorded. */
	static WebEndpointResponse<Object> with(MqttSessionParts parts, String route, @Nullable String topic,
			@Nullable String after, @Nullable Integer limit, Function<TrafficListing, Map<String, ?>> listing) {
		return Responses.withStore(parts, () -> {
			RouteTraffic traffic = parts.traffic(route);
			if (traffic == null) {
				return parts.hasRoute(route)
						? Responses.conflict("The session is not active on this instance, so "
								+ "nothing arrives here. Start it, or ask the instance that leads")
						: Responses.notFound("The session has no route " + TopicNames.printable(route) + "; it has "
								+ LogText.some(parts.routes().stream().map(MqttRouteSnapshot::id).toList()));
			}
			if (!traffic.isRecorded()) {
				return Responses.conflict("Traffic is not recorded. Set " + KEYS + "enabled=true");
			}
			try {
				return new WebEndpointResponse<>(listing
					.apply(new TrafficListing(parts, route, traffic, filter(topic), after, Pages.size(limit))));
			}
			catch (IllegalArgumentException ex) {
				return Responses.badRequest(ex.getMessage());
			}
		});
	}

	private static Predicate<String> filter(@Nullable String topic) {
		if (topic != null && List.of(topic.split("/")).contains(" ")) {
			// An unescaped + in a URL arrives as a space. Refuse such a filter. It would
			// match nothing, and the empty result would suggest that the devices have
			// sent nothing.
			throw new IllegalArgumentException("Field 'topic' has a space for a level. In a URL, write + as %2B");
		}
		try {
			return (topic != null) ? TopicFilter.of(topic)::matches : (any) -> true;
		}
		catch (IllegalArgumentException ex) {
			throw new IllegalArgumentException("Field 'topic' is invalid: " + ex.getMessage(), ex);
		}
	}

	/**
	 * Lists the recent messages, newest first. If the message named by {@code after} is
	 * no longer recorded, the page is empty, since all older messages are gone too.
	 * @param payloads gives the fields of a payload as the caller may see them
	 */
	Map<String, @Nullable Object> recent(Function<RecentMessage, Map<String, @Nullable Object>> payloads,
			Map<String, @Nullable Object> values) {
		List<RecentMessage> messages = this.traffic.recent();
		if (this.after != null) {
			long last = Pages.messageId(this.after);
			messages = messages.stream().dropWhile((message) -> message.id() != last).skip(1).toList();
		}
		Map<String, @Nullable Object> described = page("messages",
				messages.stream().filter((message) -> this.topics.test(message.topic())).toList(),
				(message) -> describe(message, payloads), (message) -> Long.toString(message.id()));
		described.put("values", values);
		return described;
	}

	private static Map<String, @Nullable Object> describe(RecentMessage message,
			Function<RecentMessage, Map<String, @Nullable Object>> payloads) {
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("id", Long.toString(message.id()));
		described.put("topic", message.topic());
		described.put("qos", message.qos());
		described.put("retained", message.retained());
		described.put("receivedAt", message.receivedAt());
		described.put("payloadSize", message.payloadSize());
		described.put("outcome", message.outcome().name());
		described.putAll(payloads.apply(message));
		return described;
	}

	/**
	 * Lists the topics, beginning with the topic that has been silent for the longest
	 * time. A topic that gets a message between two page requests moves to the end of the
	 * list.
	 */
	Map<String, @Nullable Object> topicActivity() {
		List<TopicActivity> chosen = new ArrayList<>(
				this.traffic.topics().stream().filter((topic) -> this.topics.test(topic.topic())).toList());
		int matching = chosen.size();
		if (this.after != null) {
			TopicActivity last = parseCursor(this.after);
			chosen.removeIf((topic) -> LONGEST_SILENCE.compare(topic, last) <= 0);
		}
		chosen.sort(LONGEST_SILENCE);
		Map<String, @Nullable Object> described = page("topics", chosen, TrafficListing::describe,
				(topic) -> topic.lastReceivedAt() + "-" + topic.ordinal());
		long unlisted = this.traffic.topics().unlisted();
		described.put("matching", matching);
		described.put("full", unlisted > 0);
		described.put("unlisted", unlisted);
		described.put("remedy", (unlisted > 0) ? "The list is full and takes no new topics, so a topic that it lacks "
				+ "may have sent. Raise " + KEYS + "max-size" : null);
		return described;
	}

	private static TopicActivity parseCursor(String after) {
		Matcher cursor = TOPIC_CURSOR.matcher(after);
		if (!cursor.matches()) {
			throw new IllegalArgumentException("Field 'after' must be the 'next' of a page");
		}
		return new TopicActivity("", Long.parseLong(cursor.group(1)), Integer.parseInt(cursor.group(2)), 0, false);
	}

	private static Map<String, @Nullable Object> describe(TopicActivity topic) {
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("topic", topic.topic());
		described.put("lastReceivedAt", Instant.ofEpochMilli(topic.lastReceivedAt()));
		described.put("count", topic.count());
		described.put("retained", topic.retained());
		return described;
	}

	private <T> Map<String, @Nullable Object> page(String field, List<T> remaining, Function<T, Object> describer,
			Function<T, String> cursor) {
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("session", this.parts.name());
		described.put("route", this.route);
		described.put("since", this.traffic.since());
		described.put(field, remaining.stream().limit(this.limit).map(describer).toList());
		described.put("next", (remaining.size() > this.limit) ? cursor.apply(remaining.get(this.limit - 1)) : null);
		return described;
	}

}
