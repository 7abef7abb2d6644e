package io.gobridge.mqtt.router.failure;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.deadletter.StoredRetry;
import org.jspecify.annotations.Nullable;

/**
 * A store of retries that answers at once, or fails.
 */
public final class RetriesInMemory implements RetryStore {

	public final Map<String, Entry> entries = new LinkedHashMap<>();

	public @Nullable RuntimeException failure;

	@Override
	public CompletableFuture<Void> add(DeadLetter message, Instant due) {
		return change(() -> this.entries.put(message.id(), new Entry(new StoredRetry(message, 0, 0), due)));
	}

	@Override
	public CompletableFuture<Taken> take(Instant now, Instant until, Instant latest, int limit, LongPredicate room) {
		if (this.failure != null) {
			return CompletableFuture.failedFuture(this.failure);
		}
		this.entries.replaceAll((id, entry) -> entry.due.isAfter(latest) ? new Entry(entry.retry, now) : entry);
		List<Entry> due = this.entries.values()
			.stream()
			.sorted(Comparator.comparing(Entry::due))
			.filter((entry) -> !entry.due.isAfter(now))
			.limit(limit)
			.toList();
		List<StoredRetry> taken = new ArrayList<>();
		for (Entry entry : due) {
			StoredRetry mine = new StoredRetry(entry.retry.message(), entry.retry.retries(), entry.retry.taken() + 1);
			this.entries.put(mine.id(), new Entry(mine, until));
			taken.add(mine);
		}
		return CompletableFuture.completedFuture(new Taken(taken, this.entries.size(),
				this.entries.values().stream().map(Entry::due).min(Comparator.naturalOrder()).orElse(null)));
	}

	@Override
	public CompletableFuture<Void> keep(Collection<StoredRetry> messages, Instant due) {
		return change(() -> messages.forEach((message) -> this.entries.put(message.id(), new Entry(message, due))));
	}

	@Override
	public CompletableFuture<Void> failed(StoredRetry message, DeadLetter failed, Instant due) {
		return change(() -> this.entries.put(message.id(),
				new Entry(new StoredRetry(failed, message.retries() + 1, message.taken()), due)));
	}

	@Override
	public CompletableFuture<Void> remove(String id) {
		return change(() -> this.entries.remove(id));
	}

	@Override
	public CompletableFuture<Optional<Instant>> oldestArrival() {
		return CompletableFuture.completedFuture(this.entries.values()
			.stream()
			.map((entry) -> entry.retry.message().metadata().receivedAt())
			.min(Comparator.naturalOrder()));
	}

	private CompletableFuture<Void> change(Runnable change) {
		if (this.failure != null) {
			return CompletableFuture.failedFuture(this.failure);
		}
		change.run();
		return CompletableFuture.completedFuture(null);
	}

	@Override
	public boolean isShared() {
		return false;
	}

	record Entry(StoredRetry retry, Instant due) {
	}

}
