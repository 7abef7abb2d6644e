package io.gobridge.mqtt.engine.inventory;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.lease.ArrivalTable;
import io.gobridge.mqtt.replica.lease.LeaseRow;
import io.gobridge.mqtt.replica.volume.InboxCatalog;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds this application's inboxes in one database that belong to no configured session
 * and have no leader. An inbox changes only while a leader renews its lease. The inbox is
 * therefore read once after the renewals have stopped, and again only if the lease has
 * changed since, or the read has failed.
 * <p>
 * The age of the messages in these inboxes decides which de-duplication keys must be
 * kept. A provided session never imports messages, so its inbox cannot gain older
 * messages. The oldest arrival time that a leader has recorded, or that an earlier read
 * has found, therefore remains a valid lower bound.
 */
final class UnreadLeases {

	/**
	 * The number of consecutive checks, one lease duration apart, in which a lease must
	 * be unchanged to count as abandoned. Two checks would not suffice: a database outage
	 * between them could have kept a live leader from renewing. Like a renewal, a
	 * handover to another replica counts as a change.
	 */
	static final int UNCHANGED_LOOKS = 3;

	private static final Logger logger = LoggerFactory.getLogger(UnreadLeases.class);

	/**
	 * The number of lease checks before a failed read of an inbox is repeated, since each
	 * read costs a database connection.
	 */
	private static final int LOOKS_BETWEEN_READS = 20;

	private final StoreInventory inventory;

	private final JdbcRecordStore database;

	private final Predicate<String> declared;

	private final SessionClock clock;

	private volatile Map<ReplicaIdentity, Sighting> sightings = Map.of();

	/**
	 * Whether de-duplication has asked for arrival times. Before that, the inbox of a
	 * provided session that is still declared and uses this database is not read: the
	 * inbox is not stranded, and nobody needs the age of its messages.
	 */
	private volatile boolean arrivalsWanted;

	UnreadLeases(StoreInventory inventory, JdbcRecordStore database, Predicate<String> declared, SessionClock clock) {
		this.inventory = inventory;
		this.database = database;
		this.declared = declared;
		this.clock = clock;
	}

	/** Whether the provided sessions keep their inboxes in this database. */
	boolean isHome() {
		return this.inventory.hasProvidedInboxes(this.database);
	}

	/**
	 * Checks the leases, and returns the leaderless inboxes whose content has been read.
	 * Called once per lease duration, by one thread at a time.
	 */
	Map<ReplicaIdentity, UnreadInbox> find() {
		Instant now = this.clock.now();
		Map<ReplicaIdentity, Sighting> next = new HashMap<>();
		try {
			for (InboxCatalog.Entry entry : this.inventory.unclaimedInboxes(this.database)) {
				if (isOurs(entry.identity())) {
					next.put(entry.identity(), look(entry, now));
				}
			}
		}
		catch (RuntimeException ex) {
			// Start counting the unchanged checks again. If this check cannot reach the
			// database, a live leader may be unable to renew its lease too.
			this.sightings.forEach((identity, last) -> next.put(identity,
					new Sighting(last.lease(), UNCHANGED_LOOKS, last.content(), last.noneBefore())));
			throw ex;
		}
		finally {
			this.sightings = next;
		}
		Map<ReplicaIdentity, UnreadInbox> found = new HashMap<>();
		next.forEach((identity, sighting) -> Optional.ofNullable(sighting.content())
			.ifPresent((content) -> found.put(identity, content)));
		return found;
	}

	/** The inboxes that the latest check has found without a leader. */
	List<InboxCatalog.Entry> abandoned() {
		return this.sightings.entrySet()
			.stream()
			.filter((seen) -> seen.getValue().content() != null)
			.map((seen) -> new InboxCatalog.Entry(seen.getKey(), Objects.requireNonNull(seen.getValue().lease())))
			.toList();
	}

	InboxCatalog catalog() {
		return this.database.inboxes();
	}

	/** Whether the latest check has found no lease to watch. */
	boolean isEmpty() {
		return this.sightings.isEmpty();
	}

	/**
	 * Whether a replica or an erasure may still hold a session's lease, judging by the
	 * latest checks.
	 */
	boolean isHeld(String session) {
		Sighting last = this.sightings.getOrDefault(ReplicaIdentity.ofProvided(this.inventory.application(), session),
				Sighting.NONE);
		return last.lease() != null && last.content() == null;
	}

	private boolean isOurs(ReplicaIdentity identity) {
		return identity.application().equals(this.inventory.application());
	}

	private Sighting look(InboxCatalog.Entry entry, Instant now) {
		Sighting last = this.sightings.getOrDefault(entry.identity(), Sighting.NONE);
		if (!entry.lease().equals(last.lease())) {
			return new Sighting(entry.lease(), UNCHANGED_LOOKS - 1, null, last.noneBefore());
		}
		UnreadInbox content = last.content();
		if (content != null && content.isCounted()) {
			// The lease is still unchanged, so no replica took it while the inbox was
			// read. Only this check makes the result of that read a safe lower bound for
			// arrival times.
			return new Sighting(last.lease(), 0, content, Objects.requireNonNullElse(content.oldest(), now));
		}
		String session = entry.identity().providedSession();
		boolean wanted = this.arrivalsWanted || session == null || !isHome() || !this.declared.test(session);
		return (wanted && last.looksUntilRead() <= 1)
				? new Sighting(last.lease(), LOOKS_BETWEEN_READS, read(entry.identity()), last.noneBefore())
				: new Sighting(last.lease(), last.looksUntilRead() - 1, content, last.noneBefore());
	}

	private UnreadInbox read(ReplicaIdentity identity) {
		String location = "'" + LogText.escaped(identity.name()) + "' in the " + this.database;
		StoreAssignment stores = this.inventory.hasProvider() ? this.inventory.provided()
				: this.inventory.assignment(this.inventory.sessions().get(0));
		try {
			return this.database.inboxes()
				.read(identity, (directory) -> UnreadInbox.read(location, identity.providedSession(), directory,
						stores.settings()));
		}
		catch (IOException | StoreException ex) {
			// A crash in the middle of a write can make the inbox unreadable here, since
			// only the holder of the lease may repair the inbox.
			logger.debug("The inbox {} cannot be counted", location, ex);
			return UnreadInbox.unreadable(location, identity.providedSession());
		}
	}

	/**
	 * Returns the earliest possible arrival time of a message for each provided session,
	 * except for the given sessions. A session that has never had a leader has no
	 * messages. For one thread at a time.
	 */
	Map<String, Instant> arrivals(Set<String> except) {
		this.arrivalsWanted = true;
		// Get the cached inbox contents before reading the leases, so that an unchanged
		// lease proves that the content is still current.
		Map<ReplicaIdentity, Sighting> known = this.sightings;
		Map<String, Instant> arrivals = new HashMap<>();
		for (ArrivalTable.Entry entry : this.database.arrivals()) {
			String session = entry.identity().providedSession();
			Instant oldest = known.getOrDefault(entry.identity(), Sighting.NONE).oldest(entry);
			if (session != null && oldest != null && isOurs(entry.identity()) && !except.contains(session)) {
				arrivals.put(session, oldest);
			}
		}
		return arrivals;
	}

	/**
	 * A lease as it was last seen.
	 *
	 * @param content the content of its inbox, if that was read since the lease last
	 * changed
	 * @param noneBefore no message in the inbox is older than this, as shown by the
	 * latest read during which the lease did not change
	 */
	private record Sighting(@Nullable LeaseRow lease, long looksUntilRead, @Nullable UnreadInbox content,
			Instant noneBefore) {

		static final Sighting NONE = new Sighting(null, 0, null, Instant.EPOCH);

		@Nullable Instant oldest(ArrivalTable.Entry current) {
			if (this.content != null && this.content.isCounted() && current.lease().equals(this.lease)) {
				return this.content.oldest();
			}
			ArrivalTable.Arrival recorded = current.arrival();
			return (recorded != null && recorded.oldest().isAfter(this.noneBefore)) ? recorded.oldest()
					: this.noneBefore;
		}

	}

}
