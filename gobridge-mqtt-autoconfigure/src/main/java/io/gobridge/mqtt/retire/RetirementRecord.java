package io.gobridge.mqtt.retire;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.ledger.LastSeen;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * What the ledger says about the end of a session. A history without filters whose
 * session was last seen with an expiry of 0 has ended; whoever uses the client identifier
 * again changes that by connecting. That another client uses it is recorded beside the
 * history, which is that client's. Its methods wait for the ledger.
 */
final class RetirementRecord {

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	/** Not allowed in a client identifier. */
	private static final String BESIDE = "\0in use\0";

	private static final List<TopicFilter> IN_USE = List.of(TopicFilter.of("in-use"));

	private final SubscriptionLedger ledger;

	private final LedgerIdentity identity;

	private final @Nullable LedgerIdentity earlier;

	/** One for each address and the cluster, so that it outlasts a change of these. */
	private final Set<LedgerIdentity> beside = new LinkedHashSet<>();

	private final SessionClock clock;

	RetirementRecord(SubscriptionLedger ledger, RetiredSession retired, SessionClock clock) {
		this.ledger = ledger;
		this.identity = retired.identity();
		List<String> addresses = retired.settings().addresses();
		String clientId = retired.settings().clientId();
		this.earlier = LedgerIdentity.earlier(addresses.get(0), clientId);
		addresses.forEach((address) -> this.beside.add(LedgerIdentity.of(address, BESIDE + clientId)));
		if (!this.identity.equals(LedgerIdentity.of(addresses.get(0), clientId))) {
			this.beside.add(LedgerIdentity.ofCluster(this.identity.key(), BESIDE));
		}
		this.clock = clock;
	}

	Optional<LedgerHistory> history() throws InterruptedException {
		return await(this.ledger.read(this.identity, this.earlier));
	}

	static boolean isEnded(LedgerHistory history) {
		LastSeen seen = history.lastSeen();
		return history.entries().isEmpty() && seen != null && seen.expirySeconds() == 0;
	}

	void ended() throws InterruptedException {
		List<TopicFilter> left = history().map(LedgerHistory::filters).orElse(List.of());
		await(this.ledger.remember(this.identity, List.of()));
		await(this.ledger.forget(this.identity, left));
		await(this.ledger.seen(this.identity, new LastSeen(this.clock.now(), 0)));
	}

	boolean isInUse() throws InterruptedException {
		for (LedgerIdentity record : this.beside) {
			if (isInUse(record)) {
				return true;
			}
		}
		return false;
	}

	private boolean isInUse(LedgerIdentity record) throws InterruptedException {
		return await(this.ledger.read(record)).filter((history) -> !history.entries().isEmpty()).isPresent();
	}

	void inUse() throws InterruptedException {
		for (LedgerIdentity record : this.beside) {
			await(this.ledger.remember(record, IN_USE.stream().map(LedgerEntry::of).toList()));
		}
	}

	void notInUse() throws InterruptedException {
		for (LedgerIdentity record : this.beside) {
			if (isInUse(record)) {
				await(this.ledger.forget(record, IN_USE));
			}
		}
	}

	private <T> T await(CompletableFuture<T> future) throws InterruptedException {
		try {
			return future.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
		}
		catch (ExecutionException ex) {
			if (ex.getCause() instanceof StoreException cause) {
				throw cause;
			}
			throw new IllegalStateException(ex.getCause());
		}
		catch (TimeoutException ex) {
			throw new IllegalStateException("The ledger in the " + this.ledger.place() + " has not answered within "
					+ PATIENCE.toSeconds() + " s", ex);
		}
	}

}
