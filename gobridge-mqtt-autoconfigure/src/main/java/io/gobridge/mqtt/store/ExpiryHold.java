package io.gobridge.mqtt.store;

import java.time.Instant;

/**
 * A reason to keep de-duplication keys beyond their expiry: a waiting message may still
 * need them. Keys that expire after {@code since} are not deleted. Internal.
 *
 * @param since when the oldest message arrived that may still need its key
 * @param cause the text for a warning, with the remedy. It must contain no timestamp,
 * since the warning is logged again whenever its text changes
 */
public record ExpiryHold(Instant since, String cause) {

	/** Keeps all keys, for when the age of the waiting messages is unknown. */
	public static ExpiryHold ofAll(String cause) {
		return new ExpiryHold(Instant.EPOCH, cause);
	}

}
