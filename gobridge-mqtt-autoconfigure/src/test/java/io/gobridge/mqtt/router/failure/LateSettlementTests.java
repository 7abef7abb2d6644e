package io.gobridge.mqtt.router.failure;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.gobridge.mqtt.harness.DeadLetterStores;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests manual settlement of a message that waits in the inbox for its retry. The
 * {@link Acknowledgment} of any earlier attempt can still settle it, but only once.
 */
class LateSettlementTests extends IsolatingRouterFixture {

	private static final Duration RETRIES = Duration.ofSeconds(4);

	private static final Duration FIRST_RETRY = Duration.ofMillis(500);

	/** The acknowledgment that the handler got in each attempt at the first reading. */
	private final List<Acknowledgment> attempts = new ArrayList<>();

	private Supplier<@Nullable Exception> outcome = IsolatingRouterFixture::own;

	@ParameterizedTest
	@CsvSource({ "false,0", "false,2000", "true,0" })
	void anAcknowledgementEndsTheWait(boolean outage, int afterMillis) {
		this.outcome = () -> outage ? databaseDown() : own();
		failFirstReading();
		pass(Duration.ofMillis(afterMillis));
		int calls = this.attempts.size();
		assertThat(this.attempts.get(0).acknowledge()).isCompletedWithValue(SettlementResult.WRITTEN);
		pass(STEP);
		assertNextReadingFollows(calls);
		assertThat(this.letters).isEmpty();
	}

	@Test
	void anAcknowledgementSurvivesACrash() throws IOException {
		failFirstReading();
		pauseRoute(this.routes.get(0));
		this.attempts.get(0).acknowledge();
		settle();
		crash();
		deploy(route());
		assertNextReadingFollows(1);
	}

	@Test
	void anAcknowledgementOvertakesTheRetryOfAPausedRoute() {
		failFirstReading();
		pauseRoute(this.routes.get(0));
		pass(FIRST_RETRY);
		assertThat(this.attempts.get(0).acknowledge()).isCompletedWithValue(SettlementResult.WRITTEN);
		resumeRoute(this.routes.get(0));
		assertNextReadingFollows(1);
	}

	@Test
	void anAcknowledgementOvertakesARetryThatWaitsInItsLane() {
		failFirstReading();
		this.clock.advance(FIRST_RETRY);
		this.loop.runReady();
		assertThat(this.attempts.get(0).acknowledge()).isCompletedWithValue(SettlementResult.WRITTEN);
		assertNextReadingFollows(1);
	}

	@Test
	void onlyTheFirstSettlementOfAllAttemptsCounts() {
		failFirstReading();
		this.outcome = () -> null;
		pass(FIRST_RETRY);
		assertThat(this.attempts.get(0).acknowledge()).isCompletedWithValue(SettlementResult.WRITTEN);
		assertThat(this.attempts.get(1).reject("late")).isCompletedWithValue(SettlementResult.ALREADY_SETTLED);
		assertNextReadingFollows(2);
		assertThat(this.letters).isEmpty();
	}

	@Test
	void anEarlierAttemptCannotRejectWhatARetryHasAcknowledged() {
		failFirstReading();
		this.outcome = () -> null;
		pass(FIRST_RETRY);
		this.attempts.get(1).acknowledge();
		assertThat(this.attempts.get(0).reject("late")).isCompletedWithValue(SettlementResult.ALREADY_SETTLED);
		assertThat(this.letters).isEmpty();
	}

	@Test
	void aRejectionMakesOneDeadLetter() {
		failFirstReading();
		this.attempts.get(0).reject("refused");
		assertNextReadingFollows(1);
		assertThat(this.letters).hasSize(1);
	}

	@Test
	void noRetryBeginsWhileARejectionIsWritten() {
		CompletableFuture<Void> written = new CompletableFuture<>();
		this.deadLetters = DeadLetterStores.writingWith((letter) -> written);
		failFirstReading();
		CompletableFuture<SettlementResult> result = this.attempts.get(0).reject("refused");
		pass(RETRIES);
		written.complete(null);
		assertNextReadingFollows(1);
		assertThat(result).isCompletedWithValue(SettlementResult.WRITTEN);
	}

	@Test
	void aRedeliveryTakesThePlaceOfTheRetry() {
		failFirstReading();
		this.outcome = () -> null;
		this.attempts.get(0).redeliver();
		pass(FIRST_RETRY);
		assertThat(this.attempts).hasSize(1);
		pass(RETRIES);
		assertThat(this.attempts.get(1).acknowledge()).isCompletedWithValue(SettlementResult.WRITTEN);
		assertNextReadingFollows(2);
	}

	private void failFirstReading() {
		deploy(route());
		send(0, 0);
		assertThat(this.attempts).hasSize(1);
	}

	private void assertNextReadingFollows(int calls) {
		pass(RETRIES);
		assertThat(this.attempts).hasSize(calls);
		assertThat(this.stored.get(0)).containsExactly(1);
		assertThat(heldKeys()).isEmpty();
		assertThat(isDegraded()).isFalse();
		deploy(route());
		assertThat(this.attempts).hasSize(calls);
	}

	private MqttRouteDefinitionBuilder route() {
		return MqttRouteDefinition.builder("readings")
			.topic("meters/#")
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> {
				Reading reading = Reading.of(delivery);
				if (reading.number() > 0) {
					numbers(this.stored, reading.device()).add(reading.number());
					acknowledgment.acknowledge();
					return;
				}
				this.attempts.add(acknowledgment);
				Exception failure = this.outcome.get();
				if (failure != null) {
					throw failure;
				}
			});
	}

}
