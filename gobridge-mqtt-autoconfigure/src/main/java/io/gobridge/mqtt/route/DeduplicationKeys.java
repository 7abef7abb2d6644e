package io.gobridge.mqtt.route;

/**
 * How a route that de-duplicates stores the keys of new messages. Both kinds of key fit
 * the same table. After a change of this setting, keys of the previous kind are still
 * looked up until they have expired. Internal.
 */
public enum DeduplicationKeys {

	/**
	 * Keys are stored as digests, which every version of the starter can read. Each
	 * insert changes a random page of the index, so inserts slow down as the table grows.
	 */
	DIGEST,

	/**
	 * Keys are sorted by route, topic and the numbers or times in their text, so that a
	 * device's consecutive keys go to the same page of the index. An older version of the
	 * starter that lacks this setting does not find sorted keys.
	 */
	SORTED

}
