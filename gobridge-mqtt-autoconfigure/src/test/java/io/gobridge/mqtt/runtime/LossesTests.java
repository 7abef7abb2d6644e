package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.time.Instant;

import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class LossesTests {

	private final SteppedClock clock = new SteppedClock();

	private final SteppedLoop loop = new SteppedLoop(this.clock);

	private final Losses losses = new Losses("plant", this.clock, this.loop::scheduleAtLatestOnClose);

	@Test
	void aBurstIsOneLineAndLaterLossesOneLineAMinute(CapturedOutput log) {
		Instant first = this.clock.now();
		for (int i = 0; i < 20; i++) {
			this.losses.addAndLog(Loss.PUBLISH_FAILED, "number " + i);
		}
		this.loop.advance(Duration.ofSeconds(1));
		assertThat(log).containsOnlyOnce("Failed publishes").contains("Failed publishes: 20; the last: number 19.");

		for (int second = 0; second < 59; second++) {
			this.losses.addAndLog(Loss.PUBLISH_FAILED, null);
			this.loop.advance(Duration.ofSeconds(1));
		}
		assertThat(log).containsOnlyOnce("Failed publishes");
		this.loop.advance(Duration.ofSeconds(1));
		assertThat(log).contains("Failed publishes: 59. They may be lost");
		assertThat(this.losses.all())
			.containsExactly(new Losses.Tally(Loss.PUBLISH_FAILED, 79, first, first.plusSeconds(59)));
	}

	@ParameterizedTest
	@EnumSource
	void everyShedMessageIsALoss(RouterStatistics.Shed reason) {
		statistics().shed(reason);
		assertThat(this.losses.all()).singleElement().extracting(Losses.Tally::count).isEqualTo(1L);
	}

	@Test
	void messagesThatAnEndingConnectionDropsAreLogged(CapturedOutput log) {
		statistics().shed(RouterStatistics.Shed.CLOSING);
		this.loop.advance(Duration.ofSeconds(1));
		assertThat(log).contains("because their connection or session ended: 1.");
	}

	@Test
	void theRemedyForALossAtAStopDoesNotPromiseThatAnInboxPreventsIt() {
		assertThat(Loss.CLOSING.remedy()).contains("Use QoS 1", "even with an inbox");
	}

	@Test
	void onlyTheEventsThatDropAWantedOrUnknownMessageAreLosses() {
		RouterStatistics statistics = statistics();
		for (RouterStatistics.Event event : RouterStatistics.Event.values()) {
			statistics.add(event);
		}
		assertThat(this.losses.all()).extracting(Losses.Tally::kind)
			.containsExactly(Loss.NO_ROOM, Loss.NO_ROUTE, Loss.ORPHAN);
	}

	private RouterStatistics statistics() {
		return new RouterStatistics(this.losses);
	}

}
