package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.util.List;

/**
 * Keeps the times of a provided session within bounds, so that one end user's values
 * cannot harm the others. A value is moved to its bound instead of being refused, so that
 * the session keeps working.
 */
final class ProvidedTimes {

	private static final Duration SHORTEST_DELAY = Duration.ofSeconds(1);

	/**
	 * A round tries all addresses without a pause, so the floor of the delay after it
	 * applies once for each group of this size, which holds a usual cluster.
	 */
	private static final int ADDRESSES_PER_DELAY = 5;

	/** Far longer times overflow, which would fail the application's health check. */
	private static final Duration LONGEST = Duration.ofDays(365);

	private ProvidedTimes() {
	}

	/**
	 * Moves the times to their bounds. The maximum delay needs no floor, since it is
	 * never taken to be less than the initial one.
	 * @param commonDelay the application's own initial delay, which may lower the floor
	 */
	static void limit(ConnectionProperties properties, Duration commonDelay) {
		List<String> addresses = properties.getUrl();
		int groups = (addresses != null) ? 1 + (addresses.size() - 1) / ADDRESSES_PER_DELAY : 1;
		Duration floor = shorter(commonDelay, SHORTEST_DELAY).multipliedBy(groups);
		ReconnectProperties reconnect = properties.getReconnect();
		Duration delay = reconnect.getInitialDelay();
		reconnect.setInitialDelay((delay.compareTo(floor) < 0) ? floor : shorter(delay, LONGEST));
		if (reconnect.getMaxDelay().compareTo(LONGEST) > 0) {
			reconnect.setMaxDelay(LONGEST);
		}
		SessionProperties session = properties.getSession();
		session.setConnectTimeout(shorter(session.getConnectTimeout(), LONGEST));
	}

	private static Duration shorter(Duration one, Duration other) {
		return (one.compareTo(other) <= 0) ? one : other;
	}

}
