package io.gobridge.mqtt.session;

import java.time.Duration;
import java.util.Objects;

import io.gobridge.mqtt.runtime.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * How long a session waits before it dials again: {@code initialDelay * multiplier^n}, at
 * most {@code maxDelay}, less a random part of up to one half, so that many clients do
 * not come back at once.
 *
 * @param initialDelay the first delay
 * @param maxDelay the longest delay; raised to the first delay if it is shorter
 * @param multiplier the growth from one delay to the next, at least 1
 */
public record ReconnectSettings(Duration initialDelay, Duration maxDelay, double multiplier) {

	/** One second, doubling to five seconds, or to two minutes after refusals. */
	public static final ReconnectSettings DEFAULT = new ReconnectSettings(Duration.ofSeconds(1), null, 2);

	private static final Duration LONGEST_AFTER_REFUSAL = Duration.ofMinutes(2);

	/**
	 * Creates settings.
	 * @param initialDelay the first delay
	 * @param maxDelay the longest delay. With {@code null} it is two minutes, but five
	 * seconds {@linkplain #maxDelayInOutage() while the broker is away}
	 * @param multiplier the growth from one delay to the next
	 */
	public ReconnectSettings(Duration initialDelay, @Nullable Duration maxDelay, double multiplier) {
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
		this.initialDelay = initialDelay;
		// Zero cannot be given, so it stands for none.
		this.maxDelay = Objects.requireNonNullElse(maxDelay, Duration.ZERO);
		this.multiplier = multiplier;
	}

	/**
	 * The longest delay. Unless it was given, only failures that waiting alone is
	 * unlikely to end reach it: refusals, protocol violations, and connections that are
	 * repeatedly taken over, or cut before a new message got through.
	 * @return the one that was given, or else two minutes
	 */
	@Override
	public Duration maxDelay() {
		return givenOr(LONGEST_AFTER_REFUSAL);
	}

	/**
	 * The longest delay while the broker is away. It is no component of the record, so
	 * {@link #equals} ignores it.
	 * @return the one that was given, or else five seconds
	 */
	public Duration maxDelayInOutage() {
		return givenOr(Backoff.LONGEST_IN_OUTAGE);
	}

	private Duration givenOr(Duration byDefault) {
		Duration longest = this.maxDelay.isZero() ? byDefault : this.maxDelay;
		return (longest.compareTo(this.initialDelay) < 0) ? this.initialDelay : longest;
	}

	// The generated methods would read the field, and not the accessor.
	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof ReconnectSettings that && this.initialDelay.equals(that.initialDelay)
				&& maxDelay().equals(that.maxDelay()) && this.multiplier == that.multiplier;
	}

	@Override
	public int hashCode() {
		return Objects.hash(this.initialDelay, maxDelay(), this.multiplier);
	}

	@Override
	public String toString() {
		return "ReconnectSettings[initialDelay=" + this.initialDelay + ", maxDelay=" + maxDelay() + ", multiplier="
				+ this.multiplier + "]";
	}

}
