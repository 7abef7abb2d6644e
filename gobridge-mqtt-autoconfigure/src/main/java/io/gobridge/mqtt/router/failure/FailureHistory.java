package io.gobridge.mqtt.router.failure;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * What is known about the failures of one message. It stays in memory while the message
 * is held on disk, so it refers to neither the message nor an exception. Attempts run one
 * after the other, each seen by the next.
 */
final class FailureHistory {

	/** How many attempts had failed when the message was last held. */
	int attempts;

	/** How many attempts use up no retry, besides the probes that ran in place. */
	int uncounted;

	/**
	 * When the timeout of an outage began, or {@code null} if the next failure starts it.
	 */
	@Nullable Long timeoutStart;

	/** The successes of the route at the first failure, or -1 before it. */
	long successesBefore = -1;

	/** The number of that failure among the route's first failures, from 1. */
	long failureNumber;

	/** How many of its failures in a row were put down to an outage. */
	int outageFailures;

	/** Whether the last of those was inferred from other keys, and not recognized. */
	boolean inferred;

	/** Whether it gets the normal policy, to show whether an inferred outage is one. */
	boolean testsOutage;

	/** The sum of the delays of its retries. */
	Duration retryTime = Duration.ZERO;

}
