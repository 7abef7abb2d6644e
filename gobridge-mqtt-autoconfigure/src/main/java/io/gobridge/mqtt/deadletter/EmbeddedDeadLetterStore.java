package io.gobridge.mqtt.deadletter;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.runtime.Overdraft;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.InboxRoom;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreTransaction;
import org.jspecify.annotations.Nullable;

/**
 * Dead letters in the embedded store, up to a maximum number of records. Once it is
 * reached, writes fail until records are deleted: none is ever dropped to make room. A
 * large payload is refused as too large if it would take the {@link InboxRoom}.
 * <p>
 * Concurrent writes share one write to the disk.
 */
public final class EmbeddedDeadLetterStore implements DeadLetterStore {

	private static final String METADATA = EmbeddedStore.DEAD_LETTERS;

	private static final String MESSAGE = "dead-letter-message";

	/** Written and removed at once. */
	private static final String PROBE = "dead-letter-probe";

	private final EmbeddedStore store;

	private final int maxRecords;

	private final String keys;

	/**
	 * Creates a store.
	 * @param store where the records are kept
	 * @param maxRecords how many at most
	 * @param keys the prefix of the session's property keys
	 */
	public EmbeddedDeadLetterStore(EmbeddedStore store, int maxRecords, String keys) {
		if (maxRecords < 1) {
			throw new IllegalArgumentException("Room for " + maxRecords + " dead letters");
		}
		this.store = store;
		this.maxRecords = maxRecords;
		this.keys = keys;
	}

	/**
	 * Counts all dead letters in a store.
	 * @param transaction the view of the store
	 * @return the counts by session
	 */
	public static Map<String, Long> countBySession(StoreTransaction transaction) {
		Map<String, Long> counts = new TreeMap<>();
		transaction.forEachAfter(METADATA, "", (id, bytes) -> {
			counts.merge(DeadLetterCodec.metadata(id, bytes).session(), 1L, Long::sum);
			return true;
		});
		return counts;
	}

	/** Deletes the dead letters of the sessions whose names match. */
	public static void erase(StoreTransaction transaction, Predicate<String> sessions) {
		transaction.forEachAfter(METADATA, "", (id, bytes) -> {
			if (sessions.test(DeadLetterCodec.metadata(id, bytes).session())) {
				transaction.remove(METADATA, id);
				transaction.remove(MESSAGE, id);
			}
			return true;
		});
	}

	@Override
	public CompletableFuture<Void> write(DeadLetter deadLetter) {
		String id = deadLetter.id();
		byte[] metadata = DeadLetterCodec.metadata(deadLetter.metadata());
		byte[] message = DeadLetterCodec.message(deadLetter);
		boolean large = Overdraft.isLarge(deadLetter.delivery().payload().length);
		return this.store.update((transaction) -> {
			if (transaction.size(METADATA) >= this.maxRecords && !transaction.contains(METADATA, id)) {
				throw full();
			}
			if (large && !transaction.contains(METADATA, id)
					&& !InboxRoom.allows(this.store.directory(), transaction.liveBytes(), message.length)) {
				throw new StoreException(StoreException.Kind.TOO_LARGE, this.store.directory().toString(),
						"has no room for a dead letter of " + message.length + " bytes beside the inboxes",
						"Redrive or delete large dead letters, or enlarge the volume. " + Runbook.STORE_FULL, null);
			}
			transaction.put(METADATA, id, metadata);
			transaction.put(MESSAGE, id, message);
		});
	}

	@Override
	public CompletableFuture<Void> probe() {
		return this.store.update((transaction) -> {
			if (transaction.size(METADATA) >= this.maxRecords) {
				throw full();
			}
			transaction.put(PROBE, PROBE, new byte[Long.BYTES]);
			transaction.remove(PROBE, PROBE);
		});
	}

	private StoreException full() {
		return new StoreException(StoreException.Kind.FULL, this.store.directory().toString(),
				"holds " + this.maxRecords + " dead letters and takes no more",
				"Redrive or delete some of them (endpoint mqttdeadletters), or raise " + this.keys
						+ "dead-letter.max-records. " + Runbook.STORE_FULL,
				null);
	}

	@Override
	public List<DeadLetterMetadata> list(@Nullable String after, int limit) {
		return this.store.call((transaction) -> {
			List<DeadLetterMetadata> page = new ArrayList<>();
			if (limit > 0) {
				transaction.forEachAfter(METADATA, (after != null) ? after : "", (id, bytes) -> {
					page.add(DeadLetterCodec.metadata(id, bytes));
					return page.size() < limit;
				});
			}
			return List.copyOf(page);
		});
	}

	@Override
	public Optional<DeadLetter> find(String id) {
		return this.store.call((transaction) -> find(transaction, id));
	}

	@Override
	public List<DeadLetter> findAll(Collection<String> ids) {
		return this.store.call((transaction) -> ids.stream().flatMap((id) -> find(transaction, id).stream()).toList());
	}

	private static Optional<DeadLetter> find(StoreTransaction transaction, String id) {
		byte[] metadata = transaction.get(METADATA, id);
		byte[] message = transaction.get(MESSAGE, id);
		if (metadata == null || message == null) {
			return Optional.empty();
		}
		return Optional.of(DeadLetterCodec.deadLetter(DeadLetterCodec.metadata(id, metadata), message));
	}

	@Override
	public boolean delete(String id) {
		return delete(List.of(id)) > 0;
	}

	@Override
	public int delete(Collection<String> ids) {
		return this.store.<Integer>call((transaction) -> {
			int deleted = 0;
			for (String id : ids) {
				deleted += transaction.contains(METADATA, id) ? 1 : 0;
				transaction.remove(METADATA, id);
				transaction.remove(MESSAGE, id);
			}
			return deleted;
		});
	}

	@Override
	public void recordRedrive(String id, FailedRedrive redrive) {
		this.store.<Boolean>call((transaction) -> {
			byte[] metadata = transaction.get(METADATA, id);
			if (metadata != null) {
				transaction.put(METADATA, id, DeadLetterCodec.withRedrive(id, metadata, redrive));
			}
			return metadata != null;
		});
	}

	@Override
	public Map<String, FailedRedrive> lastRedrives(Collection<String> ids) {
		return this.store.call((transaction) -> {
			Map<String, FailedRedrive> redrives = new TreeMap<>();
			for (String id : ids) {
				byte[] metadata = transaction.get(METADATA, id);
				FailedRedrive redrive = (metadata != null) ? DeadLetterCodec.redrive(id, metadata) : null;
				if (redrive != null) {
					redrives.put(id, redrive);
				}
			}
			return redrives;
		});
	}

	@Override
	public Integer capacity() {
		return this.maxRecords;
	}

	@Override
	public long count() {
		return this.store.<Integer>call((transaction) -> transaction.size(METADATA));
	}

}
