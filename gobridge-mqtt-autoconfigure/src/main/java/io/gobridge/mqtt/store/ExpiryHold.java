package io.gobridge.mqtt.store;

import java.time.Instant;

/**
 * Keeps the de-duplication keys that expire after a time from being deleted. Internal.
 *
 * @param since when the oldest message arrived that may still need its key
 * @param cause a clause for a warning, followed by the remedy. It has no time, since each
 * new text is logged
 */
public record ExpiryHold(Instant since, String cause) {

	/** Keeps all keys, because messages may wait that cannot be seen. */
	public static ExpiryHold ofAll(String cause) {
		return new ExpiryHold(Instant.EPOCH, cause);
	}

}
