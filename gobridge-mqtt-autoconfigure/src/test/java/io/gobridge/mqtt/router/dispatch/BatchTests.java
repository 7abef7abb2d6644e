package io.gobridge.mqtt.router.dispatch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttBatch;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.inbound.Delivered;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.session.InboundFlow;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * When messages are handled together, and how they are settled, stepped.
 */
@ExtendWith(OutputCaptureExtension.class)
class BatchTests extends RouterFixture {

	private static final Duration TIMEOUT = Duration.ofSeconds(5);

	/** What becomes of a batch, by its messages; fails where something is thrown. */
	private Function<String, @Nullable CompletionStage<?>> outcome = (batch) -> null;

	private InboundFlow.OfEpoch epoch = open(1, false);

	private final List<String> converted = new ArrayList<>();

	private int packetId;

	private void batches(int size, UnaryOperator<MqttRouteDefinitionBuilder> customizer) {
		route(customizer
			.apply(MqttRouteDefinition.builder("r")
				.topic("a/#")
				.asyncHandler(new Handler())
				.batch(new MqttBatch(size, TIMEOUT)))
			.build());
	}

	private void accept(String... texts) {
		for (String text : texts) {
			this.epoch.accept(delivered("a/" + text.charAt(0), text, 1), ++this.packetId, NONE);
		}
		runLanes();
	}

	private void pass(Duration time) {
		this.loop.advance(time);
		runLanes();
	}

	private static void fail(boolean condition) {
		if (condition) {
			throw new IllegalStateException("of the test");
		}
	}

	@Test
	void isHandledWhenItIsFullAndAcknowledgedAsAWhole() {
		batches(3, UnaryOperator.identity());
		accept("a1", "b1");
		assertThat(this.handled).isEmpty();
		accept("a2", "b2");
		assertThat(this.handled).containsExactly("a1 b1 a2");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2", "PUBACK 3");
	}

	@Test
	void isHandledWhenItsFirstMessageHasWaitedForLongEnough() {
		batches(3, UnaryOperator.identity());
		accept("a1");
		pass(TIMEOUT.minusMillis(1));
		accept("a2");
		assertThat(this.handled).isEmpty();
		pass(Duration.ofMillis(1));
		assertThat(this.handled).containsExactly("a1 a2");
		accept("a3");
		pass(TIMEOUT.minusMillis(1));
		assertThat(this.handled).hasSize(1);
		pass(Duration.ofMillis(1));
		assertThat(this.handled).containsExactly("a1 a2", "a3");
		assertThat(timers()).doesNotContain(TIMEOUT);
	}

	@Test
	void isNotWaitedForWhenTheWindowIsFullAndItsMessagesAreOnSeveralLanesAndRoutes() {
		batches(100, (route) -> route.concurrency(2));
		route(manual("other", "b"));
		this.epoch.accept(delivered("b", "held", 1), 99, NONE);
		accept("a1", "b1", "c1", "d1", "a2", "b2");
		assertThat(this.handled).containsExactly("other:held");
		accept("c2");
		assertThat(this.handled).hasSize(3);
		assertThat(String.join(" ", this.handled).split(" ")).containsExactlyInAnyOrder("other:held", "a1", "a2", "b1",
				"b2", "c1", "c2", "d1");
	}

	@Test
	void isNotWaitedForWhereTheBrokerSendsFewerThanItMay() {
		batches(100, UnaryOperator.identity());
		accept("a1", "a2", "a3");
		pass(TIMEOUT);
		accept("b1", "b2");
		assertThat(this.handled).containsExactly("a1 a2 a3");
		accept("b3");
		assertThat(this.handled).containsExactly("a1 a2 a3", "b1 b2 b3");
		this.epoch.accept(delivered("a/c", "c1", 1), ++this.packetId, NONE);
		this.epoch.accept(delivered("a/c", "c2", 1), ++this.packetId, NONE);
		this.epoch.accept(delivered("a/c", "c3", 1), ++this.packetId, NONE);
		accept("c4");
		assertThat(this.handled).as("it does send more").hasSize(2);
	}

	@Test
	void isWaitedForWhereLittleComes() {
		batches(100, UnaryOperator.identity());
		accept("a1");
		pass(TIMEOUT);
		pass(Duration.ofSeconds(1));
		accept("b1");
		assertThat(this.handled).containsExactly("a1");
		pass(TIMEOUT);
		assertThat(this.handled).containsExactly("a1", "b1");
	}

	@Test
	void oneMessageThatCannotBeReadTakesNoOtherWithIt() {
		batches(4, UnaryOperator.identity());
		accept("a1", "x!", "b1", "b2");
		assertThat(this.handled).containsExactly("a1 b1 b2");
		assertThat(this.connection.written).hasSize(4);
		assertThat(this.router.statistics().failureCount("r", RouterStatistics.FailureOutcome.DROPPED)).isOne();
	}

	@Test
	void whatFailedIsFoundAndOnlyThatIsDropped() {
		batches(8, UnaryOperator.identity());
		this.outcome = (batch) -> {
			fail(batch.contains("f6"));
			return null;
		};
		accept("a1", "b2", "c3", "d4", "e5", "f6", "g7", "h8");
		assertThat(this.handled).startsWith("a1 b2 c3 d4 e5 f6 g7 h8", "a1", "b2 c3", "d4 e5 f6 g7", "d4", "e5 f6",
				"e5", "f6 g7", "f6", "f6", "f6", "g7 h8");
		assertThat(this.connection.written).hasSize(8);
		assertThat(this.routes.get(0).snapshot().handled()).isEqualTo(7);
		assertThat(this.routes.get(0).snapshot().failed()).isOne();
	}

	@Test
	void aBatchThatSucceedsIsConvertedOnce() {
		batches(3, UnaryOperator.identity());
		accept("a1", "x!", "b1");
		assertThat(this.converted).containsExactly("a1", "x!", "b1");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aFailedBatchIsConvertedAgainForEachCall(boolean namesIndex) {
		batches(4, UnaryOperator.identity());
		this.outcome = (batch) -> {
			if (namesIndex && batch.contains("c3")) {
				throw new MqttBatchException(batch.indexOf("c3") / 3, new IllegalStateException("of the test"));
			}
			fail(batch.contains("c3"));
			return null;
		};
		accept("a1", "b2", "c3", "d4");
		assertThat(this.converted).containsExactly(String.join(" ", this.handled).split(" "));
	}

	@Test
	void aMessageWhoseSecondConversionFailsTakesNoOtherWithIt() {
		batches(4, UnaryOperator.identity());
		this.outcome = (batch) -> {
			fail(this.handled.size() == 1);
			return null;
		};
		accept("a1", "b2", "c?", "d4");
		assertThat(this.handled).containsExactly("a1 b2 c? d4", "a1", "b2 d4");
		assertThat(this.connection.written).hasSize(4);
	}

	@Test
	void aFailureThatPassesCostsFewCalls() {
		batches(8, UnaryOperator.identity());
		this.outcome = (batch) -> {
			fail(this.handled.size() < 4);
			return null;
		};
		accept("a1", "a2", "a3", "a4", "a5", "a6", "a7", "a8");
		assertThat(this.handled).containsExactly("a1 a2 a3 a4 a5 a6 a7 a8", "a1", "a1", "a1", "a2 a3 a4 a5 a6 a7 a8");
		assertThat(this.connection.written).hasSize(8);
	}

	@Test
	void isSettledUpToTheIndexThatTheHandlerNames() {
		batches(4, UnaryOperator.identity());
		this.outcome = (batch) -> {
			if (batch.contains("c3")) {
				throw new MqttBatchException(batch.indexOf("c3") / 3, new IllegalStateException("of the test"));
			}
			return null;
		};
		accept("a1", "b2", "c3", "d4");
		assertThat(this.handled).containsExactly("a1 b2 c3 d4", "c3", "c3", "d4");
		assertThat(this.connection.written).hasSize(4);
		assertThat(this.routes.get(0).snapshot().failed()).isOne();
	}

	@Test
	void whatFollowsAMessageThatIsLeftToTheBrokerIsLeftToo() {
		batches(4, (route) -> route.onFailure(OnFailure.REDELIVER));
		this.outcome = (batch) -> {
			fail(batch.contains("a1"));
			return null;
		};
		accept("a1", "b1", "a2", "b2");
		assertThat(this.handled).endsWith("b1 b2");
		assertThat(this.handled).noneMatch((batch) -> batch.startsWith("a2"));
		assertThat(this.connection.written).containsExactly("PUBACK 2", "PUBACK 4");
		assertThat(this.recoveries).hasSize(1);
	}

	@Test
	void goesBackToTheBrokerWithItsConnection() {
		batches(3, UnaryOperator.identity());
		accept("a1", "a2");
		InboundFlow.OfEpoch first = this.epoch;
		retire(first);
		assertThat(this.router.statistics().count(Event.STALE_PURGED)).isEqualTo(2);
		this.epoch = open(2, true);
		accept("a1", "a2");
		assertThat(this.handled).isEmpty();
		accept("a3");
		assertThat(this.handled).containsExactly("a1 a2 a3");
	}

	@Test
	void isHandledAtOnceWhenTheSessionStops() {
		batches(3, UnaryOperator.identity());
		accept("a1", "a2");
		this.router.quiesce();
		assertThat(this.router.isIdle()).isFalse();
		runLanes();
		assertThat(this.handled).containsExactly("a1 a2");
		assertThat(this.connection.written).hasSize(2);
		assertThat(this.router.isIdle()).isTrue();
	}

	@Test
	void isHandledAtOnceWhenItsRouteIsRemoved() {
		batches(3, UnaryOperator.identity());
		accept("a1", "a2");
		var removed = this.routes.remove(0);
		useRoutes(this.routes, plan());
		assertThat(isDrained(removed)).isFalse();
		runLanes();
		assertThat(this.handled).containsExactly("a1 a2");
		assertThat(isDrained(removed)).isTrue();
	}

	@Test
	void isLeftToTheBrokerWhereItFailsWhileTheSessionStops(CapturedOutput output) {
		batches(9, UnaryOperator.identity());
		accept("a1", "a2", "a3", "a4", "a5", "a6");
		this.outcome = (batch) -> {
			fail(true);
			return null;
		};
		this.router.quiesce();
		runLanes();
		assertThat(this.handled).containsExactly("a1 a2 a3 a4 a5 a6");
		assertThat(this.connection.written).isEmpty();
		assertThat(output.getOut().split("\tat " + BatchTests.class.getName() + ".fail", -1)).as("one stack trace")
			.hasSize(2);
	}

	@Test
	void waitsForAHandlerThatCompletesLater() {
		batches(2, UnaryOperator.identity());
		this.outcome = (batch) -> (this.handled.size() == 1)
				? CompletableFuture.failedFuture(new IllegalStateException("of the test"))
				: CompletableFuture.completedFuture("done");
		accept("a1", "a2");
		assertThat(this.handled).containsExactly("a1 a2", "a1", "a2");
		assertThat(this.connection.written).hasSize(2);
	}

	@Test
	void keepsWhatItHasWhileItsRouteIsPaused() {
		batches(3, UnaryOperator.identity());
		accept("a1", "a2");
		pauseRoute(this.routes.get(0));
		pass(TIMEOUT);
		assertThat(this.handled).isEmpty();
		resumeRoute(this.routes.get(0));
		runLanes();
		assertThat(this.handled).containsExactly("a1 a2");
	}

	private final class Handler implements BatchRouteHandler {

		@Override
		public Object read(MqttDelivery delivery) {
			String text = ((Delivered) CallDelivery.originalOf(delivery)).text();
			BatchTests.this.converted.add(text);
			if (text.endsWith("!") || (text.endsWith("?") && !BatchTests.this.handled.isEmpty())) {
				throw new MqttConversionException("of the test");
			}
			return text;
		}

		@Override
		public @Nullable CompletionStage<?> handle(List<Object> elements) {
			String batch = elements.stream().map(Object::toString).collect(Collectors.joining(" "));
			BatchTests.this.handled.add(batch);
			return BatchTests.this.outcome.apply(batch);
		}

	}

}
