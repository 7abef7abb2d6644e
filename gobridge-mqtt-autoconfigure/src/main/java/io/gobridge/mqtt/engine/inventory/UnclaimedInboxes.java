package io.gobridge.mqtt.engine.inventory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.EmbeddedStores;
import io.gobridge.mqtt.engine.InboxName;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.StoreSettings;
import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.store.StoreDirectory;
import io.gobridge.mqtt.store.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the inboxes on disk of sessions that are no longer configured, before the
 * sessions start. If a session's {@code store.import-from} names such an inbox, its
 * messages are moved to that session. Any other inbox with messages is reported as a
 * problem of a session until the next start. An inbox that has disappeared with its
 * messages is reported as damage. Inboxes that a replicated session imports are left to
 * its {@link ReplicaImport}.
 */
public final class UnclaimedInboxes {

	private static final Logger logger = LoggerFactory.getLogger(UnclaimedInboxes.class);

	private final String application;

	private final boolean hasProvider;

	private final Collection<SessionEngine> engines;

	private final Collection<SessionEngine> all;

	private final Function<String, List<String>> importFrom;

	/**
	 * Prepares a search of the given sessions' directories.
	 * @param engines the sessions whose directories are searched
	 * @param all all configured sessions
	 * @param importFrom the value of {@code store.import-from}, by session
	 */
	public UnclaimedInboxes(StoreInventory inventory, Collection<SessionEngine> engines, Collection<SessionEngine> all,
			Function<String, List<String>> importFrom) {
		this.application = inventory.application();
		this.hasProvider = inventory.hasProvider();
		// Sort replicated sessions last, so that an unclaimed inbox is reported by a
		// session that keeps its own inbox in the directory.
		this.engines = engines.stream()
			.sorted(Comparator.comparing((engine) -> engine.settings().isReplicated()))
			.toList();
		this.all = all;
		this.importFrom = importFrom;
	}

	public void importOrReport() {
		Set<Path> seen = new HashSet<>();
		this.all.forEach((engine) -> seen.add(EmbeddedStores.canonical(InboxName.directory(engine.settings()))));
		Set<Path> configured = Set.copyOf(seen);
		for (SessionEngine engine : this.engines) {
			for (String name : engine.inboxLoss().markedSessions()) {
				Path inbox = engine.settings().stores().inbox(name);
				SessionEngine heir = importerOf(name).orElse(engine);
				if (!configured.contains(EmbeddedStores.canonical(inbox)) && !heir.settings().isReplicated()
						&& !isForReplica(inbox) && !isProvided(name) && heir.inboxLoss().reportIfGone(inbox)) {
					unmark(inbox);
				}
			}
			for (Path inbox : neighbours(InboxName.directory(engine.settings()))) {
				// An import also deletes the handled messages that an inbox keeps.
				boolean imported = importerOf(StoreSettings.sessionOf(inbox)).isPresent();
				if (seen.add(EmbeddedStores.canonical(inbox))
						&& (imported ? Inbox.needsOpening(inbox) : Inbox.hasSegments(inbox)) && !isForReplica(inbox)
						&& !(this.hasProvider && isProvided(StoreSettings.sessionOf(inbox)))) {
					importOrReport(inbox, engine);
				}
			}
		}
	}

	/**
	 * Whether an inbox belongs to a session from a topology provider, and no session
	 * imports it.
	 */
	private boolean isProvided(String name) {
		return InboxName.providedSession(name) != null && importerOf(name).isEmpty();
	}

	private Optional<SessionEngine> importerOf(String name) {
		return this.engines.stream()
			.filter((engine) -> !engine.settings().isReplicated() && names(engine, name))
			.findFirst();
	}

	private boolean isForReplica(Path inbox) {
		String name = StoreSettings.sessionOf(inbox);
		return this.all.stream()
			.anyMatch((engine) -> engine.settings().isReplicated() && names(engine, name)
					&& EmbeddedStores.canonical(engine.settings().stores().inbox(name))
						.equals(EmbeddedStores.canonical(inbox)));
	}

	private boolean names(SessionEngine engine, String session) {
		return new ImportNames(this.importFrom.apply(nameOf(engine))).namesInbox(session);
	}

	private void unmark(Path inbox) {
		String name = StoreSettings.sessionOf(inbox);
		for (SessionEngine engine : this.engines) {
			Path own = engine.settings().stores().inbox(name);
			if (EmbeddedStores.canonical(own).equals(EmbeddedStores.canonical(inbox))) {
				engine.inboxLoss().mark(name, false);
			}
		}
	}

	private void importOrReport(Path inbox, SessionEngine neighbour) {
		String name = StoreSettings.sessionOf(inbox);
		SessionEngine importer = importerOf(name).orElse(null);
		String owner = Objects.requireNonNullElse(StoreDirectory.applicationOf(inbox), this.application);
		if (importer != null) {
			importer.diskInbox().checkOwner(inbox);
		}
		try (ClosedInbox source = neighbour.settings().openInbox(inbox)) {
			long backlog = source.backlog();
			if (importer != null) {
				// Check first whether the importer's own inbox has disappeared, since the
				// import would recreate it and hide the loss.
				importer.inboxLoss().checkOwn();
				try (ClosedInbox target = importer.settings().openInbox(InboxName.directory(importer.settings()))) {
					source.moveTo(target);
				}
				importer.inboxLoss().mark(nameOf(importer), true);
				unmark(inbox);
				logger.info("Session '{}': imported {} messages from the inbox of '{}'", nameOf(importer), backlog,
						name);
			}
			else if (backlog > 0) {
				report(neighbour, inbox, owner, "holds " + backlog + " messages");
			}
			else {
				unmark(inbox);
			}
		}
		catch (StoreException ex) {
			if (importer != null) {
				throw ex;
			}
			// Do not report a locked inbox: it belongs to another application in the same
			// directory.
			if (ex.getKind() != StoreException.Kind.IN_USE) {
				report(neighbour, inbox, owner, "cannot be read (" + ex.getProblem() + ")");
			}
		}
	}

	private void report(SessionEngine engine, Path inbox, String owner, String state) {
		String name = StoreSettings.sessionOf(inbox);
		LeftInboxCheck.offerImport(engine, inbox.toString(),
				"the inbox " + inbox + " " + state + ", but there is no session '" + name + "' to read it",
				LogText.escaped(ImportNames.of(owner, name)),
				" If the client id changed too, as its default does with the name, set " + engine.session().keys().own()
						+ "client-id to the old one: the broker keeps messages for it.");
	}

	static List<Path> neighbours(Path inbox) {
		Path parent = inbox.getParent();
		if (parent == null || !Files.isDirectory(parent)) {
			return List.of();
		}
		try (Stream<Path> files = Files.list(parent)) {
			return files.sorted().toList();
		}
		catch (IOException ex) {
			logger.warn("{} cannot be searched for inboxes of earlier sessions: {}", parent, ex.toString());
			return List.of();
		}
	}

	private static String nameOf(SessionEngine engine) {
		return engine.settings().session().name();
	}

}
