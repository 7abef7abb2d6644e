package io.gobridge.mqtt.pause;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A stored set of route pauses. A future completes when its change is durable, and
 * repeating a change does no harm.
 */
interface PauseStore {

	CompletableFuture<List<Pause>> read();

	CompletableFuture<Void> add(Pause pause);

	CompletableFuture<Void> remove(Pause pause);

	/**
	 * Returns a view of this store for a replica. Its writes fail unless the replica is
	 * certainly the leader.
	 */
	default PauseStore fencedBy(BooleanSupplier leads) {
		return this;
	}

}
