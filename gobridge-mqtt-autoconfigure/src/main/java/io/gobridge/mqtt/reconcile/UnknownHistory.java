package io.gobridge.mqtt.reconcile;

/**
 * What to do if the broker has kept a session whose subscriptions are not recorded.
 */
public enum UnknownHistory {

	/**
	 * The session does not continue until an operator has decided.
	 */
	FAIL,

	/**
	 * One clean start discards the broker's session. Messages waiting in it are lost.
	 */
	CLEAN,

	/**
	 * The filters that are wanted now become the baseline, and their queued messages are
	 * kept. Messages of other filters are dropped as orphans. The session first waits for
	 * its provided routes. Use it only if the application chooses the client identifier,
	 * since it takes whatever queue that identifier has.
	 */
	ADOPT

}
