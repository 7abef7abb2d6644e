package io.gobridge.mqtt.engine;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Caches the {@link AcceptedClients} records of rivals, which are provided sessions that
 * want the same client identifier or name. The records are read in the background, so
 * that an unreadable store delays no other session. Thread-safe.
 */
final class Rivals {

	/** How long a refresh of the topology waits for the records of new rivals. */
	private static final long PATIENCE_SECONDS = 3;

	private final Map<String, Optional<BrokerClient>> records = new HashMap<>();

	private Set<String> names = Set.of();

	private boolean reading;

	private CompletableFuture<Void> decided = CompletableFuture.completedFuture(null);

	/**
	 * Returns the rivals that have been looked up, each with its record if it has one.
	 */
	synchronized Map<String, Optional<BrokerClient>> records() {
		return Map.copyOf(this.records);
	}

	/**
	 * Begins to read the records of the rivals in the providers' answer. Cached records
	 * are read again, since one of the rivals may meanwhile have connected from another
	 * replica.
	 * @param changed called after the read if the answer has to be applied again, because
	 * the records or the rivals have changed
	 */
	synchronized void lookUp(SessionAdmission.Result admitted, AcceptedClients store, Runnable changed) {
		Set<String> rivals = admitted.rivals();
		if (admitted.decided()) {
			this.decided.complete(null);
		}
		else if (this.decided.isDone() && !this.reading) {
			this.decided = new CompletableFuture<Void>().completeOnTimeout(null, PATIENCE_SECONDS, TimeUnit.SECONDS);
		}
		this.names = rivals;
		this.records.keySet().retainAll(rivals);
		if (!rivals.isEmpty() && !this.reading) {
			this.reading = true;
			store.read().thenAccept((stored) -> {
				if (update(rivals, stored)) {
					changed.run();
				}
			});
		}
	}

	private synchronized boolean update(Set<String> asked, Map<String, BrokerClient> stored) {
		Map<String, Optional<BrokerClient>> before = records();
		this.reading = false;
		asked.stream()
			.filter(this.names::contains)
			.forEach((name) -> this.records.put(name, Optional.ofNullable(stored.get(name))));
		return !this.records.equals(before) || !asked.containsAll(this.names);
	}

	/**
	 * Completes when the providers' answer has been applied with the records of all its
	 * rivals, or when reading those records has timed out.
	 */
	synchronized CompletableFuture<Void> decided() {
		return this.decided;
	}

}
