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

	/** The same store for a replica, whose writes fail unless it certainly leads. */
	default PauseStore fencedBy(BooleanSupplier leads) {
		return this;
	}

}
