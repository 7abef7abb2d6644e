package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import org.springframework.dao.ConcurrencyFailureException;

import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.transaction.TransactionTracker;

/**
 * The de-duplication keys of a transaction that several handler calls share. The keys are
 * read before the calls and inserted after them. A handler that commits prematurely
 * therefore commits no key, and a handler that hangs holds no lock on a key.
 *
 * @param table the table of keys
 * @param keys the key of each message
 * @param verdicts for each message, whether its key is new
 */
record LateKeys(KeyTable table, List<StoredKey> keys, List<Verdict> verdicts) {

	static LateKeys read(KeyTable table, List<StoredKey> keys) {
		Map<ByteBuffer, KeyTable.Row> rows = table.find(keys.stream().map(StoredKey::value).toList());
		if (!rows.isEmpty()) {
			rows = table.findWithPayloads(keys);
			if (rows.values().stream().anyMatch((row) -> KeyClaims.isPending(row.claim()))) {
				throw new ConcurrencyFailureException("A key is pending, which only a single message takes over");
			}
		}
		List<Verdict> verdicts = new ArrayList<>(keys.size());
		for (StoredKey key : keys) {
			// Add each new key to the rows, so that a later copy in the same transaction
			// counts as a duplicate.
			KeyTable.Row row = key.row();
			boolean fresh = rows.putIfAbsent(ByteBuffer.wrap(key.value()), row) == null;
			verdicts.add(fresh ? Verdict.NEW : key.verdictIn(rows));
			if (key.plain() != null) {
				rows.putIfAbsent(ByteBuffer.wrap(key.plain().value()), row);
			}
		}
		return new LateKeys(table, keys, verdicts);
	}

	/**
	 * Inserts the new keys of the first {@code used} messages. Fails if another
	 * transaction has inserted one of these keys meanwhile.
	 */
	void insert(int used, long expiresAt) {
		List<StoredKey> fresh = IntStream.range(0, used)
			.filter((i) -> this.verdicts.get(i) == Verdict.NEW)
			.mapToObj(this.keys::get)
			.sorted(StoredKey.ORDER)
			.toList();
		if (fresh.isEmpty()) {
			this.table.awaitStandbyFor(this.keys.get(0));
		}
		else if (this.table.insert(fresh, KeyClaims.newFinal(), expiresAt) != fresh.size()) {
			throw new ConcurrencyFailureException("Another transaction has handled a message of this one meanwhile");
		}
		else {
			this.table.census().strays().sample(TransactionTracker.current(), fresh.get(0).value(), expiresAt);
		}
	}

}
