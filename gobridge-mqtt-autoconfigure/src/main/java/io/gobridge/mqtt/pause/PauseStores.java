package io.gobridge.mqtt.pause;

import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.store.RecordFiles;
import org.jspecify.annotations.Nullable;

/**
 * The two stores that may hold the route pauses of one session: its store directory and
 * its ledger.
 */
public final class PauseStores {

	/**
	 * An instance without stores, for a session that no operator can reach, such as a
	 * session that is being retired.
	 */
	public static final PauseStores NONE = new PauseStores(null, null);

	final @Nullable PauseStore directory;

	final @Nullable PauseStore ledger;

	PauseStores(@Nullable PauseStore directory, @Nullable PauseStore ledger) {
		this.directory = directory;
		this.ledger = ledger;
	}

	/**
	 * Creates the stores of a session, without opening a file or a connection.
	 * @param directory the store directory
	 * @param keys the prefix of the session's property keys
	 * @param threads the executor that writes the files
	 * @param ledger the session's ledger if it is outside the directory, otherwise
	 * {@code null}
	 */
	public static PauseStores of(Path directory, String keys, Executor threads, @Nullable SubscriptionLedger ledger,
			String clientId) {
		return new PauseStores(new DirectoryPauseStore(new RecordFiles(directory, "pauses", keys), threads),
				(ledger != null) ? LedgerPauseStore.of(ledger, clientId) : null);
	}

	/**
	 * The identity under which the ledger stores the pauses, or {@code null} if no ledger
	 * does.
	 */
	public @Nullable LedgerIdentity history() {
		return (this.ledger instanceof LedgerPauseStore stored) ? stored.identity() : null;
	}

	/**
	 * The identity under which a ledger would store the pauses of a client identifier.
	 */
	public static LedgerIdentity historyOf(String clientId) {
		return LedgerPauseStore.identityOf(clientId);
	}

	/** Deletes the pauses of the given session from the directory. Blocks. */
	public void eraseFromDirectory(String session) {
		if (this.directory != null) {
			erase(this.directory, (pause) -> pause.session().equals(session));
		}
	}

	/** Deletes the pauses of the given client identifier from the ledger. Blocks. */
	public void eraseFromLedger(String clientId) {
		if (this.ledger instanceof LedgerPauseStore own) {
			erase(LedgerPauseStore.of(own.ledger(), clientId), (pause) -> true);
		}
	}

	private static void erase(PauseStore store, Predicate<Pause> wanted) {
		store.read().join().stream().filter(wanted).forEach((pause) -> store.remove(pause).join());
	}

	/**
	 * Returns a view of these stores for a replica. Writes to the ledger fail unless the
	 * replica is certainly the leader.
	 */
	public PauseStores fencedBy(BooleanSupplier leads) {
		return new PauseStores(this.directory, (this.ledger != null) ? this.ledger.fencedBy(leads) : null);
	}

}
