package io.gobridge.mqtt.engine.inventory;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.LedgerStorage;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Compares what the stores hold with what the sessions are configured to read. The
 * difference is <em>unclaimed</em>, whichever rename or change of settings caused it.
 */
public final class StoreInventory {

	private static final int FILTERS_SHOWN = 10;

	private final String application;

	private final @Nullable RecordStore database;

	private final Map<Path, RecordStore> embedded = new LinkedHashMap<>();

	private final Map<String, StoreAssignment> sessions = new LinkedHashMap<>();

	/** Includes retired sessions. */
	private final Map<LedgerIdentity, StoreAssignment> identities = new HashMap<>();

	public StoreInventory(String application, List<StoreAssignment> assignments, @Nullable RecordStore database) {
		this.application = application;
		this.database = database;
		for (StoreAssignment assignment : assignments) {
			this.embedded.computeIfAbsent(assignment.directory().path(),
					(path) -> new EmbeddedRecordStore(assignment.directory(), application, assignment.settings()));
			this.sessions.putIfAbsent(assignment.session(), assignment);
			assignment.identities().forEach((identity) -> this.identities.put(identity, assignment));
		}
	}

	String application() {
		return this.application;
	}

	List<String> sessions() {
		return List.copyOf(this.sessions.keySet());
	}

	public List<RecordStore> stores() {
		return Stream.concat(this.embedded.values().stream(), Stream.ofNullable(this.database)).toList();
	}

	boolean isShared(RecordStore store) {
		return store == this.database;
	}

	/** The messages that no session reads from where they are. */
	public List<RecordGroup> unclaimed(RecordStore store) {
		return store.groups()
			.stream()
			.filter((group) -> sessions().stream().noneMatch((session) -> claims(session, store, group)))
			.toList();
	}

	private boolean claims(String session, RecordStore store, RecordGroup group) {
		return store == storeOf(session, group.type()) && group.key().equals(keyOf(session, group))
				&& (group.application() == null || group.application().equals(this.application));
	}

	/** Where a session keeps such messages; {@code null} for nowhere or in a bean. */
	@Nullable RecordStore storeOf(String session, RecordGroup.Type type) {
		StoreAssignment assignment = assignment(session);
		EngineSettings settings = assignment.settings();
		// The embedded dead letters are also listed with a topic or without a store.
		RecordStore deadLetters = choose(assignment, settings.stores().deadLetters() == DeadLetterStorage.JDBC);
		return switch (type) {
			case DEAD_LETTERS -> (deadLetterBean(session) == null) ? deadLetters : null;
			case RETRIES -> (assignment.store().retries() != null) ? deadLetters : null;
			case OUTBOX ->
				(assignment.store().outbox() != null) ? choose(assignment, !settings.outbox().isEmbedded()) : null;
		};
	}

	@Nullable DeadLetterStore deadLetterBean(String session) {
		return assignment(session).deadLetterBean();
	}

	/** Whether a session has a place for such messages. */
	boolean accepts(String session, RecordGroup.Type type) {
		return type == RecordGroup.Type.DEAD_LETTERS || storeOf(session, type) != null;
	}

	/** The key under which a session that accepts the messages would find them. */
	String keyOf(String session, RecordGroup group) {
		EngineSettings settings = assignment(session).settings();
		return switch (group.type()) {
			case DEAD_LETTERS -> session + group.key().substring(group.session().length());
			case RETRIES -> Objects.requireNonNull(settings.retries()).owner();
			case OUTBOX -> settings.outbox().name();
		};
	}

	/** The subscription histories that no session reads from where they are. */
	public List<History> unclaimedHistories(RecordStore store) {
		List<LedgerIdentity> elsewhere = this.identities.entrySet()
			.stream()
			.filter((entry) -> !hasLedgerIn(entry.getValue(), store))
			.map(Map.Entry::getKey)
			.toList();
		List<History> histories = new ArrayList<>();
		store.histories(elsewhere).forEach((identity, history) -> {
			StoreAssignment owner = this.identities.get(identity);
			if (owner == null || elsewhere.contains(identity)) {
				histories.add(new History(identity, history, owner));
			}
		});
		return histories;
	}

	/** The sessions in use whose ledger is in a store, by their current identity. */
	Map<LedgerIdentity, StoreAssignment> ledgersIn(RecordStore store) {
		Map<LedgerIdentity, StoreAssignment> ledgers = new HashMap<>();
		for (StoreAssignment assignment : this.sessions.values()) {
			LedgerIdentity identity = assignment.store().identity();
			if (identity != null && hasLedgerIn(assignment, store)) {
				ledgers.put(identity, assignment);
			}
		}
		return ledgers;
	}

	/** Whether a session in use or a retired one has this identity. */
	boolean isConfigured(LedgerIdentity identity) {
		return this.identities.containsKey(identity);
	}

	/** The first filters of a history, for the log. */
	static String shown(List<TopicFilter> filters) {
		List<String> distinct = filters.stream().map(TopicFilter::value).distinct().sorted().toList();
		int more = distinct.size() - FILTERS_SHOWN;
		return (more > 0) ? distinct.subList(0, FILTERS_SHOWN) + " and " + more + " more" : distinct.toString();
	}

	private boolean hasLedgerIn(StoreAssignment assignment, RecordStore store) {
		return !assignment.hasLedgerBean()
				&& store == choose(assignment, assignment.settings().stores().ledger() == LedgerStorage.JDBC);
	}

	private @Nullable RecordStore choose(StoreAssignment assignment, boolean jdbc) {
		return jdbc ? this.database : this.embedded.get(assignment.directory().path());
	}

	private StoreAssignment assignment(String session) {
		return Objects.requireNonNull(this.sessions.get(session));
	}

	/**
	 * An unclaimed subscription history.
	 *
	 * @param identity the broker session that it describes
	 * @param content the history
	 * @param owner the session with that identity, or {@code null} if there is none
	 */
	record History(LedgerIdentity identity, LedgerHistory content, @Nullable StoreAssignment owner) {

		/** The ledger that its owner uses now. */
		SubscriptionLedger currentLedger() {
			return Objects.requireNonNull(Objects.requireNonNull(this.owner).store().ledger());
		}

		/** Its filters that another history lacks. */
		List<TopicFilter> missingFrom(LedgerHistory other) {
			Set<TopicFilter> known = other.byFilter().keySet();
			return this.content.filters().stream().filter((filter) -> !known.contains(filter)).toList();
		}

	}

}
