package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.router.support.RouteWindow;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.MemoryBudget;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the size of batches while a route of another session has taken their budget. */
class BatchMemoryTests extends InboxRouterFixture {

	private final List<Integer> batches = new ArrayList<>();

	private final List<Integer> convertedAtCall = new ArrayList<>();

	private final MemoryBudget.Share other = this.memory.forSession(true).batches().newShare();

	/** The payload bytes that a route with one lane is guaranteed. */
	private final int guaranteed = (int) (this.other.floor() / 24);

	private boolean withoutInbox;

	private int converted;

	@Override
	RouterSettings.Inbox inboxSettings() {
		return new RouterSettings.Inbox(!this.withoutInbox, maxSize(), false, 1, false, false,
				RouteWindow.atLeast(WINDOW), null, null);
	}

	@Override
	protected boolean skipsSyncs() {
		return true;
	}

	@BeforeEach
	void takeTheBudget() {
		this.other.add(Runtime.getRuntime().maxMemory());
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aBatchThatIsCutShortDoesNotWaitForItsTimeout(boolean withoutInbox) {
		this.withoutInbox = withoutInbox;
		deploy(route("large"));
		publish("large", 6, this.guaranteed / 3 + 1);
		assertThat(this.batches).containsExactly(3, 3);
	}

	@Test
	void textNeedsLessRoomThanConvertedPayloads() {
		deploy(route("text"));
		publish("text", 12, this.guaranteed + 4);
		assertThat(this.batches).containsExactly(6, 6);
	}

	@Test
	void aMessageBeyondTheLimitIsHandledAlone() {
		deploy(route("large"));
		publish("large", 2, 2 * this.guaranteed);
		assertThat(this.batches).containsExactly(1, 1);
	}

	@Test
	void smallPayloadsFillTheirBatches() {
		deploy(route("small"));
		publish("small", 40, 100);
		assertThat(this.batches).containsExactly(20, 20);
	}

	@Test
	void aBatchIsDividedIfItsRoomWasTakenWhileItWaited() {
		this.other.set(0);
		deploy(route("large"));
		publish("large", 7, this.guaranteed / 3 + 1);
		takeTheBudget();
		publish("large", 1, 1);
		assertThat(this.batches).containsExactly(3, 3, 2);
		assertThat(this.convertedAtCall).containsExactly(3, 6, 8);
	}

	@Test
	void deadLettersAreConvertedOnlyAsFarAsTheyFit() {
		deploy(route("large"));
		String payload = "x".repeat(this.guaranteed / 3 + 1);
		IntStream.range(0, 8).forEach((id) -> redriveOnRoutes("" + id, delivered("large", payload, 1), "large"));
		work();
		assertThat(this.batches).containsExactly(3, 3, 2);
		assertThat(this.convertedAtCall).containsExactly(3, 6, 8);
	}

	@Test
	void aBatchThatHasEndedGivesItsRoomBack() {
		this.other.set(0);
		long limit = this.other.limit();
		deploy(route("large"));
		publish("large", 20, this.guaranteed / 3);
		assertThat(this.batches).containsExactly(20);
		assertThat(this.other.limit()).isEqualTo(limit);
	}

	@Test
	void anotherRouteKeepsItsWindow() {
		deploy(route("large").autoStartup(false), running("single", "single").autoStartup(false));
		publish("large", 40, this.guaranteed / 3);
		publish("single", 20, this.guaranteed / 3);
		this.routes.forEach(this::resumeRoute);
		this.loop.runReady();
		assertThat(dispatches()).filteredOn((dispatch) -> dispatch.route().id().equals("single"))
			.singleElement()
			.satisfies((dispatch) -> assertThat(dispatch.queued()).isEqualTo(WINDOW));
	}

	private void publish(String topic, int count, int bytes) {
		IntStream.range(0, count).forEach((number) -> publish(topic, "x".repeat(bytes)));
	}

	private MqttRouteDefinitionBuilder route(String topic) {
		return MqttRouteDefinition.builder(topic)
			.topic(topic)
			.batchSize(20)
			.batchTimeout(Duration.ofHours(1))
			.asyncHandler(new BatchRouteHandler() {
				@Override
				public Object read(MqttDelivery delivery) {
					return ++BatchMemoryTests.this.converted;
				}

				@Override
				public CompletionStage<?> handle(List<Object> elements) {
					BatchMemoryTests.this.batches.add(elements.size());
					BatchMemoryTests.this.convertedAtCall.add(BatchMemoryTests.this.converted);
					return null;
				}

				@Override
				public Class<?> payloadType() {
					return topic.equals("text") ? String.class : null;
				}

				@Override
				public boolean isUndoneByFailure() {
					return true;
				}
			});
	}

}
