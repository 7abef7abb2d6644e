package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.gobridge.mqtt.router.dispatch.HeldKey.Cause;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that while many order keys (here, devices) fail, further keys do not call the
 * handler at once, but wait for a permit to probe the outage. The probes rotate between
 * the branches of the topic tree, so that a small healthy tenant is found soon.
 * {@code -Dtenant.devices} sets the size of two large tenants whose databases are down.
 */
class ProbeRotationTests extends IsolatingRouterFixture {

	private static final int LARGE = Integer.getInteger("tenant.devices", 200);

	/** The number of devices of the small, healthy tenant. */
	private static final int SMALL = 3;

	@ParameterizedTest
	@CsvSource({ "PLAIN,true", "PLAIN,false", "BATCH,true" })
	void freshKeysDoNotEachCallADependencyThatIsDown(Style style, boolean recognized) {
		deploy(readings(style));
		this.fault = (reading) -> recognized ? databaseDown() : own();
		send(IntStream.range(0, 2000));
		pass(STEP);
		assertThat(this.failedCalls).isLessThan(140);
		assertThat(heldKeys()).hasSize(2000).anyMatch((key) -> key.cause() == Cause.UNTRIED);
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@Test
	void keysBehindVeryManyBrokenNeighborsAreFoundByAProbe() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() < 100) ? new NullPointerException() : null;
		send(IntStream.range(0, 150));
		passUntil(() -> IntStream.range(100, 150).allMatch(this::isServed));
		passUntil(() -> this.letters.size() == 100);
		assertThat(isDegraded()).isFalse();
	}

	@Test
	void aTenantThatWasServedDoesNotWaitBehindTheKeysOfAnother() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() > 0) ? databaseDown() : null;
		send(1, 0);
		send(IntStream.concat(IntStream.range(2, 150), IntStream.of(0)));
		assertThat(isServed(0)).isTrue();
	}

	@ParameterizedTest
	@EnumSource(names = { "PLAIN", "BATCH" })
	void theDevicesOfATenantDoNotEachWaitForItsPool(Style style) {
		deploy(readings(style));
		this.topics = (device) -> "meters/" + ((device < 40) ? "down/" : "up/") + device + "/power";
		this.fault = (reading) -> {
			if (reading.device() >= 40) {
				return null;
			}
			this.clock.advance(Duration.ofSeconds(30));
			return databaseDown();
		};
		send(IntStream.range(0, 160).map((i) -> i % 80));
		pass(STEP);
		assertThat(IntStream.range(40, 80)).allMatch(this::isServed);
		// Far fewer failed calls than the 40 devices: those of the first two devices and
		// their batches, and perhaps a probe or two.
		assertThat(this.failedCalls).isLessThan(10);
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@Tag("slow")
	@ParameterizedTest
	@CsvSource({ "PLAIN,meters/%s/%d/power,0", "BATCH,meters/%s/%d,0", "PLAIN,meters/%s/%d,30" })
	void fewProbesFindAllDevicesOfASmallTenant(Style style, String topic, int timeoutSeconds) {
		deploy(readings(style));
		this.topics = (device) -> topic.formatted(tenant(device), device % (LARGE + SMALL));
		AtomicInteger failedBeforeSuccess = new AtomicInteger();
		this.fault = (reading) -> {
			if (isSmall(reading.device())) {
				failedBeforeSuccess.set(this.failedCalls);
				return null;
			}
			this.clock.advance(Duration.ofSeconds(timeoutSeconds));
			return databaseDown();
		};
		send(IntStream.range(0, 2 * LARGE + SMALL));
		pass(STEP);
		int failedAtFirst = this.failedCalls;
		passUntil(() -> smallTenant().allMatch(this::isServed) || this.failedCalls > failedAtFirst + 20);
		assertThat(smallTenant()).allMatch(this::isServed);
		assertThat(failedBeforeSuccess).hasValueLessThan(failedAtFirst + 6);
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@Tag("slow")
	@Test
	void theRecoveryOfASmallTenantIsNoticedWhileTheOthersStayDown() {
		deploy(readings(Style.PLAIN));
		this.topics = (device) -> "meters/" + tenant(device) + "/" + device;
		this.fault = (reading) -> databaseDown();
		send(IntStream.range(LARGE - 25, LARGE + SMALL + 25));
		this.fault = (reading) -> isSmall(reading.device()) ? null : databaseDown();
		int failedAtFirst = this.failedCalls;
		passUntil(() -> smallTenant().allMatch(this::isServed) || this.failedCalls > failedAtFirst + 20);
		assertThat(smallTenant()).allMatch(this::isServed);
	}

	private static IntStream smallTenant() {
		return IntStream.range(LARGE, LARGE + SMALL);
	}

	private static boolean isSmall(int device) {
		return device >= LARGE && device < LARGE + SMALL;
	}

	private static String tenant(int device) {
		if (isSmall(device)) {
			return "bolt";
		}
		return (device < LARGE) ? "acme" : "core";
	}

}
