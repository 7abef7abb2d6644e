package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.CauseChain;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.KeyWaits;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.ParkedMessages;
import io.gobridge.mqtt.router.support.BlamedCause;
import io.gobridge.mqtt.router.support.FailureCause;
import io.gobridge.mqtt.router.support.HeldKey;
import io.gobridge.mqtt.router.support.HeldKey.Cause;
import io.gobridge.mqtt.router.support.InferredOutage;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import org.jspecify.annotations.Nullable;

/**
 * Makes the keys and lanes of one route wait, and nothing else does. Each that waits has
 * a {@link KeyGate} or {@link LaneGate}, which opens after a delay, with a turn of the
 * {@link ProbeScheduler}, or because another key has succeeded. The session is degraded
 * while a gate waits out an outage.
 * <p>
 * One lock guards the gates and the rules, and is taken before those of the feed and the
 * lanes. The scheduler never sleeps, and no handler, interceptor or failure handler runs
 * under its lock: a gate is opened only after the lock is released.
 */
public final class RouteScheduler implements KeyWaits {

	/** How many messages in a row a test or a blamed cause may cost, if they are kept. */
	private static final int RUN_LIMIT = 8;

	final Route route;

	private final boolean isolates;

	private final boolean drops;

	private final FailureDecisions decisions;

	private final Outages outages;

	final ProbeScheduler probes;

	private final HandlerLife life;

	private final SessionLoop loop;

	private final SessionClock clock;

	private final FailureLog log;

	private final Mutex lock = new Mutex();

	private final Map<String, KeyGate> keyGates = new HashMap<>();

	private final Map<Lane, LaneGate> laneGates = new HashMap<>();

	/** The gates that open when the lock is released. */
	private final List<KeyGate> opening = new ArrayList<>();

	private final KeyIsolation rules;

	private final FailureEvidence evidence;

	private final Blame blame;

	private final KeyProbeOrder order;

	private final KeyTurns keyTurns = new KeyTurns();

	private final LaneRests rests;

	/** The inferred outage that operators see, and what reports it. */
	private @Nullable Shown shown;

	/** The last one of this outage, until a healthy key is seen to have waited for it. */
	private @Nullable LongCall longCall;

	private int keysInOutage;

	public RouteScheduler(RouterContext context, Route route, FailureDecisions decisions, Outages outages,
			ProbeScheduler probes, HandlerLife life, FailureLog log) {
		RouterSettings.Inbox inbox = context.settings().inbox();
		this.route = route;
		this.isolates = inbox.enabled() && inbox.isolateFailures();
		this.decisions = decisions;
		this.outages = outages;
		this.probes = probes;
		this.life = life;
		this.loop = context.loop();
		this.clock = context.clock();
		this.log = log;
		this.drops = decisions.end() == MqttFailureDecision.DROP || context.ports().deadLetters() == null;
		this.blame = new Blame(this.drops ? 1 : RUN_LIMIT, context.settings().outages().testInterval(), this.clock);
		this.evidence = new FailureEvidence(this.clock::nanoTime);
		this.rules = new KeyIsolation(this.clock, this.evidence, this.blame);
		this.order = new KeyProbeOrder(this.clock::nanoTime);
		this.rests = new LaneRests(this.isolates ? route.lanes() : 0, this.clock::nanoTime);
	}

	/** Whether the session stops or the route was removed, which ends every wait. */
	boolean routeEnds() {
		return this.life.isStopping() || this.route.isRemoved();
	}

	/** Whether a message waits at the gate of its key. That takes a copy in the inbox. */
	boolean isolates(RoutedDelivery delivery) {
		return this.isolates && !delivery.isAtMostOnce();
	}

	@Override
	public boolean runsAlone(RoutedDelivery delivery) {
		if (!isolates(delivery)) {
			return false;
		}
		String key = key(delivery);
		return FailureHistory.of(delivery).attempts > 0 || this.lock
			.get(() -> this.evidence.isBroken(key) || this.rules.needsTurn(key) || this.rests.isSlow(key));
	}

	/** Its key has to rest, or so many keys fail that it has to wait for a turn. */
	@Override
	public boolean holdsBack(RoutedDelivery delivery) {
		if (!runsAlone(delivery)) {
			return false;
		}
		String key = key(delivery);
		FailureHistory history = FailureHistory.of(delivery);
		return change(() -> {
			// Probes, and the keys that they release, have the pauses of their order.
			if (isProbe(key) || (history.outageFailures > 0 && !history.inferred)) {
				return false;
			}
			Duration rest = this.rests.left(laneIndex(delivery));
			if (!rest.isZero() && this.rests.isSlow(key)) {
				return openAfter(close(delivery, Cause.THROTTLED, history, null), rest);
			}
			return history.attempts == 0 && this.rules.needsTurn(key)
					&& close(delivery, Cause.UNTRIED, history, null) != null;
		});
	}

	/**
	 * A handler is called.
	 * @return whether it is likely to meet a dependency that is unavailable
	 */
	boolean callBegins(RoutedDelivery delivery) {
		return this.isolates && this.lock.get(() -> {
			this.rests.callBegins(laneIndex(delivery));
			if (this.keysInOutage == 0) {
				return false;
			}
			if (isProbe(key(delivery))) {
				// Times the call without its wait in the lane.
				this.order.probeBegins();
				return true;
			}
			return FailureHistory.of(delivery).outageFailures > 0 || this.evidence.isFailing();
		});
	}

	/** Lets another key probe, although the message of this one has no outcome yet. */
	void passTurn(RoutedDelivery delivery) {
		this.lock.run(() -> this.keyTurns.end(this.keyGates.get(key(delivery))));
	}

	/** See {@link KeyIsolation#review}. */
	MqttFailureDecision review(RoutedDelivery delivery, FailureHistory history, Throwable thrown,
			MqttFailureDecision proposed, boolean mayInfer, boolean outlasts) {
		String key = key(delivery);
		int lane = laneIndex(delivery);
		boolean recognized = proposed == MqttFailureDecision.DEFAULT;
		boolean ownFault = !recognized && !this.decisions.mayBeOutage(thrown);
		boolean conflict = DatabaseFailures.mayBeConflict(thrown);
		boolean retryable = this.decisions.isRetryable(thrown);
		FailureCause cause = (mayInfer && !recognized && !ownFault) ? FailureCause.of(thrown) : null;
		// A stop may have caused the failure, so it keeps its retries.
		MqttFailureDecision end = this.life.isStopping() ? proposed : this.decisions.end();
		AbandonableCall call = delivery.call();
		boolean slow = call != null && call.since().plus(SlowBranchTracker.BUDGET).isBefore(this.clock.now());
		return change(() -> {
			boolean broken = this.evidence.isBroken(key);
			if (ownFault) {
				excuseOwnFault(key);
			}
			else {
				this.rests.failed(lane, key, history.tookLane && !isProbe(key) && delivery.lane().hasNext());
			}
			MqttFailureDecision reviewed = this.rules.review(key, history,
					new KeyIsolation.Failure(proposed, end, ownFault, conflict, outlasts, retryable, cause,
							delivery.delivery().receivedAt(), Duration.ofNanos(this.rests.callLength(lane)),
							!ownFault && (slow || this.rests.isResting(lane))));
			if (reviewed != MqttFailureDecision.DEFAULT) {
				endInferredOutage(false);
			}
			if (!broken && this.evidence.isBroken(key)) {
				this.log.keyBroken(this.route, key);
			}
			return reviewed;
		});
	}

	/**
	 * Only a success releases the untried keys, and a backlog of own faults has none. So
	 * a probe with an own fault releases them, unless another key still shows a failure.
	 */
	private void excuseOwnFault(String key) {
		this.rests.excuse(key);
		if (isProbe(key)
				&& this.keyGates.values().stream().noneMatch((gate) -> gate.isEvidence && !gate.owner().equals(key))) {
			this.rules.endDelays();
			this.order.take(Cause.UNTRIED).forEach(this::open);
		}
	}

	/**
	 * Holds the key of a message until its retry.
	 * @return {@code false} if the message has to wait on its thread
	 */
	boolean holdForRetry(RoutedDelivery delivery, FailureHistory history, Throwable failure, Duration delay) {
		history.outageFailures = 0;
		if (!isolates(delivery)) {
			return false;
		}
		// While most keys fail, the whole back-off is needed to see whether others
		// succeed.
		Duration pause = history.suspectsOutage ? delay : history.shorten(delay);
		String exception = OutageFailures.describeWithoutText(failure);
		return change(() -> openAfter(close(delivery, Cause.RETRY, history, exception), pause));
	}

	/**
	 * Holds the key of a message until it probes, or the outage ends.
	 * @return {@code false} if the message has to wait at the gate of its lane
	 */
	boolean holdForOutage(RoutedDelivery delivery, FailureHistory history, Throwable failure, Outages.Wait wait) {
		if (!isolates(delivery)) {
			return false;
		}
		FailureCause inferred = history.inferred ? history.cause : null;
		Cause cause = (inferred != null) ? Cause.INFERRED_OUTAGE : Cause.OUTAGE;
		String exception = OutageFailures.describeWithoutText(failure);
		BooleanSupplier postponed = wait.postponement(failure);
		Runnable report = this.outages.prepareReport(failure, true, inferred);
		return change(() -> {
			KeyGate gate = close(delivery, cause, history, exception);
			if (gate == null) {
				return false;
			}
			// Its next attempt is a probe.
			history.uncounted++;
			if (gate.cause != cause) {
				return true;
			}
			gate.postponed = postponed;
			if (inferred == null) {
				report.run();
				if (history.tookLane && gate.callLength >= Outages.LONGEST_DELAY.toNanos()) {
					this.longCall = new LongCall(laneIndex(delivery), Duration.ofNanos(gate.callLength),
							this.clock.now(), report);
				}
			}
			else if (this.evidence.hasOutage()) {
				// In a backlog with bad messages, many a majority ends before its first
				// probe.
				show(new Shown(inferred, failure, report), history.outageFailures > 1);
				this.blame.test(history, this.evidence.outageLength(), inferredGates()).ifPresent((tested) -> {
					this.log.outageTested(this.route, tested.owner());
					open(tested);
				});
			}
			else {
				// A success on another lane has ended it since the review.
				open(gate);
			}
			return true;
		});
	}

	/** Reports the cause for which most keys wait. */
	private void show(Shown latest, boolean reports) {
		FailureCause known = (this.shown != null) ? this.shown.cause : null;
		if (known == null || (known.matches(latest.cause) ? known.line() == null
				: keysWaitingFor(latest.cause) > keysWaitingFor(known))) {
			this.shown = latest;
		}
		if (reports) {
			Objects.requireNonNull(this.shown).report.run();
		}
	}

	private long keysWaitingFor(FailureCause cause) {
		return inferredGates().filter((gate) -> Objects.requireNonNull(gate.failureCause).matches(cause)).count();
	}

	private Stream<KeyGate> inferredGates() {
		return this.keyGates.values().stream().filter((gate) -> gate.failureCause != null && !gate.opened);
	}

	private void endInferredOutage(boolean anyway) {
		if (this.evidence.endOutage(anyway)) {
			this.shown = null;
			this.order.take(Cause.INFERRED_OUTAGE).forEach(this::open);
			this.order.take(Cause.UNTRIED).forEach(this::open);
		}
	}

	/** A key has succeeded, which may open the gates of others. */
	void succeeded(RoutedDelivery delivery) {
		if (!this.isolates) {
			return;
		}
		String key = key(delivery);
		FailureHistory history = FailureHistory.of(delivery);
		update(() -> {
			boolean inOutage = this.keysInOutage > 0;
			boolean delayed = this.evidence.delays();
			List<FailureCause> blamed = this.blame.succeeded(key, history, delivery.delivery().receivedAt());
			blamed.forEach((cause) -> this.log.causeBlamed(this.route, cause));
			this.rests.excuse(key);
			boolean inSlowBranch = this.rules.succeeded(key,
					() -> !inOutage && !this.rests.isResting(laneIndex(delivery)));
			KeyGate gate = removeOpened(key);
			if (inOutage) {
				this.order.served(delivery.group(), key);
				if (history.outageFailures == 0 && gate == null) {
					reportLongCall(delivery);
				}
				if (delayed || inSlowBranch) {
					this.order.take(Cause.UNTRIED).forEach(this::open);
				}
				this.order.succeeded(inSlowBranch || (gate != null && gate.cause == Cause.OUTAGE)).forEach(this::open);
			}
			endInferredOutage(!blamed.isEmpty() || history.outageFailures > 0);
		});
	}

	/** Where all keys fail, a long call harms none, so only a success shows the harm. */
	private void reportLongCall(RoutedDelivery healthy) {
		LongCall call = this.longCall;
		if (call != null && call.lane == laneIndex(healthy) && healthy.delivery().receivedAt().isBefore(call.end)) {
			this.longCall = null;
			this.outages.delayedOthers(call.length);
			call.report.run();
		}
	}

	@Override
	public @Nullable InferredOutage inferredOutage() {
		Shown now = this.lock.<@Nullable Shown>get(() -> this.shown);
		// Outside the lock, since the application may override the exception's methods.
		return (now != null) ? new InferredOutage(now.cause, CauseChain.of(now.failure)) : null;
	}

	@Override
	public List<BlamedCause> blamedCauses() {
		return this.lock.get(this.blame::blamedCauses);
	}

	@Override
	public boolean giveUp(FailureCause cause) {
		return change(() -> {
			if (this.shown == null || !this.shown.cause.matches(cause)) {
				return false;
			}
			this.rules.giveUp(cause);
			endInferredOutage(true);
			return true;
		});
	}

	@Override
	public boolean dropsFailures() {
		return this.drops;
	}

	/** A message is done, left to the inbox, or waits in place. */
	void ended(RoutedDelivery delivery) {
		if (isolates(delivery)) {
			this.lock.run(() -> {
				if (!this.keyGates.isEmpty()) {
					String key = key(delivery);
					this.evidence.endWait(key);
					removeOpened(key);
				}
			});
		}
	}

	/**
	 * Has a message wait at the gate of its lane until it probes.
	 * @param onLane whether it belongs to the task that the lane runs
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
			idle.awaitTurn(entry);
		}
	}

	@Override
	public boolean postpones(Lane lane, Runnable rest) {
		return this.lock.get(() -> this.laneGates.containsKey(lane) && close(lane).postpone(rest));
	}

	/**
	 * Degrades the session for a message or reply that waits in memory, or updates the
	 * cause. Its lane stays closed until {@link #endWait}.
	 * @return whether the wait begins with this
	 */
	boolean reportWait(Outages.Wait wait, Throwable failure) {
		Runnable report = wait.prepareReport(failure);
		return this.lock.get(() -> {
			boolean begins = close(wait.lane()).reported.add(wait);
			if (begins) {
				this.route.beginWait();
			}
			report.run();
			return begins;
		});
	}

	/** Does nothing unless the wait was reported. */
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

	/** Makes a change under the lock, and then resumes the keys that it has opened. */
	private <T> T change(Supplier<T> change) {
		List<KeyGate> opened;
		T result;
		boolean needsTurn;
		this.lock.lock();
		try {
			result = change.get();
			opened = List.copyOf(this.opening);
			this.opening.clear();
			needsTurn = this.keysInOutage > 0 && !this.keyTurns.scheduled;
			this.keyTurns.scheduled |= needsTurn;
		}
		finally {
			this.lock.unlock();
		}
		opened.forEach((gate) -> gate.messages.resume());
		if (needsTurn) {
			this.probes.schedule(this.keyTurns, this.route.id(), Duration.ZERO);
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
	 * Parks a message and closes the gate of its key, in place of one that has opened.
	 * @return an earlier gate if that is still closed, since the futures of a key may
	 * fail together; {@code null} if the message cannot be parked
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
		// Keys that have shown no outcome yet are tried first.
		gate.outageFailures += (cause == Cause.UNTRIED && this.rests.isSlow(gate.owner())) ? 1 : 0;
		gate.callLength = (exception != null) ? this.rests.callLength(laneIndex(delivery)) : 0;
		if (gate.isForOutage()) {
			if (this.keysInOutage++ == 0) {
				this.order.reset();
			}
			this.order.add(gate);
		}
		// Only now, so that an outage does not end between two gates of its last key.
		if (last != null) {
			remove(last);
		}
		this.keyGates.put(gate.owner(), gate);
		messages.whenVoid(() -> this.lock.run(() -> {
			remove(gate);
			this.evidence.endWait(gate.owner());
		}));
		return gate;
	}

	/** Returns whether there is a gate. */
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
			this.keyTurns.end(gate);
			endOutageIfOver();
		}
	}

	private void endOutageIfOver() {
		if (this.keysInOutage == 0 && this.laneGates.values().stream().allMatch((gate) -> gate.reported.isEmpty())) {
			this.shown = null;
			this.longCall = null;
			this.outages.reportEnd();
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

	private record Shown(FailureCause cause, Throwable failure, Runnable report) {

	}

	/** A call that has taken its lane for long before it met a recognized outage. */
	private record LongCall(int lane, Duration length, Instant end, Runnable report) {
	}

	/** All keys that wait out an outage take one place among the session's probes. */
	private final class KeyTurns implements ProbeScheduler.Waiter {

		private boolean scheduled;

		private ProbeScheduler.@Nullable Turn turn;

		@Override
		public boolean mustEnd() {
			return routeEnds() || RouteScheduler.this.lock.get(() -> RouteScheduler.this.keysInOutage == 0);
		}

		@Override
		public boolean mayProbe() {
			return !RouteScheduler.this.route.isPaused()
					&& RouteScheduler.this.lock.get(() -> RouteScheduler.this.order.due().findAny().isPresent());
		}

		@Override
		public void resume(ProbeScheduler.Turn next) {
			update(() -> {
				this.scheduled = false;
				if (routeEnds()) {
					// The messages stay in the inbox.
					List.copyOf(RouteScheduler.this.keyGates.values()).forEach(RouteScheduler.this::remove);
				}
				KeyGate probe = mayProbe() ? RouteScheduler.this.order.takeProbe() : null;
				if (probe == null) {
					next.end(false);
				}
				else {
					replaceTurn(next);
					open(probe);
				}
			});
		}

		/** Ends the turn if a gate has it. */
		void end(@Nullable KeyGate gate) {
			if (RouteScheduler.this.order.isProbe(gate)) {
				RouteScheduler.this.order.probeEnded();
				replaceTurn(null);
			}
		}

		private void replaceTurn(ProbeScheduler.@Nullable Turn next) {
			if (this.turn != null) {
				this.turn.end(false);
			}
			this.turn = next;
		}

	}

}
