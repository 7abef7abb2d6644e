package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.KeyHold;
import io.gobridge.mqtt.router.settlement.Settlement;
import io.gobridge.mqtt.router.support.HeldKey;
import io.gobridge.mqtt.router.support.HeldKey.Cause;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import org.jspecify.annotations.Nullable;

/**
 * What {@code route.isolate-failures} adds to the {@link FailurePolicy} of one route: the
 * other keys have a say in its decisions, and a message waits on disk instead of in its
 * lane. Without the setting it changes no decision and holds nothing.
 */
public final class KeyIsolation {

	private static final Consumer<KeyWait> AS_IT_IS = (wait) -> {
	};

	private final boolean enabled;

	private final Route route;

	private final FailureDecisions decisions;

	private final HandlerLife life;

	private final SessionLoop loop;

	private final SessionClock clock;

	/** When each lane last called the handler. */
	private final AtomicLongArray callsBegun;

	private final FailureLog log;

	private final HeldKeyRegistry held;

	private final Mutex lock = new Mutex();

	/** Guarded by the lock, like the overlap and the branches. */
	private final FailureEvidence evidence;

	private final PauseOverlap overlap = new PauseOverlap();

	private final SlowBranchTracker branches = new SlowBranchTracker();

	public KeyIsolation(RouterContext context, Route route, FailureDecisions decisions, Outages outages,
			ProbeScheduler probes, HandlerLife life, FailureLog log) {
		RouterSettings.Inbox inbox = context.settings().inbox();
		this.enabled = inbox.enabled() && inbox.isolateFailures();
		this.route = route;
		this.decisions = decisions;
		this.life = life;
		this.loop = context.loop();
		this.clock = context.clock();
		this.callsBegun = new AtomicLongArray(this.enabled ? route.lanes() : 0);
		this.log = log;
		this.held = new HeldKeyRegistry(route, outages, probes, life, context.clock(), this::endWait);
		this.evidence = new FailureEvidence(context.clock()::nanoTime);
	}

	/** A QoS 0 message that has bypassed the inbox can only wait in its lane. */
	boolean covers(RoutedDelivery delivery) {
		return this.enabled && delivery.settlement() != null;
	}

	private String key(RoutedDelivery delivery) {
		return this.route.orderKey(delivery.delivery().topic());
	}

	/** What the message was held with, or an empty history. */
	static FailureHistory historyOf(RoutedDelivery delivery) {
		Settlement settlement = delivery.settlement();
		return (settlement != null && settlement.heldState() instanceof FailureHistory history) ? history
				: new FailureHistory();
	}

	/**
	 * Weighs what the settings say about a failure against the outcomes of other keys.
	 * @param proposed {@link MqttFailureDecision#DEFAULT} for a recognized outage
	 * @param mayInfer whether the message would wait out an outage that is inferred
	 * @return {@link MqttFailureDecision#DEFAULT} if the message is to wait
	 */
	MqttFailureDecision review(RoutedDelivery delivery, FailureHistory history, Throwable failure,
			MqttFailureDecision proposed, boolean mayInfer) {
		String key = key(delivery);
		boolean recognized = proposed == MqttFailureDecision.DEFAULT;
		boolean mayBeOutage = recognized || this.decisions.mayBeOutage(failure);
		boolean infers = !recognized && mayBeOutage && mayInfer;
		boolean tested = history.testsOutage;
		boolean waits = this.lock.get(() -> {
			recordFailure(delivery, key, history, mayBeOutage, recognized || infers);
			if (recognized && history.outageFailures == 0) {
				this.branches.failed(key, Duration.ofNanos(callLength(delivery)));
			}
			history.suspectsOutage = infers && this.evidence.isOutage(history);
			// A message that already waits has used up its retries before.
			boolean usedUp = proposed != MqttFailureDecision.RETRY || history.inferred;
			history.inferred = history.suspectsOutage && usedUp && this.evidence.beginWait(key, history);
			if (recognized) {
				this.evidence.beginRecognizedWait(key);
			}
			else if (!history.inferred) {
				this.evidence.endWait(key);
			}
			return recognized || history.inferred;
		});
		history.outageFailures = waits ? history.outageFailures + 1 : 0;
		if (history.testsOutage && !tested) {
			this.log.outageTested(this.route, delivery.delivery());
		}
		if (waits) {
			return MqttFailureDecision.DEFAULT;
		}
		MqttFailureDecision decision = reviewEnd(key, history, failure, proposed, mayBeOutage);
		if (decision != MqttFailureDecision.RETRY) {
			this.lock.run(() -> this.overlap.givenUp(key, history, this.clock.now(), this.evidence.lastSuccess()));
		}
		endOutage(false);
		return decision;
	}

	private void recordFailure(RoutedDelivery delivery, String key, FailureHistory history, boolean mayBeOutage,
			boolean counts) {
		if (history.firstFailure == 0) {
			this.overlap.firstFailed(key, history, delivery.delivery().receivedAt(), this.clock.now(), !mayBeOutage,
					this.evidence.lastSuccess());
		}
		this.evidence.failed(key, history, counts);
	}

	private void endOutage(boolean recovered) {
		if (this.lock.get(() -> this.evidence.endOutage(recovered))) {
			this.held.resumeInferred();
		}
	}

	private void endWait(String key) {
		this.lock.run(() -> this.evidence.endWait(key));
	}

	private MqttFailureDecision reviewEnd(String key, FailureHistory history, Throwable failure,
			MqttFailureDecision proposed, boolean rests) {
		boolean retries = proposed == MqttFailureDecision.RETRY;
		if (this.lock.get(() -> this.evidence.isBroken(key))) {
			// A stop or an outage may have caused the failure, so it keeps its retries.
			if (retries && (this.life.isStopping() || history.suspectsOutage)) {
				return proposed;
			}
			if (!this.lock.get(() -> this.evidence.takeGiveUp(key, rests))) {
				return MqttFailureDecision.RETRY;
			}
			return retries ? this.decisions.end() : proposed;
		}
		if (!retries && this.decisions.isRetryable(failure)
				&& this.lock.get(() -> this.evidence.retriesUsedUp(key, history, rests))) {
			this.log.keyBroken(this.route, key);
		}
		return proposed;
	}

	/**
	 * Holds a message until its retry.
	 * @param last whether no other retry follows
	 * @return {@code false} if it has to wait in place
	 */
	boolean holdForRetry(RoutedDelivery delivery, FailureHistory history, Throwable failure, Duration delay,
			boolean last) {
		history.outageFailures = 0;
		KeyWait wait = hold(delivery, Cause.RETRY, history, failure, AS_IT_IS);
		if (wait != null) {
			// While most keys fail, the whole back-off is needed to see whether others
			// succeed.
			resumeAfter(wait, history.suspectsOutage ? delay : PauseOverlap.shorten(delay, history));
		}
		return wait != null;
	}

	private void resumeAfter(KeyWait wait, Duration delay) {
		if (delay.isZero()) {
			this.held.resume(wait);
		}
		else {
			this.loop.schedule(() -> this.held.resume(wait), delay);
		}
	}

	/**
	 * Holds a message until it probes, or the outage ends.
	 * @return {@code false} if it has to wait in place
	 */
	boolean holdForOutage(RoutedDelivery delivery, FailureHistory history, Throwable failure, Outages.Wait outage) {
		boolean inferred = history.inferred;
		// Its next attempt is a probe. Once it is held, that may begin at any time.
		history.uncounted++;
		KeyWait wait = hold(delivery, inferred ? Cause.INFERRED_OUTAGE : Cause.OUTAGE, history, failure, (added) -> {
			added.postponed = outage.postponement(failure);
			added.callLength = callLength(delivery);
		});
		if (wait == null) {
			history.uncounted--;
		}
		else if (inferred && !this.lock.get(this.evidence::hasOutage)) {
			// A success on another lane has come between the decision and the hold.
			this.held.resume(wait);
		}
		return wait != null;
	}

	/**
	 * Holds a message ahead of an attempt if its key has to rest, or if so many keys fail
	 * that it has to wait for a turn.
	 * @return whether it did
	 */
	boolean holdsBack(RoutedDelivery delivery) {
		if (!isDoubtful(delivery)) {
			return false;
		}
		String key = key(delivery);
		FailureHistory history = historyOf(delivery);
		Duration rest = this.lock.get(() -> this.evidence.restLeft(key));
		if (rest.isZero()) {
			return history.attempts == 0 && !this.held.isProbe(key) && holdForTurn(delivery, key, history);
		}
		KeyWait wait = hold(delivery, Cause.THROTTLED, history, null, AS_IT_IS);
		if (wait != null) {
			resumeAfter(wait, rest);
		}
		return wait != null;
	}

	private boolean holdForTurn(RoutedDelivery delivery, String key, FailureHistory history) {
		if (!needsTurn(key)) {
			return false;
		}
		boolean inSlowBranch = this.lock.get(() -> this.branches.delays(key));
		KeyWait wait = hold(delivery, Cause.UNTRIED, history, null, (added) -> added.inSlowBranch = inSlowBranch);
		if (wait != null && !needsTurn(key)) {
			// A success on another lane has come between the decision and the hold.
			this.held.resume(wait);
		}
		return wait != null;
	}

	private boolean needsTurn(String key) {
		return this.lock
			.get(() -> this.evidence.delays(key) || (this.branches.delays(key) && !this.evidence.isServed(key)));
	}

	private @Nullable KeyWait hold(RoutedDelivery delivery, Cause cause, FailureHistory history,
			@Nullable Throwable failure, Consumer<KeyWait> details) {
		Settlement settlement = delivery.settlement();
		if (!this.enabled || settlement == null) {
			return null;
		}
		return this.held.add(() -> {
			KeyHold hold = settlement.hold(delivery, history);
			if (hold == null) {
				return null;
			}
			KeyWait wait = new KeyWait(hold, cause, history, failure);
			details.accept(wait);
			return wait;
		}, (cause == Cause.INFERRED_OUTAGE && this.lock.get(this.evidence::makesProgress)) ? null : failure);
	}

	/** Whether a message is likely to fail, and would take a batch with it. */
	boolean isDoubtful(RoutedDelivery delivery) {
		Settlement settlement = delivery.settlement();
		if (!this.enabled || settlement == null) {
			return false;
		}
		String key = key(delivery);
		return (settlement.heldState() instanceof FailureHistory history && history.attempts > 0)
				|| this.lock.get(() -> this.evidence.isBroken(key) || needsTurn(key));
	}

	/**
	 * A handler is called.
	 * @return whether it is likely to meet a dependency that is unavailable
	 */
	boolean callBegins(RoutedDelivery delivery) {
		if (!this.enabled) {
			return false;
		}
		this.callsBegun.setOpaque(lane(delivery), this.clock.nanoTime());
		if (!this.held.hasOutage()) {
			return false;
		}
		boolean probe = this.held.callBegins(key(delivery));
		return probe || historyOf(delivery).outageFailures > 0 || this.lock.get(this.evidence::isFailing);
	}

	/** For a future, only the time since the lane's last call. */
	private long callLength(RoutedDelivery delivery) {
		return this.clock.nanoTime() - this.callsBegun.getOpaque(lane(delivery));
	}

	private int lane(RoutedDelivery delivery) {
		return this.route.laneIndex(delivery.delivery().topic());
	}

	/** A handler that settles by hand may take until it has more messages. */
	void probeReturned(RoutedDelivery delivery) {
		if (this.route.definition().ackMode() == AckMode.MANUAL) {
			this.held.passTurn(key(delivery));
		}
	}

	void succeeded(RoutedDelivery delivery) {
		if (this.enabled) {
			String key = key(delivery);
			boolean recovered = historyOf(delivery).outageFailures > 0;
			this.held.succeeded(key, this.lock.get(() -> {
				this.evidence.succeeded(key);
				if (!this.held.hasOutage()) {
					this.branches.clear();
				}
				return this.branches.succeeded(key);
			}));
			endOutage(recovered);
		}
	}

	/** The message is done, left to the inbox, or waits in place. */
	void ended(RoutedDelivery delivery) {
		if (this.held.size() > 0 && covers(delivery)) {
			endWait(key(delivery));
			this.held.ended(key(delivery));
		}
	}

	int heldKeyCount() {
		return this.held.size();
	}

	List<HeldKey> heldKeys(int limit) {
		return this.held.describe(limit);
	}

}
