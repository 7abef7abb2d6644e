package io.gobridge.mqtt.deadletter;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.PacketLimit;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.ResultSetExtractor;
import org.springframework.jdbc.core.SqlParameterValue;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Dead letters in the application's database, shared by all instances. Only the database
 * limits their number. Each application has its own; tables from before schema version 3
 * cannot tell them apart.
 */
public final class JdbcDeadLetterStore implements DeadLetterStore {

	private static final String METADATA = "ID, SESSION_NAME, ROUTE, TOPIC, REMOVED_FILTER, QOS, RETAINED, PAYLOAD_SIZE, "
			+ "ERROR_CODE, EXCEPTION_CLASS, EXCEPTION_MESSAGE, ATTEMPTS, RECEIVED_AT, FAILED_AT, DIRECTION";

	private static final String INSERT = "INSERT INTO GOBRIDGE_DEAD_LETTER (" + METADATA + ", PAYLOAD, PROPERTIES%s) "
			+ "VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?%s)";

	private static final String LIST = "SELECT " + METADATA;

	private static final String FIND = LIST + ", PAYLOAD, PROPERTIES";

	private static final String EXISTS = "SELECT COUNT(*) FROM GOBRIDGE_DEAD_LETTER WHERE ID = ?";

	/** The table belongs to the outboxes; none of them has this name. */
	private static final String LEASE = "gobridge:dead-letters";

	private final JdbcStore store;

	private final JdbcLease lease;

	private final @Nullable String application;

	private final boolean includeUnowned;

	private volatile boolean hasApplicationColumn;

	/**
	 * Creates a store.
	 * @param store the database
	 * @param nanoTime the time for intervals
	 */
	public JdbcDeadLetterStore(JdbcStore store, LongSupplier nanoTime) {
		this(store, nanoTime, "", true);
	}

	/**
	 * Creates the store of one application.
	 * @param store the database
	 * @param nanoTime the monotonic clock
	 * @param application the name of the application, or {@code null} for none
	 * @param includeUnowned whether to include rows without an application
	 */
	public JdbcDeadLetterStore(JdbcStore store, LongSupplier nanoTime, @Nullable String application,
			boolean includeUnowned) {
		this.application = application;
		this.includeUnowned = includeUnowned;
		this.store = store;
		this.lease = new JdbcLease(LEASE, nanoTime);
	}

	/**
	 * Whether the table records the application of a dead letter.
	 * @param template the database
	 * @return {@code false} before schema version 3
	 */
	public static boolean hasApplicationColumn(JdbcTemplate template) {
		ResultSetExtractor<Boolean> hasColumn = (rows) -> {
			for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
				if ("APPLICATION_NAME".equalsIgnoreCase(rows.getMetaData().getColumnName(i))) {
					return true;
				}
			}
			return false;
		};
		return Boolean.TRUE.equals(template.query("SELECT * FROM GOBRIDGE_DEAD_LETTER WHERE 1 = 0", hasColumn));
	}

	/** Asks again while the column is missing: it may be added at any time. */
	private boolean recordsApplication(JdbcTemplate template) {
		if (!this.hasApplicationColumn && hasApplicationColumn(template)) {
			this.hasApplicationColumn = true;
		}
		return this.hasApplicationColumn;
	}

	/** Prepares a statement that is restricted to the rows of this application. */
	private JdbcClient.StatementSpec ownRows(JdbcTemplate template, String command, String condition) {
		String where = command + " FROM GOBRIDGE_DEAD_LETTER WHERE ";
		JdbcClient client = JdbcClient.create(template);
		if (!recordsApplication(template)) {
			return client.sql(where + condition);
		}
		String unowned = this.includeUnowned ? " OR APPLICATION_NAME IS NULL" : "";
		return client.sql(where + "(APPLICATION_NAME = ?" + unowned + ") AND " + condition)
			.param(new SqlParameterValue(Types.VARCHAR, this.application));
	}

	@Override
	public CompletableFuture<Void> write(DeadLetter deadLetter) {
		return this.store.update((template) -> {
			JdbcClient client = JdbcClient.create(template);
			// An earlier attempt may have been committed even though it failed.
			if (client.sql(EXISTS).param(deadLetter.id()).query(Long.class).single() == 0) {
				insert(template, deadLetter, recordsApplication(template));
			}
		});
	}

	/**
	 * Deletes a record that does not exist, which needs everything that a write needs.
	 */
	@Override
	public CompletableFuture<Void> probe() {
		return this.store.update((template) -> delete(template, List.of("")));
	}

	private void insert(JdbcTemplate template, DeadLetter deadLetter, boolean owned) {
		DeadLetterMetadata metadata = deadLetter.metadata();
		byte[] properties = DeadLetterCodec.properties(deadLetter.delivery());
		PacketLimit.check(template, metadata.topic() + metadata.route() + metadata.removedFilter()
				+ metadata.exceptionClass() + metadata.exceptionMessage(), deadLetter.delivery().payload(), properties);
		JdbcClient.create(template)
			.sql(owned ? INSERT.formatted(", APPLICATION_NAME", ", ?") : INSERT.formatted("", ""))
			.param(metadata.id())
			.param(metadata.session())
			.param(new SqlParameterValue(Types.VARCHAR, metadata.route()))
			.param(metadata.topic())
			.param(new SqlParameterValue(Types.VARCHAR, metadata.removedFilter()))
			.param(metadata.qos())
			.param(metadata.retained())
			.param(metadata.payloadSize())
			.param(metadata.code().name())
			.param(new SqlParameterValue(Types.VARCHAR, metadata.exceptionClass()))
			.param(new SqlParameterValue(Types.VARCHAR, metadata.exceptionMessage()))
			.param(metadata.attempts())
			.param(metadata.receivedAt().toEpochMilli())
			.param(metadata.failedAt().toEpochMilli())
			.param(metadata.direction().name())
			.param(deadLetter.delivery().payload())
			.param(properties)
			.params(owned ? List.of(new SqlParameterValue(Types.VARCHAR, this.application)) : List.of())
			.update();
	}

	@Override
	public List<DeadLetterMetadata> list(@Nullable String after, int limit) {
		return list(DeadLetterFilter.ALL, after, limit);
	}

	@Override
	public List<DeadLetterMetadata> list(DeadLetterFilter filter, @Nullable String after, int limit) {
		if (limit <= 0) {
			return List.of();
		}
		StringBuilder sql = new StringBuilder("ID > ?");
		List<Object> parameters = new ArrayList<>(List.of((after != null) ? comparable(after) : ""));
		BiConsumer<String, @Nullable Object> also = (condition, value) -> {
			if (value != null) {
				sql.append(" AND ").append(condition);
				parameters.add(value);
			}
		};
		also.accept("SESSION_NAME = ?", filter.session());
		also.accept("ROUTE = ?", filter.route());
		also.accept("ERROR_CODE = ?", (filter.code() != null) ? filter.code().name() : null);
		also.accept("FAILED_AT >= ?", (filter.from() != null) ? filter.from().toEpochMilli() : null);
		also.accept("FAILED_AT <= ?", (filter.until() != null) ? filter.until().toEpochMilli() : null);
		parameters.add(limit);
		return this.store.call((template) -> ownRows(template, LIST, sql + " ORDER BY ID LIMIT ?").params(parameters)
			.query((row, number) -> metadata(row))
			.list());
	}

	@Override
	public Optional<DeadLetter> find(String id) {
		return this.store.call((template) -> ownRows(template, FIND, "ID = ?").param(comparable(id))
			.query((row, number) -> DeadLetterCodec.deadLetter(metadata(row), row.getBytes("PROPERTIES"),
					row.getBytes("PAYLOAD")))
			.optional());
	}

	/** MySQL and MariaDB refuse to compare the ASCII column with other characters. */
	private static String comparable(String id) {
		return id.replaceAll("[^ -~]", "~");
	}

	private static DeadLetterMetadata metadata(ResultSet row) throws SQLException {
		return new DeadLetterMetadata(row.getString("ID"), row.getString("SESSION_NAME"), row.getString("ROUTE"),
				row.getString("TOPIC"), row.getString("REMOVED_FILTER"), row.getInt("QOS"), row.getBoolean("RETAINED"),
				row.getInt("PAYLOAD_SIZE"), DeadLetterCode.ofStored(row.getString("ERROR_CODE")),
				row.getString("EXCEPTION_CLASS"), row.getString("EXCEPTION_MESSAGE"), row.getInt("ATTEMPTS"),
				Instant.ofEpochMilli(row.getLong("RECEIVED_AT")), Instant.ofEpochMilli(row.getLong("FAILED_AT")),
				DeadLetterDirection.OUT.name().equals(row.getString("DIRECTION")) ? DeadLetterDirection.OUT
						: DeadLetterDirection.IN);
	}

	@Override
	public boolean delete(String id) {
		return delete(List.of(id)) > 0;
	}

	@Override
	public int delete(Collection<String> ids) {
		return ids.isEmpty() ? 0 : this.store.<Integer>call((template) -> delete(template, ids));
	}

	private int delete(JdbcTemplate template, Collection<String> ids) {
		return ownRows(template, "DELETE", "ID IN (?" + ", ?".repeat(ids.size() - 1) + ")")
			.params(ids.stream().map(JdbcDeadLetterStore::comparable).toList())
			.update();
	}

	@Override
	public boolean hold() {
		return this.store.<Boolean>call(this.lease::hold);
	}

	@Override
	public void release() {
		this.store.<@Nullable Void>call((template) -> {
			this.lease.release(template);
			return null;
		});
	}

	@Override
	public long count() {
		return this.store
			.<Long>call((template) -> ownRows(template, "SELECT COUNT(*)", "1 = 1").query(Long.class).single());
	}

}
