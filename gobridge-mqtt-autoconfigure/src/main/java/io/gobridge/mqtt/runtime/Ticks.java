package io.gobridge.mqtt.runtime;

/**
 * Lets the periodic checks of all sessions fall due at the same moments. Waking an idle
 * processor costs more than any such check, so one wake-up should serve all checks.
 */
public final class Ticks {

	private Ticks() {
	}

	/**
	 * Returns the nanoseconds until a check should run next. That is one period from now,
	 * rounded to the nearest multiple of the period on the monotonic clock.
	 * @param now the time of the monotonic clock
	 */
	public static long until(long now, long period) {
		long delay = period - Math.floorMod(now, period);
		return (2 * delay < period) ? delay + period : delay;
	}

}
