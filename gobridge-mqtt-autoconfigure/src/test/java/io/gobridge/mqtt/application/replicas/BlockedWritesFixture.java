package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.WriteBlock;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import static io.gobridge.mqtt.application.replicas.EventSize.await;
import static io.gobridge.mqtt.application.replicas.Metering.ONLY;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Base class for tests of two replicas whose database blocks writes, for ten minutes at
 * full {@link EventSize}. More messages arrive meanwhile than Mosquitto queues for a
 * disconnected client, so the leading replica has to stay connected.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Execution(ExecutionMode.CONCURRENT)
abstract class BlockedWritesFixture {

	static final Duration BLOCKED = Duration.ofSeconds(EventSize.of(40, 600));

	private static final int REPLICAS = 2;

	static void assertNothingLostOnMariaDb(Metering service, Event event) {
		event.devices.finish();
		int end = event.devices.next();
		event.awaitTraffic(service.plain, service.deduplicated);
		assertThat(service.plain.missing(0, end)).isZero();
		assertThat(service.deduplicated.missing(0, end)).isZero();
		assertThat(service.deduplicated.doubled(0, end)).isZero();
	}

	static ChildProcess start(Metering service, String url) {
		service.connectTo(url);
		for (int i = 0; i < REPLICAS; i++) {
			service.start(ONLY, "gobridge.mqtt.publish.outbox.store=jdbc");
		}
		return service.scaleTo(REPLICAS, ONLY);
	}

	static void endure(String name, Metering service, Event event, String lock) {
		try (WriteBlock block = WriteBlock.byLock(service.plain.jdbc().getDataSource(), lock)) {
			int before = block.connections().size();
			AtomicInteger most = new AtomicInteger(before);
			event.exceedQueue();
			Instant end = Instant.now().plus(BLOCKED);
			await("the end of the block").atMost(BLOCKED.multipliedBy(2))
				.pollInterval(Duration.ofMillis(200))
				.until(() -> {
					event.devices.send(2);
					most.accumulateAndGet(block.connections().size(), Math::max);
					return Instant.now().isAfter(end);
				});
			System.out
				.println("replicas: " + name + " for " + BLOCKED + ": connections before=" + before + " most=" + most);
			assertThat(most).hasValueLessThanOrEqualTo(before + REPLICAS * WriteBlock.ALLOWANCE);
			assertThat(event.takeovers()).as("takeovers").isZero();
		}
	}

}
