package io.gobridge.mqtt.engine.election;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up the lease of a leader that cannot connect to the broker, so that another
 * replica can try. Thread-safe.
 */
final class LeaseYielder {

	private static final Logger logger = LoggerFactory.getLogger(LeaseYielder.class);

	private final ElectionCoordinator coordinator;

	LeaseYielder(ElectionCoordinator coordinator) {
		this.coordinator = coordinator;
	}

	void yieldIfDue(ElectionFacts facts, Runnable release) {
		if (ElectionDecision.of(facts).mustYield()) {
			logger.warn("Session '{}': {}, so it gives up its lease", this.coordinator.sessionName(), facts.isRefused()
					? "the broker refuses this replica" : "this replica has not reached the broker as the leader");
			this.coordinator.report(ElectionFacts::yielded);
			release.run();
		}
	}

}
