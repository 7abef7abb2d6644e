package io.gobridge.mqtt.engine.inventory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.runtime.SessionSet;

/**
 * Records which subscription histories in the database belong to which session of a
 * topology provider. The histories' keys are hashes, so an operator could not otherwise
 * find them to erase a session.
 * <p>
 * The owners are stored under the reserved application name {@link #FORMAT}, so that
 * {@link AbandonedSessionDetector} does not take them for former identities of a
 * configured session.
 */
final class ProvidedOwners {

	private static final String FORMAT = "$gobridge/session/1";

	private final StoreInventory inventory;

	private final RecordStore store;

	private final Map<LedgerIdentity, String> unrecorded = new ConcurrentHashMap<>();

	ProvidedOwners(StoreInventory inventory, RecordStore store, SessionSet<SessionEngine> sessions) {
		this.inventory = inventory;
		this.store = store;
		sessions.watch((engine) -> inventory.provided(engine.session().name()).ifPresent(this::add), (engine) -> {
		});
	}

	private void add(StoreAssignment assignment) {
		if (this.inventory.hasLedgerIn(assignment, this.store)) {
			String owner = ReplicaIdentity.ofProvided(this.inventory.application(), assignment.session()).name();
			Stream.concat(assignment.identities().stream(), Stream.ofNullable(assignment.store().pauses().history()))
				.forEach((identity) -> this.unrecorded.put(identity, owner));
		}
	}

	/** Records the sessions that were added since the last call. May block. */
	void record() {
		if (this.unrecorded.isEmpty()) {
			return;
		}
		Map<LedgerIdentity, String> recorded = this.store.clientIds(FORMAT);
		this.unrecorded.forEach((identity, owner) -> {
			if (!owner.equals(recorded.get(identity))) {
				this.store.recordOwner(identity, FORMAT, owner);
			}
			this.unrecorded.remove(identity, owner);
		});
	}

}
