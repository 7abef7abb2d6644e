package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;

/**
 * One route of a running application, fed as fast as it stores.
 */
final class StoringTrack extends RateTrack {

	private final Deployment deployment;

	private final Fleet fleet;

	private final int ahead;

	StoringTrack(Deployment deployment, Ingest ingest) {
		this(deployment, Fleet.healthy(ingest, 1), AHEAD);
	}

	StoringTrack(Deployment deployment, Fleet fleet, int ahead) {
		super(deployment.setup().name());
		this.deployment = deployment;
		this.fleet = fleet;
		this.ahead = ahead;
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
	void connect() throws Exception {
		this.deployment.awaitRows(this.fleet.ingest(), TIMEOUT);
		this.deployment.table().clear();
	}

	@Override
	void transfer(int messages) throws IOException, TimeoutException {
		long before = this.deployment.stored();
		this.deployment.publisher().flood(this.fleet, messages, this.ahead, () -> this.deployment.stored() - before);
	}

	@Override
	void finish(int messages) throws Exception {
		this.deployment.table().verifyAndClear(messages);
	}

	@Override
	void disconnect() {
		// The deployment serves other tracks too.
	}

}
