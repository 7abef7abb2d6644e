package io.gobridge.mqtt.pause;

import java.util.Set;
import java.util.function.Predicate;

import io.gobridge.mqtt.ledger.SubscriptionLedger;

/**
 * Moves pauses from a place that a session no longer shares with its successors. A pause
 * is removed once its copy is durable. Methods block.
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

	/** Moves the pauses of a client identifier from a ledger that is not its own. */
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
