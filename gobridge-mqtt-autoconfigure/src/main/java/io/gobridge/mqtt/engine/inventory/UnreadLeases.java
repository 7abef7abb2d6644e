package io.gobridge.mqtt.engine.inventory;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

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
 * Finds the inboxes of provided sessions in one database that have no leader. An inbox
 * changes only with its lease, so it is read once after each tenure.
 * <p>
 * A provided session imports nothing. So no message in it is ever older than any leader
 * or any read has found.
 */
final class UnreadLeases {

	private static final Logger logger = LoggerFactory.getLogger(UnreadLeases.class);

	/** A failed read costs a connection, and is repeated only after this many looks. */
	private static final int LOOKS_BETWEEN_READS = 20;

	private final StoreInventory inventory;

	private final JdbcRecordStore database;

	private final Predicate<String> declared;

	private final SessionClock clock;

	private volatile Map<ReplicaIdentity, Sighting> sightings = Map.of();

	/** Only de-duplication needs the content of an inbox whose session is declared. */
	private volatile boolean arrivalsWanted;

	private boolean looked;

	UnreadLeases(StoreInventory inventory, JdbcRecordStore database, Predicate<String> declared, SessionClock clock) {
		this.inventory = inventory;
		this.database = database;
		this.declared = declared;
		this.clock = clock;
	}

	/** Whether the provided sessions have their inboxes here. */
	boolean isHome() {
		return this.inventory.provided().settings().isReplicated() && this.inventory.isHomeOfReplicas(this.database);
	}

	/**
	 * Looks at the leases, and returns the inboxes that have been read. For one thread at
	 * a time, once in a lease time.
	 */
	List<UnreadInbox> find() {
		if (this.looked && !isHome() && this.sightings.isEmpty()) {
			return List.of();
		}
		Instant now = this.clock.now();
		// Otherwise a LeftInboxWatch reports those of configured sessions.
		boolean alone = this.inventory.sessions().isEmpty();
		Map<ReplicaIdentity, Sighting> next = new HashMap<>();
		for (InboxCatalog.Entry entry : this.inventory.unclaimedInboxes(this.database)) {
			if (isOurs(entry.identity()) && (alone || entry.identity().isProvided())) {
				next.put(entry.identity(), look(entry, now));
			}
		}
		this.sightings = next;
		this.looked = true;
		return next.values().stream().flatMap((sighting) -> Stream.ofNullable(sighting.content())).toList();
	}

	private boolean isOurs(ReplicaIdentity identity) {
		return identity.application().equals(this.inventory.application());
	}

	private Sighting look(InboxCatalog.Entry entry, Instant now) {
		Sighting last = this.sightings.getOrDefault(entry.identity(), Sighting.NONE);
		if (!entry.lease().equals(last.lease())) {
			return new Sighting(entry.lease(), LeftInboxWatch.UNCHANGED_LOOKS - 1, null, last.noneBefore());
		}
		UnreadInbox content = last.content();
		if (content != null && content.isCounted()) {
			// Only this look proves that no leader began during the read.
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
		try {
			return this.database.inboxes()
				.read(identity, (directory) -> UnreadInbox.read(location, identity.providedSession(), directory,
						this.inventory.provided().settings()));
		}
		catch (IOException | StoreException ex) {
			// What a crash has torn is repaired only under the lease.
			logger.debug("The inbox {} cannot be counted", location, ex);
			return UnreadInbox.unreadable(location, identity.providedSession());
		}
	}

	/**
	 * The oldest possible arrivals by provided session, except for some sessions. One
	 * that has never had a leader has no messages. For one thread at a time.
	 */
	Map<String, Instant> arrivals(Set<String> except) {
		this.arrivalsWanted = true;
		// First, so that the leases are read after the inboxes.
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
	 * @param content that of its inbox, if it was read since the lease last changed
	 * @param noneBefore no message is older, as a read after this or an earlier tenure
	 * has shown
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
