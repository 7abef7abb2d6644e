package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.deduplication.SortedKeyFormat.KeyRange;
import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.store.JdbcStatements;

/**
 * Tracks which kinds of de-duplication key, sorted keys or digests, one database may hold
 * for the application. A route can then skip the look-up of the kind that it does not
 * write. The answer comes from the table alone, so it needs no clock and no state that
 * outlives a restart.
 * <p>
 * A table without digests proves little, since an older instance may write a digest at
 * any moment. So digests are ruled out only once a sorted key has expired too: then only
 * sorted keys have been written for a whole retention period.
 * <p>
 * The queries are not run for each message, because they scan every deleted index entry
 * until the database has vacuumed. For the same reason, a kind that no route asks about
 * is assumed to exist once sorted keys are being deleted.
 */
final class KeyCensus {

	/**
	 * Finds any key in a range. Searches downwards to meet few deleted index entries,
	 * since the highest of ascending keys are deleted last.
	 */
	private static final String ANY_KEY = "SELECT KEY_DIGEST FROM GOBRIDGE_MESSAGE_KEY WHERE KEY_DIGEST BETWEEN ? AND ? ORDER BY KEY_DIGEST DESC LIMIT 1";

	private final KeyRange sortedRange;

	private final Set<DeduplicationKeys> asked = ConcurrentHashMap.newKeySet();

	private volatile boolean sortedKeyExpired;

	private volatile boolean sortedKeys = true;

	private volatile boolean digests = true;

	KeyCensus(KeyRange sortedRange) {
		this.sortedRange = sortedRange;
	}

	boolean mayHold(DeduplicationKeys kind) {
		if (!this.asked.contains(kind)) {
			this.asked.add(kind);
		}
		return (kind == DeduplicationKeys.SORTED) ? this.sortedKeys : this.digests;
	}

	void expired(byte[] key) {
		if (!this.sortedKeyExpired && this.sortedRange.contains(key)) {
			this.sortedKeyExpired = true;
		}
	}

	/**
	 * Queries which kinds of key the table holds. Called at startup and after each
	 * clean-up.
	 */
	void update(Connection connection) throws SQLException {
		if (!this.sortedKeyExpired) {
			this.sortedKeys = holdsAny(connection, this.sortedRange);
			return;
		}
		this.sortedKeys = !this.asked.contains(DeduplicationKeys.SORTED) || holdsAny(connection, this.sortedRange);
		this.digests = !this.asked.contains(DeduplicationKeys.DIGEST) || holdsAny(connection, SortedKeyFormat.DIGESTS);
	}

	private static boolean holdsAny(Connection connection, KeyRange range) throws SQLException {
		return !JdbcStatements.query(connection, ANY_KEY, (row) -> true, range.first(), range.last()).isEmpty();
	}

}
