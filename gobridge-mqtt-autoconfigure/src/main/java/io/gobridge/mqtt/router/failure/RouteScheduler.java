package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.CauseChain;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.BlamedCause;
import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.router.dispatch.FailureVerdict;
import io.gobridge.mqtt.router.dispatch.HeldKey;
import io.gobridge.mqtt.router.dispatch.HeldKey.Cause;
import io.gobridge.mqtt.router.dispatch.InferredOutage;
import io.gobridge.mqtt.router.dispatch.KeyWaits;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.failure.FailedAttempt.Fact;
import io.gobridge.mqtt.router.failure.RouteOutageReport.Inferred;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.ParkedMessages;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import org.jspecify.annotations.Nullable;

/**
 * Makes the order keys and lanes of one route wait after failures. Each waiting key or
 * lane has a {@link KeyGate} or {@link LaneGate}, which normally opens when a delay has
 * passed, the {@link ProbeScheduler} allows a probe, or another key has succeeded. The
 * session is degraded while a gate waits out an outage.
 * <p>
 * One lock guards the gates and the {@link KeyOutcomes}, and is taken before the locks of
 * the route's inbox feed and the lanes. The scheduler never sleeps, and no handler,
 * interceptor or failure handler runs under its lock: a gate's messages are resumed only
 * after the lock is released.
 */
public final class RouteScheduler implements KeyWaits {

	final Route route;

	private final boolean isolates;

	private final boolean drops;

	private final Outages outages;

	final ProbeScheduler probes;

	private final HandlerLife life;

	private final SessionLoop loop;

	final SessionClock clock;

	private final FailureLog log;

	private final Mutex lock = new Mutex();

	private final Map<String, KeyGate> keyGates = new HashMap<>();

	private final Map<Lane, LaneGate> laneGates = new HashMap<>();

	/** The opened gates whose messages are resumed once the lock is released. */
	private final List<KeyGate> opening = new ArrayList<>();

	private final KeyOutcomes keys;

	private final FailureRules rules;

	private final RouteOutageReport report;

	private final KeyProbeOrder order;

	private final KeyWaiter keyWaiter = new KeyWaiter();

	private int keysInOutage;

	/**
	 * The {@link CauseTree} path of the latest failure that has made a key wait for an
	 * outage to end.
	 */
	private volatile int[] lastCause;

	public RouteScheduler(RouterContext context, Route route, FailureExaminer examiner, Outages outages,
			OutageReports reports, ProbeScheduler probes, HandlerLife life, FailureLog log) {
		RouterSettings.Inbox inbox = context.settings().inbox();
		this.route = route;
		this.lastCause = CauseTree.pathOf(route);
		this.isolates = inbox.enabled() && inbox.isolateFailures();
		this.outages = outages;
		this.probes = probes;
		this.life = life;
		this.loop = context.loop();
		this.clock = context.clock();
		this.log = log;
		this.drops = examiner.end() == MqttFailureDecision.DROP || context.ports().deadLetters() == null;
		this.keys = new KeyOutcomes(this.isolates ? route.lanes() : 0, this.drops,
				context.settings().outages().testInterval(), this.clock);
		this.rules = new FailureRules(examiner.retry(), examiner.end(), this.keys);
		this.report = new RouteOutageReport(route, reports);
		this.order = new KeyProbeOrder(this.clock::nanoTime);
	}

	/** Whether the session stops or the route was removed, which ends every wait. */
	boolean routeEnds() {
		return this.life.isStopping() || this.route.isRemoved();
	}

	/**
	 * Whether a failed message holds up only its key, and not its lane. The message must
	 * be stored in the inbox for that.
	 */
	boolean isolates(RoutedDelivery delivery) {
		return this.isolates && !delivery.isAtMostOnce();
	}

	@Override
	public boolean runsAlone(RoutedDelivery delivery) {
		// Every dead letter's key has failed, and a redrive says that this is mended.
		if (!isolates(delivery) || delivery.isRedrivenByOperator()) {
			return false;
		}
		String key = key(delivery);
		return FailureHistory.of(delivery).attempts > 0 || this.lock.get(() -> this.keys.isSuspect(key));
	}

	/**
	 * Holds a message if its key is throttled for failing slowly, or if so many keys fail
	 * that its first attempt has to wait.
	 */
	@Override
	public boolean holdsBack(RoutedDelivery delivery) {
		if (!runsAlone(delivery)) {
			return false;
		}
		String key = key(delivery);
		FailureHistory history = FailureHistory.of(delivery);
		return change(() -> {
			// A probe is not held again. Nor is a message that has waited because its
			// exception means an outage. In both cases, KeyProbeOrder has already decided
			// that the message runs now.
			if (isProbe(key) || (history.outageFailures > 0 && !history.inferred)) {
				return false;
			}
			Duration rest = this.keys.rests.left(laneIndex(delivery));
			if (!rest.isZero() && this.keys.rests.isSlow(key)) {
				return openAfter(close(delivery, Cause.THROTTLED, history, null), rest);
			}
			return history.attempts == 0 && this.keys.delaysFirstAttempt(key)
					&& close(delivery, Cause.UNTRIED, history, null) != null;
		});
	}

	/**
	 * Notes that a handler call begins.
	 * @return whether the call is likely to meet a dependency that is unavailable
	 */
	boolean callBegins(RoutedDelivery delivery) {
		return this.isolates && this.lock.get(() -> {
			this.keys.rests.callBegins(laneIndex(delivery));
			if (this.keysInOutage == 0) {
				return false;
			}
			if (isProbe(key(delivery))) {
				// Restarts the probe's timing, to exclude its wait in the lane's queue.
				this.order.probeBegins();
				return true;
			}
			return FailureHistory.of(delivery).outageFailures > 0 || this.keys.evidence.isFailing();
		});
	}

	/** Lets another key probe, although this delivery's probe has no outcome yet. */
	void releasePermit(RoutedDelivery delivery) {
		this.lock.run(() -> this.keyWaiter.end(this.keyGates.get(key(delivery))));
	}

	/**
	 * Returns the verdict of the {@link FailureRules} on an attempt, and opens the gates
	 * of other keys if the failure shows that there is no outage.
	 * @param blocked the lane whose other messages had to wait for the call, if any
	 */
	FailureVerdict judge(FailedAttempt attempt, FailureHistory history, @Nullable Lane blocked) {
		FailedAttempt.Key isolated = attempt.key();
		if (isolated == null || attempt.requested() != MqttFailureDecision.DEFAULT) {
			// This verdict does not depend on other keys, so it needs no lock.
			return this.rules.judge(attempt, history);
		}
		String key = isolated.name();
		return change(() -> {
			boolean broken = this.keys.evidence.isBroken(key);
			boolean delayed = blocked != null && !isProbe(key) && blocked.hasNext();
			FailureVerdict verdict = this.rules.judge(delayed ? attempt.with(Set.of(Fact.DELAYED_OTHERS)) : attempt,
					history);
			if (!(verdict instanceof FailureVerdict.AwaitOutage)) {
				endInferredOutage(false);
			}
			if (history.ownFault || (verdict instanceof FailureVerdict.GiveUp && !attempt.has(Fact.LONG_CALL)
					&& !this.keys.rests.isSlow(key))) {
				releaseUntried(key);
			}
			if (!broken && this.keys.evidence.isBroken(key)) {
				this.log.keyBroken(this.route, key);
			}
			return verdict;
		});
	}

	/**
	 * Opens the gates of the untried keys after a probe has failed without a sign of an
	 * outage. The gates stay closed if another waiting key has had a failure that a
	 * dependency may have caused. Normally a success opens these gates, but in a backlog
	 * of bad messages no call may ever succeed.
	 */
	private void releaseUntried(String key) {
		if (isProbe(key)
				&& this.keyGates.values().stream().noneMatch((gate) -> gate.isEvidence && !gate.owner().equals(key))) {
			this.keys.endDelays();
			this.order.take(Cause.UNTRIED).forEach(this::open);
		}
	}

	/**
	 * Holds the key of a message until its retry.
	 * @return {@code false} if the message has to wait in its lane
	 */
	boolean holdForRetry(RoutedDelivery delivery, FailureHistory history, Throwable failure, Duration delay) {
		if (!isolates(delivery)) {
			return false;
		}
		String exception = OutageFailures.describeWithoutText(failure);
		return change(() -> openAfter(close(delivery, Cause.RETRY, history, exception), delay));
	}

	/**
	 * Holds the key of a message until it probes, or the outage ends.
	 * @param blockedLane whether the lane had to wait for the failed call
	 * @return {@code false} if the message has to wait at the gate of its lane
	 */
	boolean holdForOutage(RoutedDelivery delivery, FailureHistory history, Throwable failure, Outages.Wait wait,
			boolean blockedLane) {
		if (!isolates(delivery)) {
			return false;
		}
		FailureCause inferred = history.inferred ? history.cause : null;
		Cause cause = (inferred != null) ? Cause.INFERRED_OUTAGE : Cause.OUTAGE;
		String exception = OutageFailures.describeWithoutText(failure);
		BooleanSupplier postponed = wait.postponement(failure);
		Runnable report = this.report.prepare(failure, true, inferred);
		this.lastCause = CauseTree.pathOf(delivery, failure);
		return change(() -> {
			KeyGate gate = close(delivery, cause, history, exception);
			if (gate == null) {
				return false;
			}
			history.expectProbe();
			if (gate.cause != cause) {
				return true;
			}
			gate.postponed = postponed;
			if (inferred == null) {
				report.run();
				if (blockedLane) {
					this.report.blockedLane(laneIndex(delivery), Duration.ofNanos(gate.callLength), this.clock.now(),
							report);
				}
			}
			else if (this.keys.evidence.hasOutage()) {
				Inferred shown = this.report.infer(new Inferred(inferred, failure, report), this::keysWaitingFor);
				// The session is reported as degraded only after a probe has failed too.
				// In a backlog with bad messages, an inferred outage often ends before
				// its first probe.
				if (history.outageFailures > 1) {
					shown.report().run();
				}
				this.keys.blame.test(history, this.keys.evidence.outageLength(), inferredGates())
					.ifPresent((tested) -> {
						this.log.outageTested(this.route, tested.owner());
						open(tested);
					});
			}
			else {
				// A success on another lane has ended the outage since the verdict.
				open(gate);
			}
			return true;
		});
	}

	private long keysWaitingFor(FailureCause cause) {
		return inferredGates().filter((gate) -> Objects.requireNonNull(gate.failureCause).matches(cause)).count();
	}

	private Stream<KeyGate> inferredGates() {
		return this.keyGates.values().stream().filter((gate) -> gate.failureCause != null && !gate.opened);
	}

	private void endInferredOutage(boolean anyway) {
		if (this.keys.evidence.endOutage(anyway)) {
			this.report.endInferred();
			this.order.take(Cause.INFERRED_OUTAGE).forEach(this::open);
			this.order.take(Cause.UNTRIED).forEach(this::open);
		}
	}

	/** Notes that a key has succeeded, which may open the gates of other keys. */
	void succeeded(RoutedDelivery delivery) {
		if (!this.isolates) {
			return;
		}
		String key = key(delivery);
		FailureHistory history = FailureHistory.of(delivery);
		boolean recovered = change(() -> {
			boolean inOutage = this.keysInOutage > 0;
			boolean probed = inOutage && isProbe(key);
			boolean delayed = this.keys.evidence.delays();
			List<FailureCause> blamed = this.keys.blame.succeeded(key, history, delivery.delivery().receivedAt());
			blamed.forEach((cause) -> this.log.causeBlamed(this.route, cause));
			boolean inSlowBranch = this.keys.succeeded(key, () -> laneIndex(delivery), inOutage);
			KeyGate gate = removeOpened(key);
			if (inOutage) {
				this.order.served(delivery.group(), key);
				if (history.outageFailures == 0 && gate == null) {
					this.report.healthyKeySucceeded(laneIndex(delivery), delivery.delivery().receivedAt());
				}
				if (delayed || inSlowBranch) {
					this.order.take(Cause.UNTRIED).forEach(this::open);
				}
				this.order.succeeded(inSlowBranch || (gate != null && gate.cause == Cause.OUTAGE)).forEach(this::open);
			}
			endInferredOutage(!blamed.isEmpty() || history.outageFailures > 0);
			return gate != null && gate.cause == Cause.OUTAGE && (probed || this.keysInOutage == 0);
		});
		if (recovered) {
			this.probes.recovered(this.lastCause);
		}
	}

	@Override
	public @Nullable InferredOutage inferredOutage() {
		Inferred now = this.lock.<@Nullable Inferred>get(this.report::inferred);
		// The exception is read outside the lock, since the application may override its
		// methods.
		return (now != null) ? new InferredOutage(now.cause(), CauseChain.of(now.failure())) : null;
	}

	@Override
	public List<BlamedCause> blamedCauses() {
		return this.lock.get(this.keys.blame::blamedCauses);
	}

	@Override
	public boolean giveUp(FailureCause cause) {
		return change(() -> {
			Inferred shown = this.report.inferred();
			if (shown == null || !shown.cause().matches(cause)) {
				return false;
			}
			this.keys.giveUp(cause);
			endInferredOutage(true);
			return true;
		});
	}

	@Override
	public boolean dropsFailures() {
		return this.drops;
	}

	/**
	 * Removes the gate of a message's key if that gate is open. Called once the message
	 * is done, is left to the inbox, or waits in memory.
	 */
	void ended(RoutedDelivery delivery) {
		if (isolates(delivery)) {
			this.lock.run(() -> {
				if (!this.keyGates.isEmpty()) {
					String key = key(delivery);
					this.keys.evidence.endWait(key);
					removeOpened(key);
				}
			});
		}
	}

	/**
	 * Has a message wait at the gate of its lane until it probes.
	 * @param onLane whether the message belongs to the task that the lane is running
	 */
	void holdInLane(Lane lane, FailedDelivery entry, boolean onLane) {
		LaneGate idle = this.lock.<@Nullable LaneGate>get(() -> {
			LaneGate gate = close(lane);
			if (onLane) {
				lane.suspendTask();
			}
			return gate.add(entry) ? gate : null;
		});
		if (idle != null) {
			idle.awaitPermit(entry);
		}
	}

	@Override
	public boolean postpones(Lane lane, Runnable rest) {
		return this.lock.get(() -> this.laneGates.containsKey(lane) && close(lane).postpone(rest));
	}

	/**
	 * Reports the session as degraded because a message or reply waits in memory, or
	 * updates the cause in that report. The message's lane stays blocked until
	 * {@link #endWait}.
	 * @return whether this is the first report of the wait
	 */
	boolean reportWait(Outages.Wait wait, Throwable failure) {
		wait.remember();
		Runnable report = this.report.prepare(failure, this.outages.readsInbox(), null);
		return this.lock.get(() -> {
			boolean begins = close(wait.lane()).reported.add(wait);
			if (begins) {
				this.route.beginWait();
			}
			report.run();
			return begins;
		});
	}

	/**
	 * Ends a wait that {@link #reportWait} has reported. Does nothing for any other wait.
	 */
	void endWait(Outages.Wait wait) {
		LaneGate left = this.lock.<@Nullable LaneGate>get(() -> {
			LaneGate gate = this.laneGates.get(wait.lane());
			if (gate == null || !gate.reported.remove(wait)) {
				return null;
			}
			this.route.endWait();
			endOutageIfOver();
			return gate;
		});
		if (left != null) {
			removeIfEmpty(left);
		}
	}

	void removeIfEmpty(LaneGate gate) {
		if (this.lock.get(() -> gate.isEmpty() && this.laneGates.remove(gate.lane, gate))) {
			gate.lane.release();
		}
	}

	@Override
	public int heldKeyCount() {
		return this.lock.get(this.keyGates::size);
	}

	@Override
	public List<HeldKey> heldKeys(int limit) {
		return this.lock.get(() -> List.copyOf(this.keyGates.values()))
			.stream()
			.sorted(Comparator.comparing((KeyGate gate) -> gate.since).thenComparing(KeyGate::owner))
			.limit(limit)
			.map(KeyGate::describe)
			.toList();
	}

	private void update(Runnable change) {
		change(() -> {
			change.run();
			return true;
		});
	}

	/**
	 * Makes a change under the lock, and then resumes the keys whose gates the change has
	 * opened.
	 */
	private <T> T change(Supplier<T> change) {
		List<KeyGate> opened;
		T result;
		boolean needsPermit;
		this.lock.lock();
		try {
			result = change.get();
			opened = List.copyOf(this.opening);
			this.opening.clear();
			needsPermit = this.keysInOutage > 0 && !this.keyWaiter.scheduled;
			this.keyWaiter.scheduled |= needsPermit;
		}
		finally {
			this.lock.unlock();
		}
		opened.forEach((gate) -> gate.messages.resume());
		if (needsPermit) {
			this.probes.schedule(this.keyWaiter, this.lastCause, Duration.ZERO);
		}
		return result;
	}

	private void open(KeyGate gate) {
		gate.opened = true;
		this.order.remove(gate);
		this.opening.add(gate);
	}

	private LaneGate close(Lane lane) {
		return this.laneGates.computeIfAbsent(lane, (owner) -> {
			lane.hold();
			return new LaneGate(this, this.lock, lane);
		});
	}

	/**
	 * Makes a message wait in the inbox, behind a new gate for its key. If the key has an
	 * opened gate, the new gate replaces it.
	 * @return the new gate, or the key's existing gate if that is still closed, as when
	 * several futures of a key fail together. {@code null} if the message cannot wait in
	 * the inbox
	 */
	private @Nullable KeyGate close(RoutedDelivery delivery, Cause cause, FailureHistory history,
			@Nullable String exception) {
		ParkedMessages messages = Objects.requireNonNull(delivery.settlement()).hold(delivery, history);
		if (messages == null) {
			return null;
		}
		KeyGate last = this.keyGates.get(messages.key());
		if (last != null && last.messages == messages) {
			return last;
		}
		KeyGate gate = new KeyGate(messages, delivery.group(), cause, history, exception);
		gate.since = (last != null) ? last.since : this.clock.now();
		gate.begun = this.clock.nanoTime();
		// An untried key whose earlier calls have failed slowly is given one extra
		// failure, so that keys without any known failure are tried first.
		gate.outageFailures += (cause == Cause.UNTRIED && this.keys.rests.isSlow(gate.owner())) ? 1 : 0;
		gate.callLength = (exception != null) ? this.keys.rests.callLength(laneIndex(delivery)) : 0;
		if (gate.isForOutage()) {
			if (this.keysInOutage++ == 0) {
				this.order.reset();
			}
			this.order.add(gate);
		}
		// The old gate is removed only after the new gate is counted. Otherwise
		// keysInOutage could drop to 0 in between, which would end the outage.
		if (last != null) {
			remove(last);
		}
		this.keyGates.put(gate.owner(), gate);
		messages.whenVoid(() -> this.lock.run(() -> {
			remove(gate);
			this.keys.evidence.endWait(gate.owner());
		}));
		return gate;
	}

	/**
	 * Opens a gate after a delay, and returns {@code false} if the gate is {@code null}.
	 */
	private boolean openAfter(@Nullable KeyGate gate, Duration delay) {
		if (gate != null && delay.isZero()) {
			open(gate);
		}
		else if (gate != null) {
			this.loop.schedule(() -> update(() -> open(gate)), delay);
		}
		return gate != null;
	}

	private @Nullable KeyGate removeOpened(String key) {
		KeyGate gate = this.keyGates.get(key);
		if (gate == null || !gate.opened) {
			return null;
		}
		remove(gate);
		return gate;
	}

	private void remove(KeyGate gate) {
		if (this.keyGates.remove(gate.owner(), gate) && gate.isForOutage()) {
			this.keysInOutage--;
			this.order.remove(gate);
			this.keyWaiter.end(gate);
			endOutageIfOver();
		}
	}

	private void endOutageIfOver() {
		if (this.keysInOutage == 0 && this.laneGates.values().stream().allMatch((gate) -> gate.reported.isEmpty())) {
			this.report.end();
		}
	}

	private boolean isProbe(String key) {
		return this.order.isProbe(this.keyGates.get(key));
	}

	private String key(RoutedDelivery delivery) {
		return this.route.orderKey(delivery.delivery().topic());
	}

	private int laneIndex(RoutedDelivery delivery) {
		return this.route.laneIndex(delivery.delivery().topic());
	}

	/**
	 * Represents all keys that wait out an outage as a single waiter of the
	 * {@link ProbeScheduler}.
	 */
	private final class KeyWaiter implements ProbeScheduler.Waiter {

		private boolean scheduled;

		private ProbeScheduler.@Nullable Permit permit;

		@Override
		public boolean mustEnd() {
			return routeEnds() || RouteScheduler.this.lock.get(() -> RouteScheduler.this.keysInOutage == 0);
		}

		@Override
		public boolean mayProbe(boolean early) {
			return !RouteScheduler.this.route.isPaused()
					&& RouteScheduler.this.lock.get(() -> RouteScheduler.this.order.due(early).findAny().isPresent());
		}

		@Override
		public void resume(ProbeScheduler.Permit next) {
			update(() -> {
				this.scheduled = false;
				if (routeEnds()) {
					// The gates are removed without being opened, so their messages stay
					// in the inbox.
					List.copyOf(RouteScheduler.this.keyGates.values()).forEach(RouteScheduler.this::remove);
				}
				KeyGate probe = mayProbe(next.early) ? RouteScheduler.this.order.takeProbe(next.early) : null;
				if (probe == null) {
					next.end();
				}
				else {
					replacePermit(next);
					RouteScheduler.this.route.laneOfKey(probe.owner()).expectProbe();
					open(probe);
				}
			});
		}

		/**
		 * If the gate's key is probing, ends that probe, to make room for another probe.
		 */
		void end(@Nullable KeyGate gate) {
			if (RouteScheduler.this.order.isProbe(gate)) {
				RouteScheduler.this.order.probeEnded();
				replacePermit(null);
			}
		}

		private void replacePermit(ProbeScheduler.@Nullable Permit next) {
			if (this.permit != null) {
				this.permit.end();
			}
			this.permit = next;
		}

	}

}
