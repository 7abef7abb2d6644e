package io.gobridge.mqtt.model;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.harness.WriteOnlyDeadLetters;
import org.jspecify.annotations.Nullable;

/**
 * Dead letters that survive the processes that write them, in a store that may be full or
 * away.
 */
final class UnreliableDeadLetters implements WriteOnlyDeadLetters {

	final StoreRequests requests;

	/** Told of each record when it is to be written for the first time. */
	Consumer<DeadLetter> listener = (letter) -> {
	};

	private final Set<String> asked = new HashSet<>();

	/** The numbers of the copies that are kept. */
	private final Set<Integer> kept = new HashSet<>();

	UnreliableDeadLetters(Violations violations) {
		this.requests = new StoreRequests("dead letters", violations);
	}

	static int copyOf(DeadLetter letter) {
		return Integer.parseInt(new String(letter.delivery().payload()));
	}

	boolean keeps(Copy copy) {
		return this.kept.contains(copy.number);
	}

	@Override
	public CompletableFuture<Void> write(DeadLetter letter) {
		if (this.asked.add(letter.id())) {
			this.listener.accept(letter);
		}
		return this.requests.<@Nullable Void>add("write copy " + copyOf(letter), () -> {
			this.kept.add(copyOf(letter));
			return null;
		});
	}

	@Override
	public long count() {
		return this.kept.size();
	}

}
