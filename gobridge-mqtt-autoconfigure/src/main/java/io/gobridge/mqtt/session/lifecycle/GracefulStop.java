package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.OutboundFlow;

/**
 * One stop of a session, as steps on the session thread, none of which waits. First, no
 * more messages are taken, and handlers get the drain timeout. The connection stays, so
 * that others can still publish, until the session is to end as well: then pending
 * publishes get the rest of the drain timeout, DISCONNECT is sent after the queued
 * settlements, without UNSUBSCRIBE and with the session expiry kept, and everything ends.
 * Each step has a bound of its own, so the whole stop is bounded even if the broker is
 * dead, silent or was never reached.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class GracefulStop {

	private static final Duration FLUSH = Duration.ofSeconds(1);

	/** What a stop may take beyond the drain timeout. */
	static final Duration OVERHEAD = Attempt.CLOSE_BOUND.plus(ConnectionCycle.LATENESS).plus(FLUSH);

	private final Drain handlers;

	private final Drain publishes;

	private final InboundFlow inbound;

	private final OutboundFlow outbound;

	private final SessionClock clock;

	private final SessionLoop loop;

	private final ConnectionCycle cycle;

	private final SessionStatus status;

	private final UserCallbacks callbacks;

	private final Runnable whenHandled;

	private final Runnable whenEnded;

	private Phase phase = Phase.HANDLING;

	/** What the handlers have left of the drain timeout. */
	private Duration left;

	private boolean toEnd;

	/**
	 * Prepares a stop.
	 * @param whenHandled run when there is no handler left to wait for
	 * @param whenEnded run when everything has ended, which has to be requested with
	 * {@link #end()}
	 */
	GracefulStop(Duration drainTimeout, InboundFlow inbound, OutboundFlow outbound, SessionClock clock,
			SessionLoop loop, ConnectionCycle cycle, SessionStatus status, UserCallbacks callbacks,
			Runnable whenHandled, Runnable whenEnded) {
		this.left = drainTimeout;
		this.handlers = Drain.ofHandlers(inbound, clock, loop);
		this.publishes = new Drain(outbound::isIdle, (bound) -> {
		}, clock, loop);
		this.inbound = inbound;
		this.outbound = outbound;
		this.clock = clock;
		this.loop = loop;
		this.cycle = cycle;
		this.status = status;
		this.callbacks = callbacks;
		this.whenHandled = whenHandled;
		this.whenEnded = whenEnded;
	}

	void begin() {
		// A process that lives only to publish may stop before its first CONNACK.
		this.cycle.stopDialling(this::connectionEnded, this.publishes.isIdle());
		Guard.run("take no more messages", this.inbound::quiesce);
		long begun = this.clock.nanoTime();
		this.handlers.begin(this.left, () -> true, () -> handled(begun));
	}

	private void handled(long begun) {
		this.left = this.left.minusNanos(this.clock.nanoTime() - begun);
		this.phase = Phase.HANDLED;
		this.whenHandled.run();
		if (this.toEnd) {
			endPublishing();
		}
	}

	/**
	 * Ends the session as well, when the handlers have ended.
	 */
	void end() {
		this.toEnd = true;
		if (this.phase == Phase.HANDLED) {
			endPublishing();
		}
	}

	private void endPublishing() {
		this.phase = Phase.PUBLISHING;
		Guard.run("take no more publishes", this.outbound::quiesce);
		this.publishes.begin(this.left, () -> this.phase == Phase.PUBLISHING, this::close);
		if (this.phase == Phase.PUBLISHING) {
			connectionEnded();
		}
	}

	private void close() {
		this.phase = Phase.CLOSING;
		if (!this.cycle.close()) {
			finish();
		}
	}

	/**
	 * The connection may end at any time during the wait for handlers;
	 * {@link InboundFlow#isIdle()} then knows that they can settle nothing. Publishes
	 * have nothing to wait for then.
	 */
	private void connectionEnded() {
		if (this.phase == Phase.PUBLISHING && !this.cycle.isConnecting()) {
			close();
		}
		else if (this.phase == Phase.CLOSING) {
			finish();
		}
	}

	private void finish() {
		this.phase = Phase.FLUSHING;
		Guard.run("stop the handlers", this.inbound::stop);
		Guard.run("stop publishing", this.outbound::stop);
		this.status.stopped();
		// Whichever comes first: the listeners have seen everything, or one of them
		// takes too long.
		this.loop.schedule(this::flushed, FLUSH);
		this.callbacks.execute(() -> this.loop.execute(this::flushed));
	}

	private void flushed() {
		if (this.phase == Phase.FLUSHING) {
			this.phase = Phase.ENDED;
			this.whenEnded.run();
		}
	}

	private enum Phase {

		HANDLING, HANDLED, PUBLISHING, CLOSING, FLUSHING, ENDED

	}

}
