package io.gobridge.mqtt.outbox;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.store.PacketLimit;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.ResultSetExtractor;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * An outbox in the application's database, shared by its instances. A message is written
 * by the thread that publishes it: in its Spring transaction if it has one on this
 * database, otherwise in a transaction of its own.
 * <p>
 * The instance that holds the {@linkplain JdbcLease lease} sends.
 * <p>
 * Committed messages are read and sent in the order of their positions. A position may be
 * committed after a higher one; then it is read and sent later, but never skipped.
 */
public final class JdbcOutbox implements Outbox {

	static final int WAITING = 0;

	/** Given up, and kept for a while for the instance that published it. */
	private static final int FAILED = 1;

	private static final long KEPT_MILLIS = Duration.ofHours(1).toMillis();

	private static final int PART = 200;

	private static final String INSERT = "INSERT INTO GOBRIDGE_OUTBOX (OUTBOX, MESSAGE, TOPIC, STORED_AT, STATE, CONTENT) "
			+ "VALUES (?, ?, ?, ?, 0, ?)";

	private static final String COUNT = "SELECT COUNT(*), MIN(STORED_AT) FROM GOBRIDGE_OUTBOX "
			+ "WHERE OUTBOX = ? AND STATE = 0";

	private static final String POSITIONS = "SELECT ID, OCTET_LENGTH(CONTENT) FROM GOBRIDGE_OUTBOX "
			+ "WHERE OUTBOX = ? AND STATE = 0 ORDER BY ID LIMIT ?";

	private static final String READ = "SELECT ID, CONTENT FROM GOBRIDGE_OUTBOX WHERE ID IN (:ids) ORDER BY ID";

	private static final String DELETE = "DELETE FROM GOBRIDGE_OUTBOX WHERE ID = ?";

	private static final String FAIL = "UPDATE GOBRIDGE_OUTBOX SET STATE = 1, FAILURE = ?, STORED_AT = ? WHERE ID = ?";

	private static final String FIND = "SELECT MESSAGE, STATE, FAILURE FROM GOBRIDGE_OUTBOX WHERE MESSAGE IN (:messages)";

	private static final String DELETE_TOLD = "DELETE FROM GOBRIDGE_OUTBOX WHERE MESSAGE = ? AND STATE = 1";

	private static final String DELETE_OLD = "DELETE FROM GOBRIDGE_OUTBOX WHERE OUTBOX = ? AND STATE = 1 "
			+ "AND STORED_AT < ?";

	private final JdbcStore store;

	private final OutboxTransactions transactions;

	private final JdbcText name;

	private final long maxRecords;

	private final String keys;

	private final SessionClock clock;

	private final JdbcLease lease;

	/** The last count, plus what was stored here since. */
	private final AtomicLong records = new AtomicLong();

	private final AtomicLong releases = new AtomicLong();

	private final OutboxWatch watch;

	private volatile @Nullable OutboxBroker broker;

	private volatile Size counted = Size.EMPTY;

	/** When the oldest of the kept failures happened. */
	private volatile @Nullable Instant oldestFailure;

	/** Whether the last read has found something, or the last count has failed. */
	private volatile boolean busy = true;

	/**
	 * Creates an outbox.
	 * @param store the database
	 * @param name the name of the outbox in it
	 * @param maxRecords how many messages at most; several instances may exceed it by
	 * what they store within a second
	 * @param keys the prefix of the session's property keys
	 * @param clock the time
	 */
	public JdbcOutbox(JdbcStore store, String name, int maxRecords, String keys, SessionClock clock) {
		this(store, new OutboxWatch(() -> store, clock), name, maxRecords, keys, clock);
	}

	/** Creates one of several outboxes in a database. */
	public JdbcOutbox(JdbcStore store, OutboxWatch watch, String name, int maxRecords, String keys,
			SessionClock clock) {
		this.store = store;
		this.watch = watch;
		this.transactions = new OutboxTransactions(store.transactions(), true);
		this.name = text("OUTBOX", name);
		this.maxRecords = maxRecords;
		this.keys = keys;
		this.clock = clock;
		this.lease = new JdbcLease(name, clock::nanoTime);
	}

	/** Has each tenure begin by recording its broker. Called before the first use. */
	public void sendsTo(OutboxBroker broker) {
		this.broker = broker;
	}

	private static JdbcText text(String column, String value) {
		return JdbcText.of("GOBRIDGE_OUTBOX", column, value);
	}

	JdbcText name() {
		return this.name;
	}

	@Override
	public boolean storesOnCaller() {
		return true;
	}

	@Override
	public boolean isShared() {
		return true;
	}

	@Override
	public Duration lease() {
		return JdbcLease.DURATION;
	}

	@Override
	public void open() {
		// A database may be unavailable for a while.
	}

	@Override
	public CompletableFuture<Void> store(OutboxRecord record) {
		byte[] content = OutboxCodec.encode(record);
		try {
			if (this.records.get() >= this.maxRecords) {
				throw new OutboxFullException(this.maxRecords, this.keys);
			}
			this.store.join((template) -> {
				PacketLimit.check(template, record.publish().topic(), content);
				return template.update(INSERT, this.name, record.id(), text("TOPIC", record.publish().topic()),
						record.storedAt().toEpochMilli(), content);
			});
		}
		catch (RuntimeException ex) {
			return CompletableFuture.failedFuture(ex);
		}
		this.records.incrementAndGet();
		return this.transactions.committed(record.id(), record.publish().topic());
	}

	@Override
	public void refused(RuntimeException failure) {
		this.transactions.veto(failure);
	}

	@Override
	public CompletableFuture<Boolean> hold() {
		OutboxBroker broker = this.broker;
		return take().thenCompose((held) -> (held && broker != null)
				? broker.record(this.store).thenApply((none) -> true) : CompletableFuture.completedFuture(held));
	}

	private CompletableFuture<Boolean> take() {
		return this.store.submit((template) -> {
			if (!this.lease.hold(template)) {
				return false;
			}
			template.update(DELETE_OLD, this.name, this.clock.now().toEpochMilli() - KEPT_MILLIS);
			return true;
		});
	}

	@Override
	public CompletableFuture<Boolean> renew() {
		Instant failure = this.oldestFailure;
		if (failure != null && failure.plusMillis(KEPT_MILLIS).isBefore(this.clock.now())) {
			return hold();
		}
		long before = this.releases.get();
		// A stop may have released it meanwhile, and it must then stay free.
		return this.watch.renew(this.lease)
			.thenCompose((renewed) -> (renewed || this.releases.get() != before)
					? CompletableFuture.completedFuture(renewed) : hold());
	}

	@Override
	public CompletableFuture<Void> release() {
		this.releases.incrementAndGet();
		return this.store.update(this.lease::release);
	}

	@Override
	public CompletableFuture<List<Entry>> read(Set<Long> except, int limit) {
		return this.store.submit((template) -> {
			List<Long> wanted = JdbcClient.create(template)
				.sql(POSITIONS)
				.param(this.name)
				.param(except.size() + limit)
				.query((ResultSetExtractor<List<Long>>) (rows) -> page(rows, except, limit));
			this.busy = !wanted.isEmpty();
			List<Entry> entries = new ArrayList<>(wanted.size());
			for (int from = 0; from < wanted.size(); from += PART) {
				entries.addAll(JdbcClient.create(template)
					.sql(READ)
					.param("ids", wanted.subList(from, Math.min(from + PART, wanted.size())))
					.query((row, number) -> entry(row))
					.list());
			}
			return entries;
		});
	}

	/**
	 * Chooses the rows before their content is queried: drivers load a whole result.
	 */
	private static List<Long> page(ResultSet rows, Set<Long> except, int limit) throws SQLException {
		List<Long> positions = new ArrayList<>();
		long bytes = 0;
		while (positions.size() < limit && bytes < PAGE_BYTES && rows.next()) {
			long position = rows.getLong(1);
			if (!except.contains(position)) {
				positions.add(position);
				bytes += rows.getLong(2);
			}
		}
		return positions;
	}

	private Entry entry(ResultSet row) throws SQLException {
		byte[] content = row.getBytes(2);
		return new Entry(row.getLong(1), OutboxCodec.decode(content, "in the database"), content.length);
	}

	@Override
	public CompletableFuture<Void> remove(Collection<Long> positions) {
		List<Object[]> removed = positions.stream().map((position) -> new Object[] { position }).toList();
		return this.store.update((template) -> template.batchUpdate(DELETE, removed))
			.thenRun(() -> this.records.addAndGet(-removed.size()));
	}

	@Override
	public CompletableFuture<Void> fail(Entry entry, MqttPublishException failure) {
		return this.store
			.update((template) -> template.update(FAIL, text("FAILURE", StoredFailure.encode(failure)),
					this.clock.now().toEpochMilli(), entry.position()))
			.thenRun(this.records::decrementAndGet);
	}

	@Override
	public CompletableFuture<Map<String, String>> outcomes(Collection<String> ids) {
		List<String> asked = List.copyOf(ids);
		if (asked.isEmpty()) {
			return CompletableFuture.completedFuture(Map.of());
		}
		return this.store.submit((template) -> outcomes(template, asked));
	}

	private static Map<String, String> outcomes(JdbcTemplate template, List<String> asked) {
		Map<String, String> outcomes = new HashMap<>();
		asked.forEach((id) -> outcomes.put(id, ""));
		List<Object[]> told = new ArrayList<>();
		for (int from = 0; from < asked.size(); from += PART) {
			JdbcClient.create(template)
				.sql(FIND)
				.param("messages", asked.subList(from, Math.min(from + PART, asked.size())))
				.query((row) -> {
					if (row.getInt(2) == WAITING) {
						outcomes.remove(row.getString(1));
					}
					else if (row.getInt(2) == FAILED) {
						outcomes.put(row.getString(1), JdbcText.read(row, "FAILURE"));
						told.add(new Object[] { row.getString(1) });
					}
				});
		}
		if (!told.isEmpty()) {
			template.batchUpdate(DELETE_TOLD, told);
		}
		return outcomes;
	}

	@Override
	public CompletableFuture<Size> size() {
		return this.store
			.<Size>submit((template) -> JdbcClient.create(template)
				.sql(COUNT)
				.param(this.name)
				.query((row, number) -> size(row))
				.single())
			.thenApply((size) -> {
				this.records.set(size.records());
				return size;
			});
	}

	@Override
	public CompletableFuture<Size> recentSize() {
		return this.watch.count(this).whenComplete((told, failure) -> {
			if (failure != null) {
				// The failure of a read is reported.
				this.busy = true;
			}
		}).thenApply((told) -> this.counted);
	}

	void counted(Size waiting, Size failed) {
		this.records.set(waiting.records());
		this.counted = waiting;
		this.oldestFailure = failed.oldest();
	}

	@Override
	public boolean isWorthReading() {
		return this.busy || this.counted.records() > 0;
	}

	private static Size size(ResultSet row) throws SQLException {
		long records = row.getLong(1);
		long oldest = row.getLong(2);
		return new Size(records, row.wasNull() ? null : Instant.ofEpochMilli(oldest));
	}

}
