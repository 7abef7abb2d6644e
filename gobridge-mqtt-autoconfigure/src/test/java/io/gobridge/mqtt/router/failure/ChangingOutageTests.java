package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.MqttRetry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Isolated failures whose cause comes, goes or changes while keys are held. */
@Tag("slow")
class ChangingOutageTests extends IsolatingRouterFixture {

	private static final Duration RETRIES = Duration.ofSeconds(4);

	@ParameterizedTest
	@CsvSource({ "PLAIN,false", "BATCH,false", "MANUAL,false", "FUTURE,false", "PLAIN,true" })
	void aDependencyThatReturnsBrieflyCostsNoMessage(Style style, boolean recognizedAtFirst) {
		deploy(readings(style));
		this.fault = (reading) -> recognizedAtFirst ? databaseDown() : own();
		send(IntStream.range(0, 50));
		pass(RETRIES);
		AtomicInteger calls = new AtomicInteger();
		this.fault = (reading) -> (calls.incrementAndGet() > 10) ? own() : null;
		passUntil(() -> calls.get() > 50);
		pass(RETRIES.multipliedBy(2));
		assertThat(this.letters).isEmpty();
		assertThat(isDegraded()).isTrue();
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@ParameterizedTest
	@CsvSource({ "0,4", "1,0", "2,0" })
	void aLuckySuccessCostsNoMoreThanTheBeginningOfAnOutage(int retries, int lost) {
		deploy(readings(Style.PLAIN).retry(MqttRetry.DEFAULT.withMaxRetries(retries)));
		this.fault = (reading) -> (reading.device() < 50) ? own() : null;
		send(IntStream.range(0, 50));
		pass(RETRIES);
		send(50);
		pass(RETRIES);
		assertThat(this.letters).hasSize(lost);
		assertThat(isDegraded()).isTrue();
	}

	@Test
	void theWaitForAnInferredOutageDoesNotUseUpTheTimeout() {
		this.outageTimeout = Duration.ofMinutes(2);
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> own();
		send(IntStream.range(0, 10));
		pass(Duration.ofMinutes(3));
		this.fault = (reading) -> databaseDown();
		awaitProbe();
		pass(RETRIES);
		assertThat(this.letters).isEmpty();
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@Test
	void theTimeoutOfAFailedFutureStartsAtItsTurn() {
		this.outageTimeout = Duration.ofMinutes(2);
		deploy(readings(Style.FUTURE));
		this.fault = (reading) -> databaseDown();
		send(IntStream.generate(() -> 0).limit(20));
		assertThat(this.failedCalls).isGreaterThan(1);
		awaitProbe();
		pass(Duration.ofMinutes(2));
		passUntil(() -> !this.letters.isEmpty());
		pass(Duration.ofMinutes(1));
		assertThat(this.letters).hasSize(1);
	}

	@ParameterizedTest
	@EnumSource(names = { "PLAIN", "BATCH" })
	void badMessagesOfAnOutageAreGivenUpAfterIt(Style style) {
		deploy(readings(style).concurrency(4));
		this.fault = (reading) -> own();
		send(IntStream.range(0, 150).map((i) -> i % 50));
		pass(RETRIES);
		this.fault = (reading) -> (reading.device() % 5 == 0) ? new NullPointerException() : null;
		passUntil(() -> !this.stored.isEmpty());
		pass(RETRIES.multipliedBy(2));
		assertThat(this.letters).hasSize(30);
		assertThat(isDegraded()).isFalse();
	}

	@ParameterizedTest
	@EnumSource
	void knownBadDevicesAreNoOutageButWaitForOne(Style style) {
		deploy(readings(style).concurrency(4));
		this.fault = (reading) -> (reading.device() < 10) ? new NullPointerException() : null;
		send(IntStream.range(0, 10));
		pass(STEP);
		send(IntStream.range(10, 20));
		pass(RETRIES.multipliedBy(2));
		send(IntStream.range(0, 30).map((i) -> i % 10));
		pass(RETRIES.multipliedBy(2));
		assertThat(this.letters).hasSize(40);
		assertThat(isDegraded()).isFalse();
		this.letters.clear();
		IntStream.range(0, 10).forEach(this.sent::remove);
		this.fault = (reading) -> own();
		send(IntStream.range(10, 20));
		pass(STEP);
		send(IntStream.range(0, 30).map((i) -> i % 10));
		pass(Duration.ofMinutes(1));
		this.fault = (reading) -> null;
		passUntil(() -> this.sent.keySet().stream().allMatch(this::isServed));
		assertThat(this.letters).isEmpty();
		assertThat(heldKeys()).isEmpty();
	}

	@Test
	void keysOfARecognizedOutageCountWhenItsExceptionChanges() {
		deploy(readings(Style.PLAIN).retry(MqttRetry.DEFAULT.withMaxRetries(0)));
		this.fault = (reading) -> (reading.device() < 8) ? databaseDown() : null;
		// With a success since, a message that was given up would break its key.
		send(IntStream.range(0, 9));
		pass(STEP);
		this.fault = (reading) -> own();
		int before = this.failedCalls;
		passUntil(() -> this.failedCalls >= before + 8);
		pass(Duration.ofSeconds(1));
		assertThat(this.letters).isEmpty();
		assertThat(isDegraded()).isTrue();
	}

}
