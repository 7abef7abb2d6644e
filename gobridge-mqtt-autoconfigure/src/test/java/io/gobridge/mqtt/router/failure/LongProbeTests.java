package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.LongStream;

import io.gobridge.mqtt.session.Degradation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests an outage of one tenant's database, in which each handler call for that tenant
 * blocks until its pool times out, and so delays the other tenant.
 */
class LongProbeTests extends IsolatingRouterFixture {

	private static final int DEVICES = 20;

	private final Map<Reading, Instant> sentAt = new HashMap<>();

	private Duration longestWait = Duration.ZERO;

	private int step;

	@BeforeEach
	void twoTenants() {
		this.topics = (device) -> "meters/" + ((device % 2 == 0) ? "down/" : "up/") + device;
		deploy(readings(Style.PLAIN));
	}

	@Test
	void withTheTimeoutOfTheManualTheOtherTenantIsLessThanFiveSecondsLate() {
		run(Duration.ofSeconds(1), (reading) -> reading.device() % 2 == 0);
		assertThat(this.longestWait).isBetween(STEP, Duration.ofSeconds(5));
		assertThat(remedy()).doesNotContain("timeout");
	}

	@Test
	void aProbeThatDelaysTheOtherTenantForLongNamesThePoolsTimeout() {
		run(Duration.ofSeconds(30), (reading) -> reading.device() % 2 == 0);
		assertThat(remedy()).contains("30 s", "the pool's timeout", "connectionTimeout");
		this.fault = (reading) -> null;
		awaitAllInOrder();
		this.fault = (reading) -> databaseDown();
		send(0);
		assertThat(remedy()).as("the next outage").doesNotContain("timeout");
	}

	@Test
	void anOutageOfAllKeysDoesNotNameThePoolsTimeout() {
		run(Duration.ofSeconds(30), (reading) -> true);
		assertThat(remedy()).doesNotContain("timeout");
	}

	/**
	 * Sends readings for 150 simulated seconds, also while the handler blocks. A reading
	 * that matches {@code isDown} fails after the given timeout.
	 */
	private void run(Duration timeout, Predicate<Reading> isDown) {
		this.fault = (reading) -> {
			if (isDown.test(reading)) {
				LongStream.range(0, timeout.dividedBy(STEP)).forEach((any) -> nextStep());
				return databaseDown();
			}
			Duration wait = Duration.between(this.sentAt.get(reading), this.clock.now());
			this.longestWait = Collections.max(List.of(this.longestWait, wait));
			return null;
		};
		while (this.step < 1500) {
			nextStep();
			work();
		}
	}

	private void nextStep() {
		this.loop.advance(STEP);
		if (this.step++ % 5 == 0) {
			int device = this.step / 5 % DEVICES;
			this.sentAt.put(new Reading(device, numbers(this.sent, device).size()), this.clock.now());
			receive(device);
		}
		this.loop.runReady();
	}

	private String remedy() {
		return this.degradations.current()
			.stream()
			.filter((problem) -> problem.reason() == Degradation.Reason.OUTAGE)
			.findFirst()
			.orElseThrow()
			.remedy();
	}

}
