package io.gobridge.mqtt.session;

import java.time.Duration;

import io.gobridge.mqtt.runtime.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * How long a session waits before it dials again: {@code initialDelay * multiplier^n}, at
 * most {@code maxDelay}, less a random part of up to one half, so that many clients do
 * not come back at once.
 *
 * @param initialDelay the first delay
 * @param maxDelay the longest delay; raised to the first delay if it is shorter. With
 * {@code null} it is five seconds while the broker is away, and two minutes after
 * refusals and protocol violations
 * @param multiplier the growth from one delay to the next, at least 1
 */
public record ReconnectSettings(Duration initialDelay, @Nullable Duration maxDelay, double multiplier) {

	/** One second, doubling to five seconds, or to two minutes after refusals. */
	public static final ReconnectSettings DEFAULT = new ReconnectSettings(Duration.ofSeconds(1), null, 2);

	private static final Duration LONGEST_AFTER_REFUSAL = Duration.ofMinutes(2);

	public ReconnectSettings {
		if (initialDelay.compareTo(Duration.ofMillis(1)) < 0) {
			throw new InvalidSettingException("reconnect.initial-delay", "is " + initialDelay, "Set at least 1ms.");
		}
		if (maxDelay != null && (maxDelay.isNegative() || maxDelay.isZero())) {
			throw new InvalidSettingException("reconnect.max-delay", "is " + maxDelay, "Set at least 1ms.");
		}
		if (!(multiplier >= 1) || Double.isInfinite(multiplier)) {
			throw new InvalidSettingException("reconnect.multiplier", "is " + multiplier + ", but delays cannot shrink",
					"Set it to 1 or more.");
		}
		if (maxDelay != null && maxDelay.compareTo(initialDelay) < 0) {
			maxDelay = initialDelay;
		}
	}

	/**
	 * The longest delay while the broker is away.
	 * @return the one that was given, or else the default
	 */
	@Override
	public Duration maxDelay() {
		return givenOr(Backoff.LONGEST_IN_OUTAGE);
	}

	/**
	 * The longest delay after failures that waiting alone is unlikely to end: refusals,
	 * protocol violations, and connections that the broker cuts one after another.
	 * @return the one that was given, or else the default
	 */
	public Duration maxDelayAfterRefusal() {
		return givenOr(LONGEST_AFTER_REFUSAL);
	}

	private Duration givenOr(Duration byDefault) {
		if (this.maxDelay != null) {
			return this.maxDelay;
		}
		return (byDefault.compareTo(this.initialDelay) < 0) ? this.initialDelay : byDefault;
	}

}
