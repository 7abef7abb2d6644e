package io.gobridge.mqtt.router.inbound;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Random deployments rename, split, merge, change and remove routes. The model knows
 * which handler is behind each id, which the inbox does not.
 */
@Tag("slow")
class RandomDeploymentTests extends InboxRouterFixture {

	private static final List<String> FILTERS = List.of("#", "s/+/+", "s/+/t", "s/+/h", "s/1/+", "$share/g/s/+/t",
			"v2/#");

	private static final List<String> TOPICS = List.of("s/1/t", "s/1/h", "s/2/t", "v2/t");

	private final List<Handler> handlers = new ArrayList<>();

	private final List<String> violations = new ArrayList<>();

	/** The messages that were given to a route, and the handlers that have had them. */
	private final Map<String, Set<Handler>> handledBy = new HashMap<>();

	private final List<String> steps = new ArrayList<>();

	private int ids;

	static IntStream seeds() {
		return IntStream.rangeClosed(1, Integer.getInteger("deployment.runs", 30));
	}

	@ParameterizedTest
	@MethodSource("seeds")
	void noHandlerGetsAForeignTopicOrAMessageTwiceAndNothingIsLost(int seed) throws IOException {
		Random random = new Random(seed * 7919L);
		add(pick(FILTERS, random));
		add(pick(FILTERS, random));
		for (int deployment = 0; deployment < 8; deployment++) {
			if (random.nextInt(4) == 0) {
				// Paused, since a crash may repeat what was handled just before it.
				start(definitions(() -> false));
				work();
				this.steps.add("crash");
				crash();
			}
			else {
				deploy(definitions(random::nextBoolean));
				TOPICS.stream().filter(this::isWanted).forEach(this::publishNext);
			}
			// Nothing follows a split: a copy of a route that keeps its topics is
			// indistinguishable from a new route.
			int before = this.handlers.size();
			change(random);
			if (this.handlers.size() <= before && random.nextBoolean()) {
				change(random);
			}
		}
		deploy(definitions(() -> true));

		assertThat(this.violations).as("%s", this.steps).isEmpty();
		if (this.handledBy.containsValue(Set.of())) {
			assertThat(reported(Reason.INBOX_STRANDED)).as("%s", this.steps).isNotEmpty();
		}
	}

	private void change(Random random) {
		if (this.handlers.isEmpty()) {
			add(pick(FILTERS, random));
			return;
		}
		Handler handler = pick(this.handlers, random);
		switch (random.nextInt(7)) {
			case 0 -> add(pick(FILTERS, random));
			case 1 -> this.handlers.remove(handler);
			case 2 -> handler.filter = pick(FILTERS, random);
			case 3 -> rename(handler, false);
			case 4 -> rename(handler, true);
			case 5 -> {
				handler.filter = "s/+/t";
				add("s/+/h").seenBeforeSplit
					.addAll(handler.seen.stream().filter((text) -> text.contains("/h@")).toList());
			}
			default -> merge(handler, pick(this.handlers, random));
		}
	}

	private Handler add(String filter) {
		Handler handler = new Handler("r" + this.ids++, filter);
		this.handlers.add(handler);
		return handler;
	}

	private void rename(Handler handler, boolean declared) {
		handler.earlierIds.add(handler.id);
		handler.id = "r" + this.ids++;
		if (declared) {
			this.formerly.put(handler.id, List.copyOf(handler.earlierIds));
		}
	}

	private void merge(Handler into, Handler other) {
		if (into != other) {
			this.handlers.remove(other);
			// No setting tells the inbox that a merged route was split off another.
			into.seenBeforeSplit.clear();
			into.seen.addAll(other.seen);
			into.earlierIds.addAll(other.earlierIds);
			into.earlierIds.add(other.id);
			rename(into, true);
		}
	}

	private boolean isWanted(String topic) {
		return this.handlers.stream().anyMatch((handler) -> TopicFilter.of(handler.filter).matches(topic));
	}

	private void publishNext(String topic) {
		String text = topic + "@" + this.handledBy.size();
		this.handledBy.put(text, new HashSet<>());
		publish(topic, text);
	}

	private MqttRouteDefinitionBuilder[] definitions(BooleanSupplier runs) {
		List<MqttRouteDefinitionBuilder> definitions = new ArrayList<>();
		List<String> described = new ArrayList<>();
		for (Handler handler : this.handlers) {
			boolean running = runs.getAsBoolean();
			described.add(handler.id + handler.earlierIds + (this.formerly.containsKey(handler.id) ? "! " : " ")
					+ handler.filter + (running ? "" : " paused"));
			definitions.add(MqttRouteDefinition.builder(handler.id)
				.topic(handler.filter)
				.autoStartup(running)
				.handler((delivery) -> handle(handler, delivery)));
		}
		this.steps.add("\n" + described);
		return definitions.toArray(MqttRouteDefinitionBuilder[]::new);
	}

	private void handle(Handler handler, MqttDelivery delivery) {
		String text = new String(delivery.payload(), UTF_8);
		this.handledBy.computeIfAbsent(text, (absent) -> new HashSet<>()).add(handler);
		if (!TopicFilter.of(handler.filter).matches(delivery.topic())) {
			this.violations.add(handler.id + " does not subscribe to " + text);
		}
		if (!handler.seen.add(text) || handler.seenBeforeSplit.contains(text)) {
			this.violations.add(handler.id + " got " + text + " twice");
		}
	}

	private static <T> T pick(List<T> choices, Random random) {
		return choices.get(random.nextInt(choices.size()));
	}

	private static final class Handler {

		private final Set<String> seen = new HashSet<>();

		private final Set<String> seenBeforeSplit = new HashSet<>();

		private final List<String> earlierIds = new ArrayList<>();

		private String id;

		private String filter;

		Handler(String id, String filter) {
			this.id = id;
			this.filter = filter;
		}

	}

}
