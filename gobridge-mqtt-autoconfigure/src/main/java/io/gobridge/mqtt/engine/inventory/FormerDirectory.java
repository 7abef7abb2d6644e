package io.gobridge.mqtt.engine.inventory;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.engine.DiskInboxCheck;
import io.gobridge.mqtt.engine.EmbeddedStores;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.InboxMarks;
import io.gobridge.mqtt.engine.StoreSettings;
import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.pause.PauseTransfer;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.DirectoryProbe;
import org.jspecify.annotations.Nullable;

/**
 * The local store directory that a session used before it became replicated. Its content
 * is imported into the database. Nothing is created in a directory that holds nothing to
 * import. For one thread at a time.
 */
final class FormerDirectory {

	private final StoreInventory inventory;

	private final StoreAssignment own;

	private final EngineSettings settings;

	private final ImportNames names;

	FormerDirectory(StoreInventory inventory, String session, ImportNames names) {
		this.inventory = inventory;
		this.own = inventory.assignment(session);
		this.settings = this.own.settings();
		this.names = names;
	}

	Path path() {
		return this.own.directory().path();
	}

	/**
	 * Whether the directory has something to import. An embedded store counts only if no
	 * other session uses the directory, since such a session may have just created the
	 * store for itself.
	 */
	boolean exists() {
		return !inboxes().isEmpty() || (DirectoryProbe.hasStore(path()) && neighbours().isEmpty());
	}

	private List<StoreAssignment> neighbours() {
		return this.inventory.localNeighboursOf(this.own.session());
	}

	/** Returns the inboxes in the directory that {@code store.import-from} names. */
	List<Path> inboxes() {
		return UnclaimedInboxes.neighbours(this.settings.stores().inbox(this.own.session()))
			.stream()
			.filter((inbox) -> isNamed(StoreSettings.sessionOf(inbox)) && !Inbox.isGone(inbox))
			.toList();
	}

	private boolean isNamed(String session) {
		return this.names.namesInbox(session) && neighbours().stream().noneMatch((it) -> it.session().equals(session));
	}

	/**
	 * Whether the process that used the directory has released its locks on the directory
	 * and the inboxes.
	 */
	boolean isFree() {
		return DirectoryProbe.isFree(this.own.directory().store(), inboxes(), keys());
	}

	private String keys() {
		return SessionSettings.prefix(this.own.session());
	}

	/**
	 * Opens and locks the directory.
	 * @throws io.gobridge.mqtt.store.StoreException if the directory is in use or cannot
	 * be read
	 */
	Open open() {
		// Use a separate handle to the store. Only closing a handle unlocks the
		// directory, and the session's own handle stays open.
		EmbeddedStores.Use use = EmbeddedStores.use(path(), keys());
		try {
			return new Open(use);
		}
		catch (RuntimeException ex) {
			use.close();
			throw ex;
		}
	}

	/** Gives access to the directory, and keeps it locked until it is closed. */
	final class Open implements AutoCloseable {

		private final EmbeddedStores.Use use;

		private final InboxMarks marks;

		private Open(EmbeddedStores.Use use) {
			boolean hasStore = DirectoryProbe.hasStore(path());
			this.use = use;
			this.marks = new InboxMarks(FormerDirectory.this.settings.stores(), hasStore ? use.store() : null);
			if (hasStore) {
				use.store().<@Nullable Object>call((transaction) -> null);
			}
		}

		RecordStore records() {
			return new EmbeddedRecordStore(this.use, FormerDirectory.this.inventory.application(),
					FormerDirectory.this.settings);
		}

		/**
		 * Moves the stored route pauses to the session's ledger, and the messages of the
		 * old inboxes to the target inbox.
		 */
		void moveTo(Path target) {
			EngineSettings settings = FormerDirectory.this.settings;
			inboxes().forEach(new DiskInboxCheck(settings, FormerDirectory.this.own.store().rule())::checkOwner);
			Set<String> sessions = new HashSet<>(Set.of(FormerDirectory.this.own.session()));
			inboxes().forEach((inbox) -> sessions.add(StoreSettings.sessionOf(inbox)));
			PauseTransfer.fromDirectory(FormerDirectory.this.own.store().pauses(), sessions);
			inboxes().forEach((inbox) -> FormerInboxes.move(inbox, target, settings));
			for (String marked : this.marks.sessions().stream().filter(FormerDirectory.this::isNamed).toList()) {
				Path inbox = settings.stores().inbox(marked);
				if (Inbox.isGone(inbox)) {
					try (ClosedInbox heir = settings.openInbox(target)) {
						heir.reportLossOf(inbox);
					}
				}
				this.marks.update(marked, false).join();
			}
		}

		@Override
		public void close() {
			this.use.close();
		}

	}

}
