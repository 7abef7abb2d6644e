package io.gobridge.mqtt.runtime;

import java.time.Duration;

/**
 * A period in which this process alone does something that several could do: send from an
 * outbox, or use an exclusive session. What was begun in it is not continued when it is
 * over, since another process may be doing it by then, or this one may have begun again.
 * Once over, it stays over. Safe for any thread.
 * <p>
 * Measured by the monotonic clock, so that a process that was suspended for a while knows
 * at once when it resumes.
 */
public final class Tenure {

	/** The tenure of a session that nobody else uses. */
	public static final Tenure UNBOUNDED = new Tenure(SessionClock.SYSTEM, false, 0);

	private final SessionClock clock;

	private final boolean bounded;

	private volatile long until;

	private volatile boolean over;

	/**
	 * Begins one.
	 * @param clock the time
	 * @param bounded whether it ends by itself
	 * @param until when, by {@link SessionClock#nanoTime()}
	 */
	public Tenure(SessionClock clock, boolean bounded, long until) {
		this.clock = clock;
		this.bounded = bounded;
		this.until = until;
	}

	/**
	 * Whether it still lasts.
	 * @return {@code false} from the first time that it was found over
	 */
	public boolean isValid() {
		if (this.over) {
			return false;
		}
		if (this.bounded && this.until - this.clock.nanoTime() <= 0) {
			this.over = true;
			return false;
		}
		return true;
	}

	/**
	 * How long it lasts if nobody extends it.
	 */
	public Duration left() {
		return Duration.ofNanos(Math.max(this.until - this.clock.nanoTime(), 0));
	}

	/**
	 * Extends it. One that is over stays over.
	 * @param until when it ends by itself
	 */
	public void extend(long until) {
		this.until = until;
	}

	/**
	 * Ends it.
	 */
	public void end() {
		this.over = true;
	}

}
