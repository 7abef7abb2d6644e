package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.util.List;

/**
 * Keeps the reconnect delays and the connect timeout of a provided session within bounds,
 * so that one end user's values cannot harm other users. A value that is out of bounds is
 * clamped instead of refused, so that the session keeps working.
 */
final class ProvidedTimes {

	private static final Duration SHORTEST_DELAY = Duration.ofSeconds(1);

	/**
	 * The number of broker addresses that count as one group. The minimum reconnect delay
	 * is multiplied by the number of groups, because a reconnect tries all of a session's
	 * addresses without a pause. A typical cluster fits into one group.
	 */
	private static final int ADDRESSES_PER_DELAY = 5;

	/**
	 * The upper bound of the durations. Far longer durations cause an overflow, which
	 * would fail the application's health check.
	 */
	private static final Duration LONGEST = Duration.ofDays(365);

	private ProvidedTimes() {
	}

	/**
	 * Clamps the durations. The maximum delay needs no lower bound, since the effective
	 * maximum is never less than the initial delay.
	 * @param commonDelay the initial delay that the application has configured for all
	 * sessions. If it is less than {@link #SHORTEST_DELAY}, it replaces that minimum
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
