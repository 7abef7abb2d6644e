package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import org.springframework.dao.ConcurrencyFailureException;

import io.gobridge.mqtt.route.key.MessageKeys.Verdict;

/**
 * The keys of a shared transaction: read ahead of its calls, and inserted after them. So
 * a call that commits stores no key, and one that hangs locks none.
 *
 * @param table has the keys
 * @param keys one for each message
 * @param verdicts one for each message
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
			// Later copies find the first.
			if (rows.putIfAbsent(ByteBuffer.wrap(key.value()), new KeyTable.Row(key.payload(), 0)) == null) {
				verdicts.add(Verdict.NEW);
			}
			else {
				verdicts.add(key.isRecordedIn(rows) ? Verdict.DUPLICATE : Verdict.REUSED);
			}
		}
		return new LateKeys(table, keys, verdicts);
	}

	/** Inserts the new keys among the first few, or fails if one is known by now. */
	void insert(int used, long expiresAt) {
		List<StoredKey> fresh = IntStream.range(0, used)
			.filter((i) -> this.verdicts.get(i) == Verdict.NEW)
			.mapToObj(this.keys::get)
			.sorted(Comparator.comparing(StoredKey::value, Arrays::compareUnsigned))
			.toList();
		if (fresh.isEmpty()) {
			this.table.awaitStandbyFor(this.keys.get(0));
		}
		else if (this.table.insert(fresh, KeyClaims.newFinal(), expiresAt) != fresh.size()) {
			throw new ConcurrencyFailureException("Another transaction has handled a message of this one meanwhile");
		}
	}

}
