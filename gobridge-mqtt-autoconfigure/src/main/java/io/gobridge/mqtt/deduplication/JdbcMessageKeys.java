package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;

import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.BadSqlGrammarException;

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
 * then judged under that digest, in the same way as any other.
 */
final class JdbcMessageKeys implements MessageKeys {

	/** For conflicts before the handler is called, which cost the message no retry. */
	private static final int ATTEMPTS = 8;

	private final KeyDatabases databases;

	private final HandlerTransaction transaction;

	private final DataSource dataSource;

	private final byte[] application;

	private final LongSupplier expiry;

	/**
	 * Creates a store.
	 * @param expiry when a key that is written now expires, in epoch milliseconds
	 */
	JdbcMessageKeys(KeyDatabases databases, HandlerTransaction transaction, String application, LongSupplier expiry) {
		this.databases = databases;
		this.transaction = transaction;
		this.dataSource = transaction.dataSource();
		this.application = application.getBytes(StandardCharsets.UTF_8);
		this.expiry = expiry;
	}

	@Override
	public <T> T transact(List<Key> keys, boolean redriven, Work<T> work) throws Exception {
		KeyTable table = this.databases.current();
		table.schema().prepare();
		List<Key> rows = resolveAliases(table, keys.stream().map(this::ofApplication).toList());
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

	private Key ofApplication(Key key) {
		List<Alias> aliases = key.aliases()
			.stream()
			.map((alias) -> new Alias(Key.digest(this.application, alias.value()), alias.ambiguous()))
			.toList();
		return new Key(Key.digest(this.application, key.value()), key.payload(), aliases);
	}

	/**
	 * Reads in a transaction of its own. In the handler's, a read before the insert would
	 * fix MariaDB's snapshot too early, and make serializable transactions conflict.
	 */
	private List<Key> resolveAliases(KeyTable table, List<Key> keys) throws Exception {
		List<byte[]> digests = keys.stream()
			.filter((key) -> !key.aliases().isEmpty())
			.flatMap(JdbcMessageKeys::candidates)
			.flatMap((candidate) -> Stream.of(candidate.value(), withPayload(candidate)))
			.toList();
		if (digests.isEmpty()) {
			return keys;
		}
		try {
			Map<ByteBuffer, KeyTable.Row> rows = this.transaction.execute(() -> table.find(digests));
			return keys.stream().map((key) -> resolve(key, rows)).toList();
		}
		catch (BadSqlGrammarException ex) {
			throw table.schema().refused(ex);
		}
	}

	/** Prefers a digest that knows the payload, and then one that knows the key. */
	private static Key resolve(Key key, Map<ByteBuffer, KeyTable.Row> rows) {
		Stream<Key> samePayload = candidates(key).filter((candidate) -> isRecorded(candidate, rows));
		Stream<Key> sameKey = candidates(key, (alias) -> !alias.ambiguous())
			.filter((candidate) -> rows.containsKey(ByteBuffer.wrap(candidate.value())));
		return Stream.concat(samePayload, sameKey).findFirst().orElse(key);
	}

	private static Stream<Key> candidates(Key key) {
		return candidates(key, (alias) -> true);
	}

	private static Stream<Key> candidates(Key key, Predicate<Alias> included) {
		return Stream.concat(Stream.of(key),
				key.aliases().stream().filter(included).map((alias) -> new Key(alias.value(), key.payload())));
	}

	/** Whether a key is known with this payload, as its first or as a redriven one. */
	private static boolean isRecorded(Key key, Map<ByteBuffer, KeyTable.Row> rows) {
		KeyTable.Row row = rows.get(ByteBuffer.wrap(key.value()));
		return row != null
				&& (Arrays.equals(row.payload(), key.payload()) || rows.containsKey(ByteBuffer.wrap(withPayload(key))));
	}

	private static byte[] withPayload(Key key) {
		return Key.digest(key.value(), key.payload());
	}

	/** The keys of one transaction. */
	private final class Claim {

		private final KeyTable table;

		private final long id = ThreadLocalRandom.current().nextLong();

		private final long expiresAt = JdbcMessageKeys.this.expiry.getAsLong();

		private final List<Key> keys;

		private final boolean redriven;

		/** One of the rows that this transaction has written. */
		private byte @Nullable [] written;

		private boolean made;

		Claim(KeyTable table, List<Key> keys, boolean redriven) {
			this.table = table;
			this.keys = keys;
			this.redriven = redriven;
		}

		<T> T run(Work<T> work) throws Exception {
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
			Map<byte[], Key> first = new TreeMap<>(Arrays::compareUnsigned);
			this.keys.forEach((key) -> first.putIfAbsent(key.value(), key));
			List<Verdict> verdicts;
			if (this.table.insert(List.copyOf(first.values()), this.id, this.expiresAt) == this.keys.size()) {
				this.written = this.keys.get(0).value();
				verdicts = Collections.nCopies(this.keys.size(), Verdict.NEW);
			}
			else {
				Map<ByteBuffer, KeyTable.Row> rows = this.table
					.find(this.keys.stream().flatMap((key) -> Stream.of(key.value(), withPayload(key))).toList());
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

		private Verdict judge(Key key, boolean first, Map<ByteBuffer, KeyTable.Row> rows) {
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
			byte[] second = withPayload(key);
			// The second row is only found through the first.
			this.table.keep(key.value(), this.expiresAt);
			if (this.table.insert(List.of(new Key(second, key.payload())), this.id, this.expiresAt) == 0) {
				return Verdict.DUPLICATE;
			}
			this.written = second;
			return Verdict.NEW;
		}

	}

}
