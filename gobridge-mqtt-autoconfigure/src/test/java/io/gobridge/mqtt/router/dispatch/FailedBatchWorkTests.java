package io.gobridge.mqtt.router.dispatch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttBatch;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.router.inbound.ConfiguredRouterFixture;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Counts the calls and messages that a handler gets when batches of 500 fail. */
class FailedBatchWorkTests extends RouterFixture {

	private final List<Integer> calls = new ArrayList<>();

	private final List<Integer> stored = new ArrayList<>();

	@ParameterizedTest
	@CsvSource({ "false, false, 502, 1499", "true, false, 502, 1499", "false, true, 500, 1497" })
	void theWorkIsLinearIfAllMessagesFail(boolean redriven, boolean namesIndex, int calls, int given) {
		handle(500, redriven, namesIndex, (number) -> true);

		assertThat(given()).isEqualTo(given);
		assertThat(this.calls).hasSize(calls);
	}

	@ParameterizedTest
	@CsvSource({ "false, 2", "true, 2", "false, 10", "true, 10" })
	void theWorkIsLinearIfManyMessagesFail(boolean redriven, int every) {
		handle(500, redriven, false, (number) -> number % every == 1);

		assertThat(given()).isLessThan(5 * 500);
		assertThat(this.stored).isEqualTo(IntStream.range(0, 500).filter((n) -> n % every != 1).boxed().toList());
	}

	@ParameterizedTest
	@CsvSource({ "false, 0, 4, 1500", "false, 250, 38, 1756", "false, 499, 43, 1953", "true, 0, 4, 1500",
			"true, 250, 38, 1756" })
	void theMessagesBehindOneBadMessageGetOneCall(boolean redriven, int bad, int calls, int given) {
		handle(1000, redriven, false, (number) -> number == bad);

		assertThat(this.calls).hasSize(calls);
		assertThat(given()).isEqualTo(given);
		assertThat(this.stored).isEqualTo(IntStream.range(0, 1000).filter((n) -> n != bad).boxed().toList());
	}

	private int given() {
		return this.calls.stream().mapToInt(Integer::intValue).sum();
	}

	private void handle(int messages, boolean redriven, boolean namesIndex, IntPredicate fails) {
		this.router = builder(messages).build();
		route(MqttRouteDefinition.builder("r")
			.topic("a/+")
			.retry(MqttRetry.DEFAULT.withMaxRetries(0))
			.batch(new MqttBatch(500, Duration.ofHours(1)))
			.asyncHandler(new Handler(fails, namesIndex))
			.build());
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int number = 0; number < messages; number++) {
			MqttDelivery delivery = delivered("a/" + number, "" + number, 1);
			if (redriven) {
				redriveOnRoutes("" + number, delivery, "r");
			}
			else {
				epoch.accept(delivery, number + 1, NONE);
			}
		}
		runLanes();
	}

	/** Stores all messages of a call, or none. */
	private final class Handler implements BatchRouteHandler {

		private final IntPredicate fails;

		private final boolean namesIndex;

		Handler(IntPredicate fails, boolean namesIndex) {
			this.fails = fails;
			this.namesIndex = namesIndex;
		}

		@Override
		public Object read(MqttDelivery delivery) {
			return Integer.valueOf(ConfiguredRouterFixture.text(delivery));
		}

		@Override
		public CompletionStage<?> handle(List<Object> elements) {
			List<Integer> numbers = elements.stream().map(Integer.class::cast).toList();
			FailedBatchWorkTests.this.calls.add(numbers.size());
			if (numbers.stream().anyMatch(this.fails::test)) {
				RuntimeException failure = new IllegalStateException("of the test");
				throw this.namesIndex ? new MqttBatchException(0, failure) : failure;
			}
			FailedBatchWorkTests.this.stored.addAll(numbers);
			return null;
		}

		@Override
		public boolean isUndoneByFailure() {
			return true;
		}

	}

}
