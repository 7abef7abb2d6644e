package io.gobridge.mqtt.benchmarks;

import java.time.Duration;

/**
 * An application with an inbox, fed as fast as it acknowledges. Its batch route runs
 * meanwhile, and falls behind.
 */
final class AcknowledgingTrack extends DeploymentTrack {

	/** Far more than arrive during a round trip, and less than the broker's queue. */
	private static final int UNACKNOWLEDGED = 20_000;

	private final Duration delay;

	AcknowledgingTrack(Deployment deployment, Fleet fleet, Duration delay) {
		super(deployment, fleet, UNACKNOWLEDGED);
		this.delay = delay;
	}

	@Override
	long progress() {
		return this.deployment.acknowledged();
	}

	@Override
	void connect() {
		// The deployment is running.
	}

	@Override
	void prepare(int messages) {
		this.deployment.link().delay(this.delay);
	}

	/** Drains the backlog without the delay, which would only take long. */
	@Override
	void finish(int messages) throws Exception {
		this.deployment.link().delay(Duration.ZERO);
		super.finish(messages);
	}

}
