package io.gobridge.mqtt.router.inbox;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.inbox.queue.IntakeCallback;

/** Tells the writer of a dead letter whether the inbox has stored it. */
record LetterIntake(BooleanSupplier owed, CompletableFuture<Void> kept) implements IntakeCallback {

	@Override
	public boolean isStale() {
		if (!this.owed.getAsBoolean()) {
			refused();
		}
		return this.kept.isDone();
	}

	@Override
	public boolean claim() {
		return !isStale();
	}

	@Override
	public void stored() {
		this.kept.complete(null);
	}

	@Override
	public void refused() {
		this.kept.completeExceptionally(
				new IllegalStateException("The inbox has closed, or the connection has ended: the broker keeps it"));
	}

}
