package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.gobridge.mqtt.router.dispatch.HeldKey.Cause;
import io.gobridge.mqtt.router.settlement.ParkedMessages;
import io.gobridge.mqtt.session.SteppedClock;

import static org.assertj.core.api.Assertions.assertThat;

class KeyProbeOrderTests {

	private final SteppedClock clock = new SteppedClock();

	private final KeyProbeOrder order = new KeyProbeOrder(this.clock::nanoTime);

	@BeforeEach
	void beginOutage() {
		this.order.reset();
	}

	@ParameterizedTest
	@EnumSource(names = { "OUTAGE", "INFERRED_OUTAGE" })
	void whileNothingSucceedsKeysTakeTurnsWithOneBackOff(Cause cause) {
		add(50, cause);
		assertThat(probe(Duration.ofMinutes(3), Duration.ZERO, false)).hasSizeBetween(35, 45).doesNotHaveDuplicates();
	}

	@Test
	void untriedKeysProbeFiveTimesASecondNewestFirst() {
		add(1000, Cause.UNTRIED);
		assertThat(probe(Duration.ofSeconds(10), Duration.ZERO, false)).hasSize(50).startsWith("999");
	}

	@Test
	void whileOthersAreServedProbesDoNotGrowWithTheKeys() {
		add(1000, Cause.OUTAGE);
		assertThat(probe(Duration.ofSeconds(10), Duration.ZERO, true)).hasSizeBetween(45, 50);
	}

	@Test
	void slowProbesLeaveTheLaneToTheKeysThatAreServed() {
		add(10, Cause.OUTAGE);
		assertThat(probe(Duration.ofMinutes(3), Duration.ofSeconds(30), true)).hasSize(3);
	}

	@Test
	void thePauseAfterAVerySlowProbeEndsAfterAMinute() {
		add(1, Cause.OUTAGE);
		assertThat(probe(Duration.ofMinutes(62), Duration.ofHours(1), true)).hasSize(2);
	}

	@Test
	void aSlowFirstAttemptIsFollowedByThePauseOfAProbe() {
		KeyGate wait = new KeyGate(new Hold("a", 1, false), List.of(), Cause.UNTRIED, new FailureHistory(), null);
		wait.begun = this.clock.nanoTime();
		wait.callLength = Duration.ofSeconds(30).toNanos();
		this.order.add(wait);
		assertThat(probe(Duration.ofSeconds(30), Duration.ZERO, true)).isEmpty();
		assertThat(probe(ProbeScheduler.TICK, Duration.ZERO, true)).containsExactly("a");
	}

	@Test
	void aKeyThatHasJustFailedDoesNotQueueBehindALargeOutage() {
		add(1000, Cause.OUTAGE);
		probe(Duration.ofSeconds(1), Duration.ZERO, true);
		add("new", Cause.OUTAGE, 1);
		assertThat(probe(Duration.ofSeconds(1), Duration.ZERO, true)).contains("new");
	}

	@Test
	void onlyARecoverySpreads() {
		add(10, Cause.OUTAGE);
		add("inferred", Cause.INFERRED_OUTAGE, 1);
		add("untried", Cause.UNTRIED, 0);
		assertThat(this.order.succeeded(false)).isEmpty();
		assertThat(this.order.take(Cause.UNTRIED)).extracting((wait) -> wait.owner()).containsExactly("untried");
		assertThat(this.order.take(Cause.INFERRED_OUTAGE)).extracting((wait) -> wait.owner())
			.containsExactly("inferred");
		assertThat(this.order.succeeded(true)).hasSize(KeyProbeOrder.SPREAD);
	}

	@Test
	void aProbeThatHangsIsPassedOverAfterAMinute() {
		add(2, Cause.UNTRIED);
		assertThat(this.order.takeProbe(false)).isNotNull();
		this.clock.advance(Duration.ofSeconds(59));
		assertThat(this.order.due(false)).isEmpty();
		this.clock.advance(Duration.ofSeconds(1));
		assertThat(this.order.due(false)).isNotEmpty();
	}

	@Test
	void tenantsTakeTurnsWhateverTheirSize() {
		for (int tenant = 0; tenant < 40; tenant++) {
			for (int device = 0; device < ((tenant == 17) ? 1 : 250); device++) {
				add("tenants/t" + tenant + "/" + device + "/power", Cause.UNTRIED, 0);
			}
		}
		assertThat(probe(Duration.ofSeconds(16), Duration.ZERO, false)).hasSize(80).contains("tenants/t17/0/power");
	}

	@Test
	void aRecoverySpreadsWithinItsTenantFirst() {
		for (String tenant : List.of("a", "b", "c")) {
			IntStream.range(0, 100).forEach((i) -> add(tenant + "/" + i, Cause.OUTAGE, 1));
		}
		this.order.served(List.of(), "b/100");
		for (int i = 0; i < 100 / KeyProbeOrder.SPREAD; i++) {
			assertThat(this.order.succeeded(true)).hasSize(KeyProbeOrder.SPREAD)
				.allMatch((wait) -> wait.owner().startsWith("b/"));
		}
	}

	/**
	 * Lets the given time pass while every probe fails after the duration {@code each},
	 * and returns the probed keys.
	 */
	private List<String> probe(Duration time, Duration each, boolean othersSucceed) {
		List<String> keys = new ArrayList<>();
		long end = this.clock.nanoTime() + time.toNanos();
		for (; this.clock.nanoTime() < end; this.clock.advance(ProbeScheduler.TICK)) {
			if (othersSucceed) {
				this.order.succeeded(false);
			}
			KeyGate probe = this.order.takeProbe(false);
			if (probe != null) {
				keys.add(probe.owner());
				this.clock.advance(each);
				this.order.probeEnded();
				add(probe.owner(), (probe.cause == Cause.UNTRIED) ? Cause.OUTAGE : probe.cause,
						probe.outageFailures + 1);
			}
		}
		return keys;
	}

	private void add(int keys, Cause cause) {
		IntStream.range(0, keys).forEach((i) -> add(Integer.toString(i), cause, (cause == Cause.UNTRIED) ? 0 : 1));
	}

	private void add(String key, Cause cause, int failures) {
		FailureHistory message = new FailureHistory();
		message.outageFailures = failures;
		KeyGate wait = new KeyGate(new Hold(key, 1, false), List.of(), cause, message, null);
		wait.begun = this.clock.nanoTime();
		this.order.add(wait);
	}

	private record Hold(String key, long waiting, boolean isVoid) implements ParkedMessages {

		@Override
		public void resume() {
			throw new UnsupportedOperationException();
		}

		@Override
		public void whenVoid(Runnable action) {
			throw new UnsupportedOperationException();
		}

	}

}
