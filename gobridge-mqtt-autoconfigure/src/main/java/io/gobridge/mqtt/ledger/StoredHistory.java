package io.gobridge.mqtt.ledger;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * The recorded subscriptions (history) of a session as a ledger stores them, with the
 * markers that {@link ClusterLedger} leaves when it moves a history. The markers are
 * ordinary values, so that every ledger can keep them. In format 1:
 * <ul>
 * <li>a <em>forward</em> is an entry {@code $gobridge/moved/1/<key>}, with the key of the
 * identity under which the history continues. The built-in ledgers mark such an entry
 * with a special code in its origin field;
 * <li>a <em>superseded</em> history is one that has been copied elsewhere. It has the
 * last-seen time {@code Instant.EPOCH} and an expiry of 0, so that it is not reported as
 * an abandoned session.
 * </ul>
 *
 * @param identity whose history it is
 * @param ledger the ledger through which the history is changed
 * @param stored what was read, or {@code null} if there is no history
 */
record StoredHistory(LedgerIdentity identity, SubscriptionLedger ledger, @Nullable LedgerHistory stored) {

	private static final String FORWARD = "$gobridge/moved/";

	private static final String FORMAT = "1/";

	private static final Pattern KEY = Pattern.compile(FORMAT + "([0-9a-f]{64})");

	private static final LastSeen SUPERSEDED = new LastSeen(Instant.EPOCH, 0);

	static StoredHistory of(LedgerIdentity identity, SubscriptionLedger ledger, Optional<LedgerHistory> found) {
		return new StoredHistory(identity, ledger, found.orElse(null));
	}

	/** The history without the markers; empty if it has nothing but forwards. */
	Optional<LedgerHistory> content() {
		if (this.stored == null) {
			return Optional.empty();
		}
		List<LedgerEntry> entries = this.stored.entries().stream().filter((each) -> !isForward(each.filter())).toList();
		return (entries.isEmpty() && !this.stored.entries().isEmpty()) ? Optional.empty() : Optional
			.of(new LedgerHistory(entries, isSuperseded() ? null : this.stored.lastSeen(), protocolLevel()));
	}

	int protocolLevel() {
		return (this.stored != null) ? this.stored.protocolLevel() : LedgerHistory.MQTT_5;
	}

	boolean isSuperseded() {
		return this.stored != null && SUPERSEDED.equals(this.stored.lastSeen());
	}

	List<TopicFilter> forwards() {
		return filters().stream().filter(StoredHistory::isForward).toList();
	}

	/** The identities that the forwards point to. */
	List<LedgerIdentity> successors() {
		return forwards().stream().map(this::successor).toList();
	}

	private LedgerIdentity successor(TopicFilter forward) {
		Matcher key = KEY.matcher(forward.value().substring(FORWARD.length()));
		if (!key.matches()) {
			throw StoredEntry.laterVersion("of the ledger in the " + this.ledger.place());
		}
		return new LedgerIdentity(key.group(1));
	}

	/**
	 * Replaces the entries with one forward. The forward is written before the entries
	 * are removed. Otherwise a crash could leave an empty history, which would mean that
	 * the broker has no subscriptions.
	 */
	CompletableFuture<Void> forwardTo(LedgerIdentity successor) {
		TopicFilter forward = TopicFilter.of(FORWARD + FORMAT + successor.key());
		List<TopicFilter> others = filters().stream().filter((filter) -> !filter.equals(forward)).toList();
		return (filters().contains(forward) ? done()
				: this.ledger.remember(this.identity, List.of(LedgerEntry.of(forward))))
			.thenCompose((done) -> others.isEmpty() ? done() : this.ledger.forget(this.identity, others))
			.thenCompose((done) -> supersede());
	}

	CompletableFuture<Void> supersede() {
		return isSuperseded() ? done() : this.ledger.seen(this.identity, SUPERSEDED);
	}

	private List<TopicFilter> filters() {
		return (this.stored != null) ? this.stored.filters() : List.of();
	}

	static boolean isForward(TopicFilter filter) {
		return filter.value().startsWith(FORWARD);
	}

	private static CompletableFuture<Void> done() {
		return CompletableFuture.completedFuture(null);
	}

}
