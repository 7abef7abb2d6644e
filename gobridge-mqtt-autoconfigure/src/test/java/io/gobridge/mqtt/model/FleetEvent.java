package io.gobridge.mqtt.model;

/**
 * The events counted in a {@link FleetRun}, to prove that the random runs reach these
 * cases.
 */
enum FleetEvent {

	HANDLED, GIVEN_UP,

	/**
	 * A good message has waited for more than 90 % of the route's
	 * {@code outage-test-interval}.
	 */
	WAITED_FOR_TEST,

	/**
	 * A bad message became a dead letter while the route could not be expected to reach a
	 * good one. To test a suspected outage, a route may give up only eight messages, its
	 * budget; see {@link WaitRules}.
	 */
	BEYOND_THE_BUDGET,

	OUTAGE_OF_UNBLAMED_CAUSE, GIVEN_UP_IN_OUTAGE, LUCKY_CALL

}
