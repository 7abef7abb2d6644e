package io.gobridge.mqtt.engine.inventory;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcRetryStore;
import io.gobridge.mqtt.deadletter.JdbcSlice;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.deadletter.WriteFailure;
import io.gobridge.mqtt.ledger.ClusterLedger;
import io.gobridge.mqtt.ledger.JdbcSubscriptionLedger;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.outbox.JdbcOutbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.replica.lease.ArrivalTable;
import io.gobridge.mqtt.replica.volume.InboxCatalog;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcFailures;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.transaction.SqlError;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * A {@link RecordStore} over a database. If the database lacks one of the starter's
 * tables, that table counts as empty. The owners of subscription histories are read and
 * written on the calling thread, which must not have selected a tenant.
 */
public final class JdbcRecordStore implements RecordStore {

	private final SessionClock clock;

	private final DataSource dataSource;

	private final JdbcStore store;

	private final InboxCatalog inboxes;

	private final ArrivalTable arrivals;

	private final String name;

	private volatile boolean hasLeases;

	public JdbcRecordStore(DataSource dataSource) {
		this(dataSource, dataSource, dataSource, "database", SessionClock.SYSTEM);
	}

	/**
	 * Creates the store without opening a connection.
	 * @param polled the data source of the same database that is used to poll the
	 * replicas' leases
	 * @param unpooled a data source of the same database that bypasses the connection
	 * pool
	 * @param name the name of the database in log and error messages
	 */
	public JdbcRecordStore(DataSource dataSource, DataSource polled, DataSource unpooled, String name,
			SessionClock clock) {
		this.clock = clock;
		this.dataSource = dataSource;
		this.inboxes = new InboxCatalog(polled, unpooled, clock);
		this.arrivals = new ArrivalTable(polled);
		this.name = name;
		this.store = new JdbcStore(dataSource, Runnable::run);
	}

	@Override
	public List<RecordGroup> groups() {
		List<RecordGroup> groups = new ArrayList<>();
		ifTableExists("GOBRIDGE_DEAD_LETTER", () -> groups.addAll(countDeadLetters()));
		ifTableExists("GOBRIDGE_RETRY",
				() -> groups.addAll(count(RecordGroup.Type.RETRIES, "OWNER", "GOBRIDGE_RETRY")));
		ifTableExists("GOBRIDGE_OUTBOX",
				() -> groups.addAll(count(RecordGroup.Type.OUTBOX, "OUTBOX", "GOBRIDGE_OUTBOX WHERE STATE = 0")));
		return groups;
	}

	@Override
	public Collection<String> retryOwners() {
		List<String> owners = new ArrayList<>();
		ifTableExists("GOBRIDGE_RETRY", () -> count(RecordGroup.Type.RETRIES, "OWNER", "GOBRIDGE_RETRY")
			.forEach((group) -> owners.add(group.key())));
		return owners;
	}

	private Collection<RecordGroup> countDeadLetters() {
		Map<RecordGroup, RecordGroup> sums = new LinkedHashMap<>();
		JdbcSlice.all(this.store, "")
			.flatMap((slice) -> count(RecordGroup.Type.DEAD_LETTERS, "SESSION_NAME, APPLICATION_NAME",
					"GOBRIDGE_DEAD_LETTER WHERE " + slice.condition(), slice.arguments())
				.stream())
			.forEach((part) -> sums.merge(withCount(part, 0), part,
					(sum, more) -> withCount(sum, sum.count() + more.count())));
		return sums.values();
	}

	private static RecordGroup withCount(RecordGroup group, long count) {
		return new RecordGroup(group.type(), group.key(), group.application(), count);
	}

	private List<RecordGroup> count(RecordGroup.Type type, String columns, String from, Object... arguments) {
		String key = columns.split(",")[0];
		return this.store.call((template) -> template.query(
				"SELECT COUNT(*), " + columns + " FROM " + from + " GROUP BY " + columns, (row,
						number) -> new RecordGroup(type, JdbcText.read(row, key),
								(row.getMetaData().getColumnCount() > 2)
										? JdbcText.readOptional(row, "APPLICATION_NAME") : null,
								row.getLong(1)),
				arguments));
	}

	@Override
	public Map<LedgerIdentity, LedgerHistory> histories(Collection<LedgerIdentity> identities) {
		Map<LedgerIdentity, LedgerHistory> histories = new HashMap<>();
		for (LedgerIdentity identity : identities) {
			ifTableExists("GOBRIDGE_LEDGER",
					() -> new JdbcSubscriptionLedger(this.store).read(identity)
						.join()
						.ifPresent((history) -> histories.put(identity, history)));
		}
		return histories;
	}

	@Override
	public boolean recordOwner(LedgerIdentity identity, String application, String clientId) {
		AtomicBoolean added = new AtomicBoolean();
		ifTableExists("GOBRIDGE_LEDGER_OWNER", () -> added.set(this.store.<Boolean>callHere((template) -> {
			int replaced = template.update("DELETE FROM GOBRIDGE_LEDGER_OWNER WHERE SESSION_KEY = ?", identity.key());
			template.update(
					"INSERT INTO GOBRIDGE_LEDGER_OWNER (SESSION_KEY, APPLICATION_NAME, CLIENT_ID) VALUES (?, ?, ?)",
					identity.key(), owner(application), JdbcText.of("GOBRIDGE_LEDGER_OWNER", "CLIENT_ID", clientId));
			return replaced == 0;
		})));
		return added.get();
	}

	@Override
	public Map<LedgerIdentity, String> clientIds(String application) {
		Map<LedgerIdentity, String> clientIds = new HashMap<>();
		ifTableExists("GOBRIDGE_LEDGER_OWNER",
				() -> this.store
					.callHere((template) -> template.query(
							"SELECT SESSION_KEY, CLIENT_ID FROM GOBRIDGE_LEDGER_OWNER WHERE APPLICATION_NAME = ?",
							(row, number) -> Map.entry(new LedgerIdentity(row.getString(1)),
									JdbcText.read(row, "CLIENT_ID")),
							owner(application)))
					.forEach((entry) -> clientIds.put(entry.getKey(), entry.getValue())));
		return clientIds;
	}

	@Override
	public void deleteOwner(LedgerIdentity identity, String application) {
		this.store.<Integer>callHere((template) -> template.update(
				"DELETE FROM GOBRIDGE_LEDGER_OWNER WHERE SESSION_KEY = ? AND APPLICATION_NAME = ?", identity.key(),
				owner(application)));
	}

	@Override
	public boolean hasHistory(LedgerIdentity identity) {
		return ClusterLedger.hasHistory(new JdbcSubscriptionLedger(this.store), identity);
	}

	/** Whether a table exists, may be read, and has a row with this value in a column. */
	boolean hasRows(String table, String column, Object value) {
		AtomicBoolean found = new AtomicBoolean();
		ifTableExists(table,
				() -> found.set(this.store.<Boolean>callHere((template) -> !template
					.queryForList("SELECT 1 FROM " + table + " WHERE " + column + " = ?", value)
					.isEmpty())));
		return found.get();
	}

	JdbcStore store() {
		return this.store;
	}

	private static JdbcText owner(String application) {
		return JdbcText.of("GOBRIDGE_LEDGER_OWNER", "APPLICATION_NAME", application);
	}

	private void ifTableExists(String table, Runnable query) {
		try {
			if (isListed(table)) {
				query.run();
			}
		}
		catch (StoreException | CompletionException ex) {
			// Treat a rejected statement as a missing table: the listed table may be in a
			// schema that this connection does not use. But a table that lacks a column
			// only needs a migration, and may have records.
			if (!JdbcFailures.isBadStatement(WriteFailure.of(ex).cause().getCause())
					|| SqlError.NO_SUCH_COLUMN.is(JdbcFailures.sqlException(ex))) {
				throw ex;
			}
		}
	}

	/**
	 * Whether a table exists. Asks the JDBC metadata rather than trying a query, because
	 * drivers and database servers log failed queries.
	 */
	private boolean isListed(String table) {
		try (Connection connection = this.dataSource.getConnection()) {
			DatabaseMetaData metaData = connection.getMetaData();
			String name = metaData.storesLowerCaseIdentifiers() ? table.toLowerCase(Locale.ROOT) : table;
			try (ResultSet tables = metaData.getTables(connection.getCatalog(), null, name, null)) {
				return tables.next();
			}
		}
		catch (SQLException ex) {
			throw unavailable(ex);
		}
	}

	static StoreException unavailable(SQLException failure) {
		return new StoreException(StoreException.Kind.UNAVAILABLE, "in the database",
				"cannot be read (SQLState " + failure.getSQLState() + ")", "Check that the database can be reached.",
				failure);
	}

	InboxCatalog inboxes() {
		return this.inboxes;
	}

	/**
	 * Reads the leases of all applications, each with the arrival time of the oldest
	 * unhandled message as its leader has recorded it. For one thread at a time.
	 */
	List<ArrivalTable.Entry> arrivals() {
		try {
			return this.arrivals.read();
		}
		catch (SQLException ex) {
			throw unavailable(ex);
		}
	}

	/** Lists the inboxes of all applications in this database. */
	List<InboxCatalog.Entry> listInboxes() {
		this.hasLeases = this.hasLeases || isListed("GOBRIDGE_SESSION_LEASE");
		try {
			return this.hasLeases ? this.inboxes.list() : List.of();
		}
		catch (SQLException ex) {
			// The table that the metadata lists may be in a schema that this connection
			// does not use.
			if (JdbcFailures.isMissingOrForbidden(ex)) {
				return List.of();
			}
			throw unavailable(ex);
		}
	}

	/**
	 * Whether another store uses the same tables as this store. Comparing URLs is not
	 * enough, since a URL may point at a proxy. This method therefore writes a temporary
	 * ledger entry through the other store, and looks for it in this store.
	 */
	boolean hasTablesOf(JdbcRecordStore other) {
		if (!isListed("GOBRIDGE_LEDGER")) {
			return false;
		}
		LedgerIdentity probe = LedgerIdentity.ofCluster("$gobridge/probe", UUID.randomUUID().toString());
		new JdbcSubscriptionLedger(other.store).remember(probe, List.of()).join();
		try {
			return !histories(List.of(probe)).isEmpty();
		}
		finally {
			other.deleteHistory(probe);
		}
	}

	@Override
	public void withSharedLedger(Consumer<SubscriptionLedger> work) {
		ifTableExists("GOBRIDGE_LEDGER", () -> work.accept(new JdbcSubscriptionLedger(this.store)));
	}

	@Override
	public void deleteHistory(LedgerIdentity identity) {
		new JdbcSubscriptionLedger(this.store).delete(identity).join();
	}

	@Override
	public DeadLetterStore deadLetters(@Nullable String application) {
		return new JdbcDeadLetterStore(this.store, this.clock::nanoTime, application, application == null);
	}

	@Override
	public RetryStore retries(String owner) {
		return new JdbcRetryStore(this.store, owner);
	}

	@Override
	public Outbox outbox(String name) {
		return new JdbcOutbox(this.store, name, Integer.MAX_VALUE, "", this.clock);
	}

	@Override
	public Set<String> outboxIds(String name) {
		return this.store.call((template) -> {
			List<String> ids = template.query("SELECT MESSAGE FROM GOBRIDGE_OUTBOX WHERE OUTBOX = ?",
					(row, number) -> row.getString(1), JdbcText.of("GOBRIDGE_OUTBOX", "OUTBOX", name));
			if (!ids.isEmpty()) {
				// The import takes these messages for finished copies, and deletes their
				// originals. The copies must therefore survive a failover. Updating a row
				// makes the commit wait until the database's synchronous standby has
				// them.
				JdbcStatements.rewrite(template, "GOBRIDGE_OUTBOX", "STORED_AT", "MESSAGE", ids.get(ids.size() - 1));
			}
			return new HashSet<>(ids);
		});
	}

	@Override
	public boolean rename(RecordGroup group, String key, String application) {
		this.store.call((template) -> switch (group.type()) {
			case RETRIES -> template.update("UPDATE GOBRIDGE_RETRY SET OWNER = ?, DUE_AT = 0 WHERE OWNER = ?",
					JdbcText.of("GOBRIDGE_RETRY", "OWNER", key), JdbcText.of("GOBRIDGE_RETRY", "OWNER", group.key()));
			case OUTBOX -> template.update("UPDATE GOBRIDGE_OUTBOX SET OUTBOX = ? WHERE OUTBOX = ?",
					JdbcText.of("GOBRIDGE_OUTBOX", "OUTBOX", key),
					JdbcText.of("GOBRIDGE_OUTBOX", "OUTBOX", group.key()));
			case DEAD_LETTERS -> renameDeadLetters(template, group, key, application);
		});
		return true;
	}

	private static int renameDeadLetters(JdbcTemplate template, RecordGroup group, String session, String application) {
		String table = "GOBRIDGE_DEAD_LETTER";
		JdbcText from = JdbcText.of(table, "SESSION_NAME", group.key());
		JdbcText to = JdbcText.of(table, "SESSION_NAME", session);
		JdbcText owner = JdbcText.of(table, "APPLICATION_NAME", application);
		String update = "UPDATE GOBRIDGE_DEAD_LETTER SET SESSION_NAME = ?, APPLICATION_NAME = ? "
				+ "WHERE SESSION_NAME = ? AND APPLICATION_NAME ";
		return (group.application() != null)
				? template.update(update + "= ?", to, owner, from,
						JdbcText.of(table, "APPLICATION_NAME", group.application()))
				: template.update(update + "IS NULL", to, owner, from);
	}

	@Override
	public String toString() {
		return this.name;
	}

}
