package io.gobridge.mqtt.deadletter;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.store.StoreTransaction;

/**
 * Messages to retry later, in the embedded store. If there is no store yet there are no
 * messages, and looking for them does not create one.
 */
public final class EmbeddedRetryStore implements RetryStore {

	private static final String SCHEDULE = "retry:";

	private final EmbeddedStore store;

	/** Due times and counters; values this small stay in memory. */
	private final String schedule;

	private final String messages;

	private final RetryArrivals arrivals = new RetryArrivals();

	/**
	 * Creates a store.
	 * @param store where the messages are kept
	 * @param owner who owns them, since several sessions may share the embedded store
	 */
	public EmbeddedRetryStore(EmbeddedStore store, String owner) {
		this.store = store;
		this.schedule = SCHEDULE + owner;
		this.messages = "retry-message:" + owner;
	}

	/**
	 * Counts all retries in a store.
	 * @param transaction the view of the store
	 * @return the counts by owner
	 */
	public static Map<String, Long> countByOwner(StoreTransaction transaction) {
		return transaction.sizes(SCHEDULE);
	}

	/** Deletes all messages of this owner. */
	public void erase(StoreTransaction transaction) {
		transaction.clear(this.schedule);
		transaction.clear(this.messages);
	}

	@Override
	public CompletableFuture<Void> add(DeadLetter message, Instant due) {
		byte[] content = DeadLetterCodec.encode(message);
		return this.store.update((transaction) -> {
			transaction.put(this.schedule, message.id(), new Entry(due.toEpochMilli(), 0, 0).encode());
			transaction.put(this.messages, message.id(), content);
		});
	}

	@Override
	public CompletableFuture<Taken> take(Instant now, Instant until, Instant latest, int limit, LongPredicate room) {
		return this.store.inspect((transaction) -> transaction.size(this.schedule), 0)
			.thenCompose((records) -> (records > 0) ? takeDue(now, until, latest, limit, room)
					: CompletableFuture.completedFuture(new Taken(List.of(), 0, null)));
	}

	private CompletableFuture<Taken> takeDue(Instant now, Instant until, Instant latest, int limit,
			LongPredicate room) {
		return this.store.submit((transaction) -> {
			List<Due> all = new ArrayList<>();
			transaction.forEachAfter(this.schedule, "", (id, bytes) -> {
				Entry entry = Entry.decode(bytes);
				return all.add(new Due(id, (entry.due <= latest.toEpochMilli()) ? entry
						: new Entry(now.toEpochMilli(), entry.retries, entry.taken)));
			});
			all.sort(Comparator.comparingLong((due) -> due.entry.due));
			List<StoredRetry> taken = new ArrayList<>();
			long pageBytes = 0;
			for (Due due : all) {
				if (taken.size() >= limit || pageBytes >= PAGE_BYTES || due.entry.due > now.toEpochMilli()
						|| !room.test(transaction.length(this.messages, due.id))) {
					return new Taken(taken, all.size(), Instant.ofEpochMilli(due.entry.due));
				}
				Entry mine = new Entry(until.toEpochMilli(), due.entry.retries, due.entry.taken + 1);
				byte[] content = transaction.get(this.messages, due.id);
				if (content != null) {
					pageBytes += content.length;
					transaction.put(this.schedule, due.id, mine.encode());
					taken.add(new StoredRetry(DeadLetterCodec.decode(due.id, content), mine.retries, mine.taken));
				}
			}
			return new Taken(taken, all.size(), null);
		});
	}

	@Override
	public CompletableFuture<Void> keep(Collection<StoredRetry> messages, Instant due) {
		List<StoredRetry> kept = List.copyOf(messages);
		return this.store.update((transaction) -> kept.stream()
			.filter((message) -> isMine(transaction, message))
			.forEach((message) -> transaction.put(this.schedule, message.id(),
					new Entry(due.toEpochMilli(), message.retries(), message.taken()).encode())));
	}

	@Override
	public CompletableFuture<Void> failed(StoredRetry message, DeadLetter failed, Instant due) {
		byte[] content = DeadLetterCodec.encode(failed);
		return this.store.update((transaction) -> {
			if (isMine(transaction, message)) {
				transaction.put(this.schedule, message.id(),
						new Entry(due.toEpochMilli(), message.retries() + 1, message.taken()).encode());
				transaction.put(this.messages, message.id(), content);
			}
		});
	}

	private boolean isMine(StoreTransaction transaction, StoredRetry message) {
		byte[] entry = transaction.get(this.schedule, message.id());
		Entry stored = (entry != null) ? Entry.decode(entry) : null;
		// Once its failure is stored, a renewal that comes late must change nothing.
		return stored != null && stored.taken == message.taken() && stored.retries == message.retries();
	}

	@Override
	public CompletableFuture<Void> remove(String id) {
		return this.store.update((transaction) -> {
			transaction.remove(this.schedule, id);
			transaction.remove(this.messages, id);
		});
	}

	@Override
	public CompletableFuture<Optional<Instant>> oldestArrival() {
		return this.store.inspect((transaction) -> {
			List<String> ids = new ArrayList<>();
			transaction.forEachAfter(this.schedule, "", (id, entry) -> ids.add(id));
			return this.arrivals.oldest(ids, (id) -> Optional.ofNullable(transaction.get(this.messages, id)));
		}, Optional.empty());
	}

	@Override
	public boolean isShared() {
		return false;
	}

	private record Due(String id, Entry entry) {
	}

	private record Entry(long due, int retries, int taken) {

		byte[] encode() {
			return new FieldWriter(Long.BYTES + 2 * Integer.BYTES).writeLong(this.due)
				.writeInt(this.retries)
				.writeInt(this.taken)
				.toByteArray();
		}

		static Entry decode(byte[] bytes) {
			FieldReader input = new FieldReader(bytes);
			return new Entry(input.readLong(), input.readInt(), input.readInt());
		}

	}

}
