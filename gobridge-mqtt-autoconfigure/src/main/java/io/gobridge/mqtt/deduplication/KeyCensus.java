package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.deduplication.SortedKeyFormat.KeyRange;
import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.store.JdbcStatements;

/**
 * Tracks which kinds of de-duplication key, sorted keys or digests, one database may
 * contain for the application. A route writes one kind, and need not look up the other
 * kind if the table has none.
 * <p>
 * Finding no digest does not rule digests out, since an older instance may write a digest
 * at any moment. Digests are ruled out only if, in addition, a sorted key has expired.
 * Together, the two facts show that only sorted keys have been written for a whole
 * retention period. This rule needs no clock and no state that outlives a restart.
 * <p>
 * The queries of this class are too slow to run for each message, because they scan
 * deleted index entries until the database has vacuumed. Once a sorted key has expired,
 * the table is queried only for the kinds that a route has passed to {@link #mayHold}.
 */
final class KeyCensus {

	/**
	 * Finds any key in a range. Searches from the highest key, since low keys usually
	 * expire first and leave deleted index entries to scan.
	 */
	private static final String ANY_KEY = "SELECT KEY_DIGEST FROM GOBRIDGE_MESSAGE_KEY WHERE KEY_DIGEST BETWEEN ? AND ? ORDER BY KEY_DIGEST DESC LIMIT 1";

	private final KeyRange sortedRange;

	private final Set<DeduplicationKeys> asked = ConcurrentHashMap.newKeySet();

	private final StrayKeys strays = new StrayKeys();

	private volatile boolean sortedKeyExpired;

	private volatile boolean sortedKeys = true;

	private volatile boolean digests = true;

	KeyCensus(KeyRange sortedRange) {
		this.sortedRange = sortedRange;
	}

	StrayKeys strays() {
		return this.strays;
	}

	boolean mayHold(DeduplicationKeys kind) {
		if (!this.asked.contains(kind)) {
			this.asked.add(kind);
		}
		// If handlers may use another table, such as a tenant's, assume that both kinds
		// exist. The queries of this class do not reach that table.
		return this.strays.mayExist() || ((kind == DeduplicationKeys.SORTED) ? this.sortedKeys : this.digests);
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
