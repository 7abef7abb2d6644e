package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.InboundFlow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits, within a bound and without holding the session thread, until work in progress
 * has finished.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class Drain {

	private static final Logger logger = LoggerFactory.getLogger(Drain.class);

	private static final Duration CHECK = Duration.ofMillis(10);

	private final BooleanSupplier idle;

	private final Consumer<Duration> late;

	private final SessionClock clock;

	private final SessionLoop loop;

	private boolean slowing;

	/**
	 * Prepares to wait.
	 * @param idle whether there is nothing to wait for any more
	 * @param late told the bound if the wait took too long
	 */
	Drain(BooleanSupplier idle, Consumer<Duration> late, SessionClock clock, SessionLoop loop) {
		this.idle = idle;
		this.late = late;
		this.clock = clock;
		this.loop = loop;
	}

	/**
	 * For running handlers, so that what they have begun is settled on the connection
	 * that brought it, and does not come again on the next.
	 */
	static Drain ofHandlers(InboundFlow inbound, SessionClock clock, SessionLoop loop) {
		return ofHandlers(inbound, inbound::isIdle, "are left to the broker", clock, loop);
	}

	/**
	 * For running handlers.
	 * @param fate what happens to the messages of those that take too long, for the log
	 */
	static Drain ofHandlers(InboundFlow inbound, BooleanSupplier idle, String fate, SessionClock clock,
			SessionLoop loop) {
		return new Drain(idle, (bound) -> {
			String oldest = inbound.waitsFor();
			logger.warn("Handlers still run after {}{}. Their messages {}", LogText.duration(bound),
					(oldest != null) ? ", the oldest for " + oldest : "", fate);
		}, clock, loop);
	}

	/** Sets whether the checks become rarer, for a wait that many sessions share. */
	Drain slowing(boolean slowing) {
		this.slowing = slowing;
		return this;
	}

	/**
	 * Waits.
	 * @param goesOn whether anybody is still interested
	 * @param drained run when there is nothing left to wait for, or the wait took too
	 * long
	 */
	void begin(Duration bound, BooleanSupplier goesOn, Runnable drained) {
		check(this.clock.nanoTime(), bound, goesOn, drained);
	}

	private void check(long begun, Duration bound, BooleanSupplier goesOn, Runnable drained) {
		if (!goesOn.getAsBoolean()) {
			return;
		}
		Duration left = bound.minusNanos(this.clock.nanoTime() - begun);
		boolean idle = isIdle();
		if (idle || left.isNegative() || left.isZero()) {
			if (!idle) {
				this.late.accept(bound);
			}
			drained.run();
			return;
		}
		Duration pause = this.slowing ? Backoff.poll(CHECK, this.clock.nanoTime() - begun) : CHECK;
		this.loop.schedule(() -> check(begun, bound, goesOn, drained), (left.compareTo(pause) < 0) ? left : pause);
	}

	/**
	 * If this cannot be determined, nothing is waited for.
	 */
	boolean isIdle() {
		try {
			return this.idle.getAsBoolean();
		}
		catch (RuntimeException ex) {
			logger.error("It could not be determined whether handlers still run, so nothing is waited for", ex);
			return true;
		}
	}

}
