package io.gobridge.mqtt.model;

import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.deadletter.StoredRetry;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.failure.RetriesInMemory;

/**
 * The dead letters and stored retries of an {@link InboxRun}, which outlast its
 * processes. A killed process cannot change them.
 */
final class FailedMessages implements RetryStore {

	/** The content type by which the model tells these messages from the inbox's. */
	private static final String MARK = "failed";

	private final Map<String, DeadLetter> letters = new LinkedHashMap<>();

	private final RetriesInMemory retries = new RetriesInMemory();

	private final BooleanSupplier killed;

	/** Gets each message that is stored for a retry. */
	private final Consumer<DeadLetter> postponed;

	FailedMessages(BooleanSupplier killed, Consumer<DeadLetter> postponed) {
		this.killed = killed;
		this.postponed = postponed;
	}

	static boolean isSourceOf(MqttDelivery delivery) {
		return MARK.equals(delivery.contentType());
	}

	private static DeadLetter marked(DeadLetter letter) {
		StoredDelivery message = StoredDelivery.of(letter.delivery());
		return new DeadLetter(letter.metadata(),
				new StoredDelivery(message.topic(), message.payload(), message.qos(), false, message.duplicate(), MARK,
						null, null, message.messageExpiry(), false, message.userProperties(), List.of(),
						message.session(), message.receivedAt(), message.replay()));
	}

	void addLetter(DeadLetter letter) {
		this.letters.put(letter.id(), marked(letter));
	}

	void deleteLetter(DeadLetter letter) {
		this.letters.remove(letter.id());
	}

	List<DeadLetter> letters() {
		return List.copyOf(this.letters.values());
	}

	boolean hasRetries() {
		return !this.retries.entries.isEmpty();
	}

	/** Returns what restores the present state, as a failover does. */
	Runnable save() {
		List<Runnable> parts = List.of(Saved.of(this.letters), Saved.of(this.retries.entries));
		return () -> parts.forEach(Runnable::run);
	}

	@Override
	public CompletableFuture<Void> add(DeadLetter message, Instant due) {
		return unlessKilled(() -> {
			this.postponed.accept(message);
			return this.retries.add(marked(message), due);
		});
	}

	@Override
	public CompletableFuture<Taken> take(Instant now, Instant until, Instant latest, int limit, LongPredicate room) {
		return unlessKilled(() -> this.retries.take(now, until, latest, limit, room));
	}

	@Override
	public CompletableFuture<Void> keep(Collection<StoredRetry> messages, Instant due) {
		return unlessKilled(() -> this.retries.keep(messages.stream().filter(this::has).toList(), due));
	}

	@Override
	public CompletableFuture<Void> failed(StoredRetry message, DeadLetter failed, Instant due) {
		return unlessKilled(() -> has(message) ? this.retries.failed(message, failed, due)
				: CompletableFuture.completedFuture(null));
	}

	private boolean has(StoredRetry message) {
		return this.retries.entries.containsKey(message.id());
	}

	@Override
	public CompletableFuture<Void> remove(String id) {
		return unlessKilled(() -> this.retries.remove(id));
	}

	@Override
	public CompletableFuture<Optional<Instant>> oldestArrival() {
		return this.retries.oldestArrival();
	}

	/** A failover brings back records, which only a shared store is searched for. */
	@Override
	public boolean isShared() {
		return true;
	}

	private <T> CompletableFuture<T> unlessKilled(Supplier<CompletableFuture<T>> request) {
		return this.killed.getAsBoolean() ? new CompletableFuture<>() : request.get();
	}

}
