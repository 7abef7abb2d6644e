package io.gobridge.mqtt.ledger;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.store.StoreTransaction;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * The ledger in the embedded store. A key of its own, sorted before the filters, records
 * that there is a history at all.
 */
public final class EmbeddedSubscriptionLedger implements SubscriptionLedger {

	private static final String TABLE = "ledger";

	private static final String SEPARATOR = "/";

	private static final int ENTRY_LENGTH = Integer.BYTES + 1;

	private static final int SEEN_LENGTH = 2 * Long.BYTES;

	private final EmbeddedStore store;

	/**
	 * Creates a ledger.
	 * @param store where it is kept
	 */
	public EmbeddedSubscriptionLedger(EmbeddedStore store) {
		this.store = store;
	}

	@Override
	public String place() {
		return "store path " + this.store.directory();
	}

	@Override
	public CompletableFuture<Optional<LedgerHistory>> read(LedgerIdentity identity) {
		return this.store.submit((transaction) -> {
			byte[] value = transaction.get(TABLE, identity.key());
			return (value != null) ? Optional.of(history(value, entries(transaction, identity.key() + SEPARATOR)))
					: Optional.empty();
		});
	}

	/**
	 * The value of a history: when the session was last seen, if that is known, and the
	 * protocol, unless it is MQTT 5. Versions that speak no other refuse such a record.
	 */
	private static byte[] value(@Nullable LastSeen lastSeen, int protocolLevel) {
		boolean other = protocolLevel != LedgerHistory.MQTT_5;
		FieldWriter output = new FieldWriter(((lastSeen != null) ? SEEN_LENGTH : 0) + (other ? 1 : 0));
		if (lastSeen != null) {
			output.writeLong(lastSeen.at().toEpochMilli()).writeLong(lastSeen.expirySeconds());
		}
		return (other ? output.writeByte(protocolLevel) : output).toByteArray();
	}

	private LedgerHistory history(byte[] value, List<LedgerEntry> entries) {
		FieldReader input = new FieldReader(value);
		LastSeen lastSeen = (value.length >= SEEN_LENGTH)
				? new LastSeen(Instant.ofEpochMilli(input.readLong()), input.readLong()) : null;
		int protocolLevel = input.hasRemaining() ? input.readByte() : LedgerHistory.MQTT_5;
		if (input.hasRemaining()) {
			throw StoredEntry.laterVersion(this.store.directory().toString());
		}
		return new LedgerHistory(entries, lastSeen,
				StoredEntry.protocolLevel(protocolLevel, this.store.directory().toString()));
	}

	private List<LedgerEntry> entries(StoreTransaction transaction, String prefix) {
		List<LedgerEntry> entries = new ArrayList<>();
		transaction.forEachAfter(TABLE, prefix, (key, value) -> {
			if (!key.startsWith(prefix)) {
				return false;
			}
			entries.add(entry(key.substring(prefix.length()), value));
			return true;
		});
		return entries;
	}

	/**
	 * Reads all histories, without creating the store.
	 * @return the histories by their sessions
	 */
	public CompletableFuture<Map<LedgerIdentity, LedgerHistory>> readAll() {
		return this.store.inspect((transaction) -> {
			Map<LedgerIdentity, LedgerHistory> histories = new HashMap<>();
			transaction.forEachAfter(TABLE, "", (key, value) -> {
				if (!key.contains(SEPARATOR)) {
					histories.put(new LedgerIdentity(key), history(value, entries(transaction, key + SEPARATOR)));
				}
				return true;
			});
			return histories;
		}, Map.of());
	}

	/**
	 * Deletes a history that has moved to another store.
	 * @param identity the session
	 * @return completes when the change is durable
	 */
	public CompletableFuture<Void> delete(LedgerIdentity identity) {
		return this.store.update((transaction) -> {
			String prefix = identity.key() + SEPARATOR;
			entries(transaction, prefix).forEach((entry) -> transaction.remove(TABLE, prefix + entry.filter().value()));
			transaction.remove(TABLE, identity.key());
		});
	}

	@Override
	public CompletableFuture<Void> remember(LedgerIdentity identity, Collection<LedgerEntry> entries) {
		List<LedgerEntry> added = List.copyOf(entries);
		return this.store.update((transaction) -> {
			if (!transaction.contains(TABLE, identity.key())) {
				transaction.put(TABLE, identity.key(), value(null, LedgerHistory.MQTT_5));
			}
			for (LedgerEntry entry : added) {
				remember(transaction, identity.key() + SEPARATOR + entry.filter().value(), entry);
			}
		});
	}

	private void remember(StoreTransaction transaction, String key, LedgerEntry entry) {
		byte[] old = transaction.get(TABLE, key);
		LedgerEntry known = (old != null) ? entry(entry.filter().value(), old) : LedgerEntry.of(entry.filter());
		LedgerEntry next = known.updatedBy(entry);
		if (old == null || !next.equals(known)) {
			transaction.put(TABLE, key,
					new FieldWriter(ENTRY_LENGTH).writeInt(next.identifier())
						.writeByte(StoredEntry.originOf(next))
						.toByteArray());
		}
	}

	@Override
	public CompletableFuture<Void> forget(LedgerIdentity identity, Collection<TopicFilter> filters) {
		List<TopicFilter> removed = List.copyOf(filters);
		return this.store.update((transaction) -> {
			if (!transaction.contains(TABLE, identity.key())) {
				throw new UnknownHistoryException();
			}
			removed.forEach((filter) -> transaction.remove(TABLE, identity.key() + SEPARATOR + filter.value()));
		});
	}

	@Override
	public CompletableFuture<Void> seen(LedgerIdentity identity, LastSeen seen) {
		return this.store.update((transaction) -> {
			byte[] old = transaction.get(TABLE, identity.key());
			if (old != null) {
				transaction.put(TABLE, identity.key(), value(seen, history(old, List.of()).protocolLevel()));
			}
		});
	}

	@Override
	public CompletableFuture<Void> speaks(LedgerIdentity identity, int protocolLevel) {
		return this.store.update((transaction) -> {
			byte[] old = transaction.get(TABLE, identity.key());
			LastSeen lastSeen = (old != null) ? history(old, List.of()).lastSeen() : null;
			transaction.put(TABLE, identity.key(), value(lastSeen, protocolLevel));
		});
	}

	/**
	 * The first versions wrote only the identifier.
	 */
	private LedgerEntry entry(String filter, byte[] value) {
		String location = this.store.directory().toString();
		if (value.length > ENTRY_LENGTH) {
			throw StoredEntry.laterVersion(location);
		}
		FieldReader input = new FieldReader(value);
		return new StoredEntry(filter, input.readInt(), input.hasRemaining() ? input.readByte() : 0).toEntry(location);
	}

}
