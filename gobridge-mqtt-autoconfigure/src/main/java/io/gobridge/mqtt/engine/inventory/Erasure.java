package io.gobridge.mqtt.engine.inventory;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedRetryStore;
import io.gobridge.mqtt.engine.InboxMarks;
import io.gobridge.mqtt.engine.InboxName;
import io.gobridge.mqtt.engine.StoreSettings;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.outbox.EmbeddedOutbox;
import io.gobridge.mqtt.pause.PauseStores;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.EmbeddedStore;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the data that one removed provided session has left in the stores. An erasure
 * that was interrupted can be run again: each step can be repeated, and the records that
 * are needed to find other records are deleted last. Methods block. For one thread at a
 * time.
 */
final class Erasure {

	private static final int DEAD_LETTERS_PER_PAGE = 200;

	/**
	 * An erasure of a replicated session holds the session's lease for this many pauses
	 * before it deletes anything. In that time the standbys notice the erasure, and stop
	 * publishing to the outbox.
	 */
	private static final int NOTICE_PAUSES = 4;

	private final StoreInventory inventory;

	private final StoreAssignment stores;

	private final String session;

	private final boolean hasLocalInbox;

	/**
	 * Deletes the session's rows in a database; {@code null} if the provided sessions
	 * store nothing in a database.
	 */
	private final @Nullable DatabaseErasure database;

	Erasure(StoreInventory inventory, String session, SessionClock clock) {
		this.inventory = inventory;
		this.stores = inventory.provided();
		this.session = session;
		this.hasLocalInbox = inventory.hasProvidedInboxes(inventory.providedDirectory());
		boolean shared = inventory.isShared(inventory.providedLedgerStore()) || Stream.of(RecordGroup.Type.values())
			.flatMap((type) -> Stream.ofNullable(inventory.storeOf(this.stores, type)))
			.anyMatch(inventory::isShared);
		if (this.hasLocalInbox) {
			this.database = shared ? new DatabaseErasure(inventory, session) : null;
		}
		else {
			this.database = new ReplicaErasure(inventory, session, clock);
		}
	}

	/**
	 * How many {@link SessionEraser} pauses must pass between a hold and the deletion.
	 */
	int noticePauses() {
		return this.hasLocalInbox ? 0 : NOTICE_PAUSES;
	}

	/**
	 * Takes or renews the leases of the session and its outbox. Returns {@code false} if
	 * another instance has one of these leases, or the lock of the store directory.
	 */
	boolean hold() {
		return (!this.hasLocalInbox || !this.inventory.providedDirectory().isAwaited())
				&& (this.database == null || this.database.hold());
	}

	/** Deletes all data of the session. Called after {@link #hold} has succeeded. */
	void run(ProvidedOwners owners, UnreadDirectories directories) {
		if (this.hasLocalInbox) {
			deleteFromDirectory(directories);
		}
		if (this.database != null) {
			this.database.deleteMessages();
		}
		if (this.stores.deadLetterBean() != null) {
			deleteDeadLetters(this.stores.deadLetterBean());
		}
		String key = ReplicaIdentity.ofProvided(this.inventory.application(), this.session).clientId();
		RecordStore ledger = this.inventory.providedLedgerStore();
		boolean ledgerInDatabase = this.inventory.isShared(ledger) && !this.stores.hasLedgerBean();
		Consumer<LedgerIdentity> deletion = (this.database != null && ledgerInDatabase) ? this.database::deleteHistory
				: ledger::deleteHistory;
		if (ledgerInDatabase) {
			deletion.accept(PauseStores.historyOf(key));
		}
		else {
			this.stores.store().pauses().eraseFromLedger(key);
		}
		owners.erase(this.session, deletion);
		if (this.database != null) {
			this.database.deleteLeases();
		}
	}

	private void deleteFromDirectory(UnreadDirectories directories) {
		String inbox = InboxName.ofProvided(this.session);
		String name = ImportNames.of(this.inventory.application(), this.session);
		StoreSettings settings = this.stores.settings().stores();
		EmbeddedStore store = this.stores.directory().store();
		boolean ownsOutbox = !this.inventory.isConfiguredOutbox(name);
		// Remove the inbox's mark before its files, or the next start would report the
		// inbox as lost.
		directories.delete(settings.inbox(inbox), () -> new InboxMarks(settings, store).erase(inbox));
		Futures.join(store.updateIfPresent((transaction) -> {
			EmbeddedDeadLetterStore.erase(transaction, this::isOwn);
			new EmbeddedRetryStore(store, name).erase(transaction);
			if (ownsOutbox) {
				EmbeddedOutbox.erase(transaction, name);
			}
		}));
		this.stores.store().pauses().eraseFromDirectory(this.session);
	}

	private void deleteDeadLetters(DeadLetterStore store) {
		List<DeadLetterMetadata> page = store.list(null, DEAD_LETTERS_PER_PAGE);
		while (!page.isEmpty()) {
			if (this.database != null) {
				this.database.renew();
			}
			store
				.delete(page.stream().filter((letter) -> isOwn(letter.session())).map(DeadLetterMetadata::id).toList());
			page = (page.size() < DEAD_LETTERS_PER_PAGE) ? List.of()
					: store.list(page.get(page.size() - 1).id(), DEAD_LETTERS_PER_PAGE);
		}
	}

	/**
	 * Whether a dead letter's session name belongs to the erased session. That includes
	 * {@code <session>/<client identifier>}, under which a purge of the broker session
	 * stores dead letters.
	 */
	private boolean isOwn(String name) {
		return SessionSettings.configured(name).equals(this.session);
	}

}
