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
	 * Checks it.
	 * @param location where it was read
	 * @return the entry
	 * @throws StoreException if it is invalid; skipping it would leave an unknown
	 * subscription at the broker
	 */
	LedgerEntry toEntry(String location) {
		try {
			return new LedgerEntry(TopicFilter.of(this.filter), this.identifier, origin(location));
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
