package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.sql.DataSource;

import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.BadSqlGrammarException;

import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.transaction.DatabaseFailures;

/**
 * Records keys in the handler's transaction. The primary key decides between instances:
 * rows are read only after an insert has skipped some. A shared transaction instead reads
 * its keys first and inserts them last.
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
		KeyTable table = currentTable();
		List<List<StoredKey>> candidates = candidates(table, keys);
		Supplier<List<StoredKey>> resolved = candidates.stream().allMatch((each) -> each.size() == 1)
				? () -> resolveAliases(table, candidates) : lookUp(table, () -> resolveAliases(table, candidates));
		for (int attempt = 1;; attempt++) {
			KeyClaim claim = new KeyClaim(table, this.expiry.getAsLong(), redriven);
			try {
				return this.transaction.execute(() -> work.run(claim.make(resolved.get())));
			}
			catch (BadSqlGrammarException ex) {
				throw claim.isMade() ? ex : table.schema().refused(ex);
			}
			catch (DataAccessException ex) {
				if (claim.isMade() || attempt == ATTEMPTS || !DatabaseFailures.mayBeConflict(ex)) {
					throw ex;
				}
			}
		}
	}

	@Override
	public <T> T transactShared(List<Key> keys, Work<T> work) throws Exception {
		KeyTable table = currentTable();
		List<List<StoredKey>> candidates = candidates(table, keys);
		Supplier<LateKeys> read = lookUp(table, () -> LateKeys.read(table, resolveAliases(table, candidates)));
		return this.transaction.execute(() -> {
			LateKeys late = read.get();
			T result = work.run(late.verdicts());
			OpenTransaction.current().writeLast(() -> late.insert(work.usedKeys(keys.size()), this.expiry.getAsLong()));
			return result;
		});
	}

	private KeyTable currentTable() {
		KeyTable table = this.databases.current();
		table.schema().prepare();
		return table;
	}

	private List<List<StoredKey>> candidates(KeyTable table, List<Key> keys) {
		List<DeduplicationKeys> kinds = kindsIn(table);
		return keys.stream().map((key) -> candidates(key, kinds)).toList();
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
	 * Returns what gives the handler's transaction the result of a read. Unless that is
	 * known to read committed, it is read now, in another one: a read before the insert
	 * would fix a snapshot too early, and make serializable transactions conflict.
	 */
	private <T> Supplier<T> lookUp(KeyTable table, Supplier<T> read) throws Exception {
		if (this.readCommitted.getOrDefault(table, false)) {
			return read;
		}
		try {
			T result = this.transaction.execute(() -> {
				if (!this.readCommitted.containsKey(table)) {
					this.readCommitted.put(table, table.isReadCommitted());
				}
				return read.get();
			});
			return () -> result;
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
				: table.findWithPayloads(keys.stream().flatMap(List::stream).toList());
		return keys.stream().map((candidates) -> resolve(candidates, rows)).toList();
	}

	/** Prefers a candidate that knows the payload, and then one that knows the key. */
	private static StoredKey resolve(List<StoredKey> candidates, Map<ByteBuffer, KeyTable.Row> rows) {
		if (rows.isEmpty()) {
			return candidates.get(0);
		}
		Stream<StoredKey> samePayload = candidates.stream().filter((candidate) -> candidate.isRecordedIn(rows));
		Stream<StoredKey> sameKey = candidates.stream()
			.filter((candidate) -> !candidate.ambiguous() && rows.containsKey(ByteBuffer.wrap(candidate.value())));
		return Stream.concat(samePayload, sameKey).findFirst().orElse(candidates.get(0));
	}

}
