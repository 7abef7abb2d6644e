package io.gobridge.mqtt.ledger;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.support.DataAccessUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * The ledger in the application's database. Filters are found by their hash, since a
 * database may compare text case-insensitively and cannot index long text completely.
 * Changes to one history are serialized by a lock on its first row.
 */
public final class JdbcSubscriptionLedger implements SubscriptionLedger {

	private static final String LOCK = "SELECT SESSION_KEY FROM GOBRIDGE_LEDGER WHERE SESSION_KEY = ? FOR UPDATE";

	private static final String BEGIN = "INSERT INTO GOBRIDGE_LEDGER (SESSION_KEY) VALUES (?)";

	private static final String HISTORY = "SELECT LAST_SEEN_AT, EXPIRY_SECONDS, PROTOCOL_LEVEL FROM GOBRIDGE_LEDGER "
			+ "WHERE SESSION_KEY = ?";

	private static final String SPEAK = "UPDATE GOBRIDGE_LEDGER SET PROTOCOL_LEVEL = ? WHERE SESSION_KEY = ?";

	private static final String SEE = "UPDATE GOBRIDGE_LEDGER SET LAST_SEEN_AT = ?, EXPIRY_SECONDS = ? WHERE SESSION_KEY = ?";

	private static final String SELECT = "SELECT FILTER, SUBSCRIPTION_IDENTIFIER, ORIGIN FROM GOBRIDGE_LEDGER_FILTER "
			+ "WHERE SESSION_KEY = ?";

	private static final String INSERT = "INSERT INTO GOBRIDGE_LEDGER_FILTER (SESSION_KEY, FILTER_HASH, FILTER, "
			+ "SUBSCRIPTION_IDENTIFIER, ORIGIN) VALUES (?, ?, ?, ?, ?)";

	private static final String UPDATE = "UPDATE GOBRIDGE_LEDGER_FILTER SET SUBSCRIPTION_IDENTIFIER = ?, ORIGIN = ? "
			+ "WHERE SESSION_KEY = ? AND FILTER_HASH = ?";

	private static final String DELETE = "DELETE FROM GOBRIDGE_LEDGER_FILTER WHERE SESSION_KEY = ? AND FILTER_HASH = ?";

	private static final String FENCE = "SELECT FENCE FROM GOBRIDGE_LEDGER_FENCE WHERE SESSION_KEY = ? FOR UPDATE";

	private static final String FIRST_FENCE = "INSERT INTO GOBRIDGE_LEDGER_FENCE (FENCE, SESSION_KEY) VALUES (?, ?)";

	private static final String NEXT_FENCE = "UPDATE GOBRIDGE_LEDGER_FENCE SET FENCE = ? WHERE SESSION_KEY = ?";

	private static final String LOCATION = "of the ledger in the database";

	private final JdbcStore store;

	/** Guards the changes of an instance that has taken over a history. */
	private final @Nullable Fence fence;

	/**
	 * Creates a ledger.
	 * @param store the database
	 */
	public JdbcSubscriptionLedger(JdbcStore store) {
		this(store, null);
	}

	private JdbcSubscriptionLedger(JdbcStore store, @Nullable Fence fence) {
		this.store = store;
		this.fence = fence;
	}

	/**
	 * Counts the owners that the history has had. The lock on that number is held until
	 * the change is committed: an instance that is suspended in the middle of a change
	 * has either committed it before the next owner reads, or changes nothing.
	 */
	@Override
	public CompletableFuture<SubscriptionLedger> takeOver(LedgerIdentity identity, BooleanSupplier ours) {
		return this.store.submit((template) -> {
			Long last = lastFence(template, identity.key());
			if (!ours.getAsBoolean()) {
				throw ExclusiveLedger.displaced(place());
			}
			long next = (last != null) ? last + 1 : 1;
			template.update((last != null) ? NEXT_FENCE : FIRST_FENCE, next, identity.key());
			return new JdbcSubscriptionLedger(this.store, new Fence(next, ours));
		});
	}

	private static @Nullable Long lastFence(JdbcTemplate template, String key) {
		return DataAccessUtils.singleResult(template.queryForList(FENCE, Long.class, key));
	}

	private boolean isOurs(JdbcTemplate template, String key) {
		Fence mine = this.fence;
		// In this order, since getting the lock may take long.
		return mine == null || Objects.equals(lastFence(template, key), mine.number) && mine.ours.getAsBoolean();
	}

	private void checkOurs(JdbcTemplate template, String key) {
		if (!isOurs(template, key)) {
			throw ExclusiveLedger.displaced(place());
		}
	}

	@Override
	public CompletableFuture<Optional<LedgerHistory>> read(LedgerIdentity identity) {
		return this.store.submitStatements((template) -> {
			JdbcClient client = JdbcClient.create(template);
			// This comes first: a history in use stays, so the filters can be read
			// afterwards.
			List<Map<String, Object>> history = client.sql(HISTORY).param(identity.key()).query().listOfRows();
			if (history.isEmpty()) {
				return Optional.empty();
			}
			Map<String, Object> row = history.get(0);
			return Optional.of(new LedgerHistory(
					entries(client, identity.key()).stream().map((entry) -> entry.toEntry(LOCATION)).toList(),
					lastSeen(row), protocolLevel(row)));
		});
	}

	private static List<StoredEntry> entries(JdbcClient client, String key) {
		return client.sql(SELECT)
			.param(key)
			.query((row, number) -> new StoredEntry(JdbcText.read(row, "FILTER"), row.getInt(2), row.getInt(3)))
			.list();
	}

	/**
	 * Deletes a history that has moved to another store.
	 * @param identity the session
	 * @return completes when the change is durable
	 */
	public CompletableFuture<Void> delete(LedgerIdentity identity) {
		return this.store.update((template) -> delete(template, identity));
	}

	/** Deletes a history in the caller's transaction, and leaves its fence. */
	public static void delete(JdbcTemplate template, LedgerIdentity identity) {
		template.update("DELETE FROM GOBRIDGE_LEDGER WHERE SESSION_KEY = ?", identity.key());
		template.update("DELETE FROM GOBRIDGE_LEDGER_FILTER WHERE SESSION_KEY = ?", identity.key());
	}

	/** The name of the lease that an instance holds while it ends a broker session. */
	public static String retirementLease(LedgerIdentity identity) {
		return "retired/" + identity.key();
	}

	@Override
	public CompletableFuture<Void> remember(LedgerIdentity identity, Collection<LedgerEntry> entries) {
		Map<String, LedgerEntry> byFilter = new LinkedHashMap<>();
		for (LedgerEntry entry : entries) {
			byFilter.merge(entry.filter().value(), entry, LedgerEntry::updatedBy);
		}
		return this.store.update((template) -> {
			begin(template, identity.key());
			if (!byFilter.isEmpty()) {
				remember(template, identity.key(), byFilter);
			}
		});
	}

	private void remember(JdbcTemplate template, String key, Map<String, LedgerEntry> byFilter) {
		Map<String, LedgerEntry> known = entries(JdbcClient.create(template), key).stream()
			.filter((entry) -> byFilter.containsKey(entry.filter()))
			.collect(Collectors.toMap(StoredEntry::filter, (entry) -> entry.toEntry(LOCATION)));
		List<Object[]> inserts = new ArrayList<>();
		List<Object[]> updates = new ArrayList<>();
		for (LedgerEntry entry : byFilter.values()) {
			LedgerEntry old = known.get(entry.filter().value());
			LedgerEntry next = (old != null) ? old.updatedBy(entry) : entry;
			int origin = StoredEntry.originOf(next);
			if (old == null) {
				JdbcText filter = JdbcText.of("GOBRIDGE_LEDGER_FILTER", "FILTER", entry.filter().value());
				inserts.add(new Object[] { key, hash(entry.filter()), filter, next.identifier(), origin });
			}
			else if (!next.equals(old)) {
				updates.add(new Object[] { next.identifier(), origin, key, hash(entry.filter()) });
			}
		}
		template.batchUpdate(INSERT, inserts);
		template.batchUpdate(UPDATE, updates);
	}

	@Override
	public CompletableFuture<Void> forget(LedgerIdentity identity, Collection<TopicFilter> filters) {
		List<Object[]> deletes = List.copyOf(filters)
			.stream()
			.map((filter) -> new Object[] { identity.key(), hash(filter) })
			.toList();
		return this.store.update((template) -> {
			checkOurs(template, identity.key());
			if (!lock(template, identity.key())) {
				throw new UnknownHistoryException();
			}
			template.batchUpdate(DELETE, deletes);
		});
	}

	@Override
	public CompletableFuture<Void> seen(LedgerIdentity identity, LastSeen seen) {
		return this.store.update((template) -> {
			if (isOurs(template, identity.key())) {
				template.update(SEE, seen.at().toEpochMilli(), seen.expirySeconds(), identity.key());
			}
		});
	}

	@Override
	public CompletableFuture<Void> speaks(LedgerIdentity identity, int protocolLevel) {
		return this.store.update((template) -> {
			begin(template, identity.key());
			template.update(SPEAK, protocolLevel, identity.key());
		});
	}

	private static @Nullable LastSeen lastSeen(Map<String, Object> row) {
		return (row.get("LAST_SEEN_AT") instanceof Number at && row.get("EXPIRY_SECONDS") instanceof Number expiry)
				? new LastSeen(Instant.ofEpochMilli(at.longValue()), expiry.longValue()) : null;
	}

	private static int protocolLevel(Map<String, Object> row) {
		return (row.get("PROTOCOL_LEVEL") instanceof Number level)
				? StoredEntry.protocolLevel(level.intValue(), LOCATION) : LedgerHistory.MQTT_5;
	}

	private void begin(JdbcTemplate template, String key) {
		checkOurs(template, key);
		if (!lock(template, key)) {
			template.update(BEGIN, key);
		}
	}

	private static boolean lock(JdbcTemplate template, String key) {
		return !template.queryForList(LOCK, String.class, key).isEmpty();
	}

	private static String hash(TopicFilter filter) {
		return LedgerIdentity.sha256(filter.value().getBytes(StandardCharsets.UTF_8));
	}

	/**
	 * The right to change a history.
	 *
	 * @param number how many owners it has had, including this one
	 * @param ours whether this instance is still the owner by its own clock
	 */
	private record Fence(long number, BooleanSupplier ours) {
	}

}
