package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.ContinuedIntake;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.OutboundFlow;
import io.gobridge.mqtt.session.SessionLeadership;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One stop of a session, as steps on the session thread, none of which waits. First, no
 * more messages are taken, and handlers get the drain timeout. The connection stays, so
 * that others can still publish, until the session is to end as well: then pending
 * publishes get the rest of the drain timeout, DISCONNECT is sent after the queued
 * settlements, without UNSUBSCRIBE and with the session expiry kept, and everything ends.
 * The stores close last, since a reply that has failed by then may become a dead letter.
 * Each step has a bound of its own, so the whole stop is bounded even if the broker is
 * dead, silent or was never reached.
 * <p>
 * A session that keeps receiving stays connected, and reconnects, until just before the
 * DISCONNECT. Whatever may take long happens before that, because from then on the broker
 * has to keep the messages.
 * <p>
 * A replica closes its inbox and frees its lease while it is still connected, and then
 * waits for the broker to hand the session over: a broker keeps a whole window of
 * unacknowledged messages only for a client that is connected.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class GracefulStop {

	private static final Logger logger = LoggerFactory.getLogger(GracefulStop.class);

	private static final Duration FLUSH = Duration.ofSeconds(1);

	/** How long an interrupted handler may take to return. */
	private static final Duration INTERRUPT_BOUND = Duration.ofSeconds(2);

	/**
	 * How long the disk may take for the last messages, and the broker for their
	 * acknowledgements. Giving up on either makes the next process handle them twice.
	 */
	private static final Duration HANDOVER_BOUND = Duration.ofSeconds(5);

	/** How long the stores may take for what no redelivery would bring again. */
	private static final Duration STORE_BOUND = Duration.ofSeconds(5);

	/** How long a replica waits for its successor to connect. */
	private static final Duration SUCCESSOR_BOUND = Duration.ofSeconds(10);

	/** Each further session adds this to that wait, up to twice its length. */
	private static final Duration PER_FURTHER_SESSION = Duration.ofMillis(50);

	private final SessionLeadership leadership;

	private final @Nullable ContinuedIntake intake;

	private final CompletableFuture<Void> woundDown = new CompletableFuture<>();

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

	private Runnable whenClosed = () -> {
	};

	private boolean toWindDown;

	private boolean toEnd;

	/**
	 * Prepares a stop.
	 * @param whenHandled run when there is no handler left to wait for
	 * @param whenEnded run when everything has ended, which has to be requested with
	 * {@link #end()}
	 */
	GracefulStop(Duration drainTimeout, SessionLeadership leadership, InboundFlow inbound, OutboundFlow outbound,
			SessionClock clock, SessionLoop loop, ConnectionCycle cycle, SessionStatus status, UserCallbacks callbacks,
			Runnable whenHandled, Runnable whenEnded) {
		this.left = drainTimeout;
		ContinuedIntake intake = continuedIntake(inbound);
		this.intake = intake;
		this.leadership = leadership;
		this.handlers = (intake != null)
				? Drain.ofHandlers(inbound, orDeposed(intake::areHandlersIdle),
						"stay in the inbox unless they finish before the session ends", clock, loop)
				: Drain.ofHandlers(inbound, orDeposed(inbound::isIdle), "are left to the broker", clock, loop);
		this.publishes = new Drain(orDeposed(outbound::isIdle), (bound) -> {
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

	/** What a replica finishes after its tenure, the next leader does again. */
	private BooleanSupplier orDeposed(BooleanSupplier idle) {
		return () -> !this.leadership.isHeld() || idle.getAsBoolean();
	}

	private static @Nullable ContinuedIntake continuedIntake(InboundFlow inbound) {
		return (inbound instanceof ContinuedIntake intake && intake.keepsReceiving()) ? intake : null;
	}

	/** What a stop may take beyond the drain timeout. */
	static Duration overhead(InboundFlow inbound, SessionLeadership leadership) {
		Duration closing = (continuedIntake(inbound) != null) ? INTERRUPT_BOUND.plus(HANDOVER_BOUND.multipliedBy(2))
				: Attempt.CLOSE_BOUND;
		Duration handover = leadership.handsOver() ? HANDOVER_BOUND.multipliedBy(2).plus(successorBound(leadership))
				: Duration.ZERO;
		return closing.plus(handover).plus(ConnectionCycle.LATENESS).plus(STORE_BOUND).plus(FLUSH);
	}

	private static Duration successorBound(SessionLeadership leadership) {
		return SUCCESSOR_BOUND.plusMillis(
				Math.min(SUCCESSOR_BOUND.toMillis(), PER_FURTHER_SESSION.toMillis() * (leadership.sessions() - 1)));
	}

	void begin() {
		if (this.intake != null) {
			Guard.run("begin no more handlers", this.intake::finishHandlers);
		}
		else {
			stopDialling();
			Guard.run("take no more messages", this.inbound::quiesce);
		}
		long begun = this.clock.nanoTime();
		this.handlers.begin(this.left, () -> true, () -> handled(begun));
	}

	private void stopDialling() {
		// A process that lives only to publish may stop before its first CONNACK.
		this.cycle.stopDialling(this::connectionEnded, this.publishes.isIdle());
	}

	private void handled(long begun) {
		this.left = this.left.minusNanos(this.clock.nanoTime() - begun);
		this.phase = Phase.HANDLED;
		this.whenHandled.run();
		if (this.toWindDown) {
			endPublishing();
		}
	}

	/** Completes when only the connection is left to end. */
	CompletableFuture<Void> woundDown() {
		return this.woundDown;
	}

	/** Ends all but the connection, when the handlers have ended. */
	void windDown() {
		this.toWindDown = true;
		if (this.phase == Phase.HANDLED) {
			endPublishing();
		}
	}

	/**
	 * Ends the session as well, when the handlers have ended.
	 */
	void end() {
		this.toEnd = true;
		if (this.phase == Phase.WOUND_DOWN) {
			endIntake();
		}
		else {
			windDown();
		}
	}

	private void endPublishing() {
		this.phase = Phase.PUBLISHING;
		if (this.intake != null) {
			stopDialling();
		}
		Guard.run("take no more publishes", this.outbound::quiesce);
		this.publishes.begin(this.left, () -> this.phase == Phase.PUBLISHING, this::published);
		if (this.phase == Phase.PUBLISHING) {
			connectionEnded();
		}
	}

	/** A handler that ends after the inbox has closed would be repeated. */
	private void published() {
		if (this.intake == null) {
			rest();
			return;
		}
		this.phase = Phase.INTERRUPTING;
		Guard.run("interrupt the handlers", this.intake::interruptHandlers);
		await(this.intake::areHandlersIdle, INTERRUPT_BOUND, this::rest);
	}

	private void rest() {
		this.phase = Phase.WOUND_DOWN;
		if (this.toEnd) {
			endIntake();
		}
		this.woundDown.complete(null);
	}

	private void endIntake() {
		if (this.intake == null) {
			leave(Attempt.CLOSE_BOUND);
			return;
		}
		this.phase = Phase.ACKNOWLEDGING;
		Guard.run("take no more messages", this.intake::closeIntake);
		await(orDeposed(this.intake::isIntakeIdle), HANDOVER_BOUND, () -> leave(HANDOVER_BOUND));
	}

	private void leave(Duration bound) {
		if (!this.leadership.handsOver()) {
			close(bound, () -> finish(this::flush));
			return;
		}
		this.phase = Phase.ACKNOWLEDGING;
		// Or the successor's connection would overtake them, and get the messages again.
		await(orDeposed(this.cycle.flushAcknowledgements()::isDone), HANDOVER_BOUND, () -> finish(this::handOver));
	}

	private void handOver() {
		this.phase = Phase.HANDING_OVER;
		CompletableFuture<Boolean> successor = this.leadership.handOver(this.inbound);
		BooleanSupplier over = () -> !this.cycle.isConnecting() || !successor.getNow(true);
		await(successor::isDone, HANDOVER_BOUND,
				() -> await(over, successorBound(this.leadership), () -> close(Attempt.CLOSE_BOUND, this::flush)));
	}

	private void close(Duration bound, Runnable next) {
		this.phase = Phase.CLOSING;
		this.whenClosed = next;
		if (!this.cycle.close(bound)) {
			next.run();
		}
	}

	private void await(BooleanSupplier idle, Duration bound, Runnable next) {
		boolean amongOthers = this.leadership.sessions() > 1;
		new Drain(idle, (late) -> {
		}, this.clock, this.loop).slowing(amongOthers).begin(bound, () -> true, next);
	}

	/**
	 * The connection may end at any time during the wait for handlers;
	 * {@link InboundFlow#isIdle()} then knows that they can settle nothing. Publishes
	 * have nothing to wait for then.
	 */
	private void connectionEnded() {
		if (this.phase == Phase.PUBLISHING && !this.cycle.isConnecting()) {
			published();
		}
		else if (this.phase == Phase.CLOSING) {
			this.whenClosed.run();
		}
	}

	private void finish(Runnable next) {
		this.phase = Phase.STORING;
		Guard.run("stop the handlers", this.inbound::stop);
		Guard.run("stop publishing", this.outbound::stop);
		new Drain(() -> !this.inbound.holdsOnlyCopies(), GracefulStop::warnOfUnstored, this.clock, this.loop)
			.begin(STORE_BOUND, () -> true, () -> {
				Guard.run("close the inbox", this.inbound::finishStop);
				next.run();
			});
	}

	private static void warnOfUnstored(Duration bound) {
		logger
			.warn("The session stops after waiting {} for replies or QoS 0 messages to be stored. No redelivery brings "
					+ "them again, so they may be lost. Check the dead-letter store, and that handlers end "
					+ "when they are interrupted", LogText.duration(bound));
	}

	private void flush() {
		this.phase = Phase.FLUSHING;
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

		HANDLING, HANDLED, PUBLISHING, INTERRUPTING, WOUND_DOWN, ACKNOWLEDGING, CLOSING, STORING, HANDING_OVER,
		FLUSHING, ENDED

	}

}
