package io.gobridge.mqtt.ledger;

import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * The durable record of a session's subscriptions. Written before each SUBSCRIBE; an
 * entry is removed only after the broker has confirmed that the subscription is gone.
 * Identities are isolated from each other. An entry below {@code $gobridge/moved/} is no
 * subscription but says that a cluster has taken over the history; keep it like any
 * other. Entries below {@code $gobridge/paused/} are the pauses of routes, and have an
 * identity of their own.
 * <p>
 * When a future completes normally, the change is durable; each change takes effect as a
 * whole or not at all. A future fails with {@link io.gobridge.mqtt.store.StoreException}
 * if the store failed; never take that for an empty history. Exception messages contain
 * neither identity nor filters. May be called from any thread and never blocks. Futures
 * complete on a thread of the store, which must not be blocked. Concurrent calls have no
 * defined order.
 * <p>
 * A bean of this type overrides {@code ledger.store}: for the session named by its
 * qualifier, or without one for every session that has no bean of its own. It is called
 * concurrently on threads that may block, and may throw. The application context closes
 * it after the sessions have stopped.
 */
public interface SubscriptionLedger {

	/**
	 * Reads the history of a session.
	 * @param identity whose history
	 * @return the history, which may have no filters, or empty if none was ever recorded:
	 * then it is unknown what the broker holds
	 */
	CompletableFuture<Optional<LedgerHistory>> read(LedgerIdentity identity);

	/**
	 * Reads the history of a session, also looking under its earlier identity, and copies
	 * what it finds there to the new one. A crash in between is harmless: the old record
	 * stays, and the copy is repeated.
	 * @param identity whose history
	 * @param earlier the earlier identity, or {@code null} if it was the same
	 * @return the history, or empty if none was ever recorded
	 */
	default CompletableFuture<Optional<LedgerHistory>> read(LedgerIdentity identity, @Nullable LedgerIdentity earlier) {
		return read(identity).thenCompose((found) -> (found.isPresent() || earlier == null)
				? CompletableFuture.completedFuture(found) : read(earlier).thenCompose((old) -> adopt(identity, old)));
	}

	private CompletableFuture<Optional<LedgerHistory>> adopt(LedgerIdentity identity, Optional<LedgerHistory> old) {
		if (old.isEmpty()) {
			return CompletableFuture.completedFuture(old);
		}
		LastSeen lastSeen = old.get().lastSeen();
		int protocolLevel = old.get().protocolLevel();
		// The protocol first: it belongs to the filters.
		return ((protocolLevel != LedgerHistory.MQTT_5) ? speaks(identity, protocolLevel)
				: CompletableFuture.<@Nullable Void>completedFuture(null))
			.thenCompose((done) -> remember(identity, old.get().entries()))
			.thenCompose(
					(done) -> (lastSeen != null) ? seen(identity, lastSeen) : CompletableFuture.completedFuture(done))
			.thenApply((done) -> old);
	}

	/**
	 * Adds filters. Creates the history if there is none: without any filters, this
	 * records that the broker holds nothing. Adding an existing filter is harmless; its
	 * identifier and origin are updated if the new ones are known.
	 * @param identity whose history
	 * @param entries the filters with their identifiers
	 * @return completes when they are durable
	 */
	CompletableFuture<Void> remember(LedgerIdentity identity, Collection<LedgerEntry> entries);

	/**
	 * Removes filters. The history itself stays, even when it is empty.
	 * @param identity whose history
	 * @param filters the exact filters; unknown ones are ignored
	 * @return completes when they are gone; fails with {@link UnknownHistoryException} if
	 * there is no history
	 */
	CompletableFuture<Void> forget(LedgerIdentity identity, Collection<TopicFilter> filters);

	/**
	 * Records that a session was connected a moment ago. Does not create a history.
	 * <p>
	 * The default records nothing: an expired session cannot be told from a lost one, and
	 * a retired one is ended again at each start.
	 * @param identity whose history
	 * @param seen when, and the expiry that the broker granted
	 * @return completes when that is durable, or when there is no history
	 */
	default CompletableFuture<Void> seen(LedgerIdentity identity, LastSeen seen) {
		return CompletableFuture.completedFuture(null);
	}

	/**
	 * Records which protocol a session speaks from now on. Creates the history if there
	 * is none. Called only if it is not the recorded one, so a ledger that does not
	 * override this can serve sessions of MQTT 5, and no others.
	 * @param identity whose history
	 * @param protocolLevel the protocol, see {@link LedgerHistory#protocolLevel()}
	 * @return completes when that is durable
	 */
	default CompletableFuture<Void> speaks(LedgerIdentity identity, int protocolLevel) {
		return CompletableFuture.failedFuture(new StoreException(StoreException.Kind.REFUSED,
				"of the ledger in the " + place(), "cannot record which protocol a session speaks",
				"Implement SubscriptionLedger.speaks, or use MQTT 5.", null));
	}

	/**
	 * Takes over a history from the previous instance, for a session that instances use
	 * in turn. A ledger that does not override this relies on the clock of the previous
	 * instance, which is checked before each change, but not during it.
	 * @param identity whose history
	 * @param ours whether this instance may still change it; call it as late as possible,
	 * on any thread
	 * @return the ledger to use from now on; its changes fail once {@code ours} is false
	 * or another instance has taken over the history
	 */
	default CompletableFuture<SubscriptionLedger> takeOver(LedgerIdentity identity, BooleanSupplier ours) {
		return CompletableFuture.completedFuture(this);
	}

	/**
	 * Names the place where it is kept, for messages.
	 * @return the place, phrased to follow the words {@code the ledger in the}
	 */
	default String place() {
		return "database";
	}

}
