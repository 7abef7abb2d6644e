package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.util.concurrent.TimeoutException;

/**
 * Measures the rows per second of one route of a running application, by publishing as
 * fast as the route stores.
 */
final class StoringTrack extends DeploymentTrack {

	/** How many readings the last run has published beyond those that it timed. */
	private int surplus;

	StoringTrack(Deployment deployment, Ingest ingest) {
		this(deployment, Fleet.healthy(ingest, 1), AHEAD);
	}

	StoringTrack(Deployment deployment, Fleet fleet, int ahead) {
		super(deployment, fleet, ahead);
	}

	@Override
	long progress() {
		return this.deployment.stored();
	}

	@Override
	void connect() throws Exception {
		this.deployment.stopKeyCleaner();
		this.deployment.awaitRows(this.fleet.ingest(), TIMEOUT);
		this.deployment.table().clear();
	}

	@Override
	void transfer(int messages) throws IOException, TimeoutException {
		if (this.fleet.ingest() != Ingest.BATCH) {
			super.transfer(messages);
			return;
		}
		// With several threads, each thread's last batch is incomplete and waits for its
		// timeout. That wait must not fall into the timed part.
		long before = progress();
		this.surplus = this.deployment.publisher()
			.floodBeyond(this.fleet, messages, this.ahead, () -> progress() - before) - messages;
	}

	@Override
	void finish(int messages) throws Exception {
		super.finish(messages + this.surplus);
	}

}
