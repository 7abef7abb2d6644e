package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.function.Supplier;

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

	/** Guarded by the lock, like the branches. */
	private final FailureEvidence evidence;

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
		this.held = new HeldKeyRegistry(route, outages, probes, life, context.clock());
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
		boolean tested = history.testsOutage;
		boolean waits = this.lock.get(() -> {
			boolean infers = mayBeOutage && mayInfer;
			this.evidence.failed(key, history, (recognized || infers) && isEvidence(history, recognized));
			if (recognized && history.outageFailures == 0) {
				this.branches.failed(key, Duration.ofNanos(callLength(delivery)));
			}
			return recognized || (infers && waitsForInferredOutage(key, history));
		});
		history.inferred = waits && !recognized;
		history.outageFailures = waits ? history.outageFailures + 1 : 0;
		if (history.testsOutage && !tested) {
			this.log.outageTested(this.route, delivery.delivery());
		}
		return waits ? MqttFailureDecision.DEFAULT : reviewEnd(key, history, failure, proposed, mayBeOutage);
	}

	/**
	 * A success releases all that wait, and bad messages among them fail in a row. That
	 * attempt does not count, if two retries follow: one to infer an outage that
	 * continues, and one for the keys ahead of the fifth to join it.
	 */
	private boolean isEvidence(FailureHistory history, boolean recognized) {
		return history.outageFailures == 0 || (!recognized && this.decisions.retry().maxRetries() < 2);
	}

	private boolean waitsForInferredOutage(String key, FailureHistory history) {
		if (!this.evidence.isOutage() || history.testsOutage || this.evidence.predatesUnprovenOutage(history)) {
			return false;
		}
		history.testsOutage = this.evidence.takeTest(key);
		return !history.testsOutage;
	}

	private MqttFailureDecision reviewEnd(String key, FailureHistory history, Throwable failure,
			MqttFailureDecision proposed, boolean rests) {
		boolean retries = proposed == MqttFailureDecision.RETRY;
		if (this.lock.get(() -> this.evidence.isBroken(key))) {
			// A stop may have caused the failure, and leaves what is to be retried.
			if (retries && this.life.isStopping()) {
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
		history.retryTime = history.retryTime.plus(delay);
		KeyWait wait = hold(delivery, Cause.RETRY, history, failure, AS_IT_IS);
		if (wait != null) {
			resumeAfter(wait, delay, () -> last
					? this.lock.get(() -> this.evidence.lastRetryDelay(wait.hold.key(), history)) : Duration.ZERO);
		}
		return wait != null;
	}

	private void resumeAfter(KeyWait wait, Duration delay, Supplier<Duration> extension) {
		if (delay.isZero()) {
			this.held.resume(wait);
		}
		else {
			this.loop.schedule(() -> resumeAfter(wait, extension.get(), extension), delay);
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
		else if (inferred && !this.lock.get(this.evidence::isOutage)) {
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
			resumeAfter(wait, rest, () -> Duration.ZERO);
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
		}, failure);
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
		delivery.failuresBeforeCall(this.evidence.firstFailures());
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
			this.held.succeeded(key, this.lock.get(() -> {
				boolean othersWait = this.held.hasOutage();
				this.evidence.succeeded(key, othersWait);
				this.evidence.succeededAfter(delivery.failuresBeforeCall());
				if (!othersWait) {
					this.branches.clear();
				}
				else if (historyOf(delivery).outageFailures > 0) {
					this.evidence.recovered();
				}
				return this.branches.succeeded(key);
			}));
		}
	}

	/** The message is done, left to the inbox, or waits in place. */
	void ended(RoutedDelivery delivery) {
		if (this.held.size() > 0 && covers(delivery)) {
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
