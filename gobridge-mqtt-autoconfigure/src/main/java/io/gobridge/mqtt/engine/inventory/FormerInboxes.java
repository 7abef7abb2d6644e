package io.gobridge.mqtt.engine.inventory;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.replica.volume.FormerInbox;
import io.gobridge.mqtt.replica.volume.InboxCatalog;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports the messages of old inboxes that replicas have left in a database. An inbox is
 * abandoned once no replica renews its lease. For one thread at a time.
 * <p>
 * A session's {@code store.import-from} selects such an inbox by listing the inbox's
 * client identifier. If it lists the session's own name, it selects the inbox with the
 * session's client identifier.
 */
final class FormerInboxes implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(FormerInboxes.class);

	private final StoreInventory inventory;

	private final String session;

	private final ImportNames names;

	private final Map<JdbcRecordStore, List<FormerInbox>> byDatabase = new LinkedHashMap<>();

	FormerInboxes(StoreInventory inventory, String session, ImportNames names) {
		this.inventory = inventory;
		this.session = session;
		this.names = names;
	}

	/** Moves the messages and the damage reports of one inbox to another. */
	static void move(Path from, Path to, EngineSettings settings) {
		if (!Inbox.needsOpening(from)) {
			return;
		}
		try (ClosedInbox source = settings.openInbox(from); ClosedInbox target = settings.openInbox(to)) {
			long backlog = source.backlog();
			source.moveTo(target);
			logger.info("Session '{}': imported {} messages from the inbox {}", settings.session().name(), backlog,
					from);
		}
	}

	/**
	 * Reads the leases of the selected inboxes in the given databases, and stops watching
	 * the inboxes in other databases.
	 */
	void look(List<JdbcRecordStore> databases) {
		databases.forEach((database) -> this.byDatabase.computeIfAbsent(database, this::find));
		this.byDatabase.forEach((database, inboxes) -> {
			for (FormerInbox inbox : inboxes) {
				try {
					if (databases.contains(database)) {
						inbox.look();
					}
					else {
						inbox.close();
					}
				}
				catch (SQLException ex) {
					throw JdbcRecordStore.unavailable(ex);
				}
			}
		});
	}

	private List<FormerInbox> find(JdbcRecordStore database) {
		String application = this.inventory.application();
		boolean ownName = this.names.namesInDatabase(ImportNames.of(application, this.session));
		return this.inventory.unclaimedInboxes(database)
			.stream()
			.map(InboxCatalog.Entry::identity)
			.filter((identity) -> this.names.namesInDatabase(identity.name())
					|| (ownName && identity.clientId().equals(settings().session().clientId())))
			.map((identity) -> database.inboxes().former(new ReplicaIdentity(identity.clientId(), application)))
			.toList();
	}

	private EngineSettings settings() {
		return this.inventory.assignment(this.session).settings();
	}

	/** Returns the client identifiers of the selected inboxes that meet a condition. */
	List<String> clientIds(Predicate<FormerInbox> condition) {
		return all().stream().filter(condition).map(FormerInbox::clientId).toList();
	}

	private List<FormerInbox> all() {
		return this.byDatabase.values().stream().flatMap(List::stream).toList();
	}

	boolean areAbandoned() {
		return all().stream().allMatch(FormerInbox::isAbandoned);
	}

	/**
	 * Moves the messages of the inboxes that the last {@link #look} found abandoned.
	 * @throws IOException if a replica has begun to use one of these inboxes again
	 */
	void moveTo(Path inbox) throws IOException {
		for (FormerInbox former : all()) {
			try {
				if (former.isAbandoned()) {
					former.use((directory) -> move(directory, inbox, settings()));
				}
			}
			catch (SQLException ex) {
				throw JdbcRecordStore.unavailable(ex);
			}
		}
	}

	/**
	 * Waits for the leases of the selected inboxes to end, and moves their messages to
	 * the local inbox of a session that is not replicated.
	 */
	void moveToDisk() {
		if (this.inventory.isReplicated(this.session)) {
			// Import nothing if the instances elect a leader for this session, since the
			// next leader could not reach this disk.
			return;
		}
		look(this.inventory.databases());
		for (int look = 0; look < FormerInbox.LOOKS_FOR_LEASE && !areAbandoned(); look++) {
			LockSupport.parkNanos(LeaseCandidate.LOOK_INTERVAL.toNanos());
			look(this.inventory.databases());
		}
		if (!areAbandoned()) {
			throw inUse(null);
		}
		try {
			moveTo(settings().stores().inbox(this.session));
		}
		catch (IOException ex) {
			throw inUse(ex);
		}
	}

	private StoreException inUse(@Nullable IOException cause) {
		return new StoreException(StoreException.Kind.IN_USE, "of the inboxes " + clientIds((any) -> true),
				"is in use by replicas", "Stop all of them first.", cause);
	}

	@Override
	public void close() {
		all().forEach(FormerInbox::close);
	}

}
