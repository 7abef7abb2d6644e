package io.gobridge.mqtt.pause;

import java.util.Set;
import java.util.function.Predicate;

import io.gobridge.mqtt.ledger.SubscriptionLedger;

/**
 * Moves pauses out of a store in which a session no longer keeps its pauses. A pause is
 * removed once its copy is durable. Methods block.
 */
public final class PauseTransfer {

	private PauseTransfer() {
	}

	/** Moves the pauses of some sessions from the directory to the ledger. */
	public static void fromDirectory(PauseStores stores, Set<String> sessions) {
		if (stores.directory != null && stores.ledger != null) {
			move(stores.directory, stores.ledger, (pause) -> sessions.contains(pause.session()));
		}
	}

	/**
	 * Moves the pauses of a client identifier from a former ledger to the session's
	 * present store.
	 */
	public static void fromLedger(SubscriptionLedger former, String clientId, PauseStores stores) {
		PauseStore target = (stores.ledger != null) ? stores.ledger : stores.directory;
		if (target != null) {
			move(LedgerPauseStore.of(former, clientId), target, (pause) -> true);
		}
	}

	private static void move(PauseStore source, PauseStore target, Predicate<Pause> wanted) {
		for (Pause pause : source.read().join()) {
			if (wanted.test(pause)) {
				target.add(pause).join();
				source.remove(pause).join();
			}
		}
	}

}
