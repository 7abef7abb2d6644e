package io.gobridge.mqtt.model;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.harness.WriteOnlyDeadLetters;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

/** A dead-letter store that may be full or down, and answers at once. */
final class FailingLetterStore implements WriteOnlyDeadLetters {

	private final Consumer<DeadLetter> kept;

	private final Consumer<InboxEvent> events;

	/** Whether writes fail as full or as down, or {@code null} while they succeed. */
	@Nullable InboxEvent fault;

	FailingLetterStore(Consumer<DeadLetter> kept, Consumer<InboxEvent> events) {
		this.kept = kept;
		this.events = events;
	}

	@Override
	public CompletableFuture<Void> write(DeadLetter letter) {
		if (this.fault == null) {
			this.kept.accept(letter);
			return CompletableFuture.completedFuture(null);
		}
		this.events.accept(this.fault);
		if (this.fault == InboxEvent.LETTER_STORE_FULL) {
			return CompletableFuture
				.failedFuture(new StoreException(StoreException.Kind.FULL, "model", "is full", "Delete some.", null));
		}
		return CompletableFuture.failedFuture(new IllegalStateException("The store is down"));
	}

}
