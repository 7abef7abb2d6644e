package io.gobridge.mqtt.benchmarks;

/**
 * Measures the rows per second of one route of a running application, by publishing as
 * fast as the route stores.
 */
final class StoringTrack extends DeploymentTrack {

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

}
