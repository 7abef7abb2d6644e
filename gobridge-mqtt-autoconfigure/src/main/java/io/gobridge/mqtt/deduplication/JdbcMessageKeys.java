package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;

import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.BadSqlGrammarException;

import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.transaction.ApplicationTransaction;

/**
 * Records keys in the handler's transaction. The primary key decides between instances:
 * rows are read only after an insert has skipped some.
 * <p>
 * A redriven message whose key is known with another payload gets a second row, whose key
 * is the digest of both.
 * <p>
 * Keys that have aliases are looked up first. A message that is known under an alias is
 * then judged under that one, in the same way as any other. While the table may hold the
 * kind of key that this store does not write, each key has an alias of that kind.
 */
final class JdbcMessageKeys implements MessageKeys {

	/** For conflicts before the handler is called, which cost the message no retry. */
	private static final int ATTEMPTS = 8;

	private final KeyDatabases databases;

	private final HandlerTransaction transaction;

	private final DataSource dataSource;

	private final byte[] application;

	private final SortedKeyFormat sorted;

	private final DeduplicationKeys kind;

	private final LongSupplier expiry;

	/** Whether the handler's transaction reads committed, as a look-up has found out. */
	private final Map<KeyTable, Boolean> readCommitted = Collections.synchronizedMap(new WeakHashMap<>());

	/**
	 * Creates a store.
	 * @param kind how new keys are stored
	 * @param expiry when a key that is written now expires, in epoch milliseconds
	 */
	JdbcMessageKeys(KeyDatabases databases, HandlerTransaction transaction, String application, DeduplicationKeys kind,
			LongSupplier expiry) {
		this.databases = databases;
		this.transaction = transaction;
		this.dataSource = transaction.dataSource();
		this.application = application.getBytes(StandardCharsets.UTF_8);
		this.sorted = new SortedKeyFormat(application);
		this.kind = kind;
		this.expiry = expiry;
	}

	@Override
	public <T> T transact(List<Key> keys, boolean redriven, Work<T> work) throws Exception {
		KeyTable table = this.databases.current();
		table.schema().prepare();
		List<DeduplicationKeys> kinds = kindsIn(table);
		Supplier<List<StoredKey>> rows = lookUp(table, keys.stream().map((key) -> candidates(key, kinds)).toList());
		for (int attempt = 1;; attempt++) {
			Claim claim = new Claim(table, rows, redriven);
			try {
				return this.transaction.execute(() -> {
					ConnectionAbort abort = new ConnectionAbort(this.dataSource);
					try (abort) {
						return claim.run(work);
					}
				});
			}
			catch (ConcurrencyFailureException ex) {
				if (claim.made || attempt == ATTEMPTS) {
					throw ex;
				}
			}
			catch (BadSqlGrammarException ex) {
				throw claim.made ? ex : table.schema().refused(ex);
			}
		}
	}

	/** The kind that is written, and then the other if the table may hold it. */
	private List<DeduplicationKeys> kindsIn(KeyTable table) {
		DeduplicationKeys other = (this.kind == DeduplicationKeys.SORTED) ? DeduplicationKeys.DIGEST
				: DeduplicationKeys.SORTED;
		return table.census().mayHold(other) ? List.of(this.kind, other) : List.of(this.kind);
	}

	/** The key that a new message gets, and then its aliases. */
	private List<StoredKey> candidates(Key key, List<DeduplicationKeys> kinds) {
		List<Alias> names = new ArrayList<>();
		names.add(new Alias(key.value(), key.series(), false));
		names.addAll(key.aliases());
		List<StoredKey> candidates = new ArrayList<>();
		for (Alias name : names) {
			byte[] digest = Key.digest(this.application, name.value());
			for (DeduplicationKeys kind : kinds) {
				byte[] value = (kind == DeduplicationKeys.SORTED)
						? this.sorted.key(digest, name.series(), KeyNumbers.in(key.text())) : digest;
				candidates.add(new StoredKey(value, key.payload(), kind, name.ambiguous()));
			}
		}
		return candidates;
	}

	/**
	 * Returns what gives the handler's transaction its keys. Unless that is known to read
	 * committed, the aliases are read now, in another one: a read before the insert would
	 * fix a snapshot too early, and make serializable transactions conflict.
	 */
	private Supplier<List<StoredKey>> lookUp(KeyTable table, List<List<StoredKey>> keys) throws Exception {
		if (keys.stream().allMatch((candidates) -> candidates.size() == 1)
				|| this.readCommitted.getOrDefault(table, false)) {
			return () -> resolveAliases(table, keys);
		}
		try {
			List<StoredKey> resolved = this.transaction.execute(() -> {
				if (!this.readCommitted.containsKey(table)) {
					this.readCommitted.put(table, table.isReadCommitted());
				}
				return resolveAliases(table, keys);
			});
			return () -> resolved;
		}
		catch (BadSqlGrammarException ex) {
			throw table.schema().refused(ex);
		}
	}

	private static List<StoredKey> resolveAliases(KeyTable table, List<List<StoredKey>> keys) {
		List<byte[]> aliases = keys.stream()
			.flatMap((candidates) -> candidates.stream().skip(1))
			.map(StoredKey::value)
			.toList();
		// Most messages are new, and for those the aliases alone tell enough.
		Map<ByteBuffer, KeyTable.Row> rows = (aliases.isEmpty() || table.find(aliases).isEmpty()) ? Map.of()
				: findWithPayloads(table, keys.stream().flatMap(List::stream).toList());
		return keys.stream().map((candidates) -> resolve(candidates, rows)).toList();
	}

	private static Map<ByteBuffer, KeyTable.Row> findWithPayloads(KeyTable table, List<StoredKey> keys) {
		return table.find(keys.stream().flatMap((key) -> Stream.of(key.value(), key.withPayload().value())).toList());
	}

	/** Prefers a candidate that knows the payload, and then one that knows the key. */
	private static StoredKey resolve(List<StoredKey> candidates, Map<ByteBuffer, KeyTable.Row> rows) {
		if (rows.isEmpty()) {
			return candidates.get(0);
		}
		Stream<StoredKey> samePayload = candidates.stream().filter((candidate) -> isRecorded(candidate, rows));
		Stream<StoredKey> sameKey = candidates.stream()
			.filter((candidate) -> !candidate.ambiguous() && rows.containsKey(ByteBuffer.wrap(candidate.value())));
		return Stream.concat(samePayload, sameKey).findFirst().orElse(candidates.get(0));
	}

	/** Whether a key is known with this payload, as its first or as a redriven one. */
	private static boolean isRecorded(StoredKey key, Map<ByteBuffer, KeyTable.Row> rows) {
		KeyTable.Row row = rows.get(ByteBuffer.wrap(key.value()));
		return row != null && (Arrays.equals(row.payload(), key.payload())
				|| rows.containsKey(ByteBuffer.wrap(key.withPayload().value())));
	}

	/** The keys of one transaction. */
	private final class Claim {

		private final KeyTable table;

		private final long id = ThreadLocalRandom.current().nextLong();

		private final long expiresAt = JdbcMessageKeys.this.expiry.getAsLong();

		private final Supplier<List<StoredKey>> lookUp;

		private final boolean redriven;

		private List<StoredKey> keys = List.of();

		/** One of the rows that this transaction has written. */
		private byte @Nullable [] written;

		private boolean made;

		Claim(KeyTable table, Supplier<List<StoredKey>> lookUp, boolean redriven) {
			this.table = table;
			this.lookUp = lookUp;
			this.redriven = redriven;
		}

		<T> T run(Work<T> work) throws Exception {
			this.keys = this.lookUp.get();
			List<Verdict> verdicts = make();
			T result = work.run(verdicts);
			releaseFrom(work.usedKeys(this.keys.size()), verdicts);
			return result;
		}

		/** Deletes the rows of the messages that the work has left for later. */
		private void releaseFrom(int used, List<Verdict> verdicts) {
			List<byte[]> unused = IntStream.range(used, this.keys.size())
				.filter((i) -> verdicts.get(i) == Verdict.NEW)
				.mapToObj((i) -> this.keys.get(i).value())
				.toList();
			if (!unused.isEmpty()) {
				int kept = verdicts.subList(0, used).indexOf(Verdict.NEW);
				this.written = (kept >= 0) ? this.keys.get(kept).value() : null;
				this.table.release(unused, this.id);
			}
		}

		private void requireIntact() {
			if (this.written != null) {
				this.table.requireIntact(this.written, this.id);
			}
		}

		private List<Verdict> make() {
			ApplicationTransaction transaction = this.table.transaction();
			Map<byte[], StoredKey> first = new TreeMap<>(Arrays::compareUnsigned);
			this.keys.forEach((key) -> first.putIfAbsent(key.value(), key));
			List<Verdict> verdicts;
			if (this.table.insert(List.copyOf(first.values()), this.id, this.expiresAt) == this.keys.size()) {
				this.written = this.keys.get(0).value();
				verdicts = Collections.nCopies(this.keys.size(), Verdict.NEW);
			}
			else {
				Map<ByteBuffer, KeyTable.Row> rows = findWithPayloads(this.table, this.keys);
				verdicts = this.keys.stream().map((key) -> judge(key, first.get(key.value()) == key, rows)).toList();
			}
			if (this.written != null) {
				// Runs after the application's before-commit callbacks, which may catch
				// errors too.
				transaction.<Runnable>check(this, () -> this::requireIntact);
			}
			this.made = true;
			return verdicts;
		}

		private Verdict judge(StoredKey key, boolean first, Map<ByteBuffer, KeyTable.Row> rows) {
			KeyTable.Row row = rows.get(ByteBuffer.wrap(key.value()));
			if (row == null) {
				throw new ConcurrencyFailureException("A known key was deleted before it could be read");
			}
			if (first && row.claim() == this.id) {
				this.written = key.value();
				return Verdict.NEW;
			}
			if (isRecorded(key, rows)) {
				return Verdict.DUPLICATE;
			}
			if (!this.redriven) {
				return Verdict.REUSED;
			}
			StoredKey second = key.withPayload();
			// The second row is only found through the first.
			this.table.keep(key.value(), this.expiresAt);
			if (this.table.insert(List.of(second), this.id, this.expiresAt) == 0) {
				return Verdict.DUPLICATE;
			}
			this.written = second.value();
			return Verdict.NEW;
		}

	}

}
