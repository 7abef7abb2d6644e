package io.gobridge.mqtt.route;

/**
 * What a route does when its handler fails because a dependency, such as the database, is
 * unavailable.
 */
public enum OnOutage {

	/**
	 * The value of {@code gobridge.mqtt.route.on-outage}. If that is not set,
	 * {@link #WAIT} where the session has an inbox and the route's failures become dead
	 * letters, otherwise {@link #FAIL}.
	 */
	DEFAULT,

	/**
	 * The message keeps its place in the order, and is tried again until the dependency
	 * is back or {@code gobridge.mqtt.route.outage-timeout} has passed. No retry is used
	 * up.
	 */
	WAIT,

	/**
	 * An outage is a failure like any other: retries, then {@link OnFailure}.
	 */
	FAIL

}
