package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A small tenant is served between two large ones whose databases are down.
 * {@code -Dtenant.devices} sets the size of those.
 */
@Tag("slow")
class SmallTenantTests extends IsolatingRouterFixture {

	private static final int LARGE = Integer.getInteger("tenant.devices", 200);

	private static final int SMALL = 3;

	@ParameterizedTest
	@CsvSource({ "PLAIN,meters/%s/%d/power,0", "BATCH,meters/%s/%d,0", "PLAIN,meters/%s/%d,30" })
	void fewProbesFindAllItsDevices(Style style, String topic, int timeoutSeconds) {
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

	@Test
	void itsRecoveryIsNoticedWhileTheOthersStayDown() {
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
