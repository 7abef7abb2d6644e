package io.gobridge.mqtt.router.dispatch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.TransactedMessage;
import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Worker;
import io.gobridge.mqtt.runtime.AbandonableCall;

/**
 * One database transaction in which the handler is called for several messages. The
 * messages come from one lane, and the application's interceptors have put them in the
 * same group, such as a tenant. Like a batch, the transaction is a single call for the
 * interceptors, for the crash journal, and for an operator who skips a message.
 * <p>
 * A failed shared transaction uses up no retry of any message. The messages that the
 * handler got are repeated, each in its own transaction, and only those attempts count.
 */
final class SharedTransaction implements TransactionalHandler.Caller {

	private static final Logger logger = LoggerFactory.getLogger(SharedTransaction.class);

	private final CallRunner runner;

	private final FailureHandling failures;

	private final TransactionalHandler handler;

	/**
	 * The messages offered to this transaction. {@link RoutedDelivery#begins} has already
	 * returned {@code true} for the first message. {@link #admits} calls that method for
	 * each later message.
	 */
	private final List<RoutedDelivery> deliveries;

	private final Lane lane;

	private final TransactionLimit limit;

	private final Consumer<List<RoutedDelivery>> putBack;

	/**
	 * The converted messages. The list ends before the first message that is unreadable
	 * or cannot share the transaction.
	 */
	private final List<TransactedMessage> messages = new ArrayList<>();

	private final @Nullable CompletionStage<?>[] replies;

	private @Nullable AbandonableCall running;

	private long firstCallAt;

	private long callNanos;

	/**
	 * How many messages have joined the transaction. Volatile, like the next two fields,
	 * since another thread takes over if an operator abandons a hanging call.
	 */
	private volatile int admitted = 1;

	/** The de-duplication verdict of each message. Empty until the commit. */
	private volatile List<Verdict> verdicts = List.of();

	/**
	 * The index of the message that {@link #admits} has refused for good, for example
	 * because an operator has skipped it, or -1. That message must not be put back into
	 * the lane.
	 */
	private volatile int refused = -1;

	/**
	 * The action that rolls the transaction back. {@link #stuck} clears this reference,
	 * so that the action runs at most once.
	 */
	private final AtomicReference<@Nullable Runnable> rollBack = new AtomicReference<>();

	SharedTransaction(CallRunner runner, FailureHandling failures, TransactionalHandler handler,
			List<RoutedDelivery> deliveries, TransactionLimit limit, Consumer<List<RoutedDelivery>> putBack) {
		this.runner = runner;
		this.failures = failures;
		this.handler = handler;
		this.deliveries = deliveries;
		this.lane = deliveries.get(0).lane();
		this.limit = limit;
		this.putBack = putBack;
		this.replies = new CompletionStage<?>[deliveries.size()];
	}

	@RunsOn(RunsOn.Kind.HANDLER)
	void run() {
		// From here on, an endless wait for a database connection or lock counts as a
		// stuck call.
		first().beginSharedCall(this::stuck);
		this.runner.share(this.deliveries, this::transact, this.failures.beginCall(first()), this::ended);
	}

	private void ended(@Nullable CompletionStage<?> published, @Nullable Throwable failure) {
		if (failure != null && !(failure instanceof AbandonableCall.AbandonedException)) {
			logger.debug("Route '{}': a shared transaction failed with {}. Its {} messages are repeated singly",
					first().routeId(), failure.getClass().getName(), this.admitted);
			this.limit.rolledBack();
		}
		if (this.verdicts.isEmpty()) {
			repeatSingly();
			return;
		}
		this.deliveries.get(this.admitted - 1).endSharedCall();
		this.limit.committed(this.admitted, this.callNanos);
		putBackFrom(this.admitted);
		Worker.thenEach(IntStream.range(0, this.verdicts.size()).boxed().toList(),
				(index) -> RoutedDelivery.abortOnError(this.deliveries, () -> conclude(index, published)));
	}

	private RoutedDelivery first() {
		return this.deliveries.get(0);
	}

	private boolean joins(RoutedDelivery delivery) {
		return this.running == null || delivery.joins(this.running);
	}

	private @Nullable CompletionStage<?> transact(@Nullable AbandonableCall call) throws Exception {
		this.running = call;
		read();
		if (!this.messages.isEmpty()) {
			this.verdicts = this.handler.share(this.messages, this);
		}
		return null;
	}

	/**
	 * Converts the messages. The conversion stops at an unreadable message, which would
	 * otherwise roll back the whole transaction.
	 */
	private void read() {
		for (RoutedDelivery delivery : this.deliveries) {
			try {
				TransactedMessage message = this.handler.read(CallDelivery.of(delivery.delivery()), Postponed.INSTANCE);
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
	 * Rolls back when the handler is stuck on any message but the first. The handler may
	 * be waiting, on a second database connection, for a lock that this transaction took
	 * for an earlier message. The database cannot detect that deadlock. The messages are
	 * repeated once the handler has returned.
	 */
	private void stuck() {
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
		delivery.beginSharedCall(this::stuck);
		this.admitted = index + 1;
		return true;
	}

	private boolean mustEnd() {
		return AbandonableCall.isCurrentAbandoned() || this.runner.life().isStopped() || this.lane.isPaused()
				|| !this.handler.sharing().isActive();
	}

	@Override
	public void call(int index) throws Exception {
		this.runner.callShared(this.deliveries.get(index), this.messages.get(index),
				(reply) -> this.replies[index] = reply);
	}

	@Override
	public void beforeCommit() {
		this.callNanos = this.handler.clock().nanoTime() - this.firstCallAt;
		List<RoutedDelivery> called = this.deliveries.subList(0, this.admitted);
		if (called.stream().anyMatch(RoutedDelivery::isWithdrawn)) {
			throw new CancellationException("An operator has taken a message away from this transaction");
		}
		if (this.runner.life().isStopped() && called.stream().allMatch(RoutedDelivery::canComeAgain)) {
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

	/**
	 * Sends the replies of a message whose transaction has committed, and finishes its
	 * delivery.
	 * @param published completes when the durable publishes whose results the handler has
	 * ignored are stored
	 */
	private void conclude(int index, @Nullable CompletionStage<?> published) {
		RoutedDelivery delivery = this.deliveries.get(index);
		CompletionStage<?> reply = this.replies[index];
		Verdict verdict = this.verdicts.get(index);
		if (verdict == Verdict.REUSED) {
			delivery.ended(null, this.handler.keyReused());
		}
		else if (verdict != Verdict.NEW) {
			delivery.duplicate(verdict);
		}
		else if (reply == null) {
			delivery.ended(published, null);
		}
		else {
			this.runner.reply(delivery, reply, (sent, failure) -> delivery.ended(both(sent, published), failure));
		}
	}

	private static @Nullable CompletionStage<?> both(@Nullable CompletionStage<?> first,
			@Nullable CompletionStage<?> second) {
		if (first == null || second == null) {
			return (first != null) ? first : second;
		}
		return first.thenCompose((done) -> second);
	}

	/**
	 * The acknowledgment that handlers get within a shared transaction. Its methods have
	 * no effect. A handler that rejects its message or asks for redelivery only causes a
	 * rollback, and decides again when the message is repeated alone. Acting at once
	 * would be wrong: another message of the transaction may have caused the handler's
	 * decision, and a redelivery would include the earlier messages of the topic.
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

}
