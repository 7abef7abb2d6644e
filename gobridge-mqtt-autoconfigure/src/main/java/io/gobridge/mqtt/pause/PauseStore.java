package io.gobridge.mqtt.pause;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A set of pauses. A future completes when its change is durable, and repeating a change
 * does no harm.
 */
interface PauseStore {

	CompletableFuture<List<Pause>> read();

	CompletableFuture<Void> add(Pause pause);

	CompletableFuture<Void> remove(Pause pause);

	/**
	 * Returns a view for a replica, whose writes fail unless that replica is certainly
	 * the leader.
	 */
	default PauseStore fencedBy(BooleanSupplier leads) {
		return this;
	}

}
