package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;

/**
 * Measures the throughput of a running {@link Deployment}. The publisher stays at most
 * {@code ahead} messages ahead of the application's {@link #progress()}.
 */
abstract class DeploymentTrack extends RateTrack {

	final Deployment deployment;

	final Fleet fleet;

	final int ahead;

	DeploymentTrack(Deployment deployment, Fleet fleet, int ahead) {
		super(deployment.setup().name());
		this.deployment = deployment;
		this.fleet = fleet;
		this.ahead = ahead;
	}

	/** How many messages count as done since the application started. */
	abstract long progress();

	@Override
	Map<Role, List<ProcessHandle>> processes() throws IOException {
		return this.deployment.processes();
	}

	@Override
	double requests() {
		return this.deployment.link().requests();
	}

	@Override
	void transfer(int messages) throws IOException, TimeoutException {
		long before = progress();
		this.deployment.publisher().flood(this.fleet, messages, this.ahead, () -> progress() - before);
	}

	@Override
	void finish(int messages) throws Exception {
		this.deployment.table().verifyAndClear(messages);
	}

	@Override
	void disconnect() {
		// The deployment keeps running, since other measurements use it too.
	}

}
