package io.gobridge.mqtt.engine.inventory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

import io.gobridge.mqtt.engine.LeaseLeadership;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.runtime.SessionClock;

/** The imports of the replicated sessions of one application context. */
public final class ReplicaImports implements AutoCloseable {

	private final List<ReplicaImport> imports = new ArrayList<>();

	/**
	 * Makes each import a precondition of its session's leadership.
	 * @param importFrom the value of {@code store.import-from}, by session
	 */
	public ReplicaImports(StoreInventory inventory, Collection<SessionEngine> engines,
			Function<String, List<String>> importFrom, SessionClock clock) {
		for (SessionEngine engine : engines) {
			List<String> names = importFrom.apply(engine.session().name());
			if (engine.leadership() instanceof LeaseLeadership leadership && !names.isEmpty()) {
				ReplicaImport required = new ReplicaImport(inventory, engine, names, clock);
				leadership.require(required);
				this.imports.add(required);
			}
		}
	}

	/** Whether any import is unfinished. Thread-safe. */
	public boolean areRunning() {
		return this.imports.stream().anyMatch(ReplicaImport::isRunning);
	}

	@Override
	public void close() {
		this.imports.forEach(ReplicaImport::close);
	}

}
