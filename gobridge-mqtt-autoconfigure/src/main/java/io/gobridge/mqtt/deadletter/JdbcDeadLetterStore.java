package io.gobridge.mqtt.deadletter;

import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.gobridge.mqtt.store.JdbcFailures;
import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.PacketLimit;
import io.gobridge.mqtt.transaction.Database;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Dead letters in the application's database, shared by all instances. Only the database
 * limits their number. Each application has its own.
 */
public final class JdbcDeadLetterStore implements DeadLetterStore {

	private static final String INSERT = "INSERT INTO GOBRIDGE_DEAD_LETTER (" + JdbcDeadLetterTable.METADATA
			+ ", PAYLOAD, PROPERTIES, APPLICATION_NAME) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)";

	/** Copies a row. The parameters are the copy's ID and the original's. */
	private static final String COPY = "INSERT INTO GOBRIDGE_DEAD_LETTER (" + JdbcDeadLetterTable.METADATA
			+ ", PAYLOAD, PROPERTIES, APPLICATION_NAME) SELECT " + JdbcDeadLetterTable.METADATA.replaceFirst("ID", "?")
			+ ", PAYLOAD, PROPERTIES, APPLICATION_NAME FROM GOBRIDGE_DEAD_LETTER WHERE ID = ?";

	private static final String FIND = "SELECT " + JdbcDeadLetterTable.METADATA + ", PAYLOAD, PROPERTIES";

	private static final String RECORD_REDRIVE = "UPDATE GOBRIDGE_DEAD_LETTER SET REDRIVE_AT = ?, REDRIVE_MESSAGE = ?, "
			+ "REDRIVE_EXCEPTION_CLASS = ?, REDRIVE_EXCEPTION_MESSAGE = ?, REDRIVE_VALUE_FREE = ?";

	private static final String EXISTS = "SELECT COUNT(*) FROM GOBRIDGE_DEAD_LETTER WHERE ID = ?";

	/** The table belongs to the outboxes; none of them has this name. */
	private static final String LEASE = "gobridge:dead-letters";

	private final JdbcStore store;

	private final JdbcLease lease;

	private final JdbcDeadLetterTable table;

	final JdbcDeadLetterGauge gauge;

	/**
	 * Creates the store of one application.
	 * @param store the database
	 * @param nanoTime the monotonic clock
	 * @param application the name of the application, or {@code null} for none
	 * @param includeUnowned whether to include rows without an application
	 */
	public JdbcDeadLetterStore(JdbcStore store, LongSupplier nanoTime, @Nullable String application,
			boolean includeUnowned) {
		this.table = new JdbcDeadLetterTable(application, includeUnowned);
		this.store = store;
		this.lease = new JdbcLease(LEASE, nanoTime);
		this.gauge = new JdbcDeadLetterGauge(store, nanoTime);
	}

	@Override
	public CompletableFuture<Void> write(DeadLetter deadLetter) {
		String id = deadLetter.id();
		return write(deadLetter,
				(template) -> JdbcStatements.rewrite(template, "GOBRIDGE_DEAD_LETTER", "QOS", "ID", id))
			.exceptionallyCompose((thrown) -> {
				SQLException cause = JdbcFailures.sqlException(thrown);
				return (cause != null && JdbcFailures.isMissingOrForbidden(cause))
						? write(deadLetter, (template) -> confirmWithoutUpdate(template, id))
						: CompletableFuture.failedFuture(thrown);
			});
	}

	private CompletableFuture<Void> write(DeadLetter deadLetter, Consumer<JdbcTemplate> confirmExisting) {
		return this.store.update((template) -> {
			JdbcClient client = JdbcClient.create(template);
			// An earlier attempt may have been committed even though it failed.
			if (client.sql(EXISTS).param(deadLetter.id()).query(Long.class).single() == 0) {
				insert(template, deadLetter);
			}
			else {
				confirmExisting.accept(template);
			}
		});
	}

	/**
	 * Makes the commit wait for the database's standby, by writing and removing a copy of
	 * a row. The row itself stays, with what a redrive has recorded in it.
	 */
	private static void confirmWithoutUpdate(JdbcTemplate template, String id) {
		String copy = UUID.randomUUID().toString();
		ConnectionCallback<Boolean> semiSync = (connection) -> Database.of(connection).sql().semiSyncWaits() != null;
		if (Boolean.TRUE.equals(template.execute(semiSync))) {
			template.update(COPY, copy, id);
			template.update("DELETE FROM GOBRIDGE_DEAD_LETTER WHERE ID = ?", copy);
		}
		else {
			JdbcStatements.writeAndUndo(template, COPY, copy, id);
		}
	}

	/**
	 * Copies a record that does not exist, which needs just what a write needs.
	 */
	@Override
	public CompletableFuture<Void> probe() {
		return this.store.update((template) -> template.update(COPY, "", ""));
	}

	private void insert(JdbcTemplate template, DeadLetter deadLetter) {
		DeadLetterMetadata metadata = deadLetter.metadata();
		byte[] properties = DeadLetterCodec.properties(deadLetter);
		PacketLimit.check(template, metadata.topic() + metadata.route() + metadata.removedFilter()
				+ metadata.exceptionClass() + metadata.exceptionMessage(), deadLetter.delivery().payload(), properties);
		JdbcClient.create(template)
			.sql(INSERT)
			.param(metadata.id())
			.param(JdbcDeadLetterTable.text("SESSION_NAME", metadata.session()))
			.param(JdbcDeadLetterTable.text("ROUTE", metadata.route()))
			.param(JdbcDeadLetterTable.text("TOPIC", metadata.topic()))
			.param(JdbcDeadLetterTable.text("REMOVED_FILTER", metadata.removedFilter()))
			.param(metadata.qos())
			.param(metadata.retained())
			.param(metadata.payloadSize())
			.param(metadata.code().name())
			.param(JdbcDeadLetterTable.text("EXCEPTION_CLASS", metadata.exceptionClass()))
			.param(JdbcDeadLetterTable.text("EXCEPTION_MESSAGE", metadata.exceptionMessage()))
			.param(metadata.attempts())
			.param(metadata.receivedAt().toEpochMilli())
			.param(metadata.failedAt().toEpochMilli())
			.param(metadata.direction().name())
			.param(deadLetter.delivery().payload())
			.param(properties)
			.param(this.table.application())
			.update();
	}

	@Override
	public List<DeadLetterMetadata> list(@Nullable String after, int limit) {
		return list(DeadLetterFilter.ALL, after, limit);
	}

	@Override
	public List<DeadLetterMetadata> list(DeadLetterFilter filter, @Nullable String after, int limit) {
		return search(DeadLetterQuery.of(filter)).list(after, limit);
	}

	JdbcDeadLetterSearch search(DeadLetterQuery query) {
		return new JdbcDeadLetterSearch(this.store, this.table, query);
	}

	@Override
	public Optional<DeadLetter> find(String id) {
		return findAll(List.of(id)).stream().findFirst();
	}

	@Override
	public List<DeadLetter> findAll(Collection<String> ids) {
		return this.store.call((template) -> this.table.ownRows(template, FIND, "ID " + JdbcStatements.in(ids.size()))
			.params(ids.stream().map(JdbcDeadLetterTable::comparable).toList())
			.query((row, number) -> DeadLetterCodec.deadLetter(JdbcDeadLetterTable.metadata(row),
					row.getBytes("PROPERTIES"), row.getBytes("PAYLOAD")))
			.list());
	}

	@Override
	public void recordRedrive(String id, FailedRedrive redrive) {
		this.store.<Integer>call((template) -> this.table.restrict(template, RECORD_REDRIVE, "ID = ?",
				redrive.at().toEpochMilli(), JdbcDeadLetterTable.text("REDRIVE_MESSAGE", redrive.message()),
				JdbcDeadLetterTable.text("REDRIVE_EXCEPTION_CLASS", redrive.exceptionClass()),
				JdbcDeadLetterTable.text("REDRIVE_EXCEPTION_MESSAGE", redrive.exceptionMessage()), redrive.valueFree())
			.param(JdbcDeadLetterTable.comparable(id))
			.update());
	}

	@Override
	public Map<String, FailedRedrive> lastRedrives(Collection<String> ids) {
		return ids.isEmpty() ? Map.of() : this.store.call((template) -> {
			Map<String, FailedRedrive> redrives = new HashMap<>();
			RowCallbackHandler add = (row) -> redrives.put(row.getString("ID"), JdbcDeadLetterTable.redrive(row));
			this.table
				.ownRows(template, "SELECT ID, " + JdbcDeadLetterTable.REDRIVE,
						"REDRIVE_AT IS NOT NULL AND ID " + JdbcStatements.in(ids.size()))
				.params(ids.stream().map(JdbcDeadLetterTable::comparable).toList())
				.query(add);
			return redrives;
		});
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
		return this.table.ownRows(template, "DELETE", "ID " + JdbcStatements.in(ids.size()))
			.params(ids.stream().map(JdbcDeadLetterTable::comparable).toList())
			.update();
	}

	@Override
	public boolean hold() {
		return this.store.<Boolean>call(this.lease::hold);
	}

	/** Like {@link #hold}, but outwaits the hold of a process that has died. */
	boolean beginHold() {
		return this.lease.holdUnlessRenewed(this.store);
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
		return search(DeadLetterQuery.ALL).count();
	}

}
