package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;

/**
 * An application with an inbox, fed as fast as it acknowledges. Its batch route runs
 * meanwhile, and falls behind.
 */
final class AcknowledgingTrack extends RateTrack {

	/** Far more than arrive during a round trip, and less than the broker's queue. */
	private static final int UNACKNOWLEDGED = 20_000;

	private final Deployment deployment;

	private final Fleet fleet;

	private final Duration delay;

	AcknowledgingTrack(Deployment deployment, Fleet fleet, Duration delay) {
		super(deployment.setup().name());
		this.deployment = deployment;
		this.fleet = fleet;
		this.delay = delay;
	}

	@Override
	Map<Role, List<ProcessHandle>> processes() throws IOException {
		return this.deployment.processes();
	}

	@Override
	long requests() {
		return this.deployment.link().requests();
	}

	@Override
	void connect() {
		// The deployment is running.
	}

	@Override
	void prepare(int messages) {
		this.deployment.link().delay(this.delay);
	}

	@Override
	void transfer(int messages) throws IOException, TimeoutException {
		long before = this.deployment.acknowledged();
		this.deployment.publisher()
			.flood(this.fleet, messages, UNACKNOWLEDGED, () -> this.deployment.acknowledged() - before);
	}

	/** Drains the backlog without the delay, which would only take long. */
	@Override
	void finish(int messages) throws Exception {
		this.deployment.link().delay(Duration.ZERO);
		this.deployment.table().verifyAndClear(messages);
	}

	@Override
	void disconnect() {
		// The deployment serves other tracks too.
	}

}
