package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.BadSqlGrammarException;

import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.transaction.DatabaseFailures;

/**
 * Records de-duplication keys in the handler's transaction. Keys are inserted before the
 * handler is called, so the primary key constraint decides which instance handles a
 * message. The stored rows of the keys are read only if the insert finds that some keys
 * already exist. A transaction that several handler calls share instead reads its keys
 * before the calls, and inserts them afterwards.
 * <p>
 * If a dead letter is redriven and its key is already stored with another payload, a
 * second row is inserted. The key of that row is the digest of the original key and the
 * payload.
 * <p>
 * An alias is another key under which a message may already be stored. Aliases are looked
 * up first, and an alias that is found is used instead of the key. There are two
 * {@linkplain DeduplicationKeys kinds of key}, digests and sorted keys, and this store
 * writes one kind. As long as the table may contain keys of the other kind, each key is
 * also looked up in that other form, as an alias.
 */
final class JdbcMessageKeys implements MessageKeys {

	/**
	 * The maximum number of attempts to insert the keys, if the insert conflicts with
	 * other transactions. The handler has not been called yet, so these attempts use up
	 * none of the message's retries.
	 */
	private static final int ATTEMPTS = 8;

	private final KeyDatabases databases;

	private final HandlerTransaction transaction;

	private final byte[] application;

	private final SortedKeyFormat sorted;

	private final DeduplicationKeys kind;

	private final LongSupplier expiry;

	/**
	 * For each table, whether the handler's transaction has the isolation READ COMMITTED.
	 * The first call of {@link #lookUp} for a table adds its entry.
	 */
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
		this.application = application.getBytes(StandardCharsets.UTF_8);
		this.sorted = new SortedKeyFormat(application);
		this.kind = kind;
		this.expiry = expiry;
	}

	@Override
	public <T> T transact(List<Key> keys, boolean redriven, Work<T> work) throws Exception {
		KeyTable table = currentTable();
		List<List<StoredKey>> candidates = candidates(table, keys, redriven);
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
		List<List<StoredKey>> candidates = candidates(table, keys, false);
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

	private List<List<StoredKey>> candidates(KeyTable table, List<Key> keys, boolean redriven) {
		List<DeduplicationKeys> kinds = kindsIn(table);
		return keys.stream().map((key) -> {
			List<StoredKey> candidates = candidates(key, kinds);
			if (key.beside()) {
				// A copy's row has stayed, or the replay brings it back.
				candidates(Objects.requireNonNull(key.plain()), kinds)
					.forEach((plain) -> candidates.add(plain.onlyOfCopies(redriven)));
			}
			return candidates;
		}).toList();
	}

	/**
	 * Returns the kinds of key to look for: first the kind that this store writes, then
	 * the other kind if the table may hold it.
	 */
	private List<DeduplicationKeys> kindsIn(KeyTable table) {
		DeduplicationKeys other = (this.kind == DeduplicationKeys.SORTED) ? DeduplicationKeys.DIGEST
				: DeduplicationKeys.SORTED;
		return table.census().mayHold(other) ? List.of(this.kind, other) : List.of(this.kind);
	}

	/**
	 * Returns the keys under which a message may be stored: first the key that a new
	 * message gets, then its aliases.
	 */
	private List<StoredKey> candidates(Key key, List<DeduplicationKeys> kinds) {
		List<Alias> names = new ArrayList<>();
		names.add(new Alias(key.value(), key.series(), key.text(), false));
		names.addAll(key.aliases());
		StoredKey plain = (key.plain() != null) ? candidates(key.plain(), List.of(this.kind)).getFirst() : null;
		List<StoredKey> candidates = new ArrayList<>();
		for (Alias name : names) {
			byte[] digest = Key.digest(this.application, name.value());
			for (DeduplicationKeys kind : kinds) {
				byte[] value = (kind == DeduplicationKeys.SORTED)
						? this.sorted.key(digest, name.series(), KeyNumbers.in(name.text())) : digest;
				candidates
					.add(new StoredKey(value, key.payload(), kind, name.ambiguous(), plain, key.arrival(), false));
			}
		}
		return candidates;
	}

	/**
	 * Returns a supplier of a query's result, for use in the handler's transaction. If
	 * that transaction is known to be READ COMMITTED, the supplier runs the query.
	 * Otherwise the query runs now, in a separate transaction: a read before the insert
	 * would fix the snapshot too early, and make serializable transactions conflict.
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
		// Query only the aliases first. Most messages are new and have no stored alias,
		// which saves the second query for all candidates and their payloads.
		Map<ByteBuffer, KeyTable.Row> rows = (aliases.isEmpty() || !table.census().strays().findsAny(table, aliases))
				? Map.of() : table.findWithPayloads(keys.stream().flatMap(List::stream).toList());
		return keys.stream().map((candidates) -> resolve(candidates, rows)).toList();
	}

	/**
	 * Chooses the key to use for a message. Prefers a candidate that is already stored
	 * with the message's payload. The second choice is a candidate that is stored with
	 * another payload and is not {@code ambiguous}. If there is neither, the first
	 * candidate is used.
	 */
	private static StoredKey resolve(List<StoredKey> candidates, Map<ByteBuffer, KeyTable.Row> rows) {
		if (rows.isEmpty()) {
			return candidates.get(0);
		}
		List<StoredKey> stored = candidates.stream()
			.filter((candidate) -> rows.containsKey(ByteBuffer.wrap(candidate.value())))
			.filter((candidate) -> !candidate.copyOnly() || candidate.verdictIn(rows) != Verdict.DUPLICATE)
			.toList();
		Stream<StoredKey> samePayload = stored.stream()
			.filter((candidate) -> candidate.verdictIn(rows) != Verdict.REUSED);
		Stream<StoredKey> sameKey = stored.stream().filter((candidate) -> !candidate.ambiguous());
		return Stream.concat(samePayload, sameKey).findFirst().orElse(candidates.get(0));
	}

}
