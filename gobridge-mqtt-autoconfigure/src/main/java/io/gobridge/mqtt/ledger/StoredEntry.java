package io.gobridge.mqtt.ledger;

import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * An entry as read from a store, where anybody may have changed it.
 *
 * @param filter the text of the filter
 * @param identifier the identifier
 * @param origin the code of the origin
 */
record StoredEntry(String filter, int identifier, int origin) {

	/**
	 * The origin code of a forward. Versions that would take a forward for the whole
	 * history, and drop the messages of the other filters, refuse this code.
	 */
	private static final int FORWARD = 4;

	/** The code that is stored as the origin of an entry. */
	static int originOf(LedgerEntry entry) {
		return StoredHistory.isForward(entry.filter()) ? FORWARD : FilterOrigin.codeOf(entry.origin());
	}

	/**
	 * Checks it.
	 * @param location where it was read
	 * @return the entry
	 * @throws StoreException if it is invalid; skipping it would leave an unknown
	 * subscription at the broker
	 */
	LedgerEntry toEntry(String location) {
		try {
			TopicFilter parsed = TopicFilter.of(this.filter);
			boolean forward = this.origin == FORWARD && StoredHistory.isForward(parsed);
			return new LedgerEntry(parsed, this.identifier, forward ? null : origin(location));
		}
		catch (IllegalArgumentException ex) {
			// Without the cause, whose message contains the filter.
			throw new StoreException(StoreException.Kind.CORRUPT, location,
					"holds a ledger entry that is not a topic filter", "Correct or remove that entry.", null);
		}
	}

	private @Nullable FilterOrigin origin(String location) {
		FilterOrigin known = FilterOrigin.of(this.origin);
		if (FilterOrigin.codeOf(known) != this.origin) {
			throw laterVersion(location);
		}
		return known;
	}

	/**
	 * Checks the protocol of a session.
	 * @return the protocol
	 */
	static int protocolLevel(int stored, String location) {
		if (stored != LedgerHistory.MQTT_5 && stored != LedgerHistory.MQTT_3_1_1) {
			throw laterVersion(location);
		}
		return stored;
	}

	/**
	 * Interpreting such an entry by the rules of this version could lose information.
	 */
	static StoreException laterVersion(String location) {
		return new StoreException(StoreException.Kind.UNKNOWN_FORMAT, location,
				"holds a ledger entry of a later version, which this version does not know",
				"Nothing was changed. Run that version or a later one.", null);
	}

}
