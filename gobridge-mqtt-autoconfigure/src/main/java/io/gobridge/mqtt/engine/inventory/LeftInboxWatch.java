package io.gobridge.mqtt.engine.inventory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.lease.LeaseRow;
import io.gobridge.mqtt.replica.volume.InboxCatalog;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports inboxes with messages that no session reads, in two cases: an inbox of this
 * application in a database whose lease no replica renews, and the old inbox on disk of a
 * session that is now replicated. The inboxes of sessions from topology providers are
 * left to {@link ProvidedData}. It only reads. For one thread.
 */
final class LeftInboxWatch {

	private static final Logger logger = LoggerFactory.getLogger(LeftInboxWatch.class);

	/**
	 * The number of consecutive checks, one lease duration apart, in which a lease must
	 * be unchanged to count as abandoned. Two would not suffice: a database outage
	 * between them could have kept a live leader from renewing. A handover also counts as
	 * a change.
	 */
	static final int UNCHANGED_LOOKS = 3;

	private final StoreInventory inventory;

	private final List<SessionEngine> engines;

	private final List<SessionEngine> replicas;

	/** The watched leases, by the subject under which their inbox is reported. */
	private final Map<String, Sighting> sightings = new HashMap<>();

	private final Set<SessionEngine> countedOnDisk = new HashSet<>();

	LeftInboxWatch(StoreInventory inventory, Collection<SessionEngine> engines) {
		this.inventory = inventory;
		this.engines = List.copyOf(engines);
		this.replicas = engines.stream().filter((engine) -> engine.leadership() != null).toList();
	}

	/**
	 * Reports messages in a replicated session's old inbox on disk. The check is
	 * repeated, since the old process may still have the inbox open, or may be started
	 * again.
	 */
	private void checkDisk(SessionEngine replica) {
		String session = replica.session().name();
		Path inbox = replica.settings().stores().inbox(session);
		if (!Inbox.hasSegments(inbox)) {
			this.countedOnDisk.remove(replica);
			replica.degradations().ofProcess().end(Degradation.Reason.INBOX_STRANDED, inbox.toString());
			return;
		}
		String content = this.countedOnDisk.contains(replica) ? null : describeOnDisk(inbox, replica);
		if (content != null) {
			report(replica, inbox.toString(),
					"the inbox " + inbox + " " + content + ", but the session keeps its inbox in the database now",
					ImportNames.of(this.inventory.application(), session), "");
		}
	}

	private @Nullable String describeOnDisk(Path inbox, SessionEngine replica) {
		try {
			long backlog = backlog(inbox, replica);
			this.countedOnDisk.add(replica);
			return (backlog > 0) ? "holds " + backlog + " messages" : null;
		}
		catch (StoreException ex) {
			return (ex.getKind() != StoreException.Kind.IN_USE) ? "cannot be read (" + ex.getProblem() + ")" : null;
		}
	}

	private static long backlog(Path inbox, SessionEngine engine) {
		if (!Inbox.hasSegments(inbox)) {
			return 0;
		}
		try (ClosedInbox closed = FormerInboxes.open(inbox, engine.settings())) {
			return closed.backlog();
		}
	}

	/**
	 * Checks the inboxes in one database, and returns whether that database needs further
	 * checks.
	 */
	boolean check(JdbcRecordStore database) {
		if (this.engines.isEmpty()) {
			return false;
		}
		boolean home = !this.replicas.isEmpty() && this.inventory.isHomeOfReplicas(database);
		if (home) {
			// Check the disks together with the replicas' database, since only that
			// database is checked in every round.
			this.replicas.forEach(this::checkDisk);
		}
		try {
			List<InboxCatalog.Entry> inboxes = this.inventory.unclaimedInboxes(database)
				.stream()
				.filter((inbox) -> inbox.identity().application().equals(this.inventory.application()))
				.filter((inbox) -> !inbox.identity().isProvided() || !this.inventory.hasProvider())
				.toList();
			Set<String> subjects = new HashSet<>();
			inboxes.forEach((inbox) -> subjects.add(check(database, inbox)));
			// End the reports of inboxes that are no longer listed, since an operator has
			// deleted them.
			for (Sighting sighting : List.copyOf(this.sightings.values())) {
				if (sighting.database == database && !subjects.contains(sighting.subject)) {
					this.sightings.remove(sighting.subject);
					sighting.end();
				}
			}
			return home || !inboxes.isEmpty();
		}
		catch (RuntimeException ex) {
			logger.debug("The {} cannot be searched for abandoned inboxes", database, ex);
			this.sightings.values()
				.stream()
				.filter((sighting) -> sighting.database == database)
				.forEach((sighting) -> sighting.looks = 0);
			return !this.replicas.isEmpty() || !this.sightings.isEmpty();
		}
	}

	/** Checks one inbox, and returns the subject under which it is reported. */
	private String check(JdbcRecordStore database, InboxCatalog.Entry inbox) {
		String subject = "'" + LogText.escaped(inbox.identity().name()) + "' in the " + database;
		Sighting sighting = this.sightings.get(subject);
		if (sighting == null || !sighting.lease.equals(inbox.lease())) {
			if (sighting != null) {
				sighting.end();
			}
			sighting = new Sighting(database, subject, inbox.lease(), heirOf(inbox.identity().clientId()));
			this.sightings.put(subject, sighting);
		}
		if (++sighting.looks == UNCHANGED_LOOKS) {
			reportIfItHoldsMessages(sighting, inbox.identity());
		}
		return subject;
	}

	private SessionEngine heirOf(String clientId) {
		return this.engines.stream()
			.filter((engine) -> engine.settings().session().clientId().equals(clientId))
			.findFirst()
			.orElse((this.replicas.isEmpty() ? this.engines : this.replicas).get(0));
	}

	private void reportIfItHoldsMessages(Sighting sighting, ReplicaIdentity identity) {
		SessionEngine heir = sighting.heir;
		String content;
		try {
			long backlog = sighting.database.inboxes().read(identity, (directory) -> backlog(directory, heir));
			if (backlog == 0) {
				sighting.end();
				return;
			}
			content = "holds " + backlog + " messages";
		}
		catch (IOException | StoreException ex) {
			// A write torn by a crash can make the inbox unreadable here, since only the
			// holder of the lease may repair it.
			logger.debug("The inbox {} cannot be counted", sighting.subject, ex);
			content = "may hold messages";
		}
		String session = heir.session().name();
		boolean own = heir.settings().session().clientId().equals(identity.clientId());
		report(heir, sighting.subject, "the inbox " + sighting.subject + " " + content + ", but no replica reads it",
				own ? this.inventory.importName(session, sighting.database,
						ImportNames.of(this.inventory.application(), session)) : LogText.escaped(identity.name()),
				own ? "" : identity.isProvided() ? "Or provide its session again. "
						: "Or start a replica with that client id again: the broker may keep messages for it too. ");
	}

	private static void report(SessionEngine engine, String subject, String problem, String name, String more) {
		String session = engine.session().name();
		engine.degradations()
			.ofProcess()
			.begin(Degradation.Reason.INBOX_STRANDED, subject, problem,
					"To move its messages to session '" + session + "', add '" + name + "' to "
							+ SessionSettings.prefix(session) + "store.import-from and restart. " + more
							+ Runbook.INBOX_STRANDED);
	}

	/** The state of a lease, and in how many consecutive checks it was unchanged. */
	private static final class Sighting {

		private final JdbcRecordStore database;

		private final String subject;

		private final LeaseRow lease;

		private final SessionEngine heir;

		private long looks;

		Sighting(JdbcRecordStore database, String subject, LeaseRow lease, SessionEngine heir) {
			this.database = database;
			this.subject = subject;
			this.lease = lease;
			this.heir = heir;
		}

		void end() {
			this.heir.degradations().ofProcess().end(Degradation.Reason.INBOX_STRANDED, this.subject);
		}

	}

}
