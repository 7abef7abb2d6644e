package io.gobridge.mqtt.route;

/**
 * How a route that de-duplicates stores the keys of new messages. Both kinds fit the same
 * table, and keys of the other kind are looked up until they have expired. Internal.
 */
public enum DeduplicationKeys {

	/**
	 * Keys are stored as digests, which every version can read. Each insert changes a
	 * random page of the index, so inserts slow down as the table grows.
	 */
	DIGEST,

	/**
	 * Keys are sorted by route, topic and the numbers or times in their text, so that a
	 * device's consecutive keys go to the same page of the index. A version without this
	 * setting does not see such keys.
	 */
	SORTED

}
