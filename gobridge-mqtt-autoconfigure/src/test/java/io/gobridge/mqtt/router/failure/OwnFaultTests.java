package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.stream.IntStream;

import io.gobridge.mqtt.router.dispatch.HeldKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests "own faults", which clearly lie in the message, such as an unreadable payload.
 * However slow the failing call is, the route must not suspect an outage and make
 * messages wait.
 */
class OwnFaultTests extends IsolatingRouterFixture {

	private static final int DEVICES = 300;

	@ParameterizedTest
	@EnumSource
	@Tag("slow")
	void unreadablePayloadsMeetAColdProcess(Style style) {
		deploy(readings(style));
		this.fault = (reading) -> (this.failedCalls < 5) ? slowly(unreadable()) : unreadable();
		send(IntStream.range(0, 2 * DEVICES).map((i) -> i % DEVICES));
		pass(Duration.ofSeconds(1));
		assertThat(heldKeys()).isEmpty();
		assertOnlyGivenUp((reading) -> true);
	}

	@Test
	void aKeyWithSlowOwnFaultsIsNotThrottled() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() == 0) ? slowly(unreadable()) : null;
		send(IntStream.range(0, 20).map((i) -> i % 2));
		assertThat(heldKeys()).isEmpty();
		assertOnlyGivenUp((reading) -> reading.device() == 0);
	}

	@Test
	void keysThatOtherFailuresHaveDelayedAreReleasedOnceThoseAreOver() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() < 2) ? slowly(own()) : unreadable();
		send(IntStream.range(0, DEVICES));
		assertThat(heldKeys()).anyMatch((key) -> key.cause() == HeldKey.Cause.UNTRIED);
		passUntil(() -> heldKeys().stream().allMatch((key) -> key.cause() == HeldKey.Cause.UNTRIED));
		pass(Duration.ofSeconds(1));
		assertOnlyGivenUp((reading) -> true);
	}

	@Test
	void anOwnFaultReleasesNoKeyWhileTheOutageLasts() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() < 100) ? databaseDown() : unreadable();
		send(IntStream.range(0, DEVICES));
		passUntil(() -> this.letters.size() == 3);
		assertThat(this.failedCalls).isLessThan(FailureEvidence.UNDELAYED_KEYS + 10);
	}

	private Exception slowly(Exception failure) {
		this.clock.advance(Duration.ofMillis(1200));
		return failure;
	}

}
