package io.gobridge.mqtt.engine.inventory;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports inboxes that hold messages which no session reads. It looks for three kinds:
 * database inboxes whose lease no replica renews, inboxes in the directory of the
 * provided sessions, and the old inbox on disk of a session that has become replicated.
 * It changes no store. Only one thread at a time may run the checks.
 * <p>
 * If a configured session could import the inbox, the report is a problem of that
 * session. Otherwise it is a problem of the whole application, and not of a provided
 * session, which may belong to another customer.
 */
public final class LeftInboxCheck {

	private static final Logger logger = LoggerFactory.getLogger("io.gobridge.mqtt.engine.inventory.LeftInboxWatch");

	private final StoreInventory inventory;

	private final SessionEngines engines;

	private final List<SessionEngine> replicas;

	private final Degradations problems;

	private final @Nullable UnreadDirectories directories;

	private final Map<JdbcRecordStore, UnreadLeases> leases = new LinkedHashMap<>();

	/**
	 * The problem list in which each inbox is currently reported, by the inbox's store
	 * and location.
	 */
	private final Map<RecordStore, Map<String, Degradations>> reported = new HashMap<>();

	private final Set<SessionEngine> countedOnDisk = new HashSet<>();

	/**
	 * Creates the check without opening a store.
	 * @param problems receives the problems of the application
	 */
	public LeftInboxCheck(StoreInventory inventory, SessionEngines engines, Degradations problems, SessionClock clock) {
		this.inventory = inventory;
		this.engines = engines;
		this.replicas = engines.replicated();
		this.problems = problems;
		this.directories = inventory.hasProvider() ? new UnreadDirectories(inventory, engines.set()) : null;
		for (JdbcRecordStore database : inventory.databases()) {
			this.leases.put(database, new UnreadLeases(inventory, database, this::isProvided, clock));
		}
	}

	/**
	 * Returns the finder of inboxes in the provided sessions' directory. Fails if the
	 * application has no topology provider.
	 */
	UnreadDirectories directories() {
		return Objects.requireNonNull(this.directories);
	}

	Stream<UnreadLeases> leases() {
		return this.leases.values().stream();
	}

	/**
	 * Whether the providers have answered, and no other process has locked the directory
	 * of the provided sessions.
	 */
	boolean knowsProvided() {
		return this.engines.isAnswered() && this.directories != null
				&& !(this.directories.isHome() && this.directories.isAwaited());
	}

	/**
	 * Whether the providers declare this session. A configured session of the same name
	 * does not count, since it does not read the provided session's inbox.
	 */
	boolean isProvided(String session) {
		return this.engines.isDeclared(session) && !this.inventory.sessions().contains(session);
	}

	/**
	 * Checks the directory of the provided sessions. May be called only if
	 * {@link #knowsProvided} is true.
	 */
	void checkDirectory(Predicate<String> busy) {
		Map<String, Degradations> current = new HashMap<>();
		directories().find().forEach((inbox) -> reportToApplication(inbox, directories().isHome(), busy, current));
		endOthers(this.inventory.providedDirectory(), current);
	}

	/**
	 * Checks one database, and returns whether it needs further checks.
	 * @param imported whether the configured sessions have finished their imports
	 * @param busy whether a removed session still runs elsewhere, or is being erased
	 */
	boolean check(JdbcRecordStore database, boolean imported, Predicate<String> busy) {
		if (!imported && !knowsProvided()) {
			return true;
		}
		UnreadLeases unread = Objects.requireNonNull(this.leases.get(database));
		boolean home = !this.replicas.isEmpty() && this.inventory.isHomeOfReplicas(database);
		if (home && imported) {
			// Check the replicas' old inboxes on disk here, since the replicas' database
			// is the only one whose check is always repeated.
			this.replicas.forEach(this::checkDisk);
		}
		try {
			Map<String, Degradations> current = new HashMap<>();
			unread.find().forEach((identity, inbox) -> {
				SessionEngine heir = heirOf(identity).orElse(null);
				if (heir == null && knowsProvided()) {
					reportToApplication(inbox, unread.isHome(), busy, current);
				}
				else if (heir != null && imported && inbox.messages() != 0) {
					reportToHeir(heir, database, identity, inbox);
					current.put(inbox.location(), heir.degradations().ofProcess());
				}
			});
			endOthers(database, current);
			return home || unread.isHome() || !unread.isEmpty();
		}
		catch (RuntimeException ex) {
			logger.debug("The {} cannot be searched for abandoned inboxes", database, ex);
			return this.inventory.hasProvider() || !this.replicas.isEmpty()
					|| !leases().allMatch(UnreadLeases::isEmpty);
		}
	}

	/**
	 * Ends the problem report of each inbox in the store that is not in {@code current}.
	 * Such an inbox has been deleted, or a session reads it again.
	 */
	private void endOthers(RecordStore store, Map<String, Degradations> current) {
		this.reported.getOrDefault(store, Map.of()).forEach((location, reporter) -> {
			if (!current.containsKey(location)) {
				reporter.end(ProblemKind.INBOX_WITHOUT_SESSION, location);
			}
		});
		this.reported.put(store, current);
	}

	/** Reports an inbox, unless it is empty or its session is going to read it. */
	private void reportToApplication(UnreadInbox inbox, boolean home, Predicate<String> busy,
			Map<String, Degradations> current) {
		String session = inbox.session();
		if (inbox.messages() == 0 || (session != null && home && (isProvided(session) || busy.test(session)))) {
			return;
		}
		Problem problem = new Problem(ProblemKind.INBOX_WITHOUT_SESSION, inbox.location(), inbox.problem("session"),
				remedy(session, home));
		// For a removed session, leave out the runbook link, since the remedy already
		// links to the page on erasing a session.
		this.problems.begin((session != null && home) ? problem.withRunbook(null) : problem);
		current.put(inbox.location(), this.problems);
	}

	private static String remedy(@Nullable String session, boolean home) {
		if (session == null) {
			return "It is that of a configured session. Configure that again until its backlog is handled.";
		}
		return home ? ProvidedData.remedyForRemoved(session) : ProvidedData.OTHER_STORE + ".";
	}

	private void reportToHeir(SessionEngine heir, JdbcRecordStore database, ReplicaIdentity identity,
			UnreadInbox inbox) {
		String session = heir.session().name();
		boolean own = owns(heir, identity);
		offerImport(heir, inbox.location(), inbox.problem("replica"),
				own ? this.inventory.importName(session, database,
						ImportNames.of(this.inventory.application(), session)) : LogText.escaped(identity.name()),
				own ? "" : identity.isProvided() ? " Or provide its session again."
						: " Or start a replica with that client id again: the broker may keep messages for it too.");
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
			replica.degradations().ofProcess().end(ProblemKind.INBOX_WITHOUT_SESSION, inbox.toString());
			return;
		}
		String content = this.countedOnDisk.contains(replica) ? null : describeOnDisk(inbox, replica);
		if (content != null) {
			offerImport(replica, inbox.toString(),
					"the inbox " + inbox + " " + content + ", but the session keeps its inbox in the database now",
					ImportNames.of(this.inventory.application(), session), "");
		}
	}

	private @Nullable String describeOnDisk(Path inbox, SessionEngine replica) {
		try {
			long backlog = UnreadInbox.read(inbox.toString(), null, inbox, replica.settings()).messages();
			this.countedOnDisk.add(replica);
			return (backlog > 0) ? "holds " + backlog + " messages" : null;
		}
		catch (StoreException ex) {
			return (ex.getKind() != StoreException.Kind.IN_USE) ? "cannot be read (" + ex.getProblem() + ")" : null;
		}
	}

	/** Returns the configured session that could import an inbox, if there is one. */
	private Optional<SessionEngine> heirOf(ReplicaIdentity inbox) {
		if (inbox.isProvided() && this.inventory.hasProvider()) {
			return Optional.empty();
		}
		return this.engines.configured()
			.filter((engine) -> owns(engine, inbox))
			.findFirst()
			.or(() -> Stream.concat(this.replicas.stream(), this.engines.configured()).findFirst());
	}

	private static boolean owns(SessionEngine engine, ReplicaIdentity inbox) {
		return engine.settings().session().clientId().equals(inbox.clientId());
	}

	/**
	 * Reports an unread inbox as a problem of a configured session, with the advice to
	 * import the inbox.
	 */
	static void offerImport(SessionEngine engine, String subject, String problem, String name, String more) {
		String session = engine.session().name();
		engine.degradations()
			.ofProcess()
			.begin(ProblemKind.INBOX_WITHOUT_SESSION, subject, problem,
					"To move its messages to session '" + session + "', add '" + name + "' to "
							+ SessionSettings.prefix(session) + "store.import-from and restart." + more);
	}

}
