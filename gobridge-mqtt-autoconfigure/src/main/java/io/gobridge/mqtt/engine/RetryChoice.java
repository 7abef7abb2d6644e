package io.gobridge.mqtt.engine;

import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.session.InvalidSettingException;

/**
 * How messages of a session are handled again later.
 *
 * @param owner who owns the messages, if several applications share a database
 * @param delays how often and with which delays
 * @param maxRecords how many messages may wait
 */
public record RetryChoice(String owner, RouterSettings.Retry delays, int maxRecords) {

	/** Short enough for a database index. */
	private static final int MAX_OWNER = 200;

	public RetryChoice {
		if (maxRecords < 1) {
			throw new InvalidSettingException("route.retry-later.max-records", "is " + maxRecords,
					"Set it to 1 or more.");
		}
		owner = owner.substring(Math.max(0, owner.length() - MAX_OWNER));
	}

}
