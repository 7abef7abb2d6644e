package io.gobridge.mqtt.model;

import java.time.Duration;
import java.util.List;
import java.util.Random;

import static io.gobridge.mqtt.model.Deployment.pick;

/**
 * The randomly chosen devices and route settings of a {@link FleetRun}.
 *
 * @param keys how many devices there are, each with a topic
 * @param handler the kind of the handler
 * @param concurrency the route's {@code concurrency}
 * @param window how many unfinished messages the route may have in memory
 * @param maxRetries how often a failed call is repeated
 * @param firstPause the pause before the first retry, which then doubles
 * @param interval the route's {@code outage-test-interval}
 * @param call how long a successful handler call takes
 * @param failedCall how long a failing handler call takes
 */
record FleetSetup(int keys, Handler handler, int concurrency, int window, int maxRetries, Duration firstPause,
		Duration interval, Duration call, Duration failedCall) {

	static final Duration BATCH_TIMEOUT = Duration.ofMillis(10);

	static FleetSetup of(Random random, int leastKeys) {
		// Large fleets, long intervals and slow calls are chosen rarely, since they take
		// long to simulate.
		int keys = switch (random.nextInt(40)) {
			case 0 -> 62 + random.nextInt(20);
			case 1, 2 -> 12 + random.nextInt(12);
			case 3, 4, 5 -> leastKeys + random.nextInt(4);
			default -> 5 + random.nextInt(5);
		};
		boolean defaults = random.nextInt(50) == 0;
		Duration interval = Duration.ofSeconds(defaults ? 300 : pick(List.of(8, 10, 15, 30), random));
		Duration pause = Duration.ofMillis(defaults ? 500 : pick(List.of(10, 40, 100), random));
		Duration call = Duration.ofMillis((random.nextInt(5) == 0) ? 5 : 0);
		Duration failedCall = (keys < 12 && random.nextInt(20) == 0) ? Duration.ofMillis(1200) : call;
		return new FleetSetup(keys, pick(List.of(Handler.values()), random), pick(List.of(1, 1, 2, 4), random),
				pick(List.of(8, 32, 256), random), random.nextInt(4), pause, interval, call, failedCall);
	}

	/**
	 * The total time that one message waits over all its attempts: the pauses between
	 * retries, and the waits for a batch to fill.
	 */
	Duration retries() {
		return this.firstPause.multipliedBy((1L << this.maxRetries) - 1)
			.plus(batchTimeout().multipliedBy(this.maxRetries + 1));
	}

	Duration batchTimeout() {
		return (this.handler == Handler.BATCH) ? BATCH_TIMEOUT : Duration.ZERO;
	}

	enum Handler {

		PLAIN, BATCH, MANUAL, AWAITED_FUTURE,

		/**
		 * The handler returns a future, and the route begins the next message without
		 * waiting for it.
		 */
		FUTURE,

		/**
		 * The handler acknowledges manually, or reports its failure, after the call has
		 * returned.
		 */
		LATE_MANUAL;

		boolean keepsOrder() {
			return this != FUTURE && this != LATE_MANUAL;
		}

	}

}
