package io.gobridge.mqtt.route;

/**
 * What a route does when its handler fails because a dependency, such as the database, is
 * unavailable.
 */
public enum OnOutage {

	/**
	 * Uses the value of {@code gobridge.mqtt.route.on-outage}. That property defaults to {@link #WAIT} for a route that has an inbox and whose failed messages become dead letters, and to {@link #FAIL} for other routes.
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
