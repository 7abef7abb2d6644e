package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.CallScope;
import io.gobridge.mqtt.router.dispatch.FailureHandling;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.failure.OutageLine.Outcome;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.lane.Worker;
import io.gobridge.mqtt.router.settlement.DeferredAcknowledgment;
import io.gobridge.mqtt.router.settlement.Settlement;
import io.gobridge.mqtt.router.support.HeldKey;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.topic.TopicNames;

/**
 * What becomes of a delivery whose handler has failed: wait out an outage, retry in place
 * if a retry can help, then the end that the route chose. It waits in its lane, unless
 * {@link KeyIsolation} holds its key.
 */
public final class FailurePolicy implements FailureHandling {

	private static final Logger logger = LoggerFactory.getLogger(FailurePolicy.class);

	private final Route route;

	private final FailureDecisions decisions;

	private final Outages outages;

	private final ProbeScheduler probes;

	private final KeyIsolation isolation;

	/** One for each lane that has had an outage. */
	private final Map<Lane, OutageLine> lines = new ConcurrentHashMap<>(1);

	private final AtomicLong places = new AtomicLong();

	private final DeliveryRecoverer recoverer;

	private final Executor retryLater;

	private final HandlerLife life;

	private final FailureLog log;

	/** The outage during which the session began to stop or the route was removed. */
	private volatile @Nullable Throwable abandoned;

	/** Whether a stop has begun during a probe of a held key, and may interrupt it. */
	private volatile boolean stoppedInProbe;

	/**
	 * Creates the policy of one route.
	 * @param retryLater runs the retries of a handler that failed after it had returned
	 */
	public FailurePolicy(Route route, FailureDecisions decisions, Outages outages, ProbeScheduler probes,
			KeyIsolation isolation, DeliveryRecoverer recoverer, Executor retryLater, HandlerLife life,
			FailureLog log) {
		this.isolation = isolation;
		this.route = route;
		this.decisions = decisions;
		this.recoverer = recoverer;
		this.retryLater = retryLater;
		this.life = life;
		this.log = log;
		this.outages = outages;
		this.probes = probes;
	}

	@Override
	public void failed(RoutedDelivery delivery, Throwable failure) {
		if (delivery.isWithdrawn()) {
			return;
		}
		FailedDelivery failed = new FailedDelivery(delivery, nextPlace(), failure, () -> {
		});
		failed.begin(true);
	}

	private OutageLine line(RoutedDelivery delivery) {
		return this.lines.computeIfAbsent(delivery.lane(), (lane) -> new OutageLine(this.route, lane, this.probes));
	}

	@Override
	public boolean mayPass(Throwable failure) {
		return this.decisions.retries(failure) || this.outages.isOutage(failure);
	}

	@Override
	public boolean postpones(RoutedDelivery next, Runnable rest) {
		OutageLine line = this.lines.isEmpty() ? null : this.lines.get(next.lane());
		return line != null && line.postpone(rest);
	}

	private void failedAfterSettling(RoutedDelivery delivery, Throwable failure) {
		delivery.context()
			.run(() -> logger.warn(
					"Route '{}': the handler failed after it had settled the message on {}. It is not tried again",
					this.route.id(), TopicNames.printable(delivery.delivery().topic()), failure));
		if (failure instanceof Error) {
			delivery.settledOrUnwritten(failure);
		}
	}

	/** Returns whether the handler is to be called again. */
	private boolean awaitRetry(RoutedDelivery delivery, Throwable failure, Duration delay) {
		if (!this.life.waitBeforeRetry(delay, delivery.withdrawal())) {
			leave(delivery, failure);
			return false;
		}
		// Settled by hand in the meantime: the handler does not begin again.
		return !delivery.isSettled();
	}

	private void abandon(RoutedDelivery delivery, Throwable failure) {
		if (this.life.isStopping() || this.route.isRemoved()) {
			this.abandoned = failure;
		}
		if (this.route.isRemoved() && !delivery.isAtMostOnce()) {
			leave(delivery, failure, "its route was removed");
		}
		else {
			leave(delivery, failure);
		}
	}

	@Override
	public boolean turnsAway(RoutedDelivery delivery) {
		Throwable outage = this.abandoned;
		if (outage != null && delivery.begins()) {
			abandon(delivery, outage);
		}
		return outage != null;
	}

	@Override
	public boolean holdsBack(RoutedDelivery delivery) {
		return this.isolation.holdsBack(delivery);
	}

	@Override
	public boolean runsAlone(RoutedDelivery delivery) {
		return this.isolation.isDoubtful(delivery);
	}

	@Override
	public CallScope beginCall(RoutedDelivery delivery) {
		if (!this.isolation.callBegins(delivery)) {
			return CallScope.NONE;
		}
		ProbeInterrupt interrupt = new ProbeInterrupt(this.life);
		return () -> {
			interrupt.close();
			if (this.life.isStopping()) {
				this.stoppedInProbe = true;
			}
			this.isolation.probeReturned(delivery);
		};
	}

	@Override
	public void succeeded(RoutedDelivery delivery) {
		this.isolation.succeeded(delivery);
	}

	@Override
	public int heldKeyCount() {
		return this.isolation.heldKeyCount();
	}

	@Override
	public List<HeldKey> heldKeys(int limit) {
		return this.isolation.heldKeys(limit);
	}

	/**
	 * A broker does not redeliver to an ephemeral session, whose message keeps waiting.
	 */
	private static boolean comesAgain(RoutedDelivery delivery) {
		Settlement settlement = delivery.settlement();
		return settlement != null && !settlement.isOwed() && settlement.canRedeliver();
	}

	/** Nobody is asked about a failure that our own interrupt has caused. */
	private MqttFailureDecision decide(RoutedDelivery delivery, Throwable failure, int attempt, int counted,
			boolean excused, UnaryOperator<MqttFailureDecision> review) {
		this.life.clearInterrupt();
		return this.life.isStopped() ? MqttFailureDecision.DEAD_LETTER : delivery.context()
			.call(() -> this.decisions.decide(delivery.delivery(), failure, attempt, counted, excused, review));
	}

	@Override
	public long nextPlace() {
		return this.places.incrementAndGet();
	}

	@Override
	public void failedLater(RoutedDelivery delivery, long place, Throwable failure, Runnable ended) {
		if (delivery.isWithdrawn()) {
			ended.run();
			return;
		}
		FailedDelivery failed = new FailedDelivery(delivery, place, failure, ended);
		if (this.outages.isOutage(failure) && !this.isolation.covers(delivery)) {
			line(delivery).add(failed, false);
			return;
		}
		try {
			this.retryLater.execute(() -> delivery.lane().runBeside(() -> failed.begin(false)));
		}
		catch (RejectedExecutionException ex) {
			// Stopping: left unacknowledged.
			logger.debug("Route '{}': no retry after the stop of the session", this.route.id());
			ended.run();
		}
	}

	@Override
	public void leave(RoutedDelivery delivery, Throwable failure) {
		if (delivery.isAtMostOnce() && !this.life.isStopped()) {
			end(delivery, failure, this.decisions.end());
		}
		else {
			leave(delivery, failure, "the session stops");
		}
	}

	private void leave(RoutedDelivery delivery, Throwable failure, String reason) {
		if (delivery.takeSettlement()) {
			String fate = fate(delivery);
			this.log.log(Level.WARN, delivery, HandlingFailure.of(failure), "is " + fate + ", since " + reason,
					"were " + fate);
			delivery.leaveAndTell();
		}
	}

	private static String fate(RoutedDelivery delivery) {
		Settlement settlement = delivery.settlement();
		return (settlement != null) ? "left to " + settlement.source() : "dropped";
	}

	private void end(RoutedDelivery delivery, Throwable failure, MqttFailureDecision decision) {
		if (!delivery.takeSettlement()) {
			return;
		}
		if (this.life.isStopped()) {
			// It was our interrupt that the handler ran into: the source keeps the
			// message.
			delivery.context()
				.run(() -> logger.warn(
						"Route '{}': the handler of the message on {} did not end before the session "
								+ "stopped. The message is {}",
						this.route.id(), TopicNames.printable(delivery.delivery().topic()), fate(delivery)));
			delivery.leaveAndTell();
		}
		else {
			this.recoverer.recover(delivery, HandlingFailure.of(failure), decision);
		}
	}

	@Override
	public void crashed(RoutedDelivery delivery) {
		if (delivery.takeSettlement()) {
			this.recoverer.recover(delivery, HandlingFailure.crashed(), MqttFailureDecision.DEAD_LETTER);
		}
	}

	@Override
	public CompletableFuture<SettlementResult> rejected(RoutedDelivery delivery, String reason) {
		return delivery.takeSettlement()
				? this.recoverer.recover(delivery, HandlingFailure.rejected(reason), MqttFailureDecision.DEAD_LETTER)
				: delivery.alreadySettled();
	}

	@Override
	public CompletableFuture<SettlementResult> redeliver(RoutedDelivery delivery) {
		this.isolation.ended(delivery);
		return delivery.takeSettlement()
				? this.recoverer.recover(delivery, HandlingFailure.leftByHandler(), MqttFailureDecision.REDELIVER)
				: delivery.alreadySettled();
	}

	@Override
	public void released(RoutedDelivery delivery) {
		this.outages.released(delivery.delivery());
		this.recoverer.released(delivery);
		this.isolation.ended(delivery);
	}

	@Override
	public void decideLater(DeadLetter message, Throwable failure, Consumer<@Nullable MqttFailureDecision> then) {
		int attempt = message.metadata().attempts() + 1;
		try {
			this.retryLater
				.execute(() -> then.accept(this.life.isStopped() ? null : this.decisions.decide(message.delivery(),
						failure, attempt, attempt, this.outages.excuses(message, failure), UnaryOperator.identity())));
		}
		catch (RejectedExecutionException ex) {
			then.accept(null);
		}
	}

	@Override
	public void shed() {
		this.log.shed(this.route);
	}

	/**
	 * The attempts of one delivery after its first failure. Retries keep their thread; to
	 * wait for a probe it returns, and its line resumes it on another. A held message
	 * ends here, and only its history reaches its next delivery.
	 */
	private final class FailedDelivery implements OutageLine.Entry {

		private final RoutedDelivery delivery;

		private final long place;

		private final Runnable ended;

		private final FailureHistory history;

		private Throwable failure;

		private int attempt;

		private boolean held;

		/** How far its latest attempts have brought it. */
		private Outcome outcome = Outcome.ENDED;

		/** Whether the timeout of an outage starts anew if the message is held. */
		private boolean awaitsTurn;

		/**
		 * Missing until a failed future has its first turn, or a whole window would time
		 * out at once.
		 */
		private Outages.@Nullable Wait wait;

		FailedDelivery(RoutedDelivery delivery, long place, Throwable failure, Runnable ended) {
			this.delivery = delivery;
			this.place = place;
			this.failure = failure;
			this.ended = ended;
			this.history = KeyIsolation.historyOf(delivery);
			// Each late rollback enters here anew, and must not restart the count.
			this.attempt = (failure instanceof DeferredAcknowledgment.RolledBackException) ? delivery.attempts()
					: this.history.attempts + 1;
		}

		/**
		 * Handles a failure that has just happened. It joins its line if it has to wait.
		 */
		void begin(boolean onLane) {
			// A future may be held behind others that have failed.
			this.awaitsTurn = !onLane && this.history.attempts == 0;
			proceed(false, (outcome) -> {
				if (outcome == Outcome.WAITS) {
					line(this.delivery).add(this, onLane);
				}
			});
		}

		@Override
		public void resume(Consumer<Outcome> then) {
			proceed(true, then);
		}

		private void proceed(boolean hasTurn, Consumer<Outcome> then) {
			this.outcome = Outcome.ENDED;
			// Follows the retries, however they end.
			Worker.then(() -> {
				try {
					conclude(this.outcome);
				}
				finally {
					then.accept(this.outcome);
				}
			});
			step(() -> decideFirst(hasTurn));
		}

		private void step(Runnable step) {
			Worker.then(() -> RoutedDelivery.abortOnError(List.of(this.delivery), step));
		}

		private void decideFirst(boolean hasTurn) {
			if (this.delivery.isWithdrawn()) {
				return;
			}
			if (this.wait != null) {
				follow(MqttFailureDecision.DEFAULT, hasTurn);
			}
			else if (this.delivery.isSettled()) {
				failedAfterSettling(this.delivery, this.failure);
			}
			else if (FailurePolicy.this.stoppedInProbe) {
				// Our interrupt may have caused it.
				abandon(this.delivery, this.failure);
			}
			else {
				// By its first turn, the outage of a failed future may be over.
				follow(decision(hasTurn), hasTurn);
			}
		}

		/** Calls the handler again, unless the message has to wait or to end. */
		private void follow(MqttFailureDecision decision, boolean hasTurn) {
			this.delivery.waits();
			boolean probes = decision == MqttFailureDecision.DEFAULT;
			Outcome instead = probes ? insteadOfProbe(hasTurn) : insteadOfRetry(decision);
			if (instead != null) {
				this.outcome = instead;
				return;
			}
			this.delivery.callAgain(probes ? beginProbe() : CallScope.NONE, (none, failure) -> called(probes, failure));
		}

		private CallScope beginProbe() {
			this.delivery.beginProbe();
			ProbeInterrupt interrupt = new ProbeInterrupt(FailurePolicy.this.life);
			return () -> {
				interrupt.close();
				this.delivery.endProbe();
			};
		}

		private void called(boolean probed, @Nullable Throwable thrown) {
			HandlerLife life = FailurePolicy.this.life;
			if (this.delivery.isWithdrawn()) {
				return;
			}
			if (thrown == null && !life.isStopped()) {
				this.delivery.completed();
				this.outcome = Outcome.HANDLED;
				return;
			}
			this.failure = (thrown != null) ? thrown
					: new CancellationException("The session stopped before the handler completed");
			if (probed && life.isStopping()) {
				// Our interrupt may have caused it.
				abandon(this.delivery, this.failure);
				return;
			}
			this.attempt++;
			step(() -> follow(decision(false), false));
		}

		private void conclude(Outcome outcome) {
			if (!this.held) {
				FailurePolicy.this.isolation.ended(this.delivery);
			}
			if (outcome != Outcome.WAITS) {
				finish();
			}
		}

		private void finish() {
			try {
				if (this.wait != null) {
					this.wait.end();
				}
				// Beside its lane, no next call would record the settlement.
				this.delivery.flushProgress();
			}
			finally {
				this.ended.run();
			}
		}

		private MqttFailureDecision decision(boolean excused) {
			Outages.Wait outage = outage();
			this.history.attempts = this.attempt;
			return decide(this.delivery, this.failure, this.attempt, counted(), excused || outage.excuses(this.failure),
					this::review);
		}

		private MqttFailureDecision review(MqttFailureDecision proposed) {
			if (!FailurePolicy.this.isolation.covers(this.delivery)) {
				return proposed;
			}
			MqttFailureDecision decision = FailurePolicy.this.isolation.review(this.delivery, this.history,
					this.failure, proposed, outage().mayInfer(this.failure));
			if (this.history.inferred) {
				// It gets back the retries that it made before the outage was inferred.
				this.history.uncounted += counted() - 1;

				this.history.timeoutStart = null;
			}
			return decision;
		}

		private int counted() {
			return this.attempt - this.delivery.probes() - this.history.uncounted;
		}

		private Outages.Wait outage() {
			if (this.wait == null) {
				this.wait = FailurePolicy.this.outages.failed(this.delivery, this.history);
				if (this.awaitsTurn) {
					this.history.timeoutStart = null;
				}
			}
			return this.wait;
		}

		/** Returns {@code null} if the handler is to be called now. */
		private @Nullable Outcome insteadOfRetry(MqttFailureDecision decision) {
			outage().end();
			if (decision != MqttFailureDecision.RETRY) {
				end(this.delivery, this.failure, decision);
				return Outcome.ENDED;
			}
			RouterSettings.Retry retry = FailurePolicy.this.decisions.retry();
			int counted = counted();
			Duration delay = retry.delayAfter(counted);
			if (counted == 1) {
				FailurePolicy.this.log.log(Level.WARN, this.delivery, HandlingFailure.of(this.failure),
						"is retried in " + delay.toMillis() + " ms", "were retried");
			}
			this.held = FailurePolicy.this.isolation.holdForRetry(this.delivery, this.history, this.failure, delay,
					counted == retry.maxRetries());
			return (!this.held && awaitRetry(this.delivery, this.failure, delay)) ? null : Outcome.ENDED;
		}

		/** Returns {@code null} if the handler is to be called now. */
		private @Nullable Outcome insteadOfProbe(boolean due) {
			if (this.delivery.isSettled()) {
				return Outcome.ENDED;
			}
			if (outage().mustLeave() || !FailurePolicy.this.life.mayBegin()) {
				abandon(this.delivery, this.failure);
				return Outcome.ENDED;
			}
			if (comesAgain(this.delivery)) {
				leave(this.delivery, this.failure, "its connection has ended");
				return Outcome.ENDED;
			}
			if (FailurePolicy.this.route.isRemoved() || (due && mayProbe())) {
				return this.delivery.begins() ? null : Outcome.ENDED;
			}
			boolean first = this.history.outageFailures == 1;
			this.held = FailurePolicy.this.isolation.holdForOutage(this.delivery, this.history, this.failure, outage());
			if (this.held ? first : outage().report(this.failure)) {
				FailurePolicy.this.log.log(Level.WARN, this.delivery, HandlingFailure.of(this.failure),
						"waits for the outage to end", "waited for an outage to end");
			}
			return this.held ? Outcome.ENDED : Outcome.WAITS;
		}

		@Override
		public boolean mustEnd() {
			HandlerLife life = FailurePolicy.this.life;
			boolean routeEnds = life.isStopping() || !life.mayBegin() || FailurePolicy.this.route.isRemoved();
			return routeEnds || this.delivery.isSettled() || comesAgain(this.delivery);
		}

		@Override
		public boolean mayProbe() {
			// A failed future needs its first turn to be decided and reported.
			return this.wait == null
					|| !(FailurePolicy.this.route.isPaused() || this.wait.postponesProbe(this.failure));
		}

		@Override
		public Duration nextDelay() {
			// Futures fail in any order: gives the earlier ones time to join.
			return (this.wait != null) ? this.wait.nextDelay() : Outages.FIRST_DELAY;
		}

		@Override
		public String cause() {
			return OutageFailures.describe(this.failure);
		}

		@Override
		public long place() {
			return this.place;
		}

	}

}
