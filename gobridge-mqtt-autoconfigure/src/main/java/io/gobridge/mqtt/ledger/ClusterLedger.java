package io.gobridge.mqtt.ledger;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * The ledger of one session. It moves the session's history (its recorded subscriptions)
 * when {@code cluster-id} is set, renamed or removed. Internal.
 * <p>
 * With a {@code cluster-id}, the history that is stored under each broker address is
 * merged into the cluster's history. Each address's history is then replaced by a
 * forward, which is an entry that points to the cluster's history (see
 * {@link StoredHistory}). A session that finds a forward copies the history that the
 * forward points to.
 * <p>
 * Nothing is removed before its copy is durable, and each step can be repeated, so the
 * next read completes an interrupted move. This works with any
 * {@link SubscriptionLedger}.
 */
public final class ClusterLedger implements SubscriptionLedger {

	private final SubscriptionLedger ledger;

	/**
	 * The ledger for the session's own history: {@link #ledger}, or the result of that
	 * ledger's {@code takeOver} once this instance has become the leader.
	 */
	private final SubscriptionLedger own;

	private final List<String> addresses;

	private final String clientId;

	/**
	 * Says whether this instance still leads the session. Set only after
	 * {@link #takeOver}.
	 */
	private final @Nullable BooleanSupplier ours;

	/**
	 * The forwards that point to no usable history. They stay until the session records
	 * filters, or a later read finds a history. Until then, they make the history count
	 * as unknown and not as empty.
	 */
	private final Map<LedgerIdentity, List<TopicFilter>> deadEnds = new ConcurrentHashMap<>();

	/**
	 * Wraps a ledger for one session.
	 * @param ledger where the histories are kept
	 * @param addresses the broker addresses of the session's cluster; empty without a
	 * cluster
	 * @param clientId the client identifier as it is sent
	 */
	public ClusterLedger(SubscriptionLedger ledger, List<String> addresses, String clientId) {
		this(ledger, ledger, addresses, clientId, null);
	}

	private ClusterLedger(SubscriptionLedger ledger, SubscriptionLedger own, List<String> addresses, String clientId,
			@Nullable BooleanSupplier ours) {
		this.ledger = ledger;
		this.own = own;
		this.addresses = List.copyOf(addresses);
		this.clientId = clientId;
		this.ours = ours;
	}

	/**
	 * Whether a ledger has a history under an identity. An entry that only points to a
	 * moved history does not count. Blocks.
	 */
	public static boolean hasHistory(SubscriptionLedger ledger, LedgerIdentity identity) {
		return StoredHistory.of(identity, ledger, ledger.read(identity).join()).content().isPresent();
	}

	/** Reads a history without following forwards or moving anything. */
	@Override
	public CompletableFuture<Optional<LedgerHistory>> read(LedgerIdentity identity) {
		return this.own.read(identity).thenApply((found) -> StoredHistory.of(identity, this.own, found).content());
	}

	@Override
	public CompletableFuture<Optional<LedgerHistory>> read(LedgerIdentity identity, @Nullable LedgerIdentity earlier) {
		// Look under the identity that earlier releases used only if no cluster-id is
		// set. Those releases identified a history by the broker's address alone.
		return this.own.read(identity, this.addresses.isEmpty() ? earlier : null).thenCompose((found) -> {
			StoredHistory target = StoredHistory.of(identity, this.own, found);
			return (this.addresses.isEmpty() && target.forwards().isEmpty())
					? CompletableFuture.completedFuture(target.content()) : new Move(target).run();
		});
	}

	@Override
	public CompletableFuture<Void> remember(LedgerIdentity identity, Collection<LedgerEntry> entries) {
		CompletableFuture<Void> remembered = this.own.remember(identity, entries);
		List<TopicFilter> forwards = this.deadEnds.get(identity);
		return (forwards == null) ? remembered : remembered.thenCompose((done) -> this.own.forget(identity, forwards))
			.thenRun(() -> this.deadEnds.remove(identity));
	}

	@Override
	public CompletableFuture<Void> forget(LedgerIdentity identity, Collection<TopicFilter> filters) {
		return this.own.forget(identity, filters);
	}

	@Override
	public CompletableFuture<Void> seen(LedgerIdentity identity, LastSeen seen) {
		return this.own.seen(identity, seen);
	}

	@Override
	public CompletableFuture<Void> speaks(LedgerIdentity identity, int protocolLevel) {
		return this.own.speaks(identity, protocolLevel);
	}

	@Override
	public CompletableFuture<SubscriptionLedger> takeOver(LedgerIdentity identity, BooleanSupplier ours) {
		return this.ledger.takeOver(identity, ours)
			.thenApply((taken) -> new ClusterLedger(this.ledger, taken, this.addresses, this.clientId, ours));
	}

	@Override
	public String place() {
		return this.ledger.place();
	}

	/**
	 * Runs a step for each item, one after the other, since a ledger may apply concurrent
	 * calls in any order.
	 */
	private static <T> CompletableFuture<Void> each(Collection<T> items, Function<T, CompletableFuture<Void>> step) {
		CompletableFuture<Void> steps = done();
		for (T item : items) {
			steps = steps.thenCompose((done) -> step.apply(item));
		}
		return steps;
	}

	private static CompletableFuture<Void> done() {
		return CompletableFuture.completedFuture(null);
	}

	/**
	 * Merges the histories that one session has under other identities into its current
	 * history.
	 */
	private final class Move {

		private final StoredHistory target;

		/** The histories of the cluster's addresses. */
		private final Map<LedgerIdentity, StoredHistory> listed = new LinkedHashMap<>();

		/** The histories of former cluster ids. */
		private final Map<LedgerIdentity, StoredHistory> followed = new LinkedHashMap<>();

		Move(StoredHistory target) {
			this.target = target;
		}

		CompletableFuture<Optional<LedgerHistory>> run() {
			String client = ClusterLedger.this.clientId;
			return each(ClusterLedger.this.addresses,
					(url) -> load(LedgerIdentity.of(url, client), LedgerIdentity.earlier(url, client), this.listed))
				.thenCompose((done) -> each(successors(), (former) -> load(former, null, this.followed)))
				.thenCompose((done) -> move())
				.thenCompose((done) -> read(this.target.identity()));
		}

		private List<LedgerIdentity> successors() {
			List<LedgerIdentity> successors = new ArrayList<>(this.target.successors());
			this.listed.values().forEach((history) -> successors.addAll(history.successors()));
			successors.removeIf(this.target.identity()::equals);
			return successors;
		}

		private CompletableFuture<Void> load(LedgerIdentity identity, @Nullable LedgerIdentity earlier,
				Map<LedgerIdentity, StoredHistory> histories) {
			if (histories.containsKey(identity)) {
				return done();
			}
			SubscriptionLedger shared = ClusterLedger.this.ledger;
			BooleanSupplier leads = ClusterLedger.this.ours;
			// A new leader also takes over this history, to block late writes of the
			// previous leader. If that leader had another cluster-id or none, it may have
			// recorded its filters here.
			return ((leads != null) ? shared.takeOver(identity, leads) : CompletableFuture.completedFuture(shared))
				.thenCompose((taken) -> taken.read(identity, earlier)
					.thenAccept((found) -> histories.put(identity, StoredHistory.of(identity, taken, found))));
		}

		private CompletableFuture<Void> move() {
			// Ignore a history that was copied elsewhere before (superseded). The session
			// has continued with the copy, so the original may lack filters.
			this.followed.values().removeIf((history) -> history.isSuperseded() || history.content().isEmpty());
			List<LedgerHistory> sources = new ArrayList<>();
			this.listed.values().forEach((history) -> history.content().ifPresent(sources::add));
			this.followed.values().forEach((history) -> history.content().ifPresent(sources::add));
			return (sources.isEmpty() ? done() : merge(sources))
				.thenCompose((done) -> each(this.listed.values(), (old) -> old.forwardTo(this.target.identity())))
				.thenCompose((done) -> dropForwards(!sources.isEmpty() || this.target.content().isPresent()))
				// A former cluster's history keeps its filters, since a session with
				// other addresses may still use them.
				.thenCompose((done) -> each(this.followed.values(), StoredHistory::supersede));
		}

		/**
		 * Merges histories into the target. Where they disagree, the most recently used
		 * history wins.
		 */
		private CompletableFuture<Void> merge(List<LedgerHistory> sources) {
			List<LedgerHistory> oldestFirst = new ArrayList<>(sources);
			this.target.content().ifPresent(oldestFirst::add);
			oldestFirst.sort(Comparator.comparing(LedgerHistory::lastSeen,
					Comparator.nullsFirst(Comparator.comparing(LastSeen::at))));
			Map<TopicFilter, LedgerEntry> entries = new HashMap<>();
			int protocolLevel = this.target.protocolLevel();
			for (LedgerHistory history : oldestFirst) {
				history.entries().forEach((entry) -> entries.merge(entry.filter(), entry, LedgerEntry::updatedBy));
				protocolLevel = history.entries().isEmpty() ? protocolLevel : history.protocolLevel();
			}
			LastSeen lastSeen = oldestFirst.get(oldestFirst.size() - 1).lastSeen();
			LedgerIdentity identity = this.target.identity();
			// Record the protocol level first, so that a crash cannot leave the filters
			// with the wrong level.
			return ((protocolLevel != this.target.protocolLevel()) ? speaks(identity, protocolLevel) : done())
				.thenCompose((done) -> this.target.ledger().remember(identity, List.copyOf(entries.values())))
				.thenCompose((done) -> (lastSeen != null) ? seen(identity, lastSeen) : done());
		}

		private CompletableFuture<Void> dropForwards(boolean known) {
			List<TopicFilter> forwards = this.target.forwards();
			ClusterLedger.this.deadEnds.remove(this.target.identity());
			if (forwards.isEmpty()) {
				return done();
			}
			if (known) {
				return forget(this.target.identity(), forwards);
			}
			ClusterLedger.this.deadEnds.put(this.target.identity(), forwards);
			return done();
		}

	}

}
