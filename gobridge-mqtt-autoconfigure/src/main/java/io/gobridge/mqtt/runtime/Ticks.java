package io.gobridge.mqtt.runtime;

/**
 * Lets the periodic checks of all sessions fall due at the same moments. Waking an idle
 * processor costs more than any such check, so they share the wake-up.
 */
public final class Ticks {

	private Ticks() {
	}

	/**
	 * Returns the nanoseconds until the multiple of a period that is nearest to one
	 * period from now.
	 * @param now the time of the monotonic clock
	 */
	public static long until(long now, long period) {
		long delay = period - Math.floorMod(now, period);
		return (2 * delay < period) ? delay + period : delay;
	}

}
