package io.gobridge.mqtt.deadletter;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * Dead letters in an embedded store that is not needed for anything else. Until there is
 * a dead letter, there is no directory either, and looking for dead letters does not
 * create one. A store that another process has open contains none of ours.
 *
 * @param standingBy whether it does contain ours, since we wait to take it over
 */
public record DormantDeadLetterStore(DeadLetterStore store, Path directory,
		BooleanSupplier standingBy) implements DeadLetterStore {

	@Override
	public CompletableFuture<Void> write(DeadLetter deadLetter) {
		return this.store.write(deadLetter);
	}

	@Override
	public CompletableFuture<Void> probe() {
		return this.store.probe();
	}

	@Override
	public List<DeadLetterMetadata> list(@Nullable String after, int limit) {
		return look(() -> this.store.list(after, limit), List.of());
	}

	@Override
	public List<DeadLetterMetadata> list(DeadLetterFilter filter, @Nullable String after, int limit) {
		return look(() -> this.store.list(filter, after, limit), List.of());
	}

	@Override
	public Optional<DeadLetter> find(String id) {
		return look(() -> this.store.find(id), Optional.empty());
	}

	@Override
	public List<DeadLetter> findAll(Collection<String> ids) {
		return look(() -> this.store.findAll(ids), List.of());
	}

	@Override
	public boolean delete(String id) {
		return look(() -> this.store.delete(id), false);
	}

	@Override
	public @Nullable Integer capacity() {
		return this.store.capacity();
	}

	@Override
	public int delete(Collection<String> ids) {
		return look(() -> this.store.delete(ids), 0);
	}

	@Override
	public void recordRedrive(String id, FailedRedrive redrive) {
		look(() -> {
			this.store.recordRedrive(id, redrive);
			return true;
		}, false);
	}

	@Override
	public Map<String, FailedRedrive> lastRedrives(Collection<String> ids) {
		return look(() -> this.store.lastRedrives(ids), Map.of());
	}

	@Override
	public long count() {
		return look(this.store::count, 0L);
	}

	private <T> T look(Supplier<T> operation, T nothing) {
		if (!Files.exists(this.directory)) {
			return nothing;
		}
		try {
			return operation.get();
		}
		catch (StoreException ex) {
			if (ex.getKind() == StoreException.Kind.IN_USE && !this.standingBy.getAsBoolean()) {
				return nothing;
			}
			throw ex;
		}
	}

}
