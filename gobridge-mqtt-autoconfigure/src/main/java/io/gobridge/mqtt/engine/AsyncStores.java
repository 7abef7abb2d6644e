package io.gobridge.mqtt.engine;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.FailedRedrive;
import io.gobridge.mqtt.ledger.LastSeen;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Calls the asynchronous methods of an application's own stores on an executor. These
 * methods may block or throw, and must not do so on the engine's threads.
 */
public final class AsyncStores {

	private AsyncStores() {
	}

	/**
	 * Calls an operation of the application's store on the executor. If the operation
	 * throws or returns {@code null}, the returned future fails.
	 */
	private static <T extends @Nullable Object> CompletableFuture<T> call(Executor threads,
			Supplier<CompletableFuture<T>> operation) {
		CompletableFuture<T> result = new CompletableFuture<>();
		try {
			threads.execute(() -> {
				try {
					operation.get()
						.whenComplete((value, failure) -> Futures.complete(result, value,
								(failure != null) ? Futures.unwrap(failure) : null));
				}
				catch (Throwable ex) {
					result.completeExceptionally(ex);
				}
			});
		}
		catch (RejectedExecutionException ex) {
			result.completeExceptionally(ex);
		}
		return result;
	}

	public record DeadLetters(DeadLetterStore store, Executor threads) implements DeadLetterStore {

		@Override
		public CompletableFuture<Void> write(DeadLetter deadLetter) {
			return call(this.threads, () -> this.store.write(deadLetter));
		}

		@Override
		public CompletableFuture<Void> probe() {
			return call(this.threads, this.store::probe);
		}

		@Override
		public List<DeadLetterMetadata> list(@Nullable String after, int limit) {
			return this.store.list(after, limit);
		}

		@Override
		public List<DeadLetterMetadata> list(DeadLetterFilter filter, @Nullable String after, int limit) {
			return this.store.list(filter, after, limit);
		}

		@Override
		public Optional<DeadLetter> find(String id) {
			return this.store.find(id);
		}

		@Override
		public List<DeadLetter> findAll(Collection<String> ids) {
			return this.store.findAll(ids);
		}

		@Override
		public boolean delete(String id) {
			return this.store.delete(id);
		}

		@Override
		public @Nullable Integer capacity() {
			return this.store.capacity();
		}

		@Override
		public int delete(Collection<String> ids) {
			return this.store.delete(ids);
		}

		@Override
		public void recordRedrive(String id, FailedRedrive redrive) {
			this.store.recordRedrive(id, redrive);
		}

		@Override
		public Map<String, FailedRedrive> lastRedrives(Collection<String> ids) {
			return this.store.lastRedrives(ids);
		}

		@Override
		public boolean hold() {
			return this.store.hold();
		}

		@Override
		public void release() {
			this.store.release();
		}

		@Override
		public long count() {
			return this.store.count();
		}

	}

	public record Ledger(SubscriptionLedger ledger, Executor threads) implements SubscriptionLedger {

		@Override
		public CompletableFuture<Optional<LedgerHistory>> read(LedgerIdentity identity) {
			return call(this.threads, () -> this.ledger.read(identity));
		}

		@Override
		public CompletableFuture<Optional<LedgerHistory>> read(LedgerIdentity identity,
				@Nullable LedgerIdentity earlier) {
			return call(this.threads, () -> this.ledger.read(identity, earlier));
		}

		@Override
		public CompletableFuture<Void> remember(LedgerIdentity identity, Collection<LedgerEntry> entries) {
			return call(this.threads, () -> this.ledger.remember(identity, entries));
		}

		@Override
		public CompletableFuture<Void> forget(LedgerIdentity identity, Collection<TopicFilter> filters) {
			return call(this.threads, () -> this.ledger.forget(identity, filters));
		}

		@Override
		public CompletableFuture<Void> seen(LedgerIdentity identity, LastSeen seen) {
			return call(this.threads, () -> this.ledger.seen(identity, seen));
		}

		@Override
		public CompletableFuture<Void> speaks(LedgerIdentity identity, int protocolLevel) {
			return call(this.threads, () -> this.ledger.speaks(identity, protocolLevel));
		}

		@Override
		public CompletableFuture<SubscriptionLedger> takeOver(LedgerIdentity identity, BooleanSupplier ours) {
			return call(this.threads, () -> this.ledger.takeOver(identity, ours))
				.thenApply((taken) -> new Ledger(taken, this.threads));
		}

		@Override
		public String place() {
			return this.ledger.place();
		}

	}

}
