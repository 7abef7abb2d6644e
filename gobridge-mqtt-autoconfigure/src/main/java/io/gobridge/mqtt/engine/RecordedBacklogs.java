package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.gobridge.mqtt.replica.lease.ArrivalTable;
import io.gobridge.mqtt.replica.lease.ArrivalTable.Arrival;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.store.ExpiryHold;
import org.jspecify.annotations.Nullable;

/**
 * Decides which de-duplication keys must be kept for the sessions that this replica does
 * not lead. It relies on the arrival time of each session's oldest unhandled message,
 * which the session's leader records in the database.
 *
 * @param entries all leases in the database, each with its recorded arrival time
 * @param now the current time
 */
record RecordedBacklogs(List<ArrivalTable.Entry> entries, Instant now) {

	/**
	 * A session that does not run on this replica counts as removed once no leader has
	 * recorded its backlog for this long. Its lease stays in the table, and would
	 * otherwise block the expiry of all de-duplication keys forever.
	 */
	static final Duration LONGEST_ABSENCE = Duration.ofDays(1);

	/**
	 * Returns the reason, if any, to keep de-duplication keys for a session that is
	 * configured on this replica, but that this replica does not lead.
	 */
	Optional<ExpiryHold> of(String session, String clientId, boolean stopped) {
		String subject = "session '" + session + "'";
		for (ArrivalTable.Entry entry : this.entries) {
			if (entry.identity().clientId().equals(clientId)) {
				Arrival arrival = entry.arrival();
				boolean unused = stopped && entry.lease().holder() == null && !isRecent(arrival)
						&& (arrival == null || !arrival.hasBacklog());
				return unused ? Optional.empty() : Optional.of(hold(subject, entry));
			}
		}
		// The session has no lease yet. Unless it is stopped, keep all keys, since its
		// first leader may import an old backlog.
		return stopped ? Optional.empty() : Optional.of(unrecorded(subject));
	}

	/**
	 * Returns the reasons to keep de-duplication keys for this application's sessions
	 * that only other replicas have. A session whose backlog was not recorded recently is
	 * ignored, since its replicas may not de-duplicate at all.
	 */
	List<ExpiryHold> ofOthers(String application, Set<String> ownClientIds) {
		return this.entries.stream()
			.filter((entry) -> entry.identity().application().equals(application)
					&& !ownClientIds.contains(entry.identity().clientId()) && isRecent(entry.arrival()))
			.map((entry) -> hold("the session with client id '" + LogText.escaped(entry.identity().name()) + "'",
					entry))
			.toList();
	}

	private boolean isRecent(@Nullable Arrival arrival) {
		return arrival != null && arrival.readAt().plus(LONGEST_ABSENCE).isAfter(this.now);
	}

	private static ExpiryHold hold(String subject, ArrivalTable.Entry entry) {
		Arrival arrival = entry.arrival();
		if (arrival == null || arrival.tenure() != entry.lease().number()) {
			return unrecorded(subject);
		}
		if (arrival.hasBacklog()) {
			return new ExpiryHold(arrival.oldest(), subject + " has a backlog, as its leader has recorded. "
					+ "Check that it still has a leader, whose log has the remedy");
		}
		return new ExpiryHold(arrival.oldest(), "the last record of " + subject
				+ " is old. Check that it has a leader, and that the replicas' clocks agree");
	}

	private static ExpiryHold unrecorded(String subject) {
		return ExpiryHold.ofAll("no leader of " + subject + " has recorded its backlog. Check that it has a steady "
				+ "leader, which has a route with deduplicateBy, and may write to GOBRIDGE_OUTBOX_LEASE");
	}

}
