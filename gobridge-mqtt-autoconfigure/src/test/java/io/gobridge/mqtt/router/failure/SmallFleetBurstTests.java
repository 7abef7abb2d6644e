package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.MqttConversionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A burst in which every key gets stuck behind a bad message of its own, so that nothing
 * is left to succeed. {@code -Dfleet.seed} chooses the bad messages.
 */
@Tag("slow")
class SmallFleetBurstTests extends IsolatingRouterFixture {

	private static final int READINGS = 2000;

	/** A message that waited for an outage begins its retries anew. */
	private static final Duration RETRIES_TWICE = Duration.ofSeconds(8);

	private final Map<Reading, Supplier<Exception>> bad = new HashMap<>();

	private final List<Reading> good = new ArrayList<>();

	@ParameterizedTest
	@CsvSource({ "PLAIN,5", "PLAIN,20", "BATCH,20", "MANUAL,10" })
	void someReadingsHitABug(Style style, int devices) {
		shuffle(devices);
		spoil(100, NullPointerException::new);
		assertBurstEnds(style, devices);
	}

	@ParameterizedTest
	@CsvSource({ "PLAIN,5", "PLAIN,10", "PLAIN,20", "PLAIN,50" })
	void readingsFailForThreeCauses(Style style, int devices) {
		shuffle(devices);
		spoil(200, () -> new MqttConversionException("A decimal comma"));
		spoil(200, IsolatingRouterFixture::foreignKey);
		spoil(100, NullPointerException::new);
		assertBurstEnds(style, devices);
	}

	private void shuffle(int devices) {
		IntStream.range(0, READINGS).forEach((i) -> this.good.add(new Reading(i % devices, i / devices)));
		Collections.shuffle(this.good, new Random(Long.getLong("fleet.seed", 1)));
	}

	private void spoil(int count, Supplier<Exception> failure) {
		IntStream.range(0, count).forEach((i) -> this.bad.put(this.good.remove(this.good.size() - 1), failure));
	}

	private void assertBurstEnds(Style style, int devices) {
		deploy(readings(style));
		this.fault = (reading) -> this.bad.containsKey(reading) ? this.bad.get(reading).get() : null;
		send(IntStream.range(0, READINGS).map((i) -> i % devices));
		long mostOfOneKey = IntStream.range(0, devices)
			.mapToLong((device) -> this.bad.keySet().stream().filter((reading) -> reading.device() == device).count())
			.max()
			.orElseThrow();
		long limit = RETRIES_TWICE.multipliedBy(mostOfOneKey).toSeconds();
		for (int second = 0; second < limit && this.letters.size() < this.bad.size(); second++) {
			pass(Duration.ofSeconds(1));
		}
		pass(Duration.ofSeconds(1));
		assertThat(this.letters.size()).as("dead letters").isEqualTo(this.bad.size());
		this.sent.forEach((device, numbers) -> assertThat(this.stored.get(device)).isEqualTo(
				numbers.stream().filter((number) -> !this.bad.containsKey(new Reading(device, number))).toList()));
		assertThat(isDegraded()).isFalse();
	}

}
