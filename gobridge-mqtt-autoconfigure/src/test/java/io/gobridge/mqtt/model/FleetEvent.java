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
	 * A message became a dead letter in a state where the eight dead letters that an
	 * outage test may make were not sure to reach a good message; see {@link WaitRules}.
	 */
	BEYOND_THE_BUDGET,

	OUTAGE_OF_UNBLAMED_CAUSE, GIVEN_UP_IN_OUTAGE, LUCKY_CALL

}
