package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

import org.springframework.dao.ConcurrencyFailureException;

import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.transaction.ApplicationTransaction;

/**
 * Claims the de-duplication keys of one handler call by inserting them before the call.
 * Another transaction with a copy of the message then waits until this transaction ends.
 * <p>
 * In some databases, a stored procedure or DDL in the handler can commit the keys early.
 * There, the claim stays {@linkplain KeyClaims pending} until the handler has succeeded.
 * Otherwise the retry of a call that failed or crashed after such a commit would be
 * skipped as a duplicate.
 */
final class KeyClaim {

	private final KeyTable table;

	private final long id;

	private final long expiresAt;

	private final boolean redriven;

	/**
	 * The keys that this transaction has inserted. {@code confirm} checks them before the
	 * commit, and then clears the list.
	 */
	private final List<byte[]> written = new ArrayList<>();

	private boolean made;

	KeyClaim(KeyTable table, long expiresAt, boolean redriven) {
		this.table = table;
		this.id = table.commitsImplicitly() ? KeyClaims.newPending() : KeyClaims.newFinal();
		this.expiresAt = expiresAt;
		this.redriven = redriven;
	}

	/**
	 * Whether the keys have been claimed. If so, the handler may already have been
	 * called.
	 */
	boolean isMade() {
		return this.made;
	}

	/** Inserts the keys in the calling thread's transaction. */
	List<Verdict> make(List<StoredKey> keys) {
		List<Verdict> verdicts = claim(keys);
		OpenTransaction.current().handlerBegins(() -> claim(keys));
		this.made = true;
		return verdicts;
	}

	private List<Verdict> claim(List<StoredKey> keys) {
		ApplicationTransaction transaction = this.table.transaction();
		this.written.clear();
		Map<byte[], StoredKey> first = new TreeMap<>(Arrays::compareUnsigned);
		keys.forEach((key) -> first.putIfAbsent(key.value(), key));
		List<StoredKey> distinct = List.copyOf(first.values());
		List<Verdict> verdicts;
		if (this.table.insert(distinct, this.id, this.expiresAt) == keys.size()) {
			this.written.addAll(first.keySet());
			verdicts = Collections.nCopies(keys.size(), Verdict.NEW);
		}
		else {
			Map<ByteBuffer, KeyTable.Row> rows = findReplacingPending(keys, distinct);
			verdicts = keys.stream().map((key) -> judge(key, first.get(key.value()) == key, rows)).toList();
			if (this.written.isEmpty()) {
				this.table.awaitStandbyFor(keys.get(0));
			}
		}
		if (this.redriven) {
			recordPayloads(keys, verdicts);
		}
		if (!this.written.isEmpty()) {
			this.table.census().strays().sample(transaction, this.written.get(0), this.expiresAt);
		}
		// Confirm the keys after the application's before-commit callbacks. Like the
		// handler, a callback may catch an SQL error that has rolled back the
		// transaction.
		transaction.<Runnable>check(this, () -> this::confirm);
		return verdicts;
	}

	/**
	 * Records the payloads of the redrives that are new to a replay under their plain
	 * keys, which may have other payloads. A later copy is then a duplicate.
	 */
	private void recordPayloads(List<StoredKey> keys, List<Verdict> verdicts) {
		List<StoredKey> payloads = IntStream.range(0, keys.size())
			.filter((i) -> verdicts.get(i) == Verdict.NEW)
			.mapToObj((i) -> keys.get(i).plain())
			.filter(Objects::nonNull)
			.map(StoredKey::withPayload)
			.sorted(StoredKey.ORDER)
			.toList();
		if (!payloads.isEmpty()) {
			this.table.insert(payloads, KeyClaims.newFinal(), this.expiresAt);
		}
	}

	private Map<ByteBuffer, KeyTable.Row> findReplacingPending(List<StoredKey> keys, List<StoredKey> distinct) {
		Map<ByteBuffer, KeyTable.Row> rows = this.table.findWithPayloads(keys);
		boolean released = false;
		for (Map.Entry<ByteBuffer, KeyTable.Row> row : rows.entrySet()) {
			long claim = row.getValue().claim();
			if (!KeyClaims.isOfTransaction(claim, this.id) && KeyClaims.isPending(claim)) {
				if (!this.table.release(row.getKey().array(), claim)) {
					throw new ConcurrencyFailureException("A pending key has changed since it was read");
				}
				released = true;
			}
		}
		if (!released) {
			return rows;
		}
		this.table.insert(distinct, this.id, this.expiresAt);
		return this.table.findWithPayloads(keys);
	}

	private Verdict judge(StoredKey key, boolean first, Map<ByteBuffer, KeyTable.Row> rows) {
		KeyTable.Row row = rows.get(ByteBuffer.wrap(key.value()));
		if (row == null) {
			throw new ConcurrencyFailureException("A known key was deleted before it could be read");
		}
		if (first && KeyClaims.isOfTransaction(row.claim(), this.id)) {
			this.written.add(key.value());
			return Verdict.NEW;
		}
		Verdict verdict = key.verdictIn(rows);
		if (verdict != Verdict.REUSED || !this.redriven) {
			return verdict;
		}
		StoredKey second = key.withPayload();
		// Extend the expiry of the key's original row to that of the row for the new
		// payload. The new row only counts while the original row exists.
		this.table.keep(key.value(), this.expiresAt);
		if (this.table.insert(List.of(second), this.id, this.expiresAt) == 0) {
			return Verdict.DUPLICATE;
		}
		this.written.add(second.value());
		rows.put(ByteBuffer.wrap(second.value()), second.row());
		return Verdict.NEW;
	}

	private void confirm() {
		if (!this.written.isEmpty()) {
			this.table.confirm(this.written, this.id);
			this.written.clear();
		}
	}

}
