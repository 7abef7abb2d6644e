package io.gobridge.mqtt.route;

/**
 * What a route does when its handler fails because a dependency, such as the database, is
 * unavailable.
 */
public enum OnOutage {

	/**
	 * Uses the value of {@code gobridge.mqtt.route.on-outage}. If that property is not
	 * set, a route uses {@link #WAIT} if it reads from the inbox and its failed messages
	 * become dead letters. Other routes use {@link #FAIL}.
	 */
	DEFAULT,

	/**
	 * The message keeps its place in the order, and is tried again until the dependency
	 * is back or {@code gobridge.mqtt.route.outage-timeout} has passed. No retry is used
	 * up.
	 */
	WAIT,

	/**
	 * An outage is treated like any other failure: the message is retried, and then
	 * {@link OnFailure} applies.
	 */
	FAIL

}
