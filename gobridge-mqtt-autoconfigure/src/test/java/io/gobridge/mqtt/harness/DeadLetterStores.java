package io.gobridge.mqtt.harness;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.router.failure.HeldDeadLetters;

/** Makes dead-letter stores that pass each write to the test. */
public final class DeadLetterStores {

	private DeadLetterStores() {
	}

	public static HeldDeadLetters writingWith(Function<DeadLetter, CompletableFuture<Void>> writer) {
		return new HeldDeadLetters() {
			@Override
			public CompletableFuture<Void> write(DeadLetter letter) {
				return writer.apply(letter);
			}
		};
	}

}
