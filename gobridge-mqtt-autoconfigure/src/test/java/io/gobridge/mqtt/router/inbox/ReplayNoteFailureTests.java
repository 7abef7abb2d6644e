package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.failure.RetriesInMemory;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.store.DiskFaults;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests messages that are handled late, while the disk fails to take their notes. */
class ReplayNoteFailureTests extends FaultyDiskFixture {

	private static final Duration DELAY = Duration.ofSeconds(20);

	private boolean broken = true;

	@BeforeEach
	void storeRetries() {
		this.retryLater = new RetryLater(new RetriesInMemory(), new RouterSettings.Retry(3, DELAY, 1, DELAY), 10);
	}

	@Test
	void storedRetryStaysUntilItsNoteIsStoredAndIsHandledOnce() {
		handleStoredRetryWithoutANote();
		assertThat(this.router.storedRetries()).isOne();
		this.disk.faults().failWhen((operation) -> false);
		pass(DELAY);
		assertThat(this.router.storedRetries()).isZero();
		assertThat(this.handled).containsExactly("handled");
		assertThat(replayed("route")).containsExactly("handled");
	}

	@Test
	void storedRetryIsHandledAgainIfItsNoteIsLost() throws IOException {
		handleStoredRetryWithoutANote();
		crash();
		this.disk.faults().failWhen((operation) -> false);
		deploy(buggy(OnFailure.RETRY_LATER));
		pass(Duration.ofMinutes(10));
		assertThat(this.router.storedRetries()).isZero();
		assertThat(replayed("route")).containsExactly("handled");
	}

	private void handleStoredRetryWithoutANote() {
		deploy(buggy(OnFailure.RETRY_LATER));
		publish("a/1", "one");
		settle();
		assertThat(this.router.storedRetries()).isOne();
		this.broken = false;
		this.disk.faults().failWhen((operation) -> operation == DiskFaults.Operation.WRITE);
		pass(DELAY.multipliedBy(3));
		assertThat(this.handled).containsExactly("handled");
	}

	@Test
	void redrivesOnAFullDiskAreNotedInTheRoomOfTheReserve() {
		deploy(buggy(OnFailure.DEAD_LETTER));
		for (int number = 0; number < 300; number++) {
			publish("a/1", "" + number);
		}
		settle();
		this.broken = false;
		this.disk.faults().fillUp();
		List<CompletableFuture<Void>> redrives = this.letters.stream()
			.map((letter) -> redriveOnRoutes(letter.id(), letter.delivery(), "route"))
			.toList();
		work();
		assertThat(this.disk.faults().refusedWrites()).isPositive();
		assertThat(redrives).hasSize(300).allSatisfy((redrive) -> assertThat(redrive).isCompleted());
	}

	private MqttRouteDefinitionBuilder buggy(OnFailure onFailure) {
		return running("route", "a/#").onFailure(onFailure)
			.retry(MqttRetry.DEFAULT.withMaxRetries(0))
			.handler((delivery) -> {
				if (this.broken) {
					throw new IllegalStateException("bad");
				}
				this.handled.add("handled");
			});
	}

}
