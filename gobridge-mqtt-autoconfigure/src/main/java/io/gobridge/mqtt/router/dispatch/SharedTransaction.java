package io.gobridge.mqtt.router.dispatch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.publish.DurablePublishFuture;
import io.gobridge.mqtt.publish.IgnoredPublishes;
import io.gobridge.mqtt.route.TransactedMessage;
import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.router.HandlerAttempt;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.HandlerShift;

/**
 * One transaction for several messages of one group. To interceptors, the crash journal
 * and an operator who skips a message, it is one call, like a batch.
 * <p>
 * It judges no failure: the messages that it has called are repeated singly, and only
 * those attempts count.
 */
final class SharedTransaction implements TransactionalHandler.Caller {

	private static final Logger logger = LoggerFactory.getLogger(SharedTransaction.class);

	private final RouteDispatch dispatch;

	private final TransactionalHandler handler;

	/** The first has begun; each other one begins when its turn comes. */
	private final List<RoutedDelivery> deliveries;

	private final Lane lane;

	private final TransactionLimit limit;

	private final Consumer<List<RoutedDelivery>> putBack;

	/** The converted messages: those before the first that cannot take part. */
	private final List<TransactedMessage> messages = new ArrayList<>();

	private final @Nullable CompletionStage<?>[] replies;

	private @Nullable AbandonableCall running;

	/** Completes when the ignored durable publishes of all calls are stored. */
	private @Nullable CompletableFuture<Void> published;

	private long firstCallAt;

	private long callNanos;

	/** Read by the thread that relieves this one, like the two fields below. */
	private volatile int admitted = 1;

	/** One for each message that has committed. */
	private volatile List<Verdict> verdicts = List.of();

	/** The index of a message that was refused its begin, and so has left the lane. */
	private volatile int refused = -1;

	/** Taken by whoever finds the transaction stuck. */
	private final AtomicReference<@Nullable Runnable> rollBack = new AtomicReference<>();

	private int concluded;

	SharedTransaction(RouteDispatch dispatch, TransactionalHandler handler, List<RoutedDelivery> deliveries,
			TransactionLimit limit, Consumer<List<RoutedDelivery>> putBack) {
		this.dispatch = dispatch;
		this.handler = handler;
		this.deliveries = deliveries;
		this.lane = dispatch.route().lane(deliveries.get(0).delivery().topic());
		this.limit = limit;
		this.putBack = putBack;
		this.replies = new CompletionStage<?>[deliveries.size()];
	}

	@RunsOn(RunsOn.Kind.HANDLER)
	void run() {
		Throwable[] failure = new Throwable[1];
		HandlerShift.run(() -> failure[0] = attempt(), this::finish);
		if (HandlerShift.isRelieved()) {
			return;
		}
		if (failure[0] != null) {
			logger.debug("Route '{}': a shared transaction failed with {}. Its {} messages are repeated singly",
					first().routeId(), failure[0].getClass().getName(), this.admitted);
			this.limit.rolledBack();
		}
		finish();
	}

	private void finish() {
		if (this.verdicts.isEmpty()) {
			repeatSingly();
		}
		else {
			this.deliveries.get(this.admitted - 1).endSharedCall();
			this.limit.committed(this.admitted, this.callNanos);
			putBackFrom(this.admitted);
			conclude();
		}
	}

	private RoutedDelivery first() {
		return this.deliveries.get(0);
	}

	private @Nullable Throwable attempt() {
		// From here on, a connection or a lock that never comes counts as a stuck call.
		first().beginSharedCall(this);
		FailureHandling.CallScope call = this.dispatch.failures().beginCall(first());
		IgnoredPublishes ignored = IgnoredPublishes.start();
		try (call) {
			this.dispatch.recorded(this.deliveries, this::intercepted);
			return null;
		}
		catch (Throwable ex) {
			return ex;
		}
		finally {
			List<DurablePublishFuture> publishes = ignored.stop();
			this.published = (publishes != null) ? IgnoredPublishes.stored(publishes) : null;
		}
	}

	private @Nullable CompletionStage<?> intercepted(@Nullable AbandonableCall call) throws Exception {
		this.running = call;
		if (!joins(first())) {
			throw new AbandonableCall.AbandonedException();
		}
		Interception interception = first().interception();
		if (interception == Interception.NONE) {
			return transact();
		}
		return interception.aroundTransaction(first().routeId(),
				this.deliveries.stream().map(RoutedDelivery::delivery).toList(), this::transact);
	}

	private boolean joins(RoutedDelivery delivery) {
		return this.running == null || delivery.joins(this.running);
	}

	private @Nullable CompletionStage<?> transact() throws Exception {
		read();
		if (!this.messages.isEmpty()) {
			this.verdicts = this.handler.handle(this.messages, this);
		}
		return null;
	}

	/** An unreadable message ends the transaction ahead of it, and costs no rollback. */
	private void read() {
		for (RoutedDelivery delivery : this.deliveries) {
			try {
				TransactedMessage message = this.handler.read(delivery.delivery(), Postponed.INSTANCE);
				if (!this.messages.isEmpty() && !this.handler.canShare(this.messages.get(0), message)) {
					return;
				}
				this.messages.add(message);
			}
			catch (Throwable ex) {
				delivery.singleOut();
				return;
			}
		}
	}

	@Override
	public void began(Runnable rollBack) {
		this.rollBack.set(rollBack);
	}

	/**
	 * The current call may wait for a lock of an earlier one, on another connection,
	 * where the database sees no deadlock. It is repeated with them once it has returned.
	 */
	void stuck() {
		Runnable rollBack = (this.admitted > 1) ? this.rollBack.getAndSet(null) : null;
		if (rollBack != null) {
			this.lane.execute(rollBack);
		}
	}

	@Override
	public boolean admits(int index) {
		long now = this.handler.clock().nanoTime();
		if (index == 0) {
			this.firstCallAt = now;
			return true;
		}
		if (now - this.firstCallAt >= TransactionLimit.DURATION.toNanos() || mustEnd()) {
			return false;
		}
		RoutedDelivery delivery = this.deliveries.get(index);
		if (!delivery.begins() || !joins(delivery)) {
			this.refused = index;
			return false;
		}
		this.deliveries.get(index - 1).endSharedCall();
		delivery.beginSharedCall(this);
		this.admitted = index + 1;
		return true;
	}

	private boolean mustEnd() {
		return HandlerShift.isRelieved() || this.dispatch.life().isStopped() || this.lane.isPaused()
				|| !this.handler.sharing().isActive();
	}

	@Override
	public void call(int index) throws Exception {
		this.dispatch.observations().attempt(new ObservedCall(index));
		// As the lane does between two messages.
		this.dispatch.life().clearInterrupt();
	}

	@Override
	public void beforeCommit() {
		this.callNanos = this.handler.clock().nanoTime() - this.firstCallAt;
		List<RoutedDelivery> called = this.deliveries.subList(0, this.admitted);
		if (called.stream().anyMatch(RoutedDelivery::isWithdrawn)) {
			throw new CancellationException("An operator has taken a message away from this transaction");
		}
		if (this.dispatch.life().isStopped() && called.stream().allMatch(RoutedDelivery::canComeAgain)) {
			throw new CancellationException("The session has stopped, so the messages cannot be settled");
		}
	}

	@Override
	public void committed(List<Verdict> verdicts) {
		this.verdicts = verdicts;
	}

	private void repeatSingly() {
		for (RoutedDelivery delivery : this.deliveries.subList(0, this.admitted)) {
			delivery.endSharedCall();
			delivery.singleOut();
			if (!delivery.isSettled()) {
				delivery.progress().undoAttempt();
			}
		}
		putBackFrom(0);
	}

	private void putBackFrom(int first) {
		List<RoutedDelivery> rest = new ArrayList<>();
		for (int i = first; i < this.deliveries.size(); i++) {
			if (i != this.refused && !this.deliveries.get(i).isSettled()) {
				rest.add(this.deliveries.get(i));
			}
		}
		this.putBack.accept(rest);
	}

	/** A wait for a reply can be abandoned too; another thread then continues here. */
	private void conclude() {
		HandlerShift.run(() -> {
			while (!HandlerShift.isRelieved() && this.concluded < this.verdicts.size()) {
				int index = this.concluded++;
				this.dispatch.committed(this.deliveries.get(index), this.verdicts.get(index), this.replies[index],
						this.published);
			}
		}, this::conclude);
	}

	/**
	 * Giving a message back only rolls back, and counts when the message is repeated
	 * alone. Here another message may be the cause, and a redelivery would take the
	 * earlier ones of its topic with it.
	 */
	private enum Postponed implements Acknowledgment {

		INSTANCE;

		@Override
		public CompletableFuture<SettlementResult> acknowledge() {
			return CompletableFuture.completedFuture(SettlementResult.WRITTEN);
		}

		@Override
		public CompletableFuture<SettlementResult> reject(String reason) {
			return redeliver();
		}

		@Override
		public CompletableFuture<SettlementResult> redeliver() {
			return CompletableFuture.completedFuture(SettlementResult.STALE);
		}

	}

	/** Each call is observed in the trace of its own message. */
	private final class ObservedCall implements HandlerAttempt {

		private final int index;

		private final RoutedDelivery routed;

		ObservedCall(int index) {
			this.index = index;
			this.routed = SharedTransaction.this.deliveries.get(index);
		}

		@Override
		public String routeId() {
			return this.routed.routeId();
		}

		@Override
		public MqttDelivery delivery() {
			return this.routed.delivery();
		}

		@Override
		public DeliveryContext named() {
			return this.routed.named();
		}

		@Override
		public int attempts() {
			return this.routed.attempts() - 1;
		}

		@Override
		public boolean isRedriven() {
			return false;
		}

		@Override
		public void observed(Observation observation) {
			this.routed.observed(observation);
		}

		@Override
		public @Nullable CompletionStage<?> attempt() throws Exception {
			CompletionStage<?> reply = SharedTransaction.this.messages.get(this.index).call();
			if (reply != null) {
				this.routed.keepDiagnosticContext();
				SharedTransaction.this.replies[this.index] = reply;
			}
			return null;
		}

	}

}
