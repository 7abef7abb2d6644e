package io.gobridge.mqtt.outbox;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.transaction.ApplicationTransaction;
import io.gobridge.mqtt.transaction.Database;
import io.gobridge.mqtt.transaction.TransactionTracker;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.ResultSetExtractor;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * An outbox in the application's database, shared by its instances. A message is written
 * by the thread that publishes it: in its Spring transaction if it has one on this
 * database, otherwise in a transaction of its own. If that thread does not reach the
 * {@linkplain OutboxTable table}, as with a tenant selected, a store's thread writes it.
 * <p>
 * The instance that holds the {@linkplain JdbcLease lease} sends.
 * <p>
 * Committed messages are read and sent in the order of their positions. A position may be
 * committed after a higher one; then it is read and sent later, but never skipped. After
 * a failover the database gives lost positions to other messages, so a position only
 * sorts, and the key of a message is its identifier.
 * <p>
 * A row that is gone may have been sent, or lost in a failover. So the sender leaves a
 * receipt in place of another instance's message, which that instance deletes.
 */
public final class JdbcOutbox implements Outbox {

	static final int WAITING = 0;

	/** A receipt: the message is done, and has an empty failure if it was confirmed. */
	private static final int DONE = 1;

	/**
	 * Ends the name of a lease's holder. Without it, a replica of cf3a79a6 would count a
	 * row that is gone as sent.
	 */
	private static final String LEAVES_RECEIPTS = " receipts-1";

	private static final long KEPT_MILLIS = Duration.ofHours(1).toMillis();

	/** Shorter than for a failure, since every message of a busy standby has one. */
	private static final long CONFIRMATION_KEPT_MILLIS = Duration.ofMinutes(1).toMillis();

	private static final int PART = 200;

	private static final int SCANNED_ROWS = 4096;

	private static final String COUNT = "SELECT COUNT(*), MIN(STORED_AT) FROM GOBRIDGE_OUTBOX "
			+ "WHERE OUTBOX = ? AND STATE = 0";

	private static final String WAITING_SIZES = "SELECT MESSAGE, OCTET_LENGTH(CONTENT), ID FROM GOBRIDGE_OUTBOX "
			+ "WHERE OUTBOX = ? AND STATE = 0 ORDER BY ID LIMIT ?";

	private static final String SIZES = "SELECT MESSAGE, OCTET_LENGTH(CONTENT) FROM GOBRIDGE_OUTBOX WHERE MESSAGE IN (:ids)";

	/** Without a hint, MariaDB begins each part at the newest row again. */
	private static final String SCAN = "SELECT MESSAGE, TOPIC, ID FROM GOBRIDGE_OUTBOX{hint} "
			+ "WHERE OUTBOX = ? AND STATE = 0 AND ID < ? ORDER BY ID DESC LIMIT ?";

	private static final String READ = "SELECT MESSAGE, CONTENT FROM GOBRIDGE_OUTBOX "
			+ "WHERE MESSAGE IN (:ids) AND STATE = 0 ORDER BY ID";

	static final String DELETE = "DELETE FROM GOBRIDGE_OUTBOX WHERE MESSAGE = ?";

	private static final String RECEIPT = "UPDATE GOBRIDGE_OUTBOX SET STATE = 1, FAILURE = ?, STORED_AT = ?, CONTENT = ? "
			+ "WHERE MESSAGE = ?";

	private static final String FIND = "SELECT MESSAGE, STATE, FAILURE FROM GOBRIDGE_OUTBOX WHERE MESSAGE IN (:messages)";

	private static final String DELETE_TOLD = "DELETE FROM GOBRIDGE_OUTBOX WHERE MESSAGE = ? AND STATE = 1";

	private static final String DELETE_OLD = "DELETE FROM GOBRIDGE_OUTBOX WHERE OUTBOX = ? AND STATE = 1 "
			+ "AND STORED_AT < ?";

	private final JdbcStore store;

	private final OutboxTransactions transactions;

	private final String plainName;

	private final JdbcText name;

	private final long maxRecords;

	private final String keys;

	private final SessionClock clock;

	private final JdbcLease lease;

	/** The last count, plus what was stored here since. */
	private final AtomicLong records = new AtomicLong();

	private final AtomicLong releases = new AtomicLong();

	private final OutboxPoll watch;

	private final OutboxTable table;

	private volatile @Nullable OutboxBroker broker;

	private volatile BooleanSupplier mayCreateLease = () -> true;

	private volatile Size counted = Size.EMPTY;

	/** The time of the oldest receipt. */
	private volatile @Nullable Instant oldestReceipt;

	/** Whether a poll or the last read suggests that the next read finds something. */
	private volatile boolean busy = true;

	/** Whether the last read has failed, which only a further read shows to be over. */
	private volatile boolean unread;

	/** Whether a count has failed since the last read. */
	private final AtomicBoolean uncounted = new AtomicBoolean();

	/**
	 * That of the last message read, or 0. Only for peeks: every read begins at the
	 * start.
	 */
	private volatile long lastPosition;

	private volatile boolean closed;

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
		this(store, new OutboxPoll(() -> store, clock), new OutboxTable(store.home(), clock), name, maxRecords, keys,
				clock);
	}

	/** Creates one of several outboxes in a database. */
	public JdbcOutbox(JdbcStore store, OutboxPoll watch, OutboxTable table, String name, int maxRecords, String keys,
			SessionClock clock) {
		this.store = store;
		this.watch = watch;
		this.transactions = new OutboxTransactions(store.transactions(), true);
		this.table = table;
		this.plainName = name;
		this.name = text("OUTBOX", name);
		this.maxRecords = maxRecords;
		this.keys = keys;
		this.clock = clock;
		this.lease = new JdbcLease(name, clock::nanoTime, lease(), LEAVES_RECEIPTS);
	}

	/**
	 * Has each tenure begin by checking and recording its broker. Called before the first
	 * use.
	 */
	public void sendsTo(OutboxBroker broker) {
		this.broker = broker;
	}

	/**
	 * Lets only the certain leader of the session create the outbox's lease. A former
	 * leader that was frozen would otherwise bring it back after an erasure.
	 */
	public void createsLeaseIf(BooleanSupplier leads) {
		this.mayCreateLease = leads;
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
		return this.clock.leaseTime(JdbcLease.DURATION);
	}

	@Override
	public void open() {
		// Early, since publishers may soon hold all connections. Nothing waits for the
		// answer: a database may be unavailable for a while.
		if (this.store.home().known() == null) {
			this.store.home().ask();
		}
	}

	@Override
	public void close() {
		this.closed = true;
		this.watch.remove(this);
	}

	@Override
	public CompletableFuture<Void> store(OutboxRecord record) {
		return store(record, Duration.ZERO);
	}

	@Override
	public CompletableFuture<Void> store(OutboxRecord record, Duration maxWait) {
		OutboxRow row = OutboxRow.of(this.plainName, record);
		try {
			OutboxBroker broker = this.broker;
			if (broker != null) {
				broker.checkWrite(this.store, maxWait);
			}
			checkRoom(this.records.get());
			ApplicationTransaction transaction = this.store.transactions().current();
			CompletableFuture<Void> stored = (transaction != null) ? storeIn(transaction, row) : storeAlone(row);
			this.records.incrementAndGet();
			return stored;
		}
		catch (RuntimeException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	private void checkRoom(long used) {
		if (used >= this.maxRecords) {
			throw new OutboxFullException(this.maxRecords, this.keys);
		}
	}

	private CompletableFuture<Void> storeIn(ApplicationTransaction transaction, OutboxRow row) {
		if (!transaction.hasLastStep(this)) {
			String reached = insert(row, this.transactions.qualifiedTable(transaction));
			if (reached != null) {
				return this.transactions.committed(row.id(), row.topic(), reached);
			}
			this.table.warnOfOtherDatabase();
		}
		DeferredRows deferred = transaction.lastStep(this, () -> new DeferredRows(this.store, transaction));
		checkRoom(deferred.size());
		return deferred.add(row);
	}

	private CompletableFuture<Void> storeAlone(OutboxRow row) {
		if (insert(row, null) == null) {
			this.store.home().write((template) -> row.insert(template, OutboxTable.NAME));
		}
		if (TransactionTracker.isWriting()) {
			this.table.warnOfOtherManager();
		}
		return CompletableFuture.completedFuture(null);
	}

	/**
	 * Inserts a row on the caller's connection.
	 * @param known the name of the table, if that is known
	 * @return that name, or {@code null} if the connection does not reach the table
	 */
	private @Nullable String insert(OutboxRow row, @Nullable String known) {
		return this.store.<Optional<String>>join((template) -> {
			Optional<String> reached = (known != null) ? Optional.of(known) : template
				.execute((Connection connection) -> Optional.ofNullable(this.table.nameOn(connection, this.name)));
			reached.ifPresent((table) -> row.insert(template, table));
			return reached;
		}).orElse(null);
	}

	@Override
	public void refused(RuntimeException failure) {
		this.transactions.veto(failure);
	}

	@Override
	public CompletableFuture<Boolean> hold() {
		OutboxBroker broker = this.broker;
		return (broker != null) ? broker.hold(this.store, this::take, this::size) : take();
	}

	private CompletableFuture<Boolean> take() {
		return this.store.submitJointly((template) -> {
			if (!this.lease.hold(template, this.mayCreateLease)) {
				this.lastPosition = 0;
				return false;
			}
			template.update(DELETE_OLD, this.name, this.clock.now().toEpochMilli() - KEPT_MILLIS);
			// Otherwise each renewal would delete again, until the next count.
			this.oldestReceipt = null;
			return true;
		});
	}

	@Override
	public CompletableFuture<Boolean> renew() {
		Instant receipt = this.oldestReceipt;
		if (receipt != null && receipt.plusMillis(KEPT_MILLIS).isBefore(this.clock.now())) {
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
		OutboxBroker broker = this.broker;
		if (broker != null) {
			broker.released();
		}
		this.releases.incrementAndGet();
		this.lastPosition = 0;
		return this.store.updateJointly(this.lease::release);
	}

	@Override
	public CompletableFuture<List<Entry>> read(Set<String> except, int limit) {
		return this.store.<List<Entry>>submitJointly((template) -> {
			JdbcClient client = JdbcClient.create(template);
			// First, so that what a poll finds meanwhile is not forgotten.
			this.busy = false;
			long begun = this.clock.nanoTime();
			List<String> wanted = client.sql(WAITING_SIZES)
				.param(this.name)
				.param(except.size() + limit)
				.query((ResultSetExtractor<List<String>>) (rows) -> page(rows, except, limit));
			if (this.uncounted.getAndSet(false)) {
				this.watch.charge(this.clock.nanoTime() - begun);
			}
			if (!wanted.isEmpty() && !this.watch.isResting()) {
				this.busy = true;
			}
			return entries(client, wanted);
		}).whenComplete((entries, failure) -> this.unread = failure != null);
	}

	@Override
	public CompletableFuture<List<Entry>> read(List<String> keys) {
		return this.store.submitJointly((template) -> {
			JdbcClient client = JdbcClient.create(template);
			Map<String, Long> sizes = new HashMap<>();
			for (List<String> part : JdbcStatements.parts(keys, PART)) {
				client.sql(SIZES).param("ids", part).query((row) -> {
					sizes.put(row.getString(1), row.getLong(2));
				});
			}
			Map<String, Entry> found = new HashMap<>();
			long bytes = 0;
			// A row may vanish after it was measured, which leaves room for further rows.
			for (int next = 0; next < keys.size() && bytes < PAGE_BYTES;) {
				int first = next;
				while (next < keys.size() && bytes < PAGE_BYTES) {
					bytes += sizes.getOrDefault(keys.get(next++), 0L);
				}
				entries(client, keys.subList(first, next)).forEach((entry) -> found.put(entry.key(), entry));
				bytes = found.values().stream().mapToLong(Entry::bytes).sum();
			}
			List<Entry> ordered = new ArrayList<>(found.size());
			for (String key : keys) {
				Entry entry = found.get(key);
				if (entry != null) {
					ordered.add(entry);
				}
			}
			return ordered;
		});
	}

	private List<Entry> entries(JdbcClient client, List<String> keys) {
		List<Entry> entries = new ArrayList<>(keys.size());
		for (List<String> part : JdbcStatements.parts(keys, PART)) {
			entries.addAll(client.sql(READ).param("ids", part).query((row, number) -> entry(row)).list());
		}
		return entries;
	}

	@Override
	public CompletableFuture<Void> scan(Consumer<Listed> visitor) {
		this.busy = false;
		return scanBelow(Long.MAX_VALUE, visitor).whenComplete((none, failure) -> this.unread = failure != null);
	}

	private static String scanQuery(JdbcTemplate template) {
		return template
			.execute((Connection connection) -> SCAN.replace("{hint}", Database.of(connection).sql().primaryKeyHint()));
	}

	/** Takes a transaction for each part, so that a renewal need not wait for all. */
	private CompletableFuture<Void> scanBelow(long position, Consumer<Listed> visitor) {
		return this.store.<List<Map.Entry<Long, Listed>>>submitJointly((template) -> template.query(scanQuery(template),
				(row, number) -> Map.entry(row.getLong(3), new Listed(row.getString(1), JdbcText.read(row, "TOPIC"))),
				this.name, position, SCANNED_ROWS))
			.thenCompose((rows) -> {
				if (position == Long.MAX_VALUE && !rows.isEmpty()) {
					this.lastPosition = rows.get(0).getKey();
				}
				rows.forEach((row) -> visitor.accept(row.getValue()));
				return (rows.size() < SCANNED_ROWS) ? CompletableFuture.completedFuture(null)
						: scanBelow(rows.get(rows.size() - 1).getKey(), visitor);
			});
	}

	/**
	 * Chooses the rows before their content is queried: drivers load a whole result.
	 */
	private List<String> page(ResultSet rows, Set<String> except, int limit) throws SQLException {
		List<String> keys = new ArrayList<>();
		long bytes = 0;
		while (keys.size() < limit && bytes < PAGE_BYTES && rows.next()) {
			String key = rows.getString(1);
			if (!except.contains(key)) {
				keys.add(key);
				this.lastPosition = rows.getLong(3);
				bytes += rows.getLong(2);
			}
		}
		return keys;
	}

	private Entry entry(ResultSet row) throws SQLException {
		byte[] content = row.getBytes(2);
		return new Entry(row.getString(1), OutboxCodec.decode(content, "in the database"), content.length);
	}

	@Override
	public CompletableFuture<Void> remove(Collection<String> keys) {
		return takeOut(DELETE, keys.stream().map((key) -> new Object[] { key }).toList());
	}

	@Override
	public CompletableFuture<Void> confirm(Collection<String> keys) {
		return leaveReceipts(keys, "", CONFIRMATION_KEPT_MILLIS);
	}

	@Override
	public CompletableFuture<Void> fail(Entry entry, MqttPublishException failure) {
		return leaveReceipts(List.of(entry.key()), StoredFailure.encode(failure), KEPT_MILLIS);
	}

	private CompletableFuture<Void> leaveReceipts(Collection<String> keys, String failure, long keptMillis) {
		// A sender deletes a receipt an hour after its time, so date it back.
		long time = this.clock.now().toEpochMilli() + keptMillis - KEPT_MILLIS;
		return takeOut(RECEIPT,
				keys.stream().map((key) -> new Object[] { text("FAILURE", failure), time, new byte[0], key }).toList());
	}

	private CompletableFuture<Void> takeOut(String statement, List<Object[]> rows) {
		return this.store.updateJointly((template) -> template.batchUpdate(statement, rows))
			.thenRun(() -> this.records.addAndGet(-rows.size()));
	}

	@Override
	public CompletableFuture<Map<String, String>> outcomes(Collection<String> ids) {
		List<String> asked = List.copyOf(ids);
		if (asked.isEmpty()) {
			return CompletableFuture.completedFuture(Map.of());
		}
		return this.store.submitJointly((template) -> outcomes(template, asked));
	}

	private Map<String, String> outcomes(JdbcTemplate template, List<String> asked) {
		Map<String, String> outcomes = new HashMap<>();
		asked.forEach((id) -> outcomes.put(id, StoredFailure.VANISHED));
		List<Object[]> told = new ArrayList<>();
		for (List<String> part : JdbcStatements.parts(asked, PART)) {
			JdbcClient.create(template).sql(FIND).param("messages", part).query((row) -> {
				if (row.getInt(2) == WAITING) {
					outcomes.remove(row.getString(1));
				}
				else if (row.getInt(2) == DONE) {
					outcomes.put(row.getString(1), JdbcText.read(row, "FAILURE"));
					told.add(new Object[] { row.getString(1) });
				}
			});
		}
		template.batchUpdate(DELETE_TOLD, told);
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
		OutboxBroker broker = this.broker;
		if (broker != null) {
			broker.prepare(this.store);
		}
		return this.watch.count(this).whenComplete((told, failure) -> {
			if (this.closed) {
				// A late count has joined the watch again.
				close();
			}
			if (failure != null) {
				// The failure of a read is reported.
				this.uncounted.set(true);
				this.busy = true;
			}
		}).thenApply((told) -> this.counted);
	}

	void counted(Size waiting, Size receipts) {
		this.records.set(waiting.records());
		this.counted = waiting;
		this.oldestReceipt = receipts.oldest();
		if (waiting.records() > 0) {
			found();
		}
	}

	/** A poll has seen a waiting message. */
	void found() {
		this.busy = true;
	}

	long lastPosition() {
		return this.lastPosition;
	}

	/**
	 * Whether publishes have used half of the room that the last count left. Only a count
	 * shows that another instance has sent them, so without one the outbox would seem
	 * full.
	 */
	boolean needsCount() {
		long known = this.counted.records();
		long added = this.records.get() - known;
		return added > 0 && 2 * added >= this.maxRecords - known;
	}

	@Override
	public boolean isWorthReading() {
		return this.busy || ((this.unread || this.counted.records() > 0) && !this.watch.isResting());
	}

	private static Size size(ResultSet row) throws SQLException {
		long records = row.getLong(1);
		long oldest = row.getLong(2);
		return new Size(records, row.wasNull() ? null : Instant.ofEpochMilli(oldest));
	}

}
