package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttBatch;
import io.gobridge.mqtt.router.inbox.SkipResult.Refusal;
import io.gobridge.mqtt.session.Degradation.Reason;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Tests an operator's skip of a message that is not in a handler, wherever it waits. The
 * message becomes a dead letter.
 */
@Tag("slow")
class SkipWaitingTests extends SkipFixture {

	private static final int BACKLOG = 100;

	/**
	 * The three ids are those of a message that is queued for the handler, one that is
	 * read ahead into memory, and one that is only on disk.
	 */
	@ParameterizedTest
	@ValueSource(ints = { 2, 20, BACKLOG })
	void skipsAMessageBehindALongCall(int id) {
		deploy(route(this::hang));
		publish("a", "bad");
		publish("a", numbers(2, 0));
		awaitCalls("bad");

		assertThat(text(skip(id).delivery())).isEqualTo("" + id);

		assertThat(this.router.inbox().routes().get("r").messages()).isEqualTo(BACKLOG - 1);
		assertThat(reported(Reason.ABANDONED_CALL)).isEmpty();
		endHangs();
		awaitIdle();
		assertThat(this.calls.subList(1, this.calls.size())).containsExactly(numbers(2, id));
	}

	@ParameterizedTest
	@CsvSource({ "1, false", "100, false", "1, true", "100, true" })
	void skipsAMessageOfAPausedOrMissingRouteOnlyForThatRoute(int id, boolean missing) throws IOException {
		deploy(paused("r", "a"), paused("other", "#"));
		publish("a", numbers(1, 0));
		if (missing) {
			deploy(paused("other", "#"));
		}

		skip(id);

		assertThat(ask("r", id)).isEqualTo(Refusal.SETTLED);
		crash();
		deploy(route(this::hang).topic("a"), running("other", "#"));
		awaitIdle();
		assertThat(this.calls).containsExactly(numbers(1, id));
		assertThat(this.handled).hasSize(BACKLOG);
	}

	@ParameterizedTest
	@CsvSource({ "false, false", "false, true", "true, false", "true, true" })
	void skipsAMessageThatWaitsForARetryOrAnOutage(boolean isolated, boolean outage) {
		this.isolate = isolated;
		deploy(route(() -> {
			throw outage ? new SQLException("Connection refused", "08001") : new IllegalStateException("A bug");
		}));
		publish("a", "bad", "second", "third");
		until(() -> isolated ? heldKeys() == 1 : this.calls.contains("bad"));
		until(() -> !outage || !reported(Reason.OUTAGE).isEmpty());

		skip(2);
		skip(1);

		until(() -> this.calls.contains("third"));
		awaitIdle();
		assertThat(this.calls).endsWith("bad", "third").doesNotContain("second");
		until(() -> this.degradations.current().isEmpty() && heldKeys() == 0);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void skipsAMessageThatWaitsForARedelivery(boolean isolated) {
		this.isolate = isolated;
		deploy(route().ackMode(AckMode.MANUAL).handler((delivery, acknowledgment) -> {
			if (called(delivery).equals("bad")) {
				acknowledgment.redeliver();
			}
			else {
				acknowledgment.acknowledge();
			}
		}));
		publish("a", "bad", "next");
		until(() -> this.routes.get(0).snapshot().redelivered() == 1 && this.router.areHandlersIdle());

		skip(1);

		until(() -> this.calls.contains("next"));
		awaitIdle();
		assertThat(this.calls).endsWith("bad", "next");
	}

	@Test
	void skipsAMessageInABatchThatIsBeingCollected() {
		deploy(route().batch(new MqttBatch(3, Duration.ofHours(1))).asyncHandler(new BatchRouteHandler() {
			@Override
			public Object read(MqttDelivery delivery) {
				return text(delivery);
			}

			@Override
			public @Nullable CompletionStage<?> handle(List<Object> texts) {
				SkipWaitingTests.this.calls.add(texts.toString());
				return null;
			}
		}));
		publish("a", "a", "b");
		until(this.router::areHandlersIdle);

		skip(1);
		publish("a", "c", "d");

		awaitCalls("[b, c, d]");
	}

	@Test
	void twoSkipsAtOnceMakeOneDeadLetter() {
		deploy(paused("r", "#"));
		publish("a", "only");

		CompletableFuture<SkipResult> first = this.router.skip("r", 1);
		CompletableFuture<SkipResult> second = this.router.skip("r", 1);

		awaitIdle();
		assertThat(first.join()).isInstanceOf(SkipResult.Skipped.class);
		assertThat(second).isCompletedWithValue(Refusal.SETTLED);
		assertThat(this.letters).hasSize(1);
	}

	@Test
	void aSettledOrUnknownMessageIsRefused() {
		deploy(route(this::hang));
		publish("a", "good");
		awaitIdle();

		assertThat(ask("r", 1)).isEqualTo(Refusal.SETTLED);
		assertThat(ask("r", 0)).isEqualTo(Refusal.UNKNOWN_ID);
		assertThat(ask("r", 2)).isEqualTo(Refusal.UNKNOWN_ID);
		assertThat(this.letters).isEmpty();
	}

	@Test
	void withoutADeadLetterStoreTheRefusalNamesDiscardAndTheProperty() {
		this.deadLetters = null;
		deploy(paused("r", "#"));
		publish("a", "only");

		assertThatIllegalStateException().isThrownBy(() -> this.router.skip("r", 1))
			.withMessageContainingAll("discard", "dead-letter.store");
	}

	private int heldKeys() {
		return this.router.watch().failures().get("r").heldKeyCount();
	}

	private static String[] numbers(int from, int without) {
		return IntStream.rangeClosed(from, BACKLOG)
			.filter((number) -> number != without)
			.mapToObj(String::valueOf)
			.toArray(String[]::new);
	}

}
