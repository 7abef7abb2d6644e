package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.gobridge.mqtt.publish.MqttPublishException;
import jakarta.validation.constraints.Size;
import org.jspecify.annotations.Nullable;

/**
 * An outbox that does what a test wants. Its futures are complete.
 */
final class MemoryOutbox implements Outbox {

	/** The answer to each request for the outbox, if set. */
	@Nullable CompletableFuture<Boolean> holding;

	final TreeMap<Long, OutboxRecord> records = new TreeMap<>();

	final Map<String, String> outcomes = new HashMap<>();

	final List<String> refused = new ArrayList<>();

	@Nullable Duration lease;

	boolean shared;

	boolean onCaller;

	boolean ours = true;

	int holds;

	int releases;

	@Nullable RuntimeException failure;

	@Nullable CompletableFuture<Void> storing;

	Runnable whileStoring = () -> {
	};

	private long last;

	/** A message that was there before. */
	void add(OutboxRecord record) {
		this.records.put(++this.last, record);
	}

	private <T> CompletableFuture<T> done(T value) {
		return (this.failure != null) ? CompletableFuture.failedFuture(this.failure)
				: CompletableFuture.completedFuture(value);
	}

	private CompletableFuture<Void> done() {
		return (this.failure != null) ? CompletableFuture.failedFuture(this.failure)
				: CompletableFuture.completedFuture(null);
	}

	@Override
	public boolean storesOnCaller() {
		return this.onCaller;
	}

	@Override
	public boolean isShared() {
		return this.shared;
	}

	@Override
	public @Nullable Duration lease() {
		return this.lease;
	}

	@Override
	public void open() {
	}

	@Override
	public CompletableFuture<Void> store(OutboxRecord record) {
		this.whileStoring.run();
		if (this.failure == null) {
			add(record);
		}
		return (this.storing != null) ? this.storing : done();
	}

	@Override
	public void refused(RuntimeException refusal) {
		this.refused.add(String.valueOf(refusal.getMessage()));
	}

	@Override
	public CompletableFuture<Boolean> hold() {
		this.holds++;
		return (this.holding != null) ? this.holding : done(this.ours);
	}

	@Override
	public CompletableFuture<Void> release() {
		this.releases++;
		return done();
	}

	@Override
	public CompletableFuture<List<Entry>> read(Set<String> except, int limit) {
		return done(this.records.entrySet()
			.stream()
			.filter((entry) -> !except.contains(entry.getValue().id()))
			.limit(limit)
			.map((entry) -> new Entry(entry.getValue().id(), entry.getValue(),
					entry.getValue().publish().payload().length))
			.toList());
	}

	@Override
	public CompletableFuture<List<Entry>> read(List<String> keys) {
		return read(Set.of(), Integer.MAX_VALUE).thenApply((all) -> keys.stream()
			.flatMap((key) -> all.stream().filter((entry) -> entry.key().equals(key)))
			.toList());
	}

	@Override
	public CompletableFuture<Void> scan(Consumer<Listed> visitor) {
		this.records.descendingMap()
			.values()
			.forEach((record) -> visitor.accept(new Listed(record.id(), record.publish().topic())));
		return done();
	}

	@Override
	public CompletableFuture<Void> remove(Collection<String> keys) {
		if (this.failure == null) {
			this.records.values().removeIf((record) -> keys.contains(record.id()));
		}
		return done();
	}

	@Override
	public CompletableFuture<Void> fail(Entry entry, MqttPublishException reason) {
		this.outcomes.put(entry.record().id(), StoredFailure.encode(reason));
		return remove(List.of(entry.key()));
	}

	@Override
	public CompletableFuture<Map<String, String>> outcomes(Collection<String> ids) {
		Map<String, String> asked = new HashMap<>(this.outcomes);
		asked.keySet().retainAll(ids);
		return done(asked);
	}

	@Override
	public CompletableFuture<Size> size() {
		return done(new Size(this.records.size(),
				this.records.isEmpty() ? null : this.records.firstEntry().getValue().storedAt()));
	}

}
