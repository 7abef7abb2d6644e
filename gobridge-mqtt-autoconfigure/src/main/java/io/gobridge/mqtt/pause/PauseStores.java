package io.gobridge.mqtt.pause;

import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.store.RecordFiles;
import org.jspecify.annotations.Nullable;

/**
 * The places in which the pauses of one session may be.
 */
public final class PauseStores {

	/** For a session that no operator can reach, such as one that is being retired. */
	public static final PauseStores NONE = new PauseStores(null, null);

	final @Nullable PauseStore directory;

	final @Nullable PauseStore ledger;

	PauseStores(@Nullable PauseStore directory, @Nullable PauseStore ledger) {
		this.directory = directory;
		this.ledger = ledger;
	}

	/**
	 * Opens nothing.
	 * @param directory the store directory
	 * @param keys the prefix of the session's property keys
	 * @param threads write files
	 * @param ledger the session's ledger if it is outside the directory
	 */
	public static PauseStores of(Path directory, String keys, Executor threads, @Nullable SubscriptionLedger ledger,
			String clientId) {
		return new PauseStores(new DirectoryPauseStore(new RecordFiles(directory, "pauses", keys), threads),
				(ledger != null) ? LedgerPauseStore.of(ledger, clientId) : null);
	}

	/** The history that has the pauses in the ledger, if they can be there. */
	public @Nullable LedgerIdentity history() {
		return (this.ledger instanceof LedgerPauseStore stored) ? stored.identity() : null;
	}

	/** The same places for a replica, whose writes fail unless it certainly leads. */
	public PauseStores fencedBy(BooleanSupplier leads) {
		return new PauseStores(this.directory, (this.ledger != null) ? this.ledger.fencedBy(leads) : null);
	}

}
