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

	private final Ingest ingest;

	StoringTrack(Deployment deployment, Ingest ingest) {
		super(deployment.setup().name());
		this.deployment = deployment;
		this.ingest = ingest;
	}

	@Override
	Map<Role, List<ProcessHandle>> processes() throws IOException {
		return this.deployment.processes();
	}

	@Override
	void connect() throws Exception {
		this.deployment.awaitRows(this.ingest, TIMEOUT);
		this.deployment.table().clear();
	}

	@Override
	void transfer(int messages) throws IOException, TimeoutException {
		long before = this.deployment.stored();
		this.deployment.publisher().flood(this.ingest, messages, AHEAD, () -> this.deployment.stored() - before);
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
