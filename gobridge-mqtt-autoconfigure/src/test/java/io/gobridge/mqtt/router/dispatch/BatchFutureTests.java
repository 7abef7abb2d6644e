package io.gobridge.mqtt.router.dispatch;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.route.RouteConfiguration;
import io.gobridge.mqtt.router.inbound.ConfiguredRouterFixture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a lane waits for a batch handler's future, whatever the message's source.
 */
class BatchFutureTests extends ConfiguredRouterFixture {

	private final List<String> events = new CopyOnWriteArrayList<>();

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aMessageFromAStoreEndsBeforeTheNextIsConverted(boolean storedRetry) throws InterruptedException {
		CompletableFuture<Void> work = new CompletableFuture<>();
		route(batches(1, (batch) -> work).build());
		for (String text : List.of("first", "second")) {
			if (storedRetry) {
				RedriveSource.begin(new OpenRedeliveries(), text, delivered("a/a", text, 1), 1,
						dispatches().getFirst());
			}
			else {
				redriveOnRoutes(text, delivered("a/a", text, 1), "r");
			}
		}

		Thread lane = Thread.ofPlatform().start(this::runLanes);
		await().until(() -> !this.events.isEmpty() && lane.getState() != Thread.State.RUNNABLE);
		this.events.add("work ends");
		work.complete(null);
		lane.join();

		assertThat(this.events).containsExactly("first", "work ends", "second");
	}

	@Override
	public void converts(String text) {
		this.events.add(text);
	}

	@Override
	public RouteConfiguration configuration() {
		return new RouteConfiguration() {
		};
	}

}
