package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.StoreTransaction;
import org.jspecify.annotations.Nullable;

/**
 * An outbox in the embedded store, up to a number of messages. Messages stored
 * concurrently share one write to the disk. They are sent in commit order.
 * <p>
 * The process that has the file open holds the outbox; within the process, the first to
 * ask does. The holder is identified by an object, since several application contexts of
 * a process share one store.
 */
public final class EmbeddedOutbox implements Outbox {

	private static final String MESSAGES = "outbox:";

	/** The latest format ever written, by the name of the outbox. */
	private static final String FORMAT = "outbox-format";

	private final EmbeddedStore store;

	private final String name;

	private final String table;

	private final int maxRecords;

	private final String keys;

	private final Place place;

	/** The writes that the store has not finished. */
	private final AtomicInteger writes = new AtomicInteger();

	/** The last count, which refuses a message before it takes room in the queue. */
	private volatile long records;

	/**
	 * The topics by key, so that successive scans read each message from the disk only
	 * once. Only used on the thread of the store.
	 */
	private final NavigableMap<String, String> topics = new TreeMap<>();

	/**
	 * Creates an outbox.
	 * @param store where the messages are kept
	 * @param name the name of the outbox in it
	 * @param maxRecords how many at most
	 * @param keys the prefix of the session's property keys
	 * @param place shared by all outboxes of this store and name in this process
	 */
	public EmbeddedOutbox(EmbeddedStore store, String name, int maxRecords, String keys, Place place) {
		this.store = store;
		this.name = name;
		this.table = MESSAGES + name;
		this.maxRecords = maxRecords;
		this.keys = keys;
		this.place = place;
	}

	/**
	 * Counts all outbox messages in a store.
	 * @param transaction the view of the store
	 * @return the counts by outbox name
	 */
	public static Map<String, Long> countByName(StoreTransaction transaction) {
		return transaction.sizes(MESSAGES);
	}

	/** Deletes an outbox with all its messages. */
	public static void erase(StoreTransaction transaction, String name) {
		transaction.clear(MESSAGES + name);
		transaction.remove(FORMAT, name);
	}

	@Override
	public boolean storesOnCaller() {
		return false;
	}

	@Override
	public boolean isShared() {
		return false;
	}

	@Override
	public @Nullable Duration lease() {
		return null;
	}

	@Override
	public void open() {
		this.store.call(this::checkFormat);
	}

	private boolean checkFormat(StoreTransaction transaction) {
		byte[] format = transaction.get(FORMAT, this.name);
		if (format != null && format[0] > OutboxCodec.VERSION) {
			throw OutboxCodec.unknownFormat(format[0], location());
		}
		return format != null;
	}

	private String location() {
		return this.store.directory().toString();
	}

	@Override
	public CompletableFuture<Void> store(OutboxRecord record) {
		// One write at a time gets through to a full outbox, so the count cannot go
		// stale.
		if (this.writes.get() > 0 && this.records >= this.maxRecords) {
			return CompletableFuture.failedFuture(new OutboxFullException(this.maxRecords, this.keys));
		}
		byte[] bytes = OutboxCodec.encode(record);
		this.writes.incrementAndGet();
		return this.store.<@Nullable Void>submit((transaction) -> {
			this.records = transaction.size(this.table);
			if (this.records >= this.maxRecords) {
				throw new OutboxFullException(this.maxRecords, this.keys);
			}
			if (!checkFormat(transaction)) {
				transaction.put(FORMAT, this.name, new byte[] { OutboxCodec.VERSION });
			}
			transaction.put(this.table, key(this.place.next(transaction.lastKey(this.table))), bytes);
			return null;
		}).whenComplete((none, thrown) -> this.writes.decrementAndGet());
	}

	private static String key(long position) {
		return HexFormat.of().toHexDigits(position);
	}

	private static long position(String key) {
		return Long.parseLong(key, 16);
	}

	@Override
	public CompletableFuture<Boolean> hold() {
		// Runs only if this process has the file or can open it.
		return this.store.<Boolean>submit((transaction) -> {
			checkFormat(transaction);
			this.topics.clear();
			return this.place.holder.compareAndSet(null, this) || this.place.holder.get() == this;
		});
	}

	@Override
	public CompletableFuture<Void> release() {
		this.place.holder.compareAndSet(this, null);
		return CompletableFuture.completedFuture(null);
	}

	@Override
	public CompletableFuture<List<Entry>> read(Set<String> except, int limit) {
		return this.store.submit((transaction) -> {
			this.topics.clear();
			List<String> keys = new ArrayList<>();
			transaction.forEachKey(this.table, (key) -> {
				if (!except.contains(key)) {
					keys.add(key);
				}
				return keys.size() < limit;
			});
			return entries(transaction, keys);
		});
	}

	@Override
	public CompletableFuture<List<Entry>> read(List<String> keys) {
		return this.store.submit((transaction) -> entries(transaction, keys));
	}

	private List<Entry> entries(StoreTransaction transaction, List<String> keys) {
		List<Entry> entries = new ArrayList<>(keys.size());
		long total = 0;
		for (int i = 0; i < keys.size() && total < PAGE_BYTES; i++) {
			byte[] bytes = transaction.get(this.table, keys.get(i));
			if (bytes != null) {
				entries.add(new Entry(keys.get(i), OutboxCodec.decode(bytes, location()), bytes.length));
				total += bytes.length;
			}
		}
		return entries;
	}

	@Override
	public CompletableFuture<Void> scan(Consumer<Listed> visitor) {
		return this.store.<Boolean>submit((transaction) -> {
			if (!readTopics(transaction)) {
				return false;
			}
			this.topics.descendingMap().forEach((key, topic) -> visitor.accept(new Listed(key, topic)));
			return true;
		}).thenCompose((done) -> done ? CompletableFuture.completedFuture(null) : scan(visitor));
	}

	/**
	 * Reads the topics of one more page, so that writes need not wait for a whole
	 * backlog.
	 * @return whether all topics are known
	 */
	private boolean readTopics(StoreTransaction transaction) {
		AtomicLong total = new AtomicLong();
		transaction.forEachAfter(this.table, this.topics.isEmpty() ? "" : this.topics.lastKey(), (key, bytes) -> {
			this.topics.put(key, OutboxCodec.decode(bytes, location()).publish().topic().intern());
			return total.addAndGet(bytes.length) < PAGE_BYTES;
		});
		return total.get() < PAGE_BYTES;
	}

	@Override
	public CompletableFuture<Void> remove(Collection<String> keys) {
		List<String> removed = List.copyOf(keys);
		return this.store.update((transaction) -> {
			removed.forEach((key) -> transaction.remove(this.table, key));
			removed.forEach(this.topics::remove);
			this.records = transaction.size(this.table);
		});
	}

	@Override
	public CompletableFuture<Size> size() {
		return this.store.submit((transaction) -> {
			List<Instant> oldest = new ArrayList<>(1);
			transaction.forEachAfter(this.table, "", (key, bytes) -> {
				oldest.add(OutboxCodec.decode(bytes, location()).storedAt());
				return false;
			});
			return new Size(transaction.size(this.table), oldest.isEmpty() ? null : oldest.get(0));
		});
	}

	/**
	 * Shared by the outboxes of one store and name within a process.
	 */
	public static final class Place {

		private final AtomicReference<@Nullable EmbeddedOutbox> holder = new AtomicReference<>();

		/** Only used on the thread of the store. */
		private long last;

		/**
		 * A position is never reused while this process lives: a late removal must not
		 * hit another message.
		 */
		private long next(@Nullable String lastKey) {
			this.last = Math.max(this.last, (lastKey != null) ? position(lastKey) : 0) + 1;
			return this.last;
		}

	}

}
