package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.MqttRouteDefinition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A dependency fails with its own exception right after devices have failed. */
@Tag("slow")
class OutageAfterBadDevicesTests extends IsolatingRouterFixture {

	private static final int DEVICES = 50;

	private static final Duration RETRIES = Duration.ofSeconds(4);

	@ParameterizedTest
	@CsvSource({ "PLAIN,45", "BATCH,45", "PLAIN,46", "PLAIN,49", "MANUAL,49", "FUTURE,49" })
	void messagesOfMostKeysThatAreStillRetriedWaitForTheOutage(Style style, int bad) {
		deploy(readings(style));
		failBesideSuccesses(bad);
		failAll();
	}

	@Test
	void callsThatBeganBeforeAnOutageAreNoEvidenceAgainstItsMessages() {
		CompletableFuture<Void> slow = new CompletableFuture<>();
		deploy(MqttRouteDefinition.builder("readings").topic("meters/#").asyncHandler((delivery, acknowledgment) -> {
			Reading reading = Reading.of(delivery);
			return (reading.device() == 0 && reading.number() < 5) ? slow : CompletableFuture.failedFuture(own());
		}));
		send(0, 0, 0, 0, 0);
		send(1, 2, 3, 4);
		slow.complete(null);
		work();
		send(0);
		pass(RETRIES.multipliedBy(3));
		assertThat(this.letters).isEmpty();
		assertThat(isDegraded()).isTrue();
	}

	@Test
	void brokenDevicesThatWereRepairedLoseNothing() {
		deploy(readings(Style.PLAIN));
		failBesideSuccesses(20);
		pass(RETRIES);
		assertThat(this.letters).hasSize(20);
		this.letters.clear();
		this.sent.clear();
		this.stored.clear();
		this.fault = (reading) -> null;
		send(IntStream.range(0, DEVICES));
		failAll();
	}

	@Test
	void keysThatWereGivenUpDoNotMakeTheNextBadMessageAnOutage() {
		deploy(readings(Style.PLAIN));
		failBesideSuccesses(20);
		pass(RETRIES);
		this.fault = (reading) -> own();
		send(DEVICES - 1);
		assertThat(isDegraded()).isFalse();
		pass(RETRIES);
		assertThat(this.letters).hasSize(21);
	}

	@ParameterizedTest
	@EnumSource
	void aBadDeviceAtTheEndOfABurstIsNoOutage(Style style) {
		deploy(readings(style));
		this.fault = (reading) -> (reading.device() % 20 == 19) ? new NullPointerException() : null;
		send(IntStream.range(0, 200));
		pass(RETRIES.multipliedBy(2));
		assertThat(isDegraded()).isFalse();
		assertThat(this.letters).hasSize(10);
	}

	private void failBesideSuccesses(int bad) {
		this.fault = (reading) -> (reading.device() < bad) ? new NullPointerException() : null;
		send(IntStream.range(0, DEVICES));
		for (int i = 0; i < 10; i++) {
			pass(STEP);
			send(IntStream.range(bad, DEVICES));
		}
		pass(STEP);
		assertThat(isDegraded()).isFalse();
	}

	private void sendInOutage() {
		this.fault = (reading) -> own();
		for (int second = 0; second < 20; second++) {
			send(IntStream.range(0, DEVICES));
			pass(Duration.ofSeconds(1));
		}
	}

	private void failAll() {
		sendInOutage();
		assertThat(this.letters.size()).as("dead letters").isZero();
		assertThat(isDegraded()).isTrue();
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

}
