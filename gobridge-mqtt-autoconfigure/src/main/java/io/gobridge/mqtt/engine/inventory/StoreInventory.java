package io.gobridge.mqtt.engine.inventory;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.LedgerStorage;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.replica.volume.InboxCatalog;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Compares the records in the stores with the records that the sessions are configured to
 * read. Any record that no session reads is unclaimed, whichever rename or change of
 * settings has left it behind.
 */
public final class StoreInventory {

	private static final int FILTERS_SHOWN = 10;

	private final String application;

	/** The database of inboxes, ledgers, dead letters and retries. */
	private final @Nullable JdbcRecordStore database;

	/**
	 * The application's own database, which holds the outboxes. Set only if
	 * {@code jdbc.url} names a separate {@link #database}.
	 */
	private final @Nullable JdbcRecordStore ofApplication;

	/**
	 * Whether {@link #database} and {@link #ofApplication} turn out to be the same
	 * database; {@code null} until that is known.
	 */
	private volatile @Nullable Boolean oneDatabase;

	private final Map<Path, RecordStore> embedded = new LinkedHashMap<>();

	/**
	 * Supplies the current store assignments of all sessions, including retired sessions.
	 */
	private final Supplier<List<StoreAssignment>> assignments;

	private final @Nullable StoreAssignment provided;

	/**
	 * Creates the inventory without opening any store.
	 * @param provided the store assignment that all provided sessions inherit;
	 * {@code null} without a provider
	 * @param database the database that {@code jdbc.url} names, or else the application's
	 * @param ofApplication the application's database, if {@code jdbc.url} is set
	 */
	public StoreInventory(String application, Supplier<List<StoreAssignment>> assignments,
			@Nullable StoreAssignment provided, @Nullable JdbcRecordStore database,
			@Nullable JdbcRecordStore ofApplication) {
		this.ofApplication = ofApplication;
		this.application = application;
		this.database = database;
		this.assignments = assignments;
		this.provided = provided;
		for (StoreAssignment assignment : Stream.concat(assignments.get().stream(), Stream.ofNullable(provided))
			.toList()) {
			this.embedded.computeIfAbsent(assignment.directory().path(),
					(path) -> new EmbeddedRecordStore(assignment.directory(), application, assignment.settings()));
		}
	}

	/**
	 * Returns the assignments of the configured sessions, by name. Provided sessions are
	 * left out, since they never import records.
	 */
	private Map<String, StoreAssignment> bySession() {
		Map<String, StoreAssignment> sessions = new LinkedHashMap<>();
		this.assignments.get()
			.stream()
			.filter((assignment) -> !assignment.settings().provided())
			.forEach((assignment) -> sessions.putIfAbsent(assignment.session(), assignment));
		return sessions;
	}

	private Map<LedgerIdentity, StoreAssignment> byIdentity() {
		Map<LedgerIdentity, StoreAssignment> identities = new HashMap<>();
		for (StoreAssignment assignment : this.assignments.get()) {
			assignment.identities().forEach((identity) -> identities.put(identity, assignment));
		}
		return identities;
	}

	String application() {
		return this.application;
	}

	public boolean hasProvider() {
		return this.provided != null;
	}

	/**
	 * Returns the store assignment that all provided sessions inherit. May be called only
	 * if {@link #hasProvider} is true.
	 */
	StoreAssignment provided() {
		return Objects.requireNonNull(this.provided);
	}

	/** The embedded store in the directory of the provided sessions. */
	RecordStore providedDirectory() {
		return Objects.requireNonNull(choose(provided(), false));
	}

	/** The store that {@code ledger.store} names for the provided sessions. */
	RecordStore providedLedgerStore() {
		return Objects.requireNonNullElse(
				choose(provided(), provided().settings().stores().ledger() == LedgerStorage.JDBC), providedDirectory());
	}

	/** Whether the outbox with this name belongs to a configured session. */
	boolean isConfiguredOutbox(String name) {
		return bySession().values().stream().anyMatch((own) -> own.settings().outbox().name().equals(name));
	}

	/** The stores of a provided session, or empty if that session does not exist now. */
	Optional<StoreAssignment> provided(String session) {
		return this.assignments.get()
			.stream()
			.filter((assignment) -> assignment.settings().provided() && assignment.session().equals(session))
			.findFirst();
	}

	/**
	 * The provided session that would own records of this name, or {@code null} if none
	 * could.
	 */
	@Nullable String providedOwner(String name) {
		String session = name.substring(name.lastIndexOf('/') + 1);
		return (hasProvider() && name.equals(ImportNames.of(this.application, session))
				&& !bySession().containsKey(session)) ? session : null;
	}

	/** The configured sessions. */
	List<String> sessions() {
		return List.copyOf(bySession().keySet());
	}

	public List<RecordStore> stores() {
		return Stream.concat(this.embedded.values().stream(), databases().stream()).toList();
	}

	List<JdbcRecordStore> databases() {
		return Stream.concat(Stream.ofNullable(this.database), Stream.ofNullable(this.ofApplication)).toList();
	}

	/**
	 * Whether this store is the database in which replicated sessions keep their inboxes.
	 */
	boolean isHomeOfReplicas(RecordStore store) {
		return store == this.database;
	}

	/**
	 * Whether a store is the application's database, and has the same tables as the
	 * database of {@code jdbc.url}. Moving records between the two would delete them. May
	 * block on both databases.
	 */
	boolean isAlias(RecordStore store) {
		if (this.ofApplication == null || store != this.ofApplication) {
			return false;
		}
		Boolean same = this.oneDatabase;
		if (same == null) {
			same = this.ofApplication.hasTablesOf(Objects.requireNonNull(this.database));
			this.oneDatabase = same;
		}
		return same;
	}

	/** The inboxes in a database that no session is configured for. */
	List<InboxCatalog.Entry> unclaimedInboxes(JdbcRecordStore store) {
		List<InboxCatalog.Entry> inboxes = store.listInboxes()
			.stream()
			.filter((inbox) -> bySession().values()
				.stream()
				.noneMatch((own) -> inboxStore(own) == store
						&& own.settings().session().clientId().equals(inbox.identity().clientId())))
			.toList();
		return (inboxes.isEmpty() || isAlias(store)) ? List.of() : inboxes;
	}

	/** The database or directory in which a session keeps its inbox. */
	RecordStore inboxStore(StoreAssignment assignment) {
		return Objects.requireNonNull(choose(assignment, assignment.settings().isReplicated()));
	}

	/** Whether the provided sessions keep their inboxes in this store. */
	boolean hasProvidedInboxes(RecordStore store) {
		return hasProvider() && inboxStore(provided()) == store;
	}

	/** The embedded store in the directory of a session. */
	RecordStore directoryOf(String session) {
		return Objects.requireNonNull(choose(assignment(session), false));
	}

	/**
	 * Returns the non-replicated sessions that have the same store directory as the given
	 * replicated session.
	 */
	List<StoreAssignment> localNeighboursOf(String session) {
		RecordStore directory = directoryOf(session);
		return bySession().values().stream().filter((other) -> inboxStore(other) == directory).toList();
	}

	/**
	 * Returns the value to put into a session's {@code store.import-from} in order to
	 * import the named records from a store.
	 */
	String importName(String session, RecordStore store, String name) {
		return (isShared(store) && isShared(inboxStore(assignment(session)))) ? ImportNames.ONLY_DATABASE + name : name;
	}

	boolean isReplicated(String session) {
		return assignment(session).settings().isReplicated();
	}

	boolean isShared(RecordStore store) {
		return store == this.database || store == this.ofApplication;
	}

	/**
	 * Returns the groups of messages in a store that no session reads from that store.
	 */
	public List<RecordGroup> unclaimed(RecordStore store) {
		if (isAlias(store)) {
			return List.of();
		}
		return store.groups()
			.stream()
			.filter((group) -> sessions().stream().noneMatch((session) -> claims(session, store, group)))
			.filter((group) -> Optional.ofNullable(providedOwner(group.name()))
				.flatMap(this::provided)
				.filter((owner) -> store == storeOf(owner, group.type()))
				.isEmpty())
			.toList();
	}

	private boolean claims(String session, RecordStore store, RecordGroup group) {
		return store == storeOf(session, group.type()) && group.key().equals(keyOf(session, group))
				&& (group.application() == null || group.application().equals(this.application));
	}

	/**
	 * Returns the store in which a session keeps messages of this type, or {@code null}
	 * if it keeps none or uses an application's bean.
	 */
	@Nullable RecordStore storeOf(String session, RecordGroup.Type type) {
		return storeOf(assignment(session), type);
	}

	@Nullable RecordStore storeOf(StoreAssignment assignment, RecordGroup.Type type) {
		EngineSettings settings = assignment.settings();
		// Unless dead-letter.store is jdbc, the session's dead letters count as being in
		// the embedded store. This includes the values "topic" and "none", with which the
		// session still lists the dead letters in the embedded store.
		RecordStore deadLetters = choose(assignment, settings.stores().deadLetters() == DeadLetterStorage.JDBC);
		return switch (type) {
			case DEAD_LETTERS -> (assignment.deadLetterBean() == null) ? deadLetters : null;
			case RETRIES -> (assignment.store().retries() != null) ? deadLetters : null;
			case OUTBOX -> (assignment.store().outbox() != null) ? outboxOf(assignment) : null;
		};
	}

	private @Nullable RecordStore outboxOf(StoreAssignment assignment) {
		boolean jdbc = !assignment.settings().outbox().isEmbedded();
		return (jdbc && this.ofApplication != null && !isAlias(this.ofApplication)) ? this.ofApplication
				: choose(assignment, jdbc);
	}

	@Nullable DeadLetterStore deadLetterBean(String session) {
		return assignment(session).deadLetterBean();
	}

	/** Whether a session has a store for messages of this type. */
	boolean accepts(String session, RecordGroup.Type type) {
		return type == RecordGroup.Type.DEAD_LETTERS || storeOf(session, type) != null;
	}

	/**
	 * Returns the key under which the group's messages must be stored for this session to
	 * find them.
	 */
	String keyOf(String session, RecordGroup group) {
		EngineSettings settings = assignment(session).settings();
		return switch (group.type()) {
			case DEAD_LETTERS -> session + group.key().substring(group.session().length());
			case RETRIES -> Objects.requireNonNull(settings.retries()).owner();
			case OUTBOX -> settings.outbox().name();
		};
	}

	/**
	 * Returns the subscription histories in a store that no session reads from that
	 * store.
	 */
	public List<History> unclaimedHistories(RecordStore store) {
		if (isAlias(store)) {
			return List.of();
		}
		Map<LedgerIdentity, StoreAssignment> identities = byIdentity();
		List<LedgerIdentity> elsewhere = identities.entrySet()
			.stream()
			.filter((entry) -> !hasLedgerIn(entry.getValue(), store))
			.map(Map.Entry::getKey)
			.toList();
		List<History> histories = new ArrayList<>();
		store.histories(elsewhere).forEach((identity, history) -> {
			StoreAssignment owner = identities.get(identity);
			if (owner == null || elsewhere.contains(identity)) {
				histories.add(new History(identity, history, owner));
			}
		});
		return histories;
	}

	/**
	 * The configured sessions whose ledger is in the given store, by their current
	 * identity.
	 */
	Map<LedgerIdentity, StoreAssignment> ledgersIn(RecordStore store) {
		Map<LedgerIdentity, StoreAssignment> ledgers = new HashMap<>();
		for (StoreAssignment assignment : bySession().values()) {
			LedgerIdentity identity = assignment.store().identity();
			if (identity != null && hasLedgerIn(assignment, store)) {
				ledgers.put(identity, assignment);
			}
		}
		return ledgers;
	}

	/**
	 * Whether a current session, or a session that is being retired, has this identity.
	 */
	boolean isConfigured(LedgerIdentity identity) {
		return userOf(identity) != null;
	}

	@Nullable StoreAssignment userOf(LedgerIdentity identity) {
		return byIdentity().get(identity);
	}

	/** Formats the first few filters of a history for the log. */
	static String shown(List<TopicFilter> filters) {
		List<String> distinct = filters.stream().map(TopicFilter::value).distinct().sorted().toList();
		int more = distinct.size() - FILTERS_SHOWN;
		return (more > 0) ? distinct.subList(0, FILTERS_SHOWN) + " and " + more + " more" : distinct.toString();
	}

	boolean hasLedgerIn(StoreAssignment assignment, RecordStore store) {
		return !assignment.hasLedgerBean()
				&& store == choose(assignment, assignment.settings().stores().ledger() == LedgerStorage.JDBC);
	}

	private @Nullable RecordStore choose(StoreAssignment assignment, boolean jdbc) {
		return jdbc ? this.database : this.embedded.get(assignment.directory().path());
	}

	StoreAssignment assignment(String session) {
		return Objects.requireNonNull(bySession().get(session));
	}

	/**
	 * An unclaimed subscription history.
	 *
	 * @param identity the broker session that it describes
	 * @param content the history
	 * @param owner the session with that identity, or {@code null} if there is none
	 */
	record History(LedgerIdentity identity, LedgerHistory content, @Nullable StoreAssignment owner) {

		/** Returns the ledger that the owning session uses now. */
		SubscriptionLedger currentLedger() {
			return Objects.requireNonNull(Objects.requireNonNull(this.owner).store().ledger());
		}

		/** Returns the filters of this history that another history lacks. */
		List<TopicFilter> missingFrom(LedgerHistory other) {
			Set<TopicFilter> known = other.byFilter().keySet();
			return this.content.filters().stream().filter((filter) -> !known.contains(filter)).toList();
		}

	}

}
