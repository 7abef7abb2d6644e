package io.gobridge.mqtt.pause;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.ledger.UnknownHistoryException;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Stores pauses in the subscription ledger, as the entries of a separate history. This
 * way a ledger needs no extra table or method for pauses.
 * <p>
 * A leading replica reads the pauses only once, so a former leader must not write pauses
 * after that read. Each read and write therefore first calls
 * {@link SubscriptionLedger#takeOver}, which makes further writes of earlier leaders
 * fail. A former leader's write then either precedes the new leader's read, or fails.
 *
 * @param leads whether this replica certainly holds the lease; {@code null} without
 * replicas
 */
record LedgerPauseStore(SubscriptionLedger ledger, LedgerIdentity identity,
		@Nullable BooleanSupplier leads) implements PauseStore {

	private static final String PREFIX = "$gobridge/paused/";

	/**
	 * Creates the store for the pauses of one session. For a provided session,
	 * {@code clientId} is a key that is derived from the session's name. The broker is
	 * not part of the history's identity, so that pauses survive a change of the broker's
	 * address.
	 */
	static LedgerPauseStore of(SubscriptionLedger ledger, String clientId) {
		return new LedgerPauseStore(ledger, identityOf(clientId), null);
	}

	static LedgerIdentity identityOf(String clientId) {
		return LedgerIdentity.ofCluster(PREFIX, clientId);
	}

	@Override
	public PauseStore fencedBy(BooleanSupplier leads) {
		return new LedgerPauseStore(this.ledger, this.identity, leads);
	}

	private CompletableFuture<SubscriptionLedger> takeOver(boolean toWrite) {
		BooleanSupplier leads = this.leads;
		return (leads != null) ? this.ledger.takeOver(this.identity, () -> !toWrite || leads.getAsBoolean())
				: CompletableFuture.completedFuture(this.ledger);
	}

	@Override
	public CompletableFuture<List<Pause>> read() {
		String location = "of the ledger in the " + this.ledger.place();
		return takeOver(false).thenCompose((taken) -> taken.read(this.identity))
			.thenApply((history) -> history.map(LedgerHistory::filters)
				.orElse(List.of())
				.stream()
				.map(TopicFilter::value)
				.filter((entry) -> entry.startsWith(PREFIX))
				.map((entry) -> Pause.decode(entry.substring(PREFIX.length()), location))
				.toList());
	}

	@Override
	public CompletableFuture<Void> add(Pause pause) {
		return takeOver(true)
			.thenCompose((taken) -> taken.remember(this.identity, List.of(LedgerEntry.of(entry(pause)))));
	}

	@Override
	public CompletableFuture<Void> remove(Pause pause) {
		return takeOver(true).thenCompose((taken) -> taken.forget(this.identity, List.of(entry(pause))))
			.exceptionallyCompose((failure) -> (Futures.unwrap(failure) instanceof UnknownHistoryException)
					? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(failure));
	}

	private static TopicFilter entry(Pause pause) {
		return TopicFilter.of(PREFIX + pause.encode());
	}

}
