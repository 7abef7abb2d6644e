package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.RouteRegistration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests replacing a route's definition while its messages wait for a retry or for the end
 * of an outage.
 */
class EditedRouteTests extends IsolatingRouterFixture {

	private final List<RouteRegistration> finishing = new ArrayList<>();

	private boolean down;

	@ParameterizedTest
	@MethodSource("seeds")
	void randomEditsKeepEveryReadingOnceAndInOrder(int seed) {
		Random random = new Random(seed);
		Set<Reading> failed = new HashSet<>();
		this.fault = (reading) -> {
			if (random.nextInt(30) == 0) {
				edit(random);
			}
			if (this.down) {
				return databaseDown();
			}
			return (reading.number() % 7 == reading.device() && failed.add(reading)) ? own() : null;
		};
		deploy(readings(Style.PLAIN));
		for (int step = 0; step < 150; step++) {
			switch (random.nextInt(6)) {
				case 0 -> edit(random);
				case 1 -> this.down = random.nextInt(5) == 0;
				case 2 -> pass(STEP.multipliedBy(random.nextInt(8)));
				case 3 -> receive(random.nextInt(6));
				default -> send(random.ints(4, 0, 6));
			}
		}
		this.fault = (reading) -> null;
		pass(Duration.ofSeconds(6));
		awaitAllInOrder();
		assertThat(this.finishing).isEmpty();
	}

	@Test
	void outageIsStillReportedAfterAnEdit() {
		this.fault = (reading) -> databaseDown();
		deploy(readings(Style.PLAIN));
		send(0, 1);
		this.finishing.add(replace(readings(Style.PLAIN).concurrency(2)));
		awaitProbe();
		assertThat(isDegraded()).isTrue();
	}

	static IntStream seeds() {
		return IntStream.rangeClosed(1, Integer.getInteger("model.runs", 6));
	}

	private void edit(Random random) {
		// Style.FUTURE is left out, because a handler that returns futures does not keep
		// the order of messages after a failure.
		Style style = List.of(Style.PLAIN, Style.MANUAL, Style.BATCH).get(random.nextInt(3));
		this.finishing
			.add(replace(readings(style).concurrency(1 + random.nextInt(3)).topic("extra/" + random.nextInt())));
	}

	@Override
	public void work() {
		do {
			super.work();
		}
		while (this.finishing.removeIf(this::isDrained));
	}

}
