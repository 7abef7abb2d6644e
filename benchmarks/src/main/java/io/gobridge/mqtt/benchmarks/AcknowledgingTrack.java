package io.gobridge.mqtt.benchmarks;

import java.time.Duration;

/**
 * Measures how many messages a second an application with an inbox acknowledges. The
 * publisher keeps pace with the acknowledgements, so the batch route falls behind.
 */
final class AcknowledgingTrack extends DeploymentTrack {

	/**
	 * How many published messages may be unacknowledged: far more than arrive during a
	 * round trip to the database, and fewer than the broker's queue holds.
	 */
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
		// Nothing to connect: the application is already running.
	}

	@Override
	void prepare(int messages) {
		this.deployment.link().delay(this.delay);
	}

	/** Turns the database's artificial delay off, so that the backlog drains quickly. */
	@Override
	void finish(int messages) throws Exception {
		this.deployment.link().delay(Duration.ZERO);
		super.finish(messages);
	}

}
