package io.gobridge.mqtt.router.failure;

/**
 * Keeps the later messages of one order key or one lane from their handler, while an
 * earlier one waits without a thread. Its {@link RouteScheduler} closes, opens and
 * removes it, and the lock of that scheduler guards it.
 */
sealed interface Gate permits KeyGate, LaneGate {

	/** The order key or the lane. Each has at most one gate. */
	Object owner();

	/**
	 * Gives the oldest message its next attempt. The gate stays until that has an
	 * outcome. Called outside the lock.
	 */
	void open();

}
