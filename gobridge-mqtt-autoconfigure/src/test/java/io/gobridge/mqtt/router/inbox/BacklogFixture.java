package io.gobridge.mqtt.router.inbox;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogCursor;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.topic.TopicFilter;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Base class for tests that count, list, discard or move a route's backlog in the inbox,
 * as an operator does. A discard or move is stored as a {@link BacklogOrder}, and then
 * carried out.
 */
abstract class BacklogFixture extends KeyHoldFixture {

	/**
	 * Pads the payloads, so that a few hundred messages fill several of the inbox's
	 * segment files.
	 */
	static final String PADDING = " ".repeat(1000);

	@Override
	public long maxSize() {
		return 1 << 20;
	}

	@Override
	public MqttRouteDefinitionBuilder running(String id, String... filters) {
		return super.running(id, filters).handler((delivery) -> this.handled
			.add(id + ":" + new String(delivery.payload(), StandardCharsets.UTF_8).trim()));
	}

	/** Publishes the numbers of a range, to {@code a/even} and {@code a/odd}. */
	void publishNumbers(int from, int to) {
		for (int number = from; number < to; number++) {
			receive((number % 2 == 0) ? "a/even" : "a/odd", number + PADDING);
			if (number % 4 == 3) {
				work();
			}
		}
		work();
	}

	static List<String> numbers(String route, int from, int to, int step) {
		return IntStream.iterate(from, (number) -> number < to, (number) -> number + step)
			.mapToObj((number) -> route + ":" + number)
			.toList();
	}

	List<String> handledBy(String route) {
		return this.handled.stream().filter((row) -> row.startsWith(route + ":")).toList();
	}

	static BacklogSelection selection(String route, String topicFilter) {
		return BacklogSelection.of(route, (topicFilter != null) ? TopicFilter.of(topicFilter) : null, null);
	}

	BacklogControl control() {
		return this.router.backlogs();
	}

	<T> T answer(CompletableFuture<T> request) {
		this.loop.runReady();
		assertThat(request).isDone();
		return request.join();
	}

	BacklogCount count(BacklogSelection selection) {
		return answer(control().scanner().count(new BacklogCursor(selection, 0)));
	}

	BacklogOrder discard(String route, String topicFilter) {
		BacklogOrder order = control().discard(count(selection(route, topicFilter)));
		answer(order.stored());
		return order;
	}

	void resume(String route) {
		resumeRoute(this.registry.find(route));
		settle();
	}

	/**
	 * Resumes a route as soon as the discard or move is stored, which is when an operator
	 * gets the response. The order may not have been carried out yet.
	 */
	void resumeOnceStored(BacklogOrder order, String route) {
		order.stored().thenRun(() -> {
			resumeRoute(this.registry.find(route));
			runLanes();
		});
		settle();
	}

	static void assertCompleted(BacklogOrder order, long done) {
		assertThat(order.outcome()).isNotNull();
		assertThat(order.outcome().completed()).isTrue();
		assertThat(order.done()).isEqualTo(done);
	}

}
