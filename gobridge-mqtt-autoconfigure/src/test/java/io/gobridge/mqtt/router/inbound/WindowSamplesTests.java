package io.gobridge.mqtt.router.inbound;

import java.util.function.IntUnaryOperator;

import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ProtocolVersion;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Which courses of a window count as full.
 */
class WindowSamplesTests {

	private static final ConnAck PLAIN = broker(ProtocolVersion.MQTT_5, 20, 10);

	private static final ConnAck OLD = broker(ProtocolVersion.MQTT_3_1_1, 20, 0);

	private static final ConnAck HIVEMQ = broker(ProtocolVersion.MQTT_5, 10, 5);

	private static final int NEVER = -1;

	/** The first sample that is five seconds younger than the one with index 0. */
	private static final int AFTER_FIVE_SECONDS = 30;

	@Test
	void ourWindowIsFullAfterFiveSecondsWhetherAcknowledgementsTrickleOrNot() {
		assertThat(firstFull(PLAIN, (i) -> 192, 0, false)).isEqualTo(AFTER_FIVE_SECONDS);
		assertThat(firstFull(PLAIN, (i) -> 192 - i % 3, 30, false)).isEqualTo(AFTER_FIVE_SECONDS);
		assertThat(firstFull(PLAIN, (i) -> (i % 25 < 20) ? 192 : 0, 30, true)).as("short bursts").isEqualTo(NEVER);
	}

	@Test
	void aSmallerWindowShowsAsACeilingWithMessagesInLine() {
		assertThat(firstFull(PLAIN, (i) -> 64 - i % 2, 30, true)).isEqualTo(AFTER_FIVE_SECONDS);
		assertThat(firstFull(PLAIN, (i) -> 64 - i % 2, 30, false)).as("steady futures").isEqualTo(NEVER);
		assertThat(firstFull(PLAIN, (i) -> 150 - i, 1, true)).as("a burst that has arrived whole").isEqualTo(NEVER);
	}

	@Test
	void aStalledCountIsAFullWindowOnlyWhereTheBrokerMayStop() {
		assertThat(firstFull(OLD, (i) -> 20, 0, false)).isEqualTo(AFTER_FIVE_SECONDS);
		assertThat(firstFull(OLD, (i) -> 20 + 19 * (i / 20), 0, true)).isEqualTo(AFTER_FIVE_SECONDS);
		assertThat(firstFull(PLAIN, (i) -> 32, 0, false)).isEqualTo(AFTER_FIVE_SECONDS);
		assertThat(firstFull(HIVEMQ, (i) -> 1, 0, false)).isEqualTo(AFTER_FIVE_SECONDS);
		assertThat(firstFull(PLAIN, (i) -> 20, 0, true)).isEqualTo(NEVER);
		assertThat(firstFull(OLD, (i) -> 3, 0, true)).isEqualTo(NEVER);
	}

	@Test
	void manyMessagesBehindAStalledHandlerAreAnUnknownWindow() {
		assertThat(firstFull(PLAIN, (i) -> 100, 0, true)).isEqualTo(AFTER_FIVE_SECONDS);
		assertThat(firstFull(PLAIN, (i) -> 100, 0, false)).as("one batch, or futures").isEqualTo(NEVER);
		assertThat(firstFull(PLAIN, (i) -> 50 + i, 0, true)).as("still growing").isEqualTo(NEVER);
	}

	@Test
	void roundsCountOnlyIfTheyAreFull() {
		assertThat(firstFull(HIVEMQ, (i) -> 50 - (i * 34) % 50, 34, true)).isEqualTo(AFTER_FIVE_SECONDS);
		assertThat(firstFull(HIVEMQ, (i) -> 20 + i % 3, 34, false)).isEqualTo(NEVER);
		assertThat(firstFull(HIVEMQ, (i) -> 1 + i % 2, 34, false)).isEqualTo(NEVER);
	}

	private static int firstFull(ConnAck broker, IntUnaryOperator unacknowledged, long acknowledgedPerSample,
			boolean queued) {
		WindowSamples samples = new WindowSamples(192, broker);
		for (int i = 0; i < 100; i++) {
			if (samples.add(new WindowSamples.Sample(i * WindowSamples.INTERVAL.toNanos(), unacknowledged.applyAsInt(i),
					i * acknowledgedPerSample, queued))) {
				return i;
			}
		}
		return NEVER;
	}

	private static ConnAck broker(ProtocolVersion protocol, int receiveMaximum, int topicAliases) {
		return new ConnAck(protocol, false, receiveMaximum, 2, true, null, topicAliases, true, true, true, null, null,
				null, null, null);
	}

}
