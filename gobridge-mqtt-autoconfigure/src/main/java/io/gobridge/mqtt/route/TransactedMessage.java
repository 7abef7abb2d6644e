package io.gobridge.mqtt.route;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.key.KeyExpression;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.method.Settled;
import io.gobridge.mqtt.route.payload.Reinterpreted;
import io.gobridge.mqtt.route.payload.RouteContent;
import io.gobridge.mqtt.route.result.ReturnValues;
import io.gobridge.mqtt.route.result.StreamedReplies;
import io.gobridge.mqtt.runtime.Futures;
import org.jspecify.annotations.Nullable;

/**
 * A converted message whose handler is called in a transaction of the engine. Internal.
 */
public final class TransactedMessage {

	private final EarlySettlement early;

	private final StagedHandler.Input input;

	private final MessageKeys.@Nullable Key key;

	/**
	 * Converts a message. Needs no database.
	 * @param expression computes the message's key, or is {@code null} if the route does
	 * not de-duplicate
	 */
	TransactedMessage(StagedHandler handler, MqttDelivery delivery, Acknowledgment acknowledgment, RouteContent route,
			@Nullable KeyExpression expression, ToLongFunction<MqttDelivery> replays) throws Exception {
		this.early = new EarlySettlement(acknowledgment);
		HandlerInvocation invocation = new HandlerInvocation(delivery, this.early, route);
		this.input = handler.prepare(invocation);
		this.key = (expression != null) ? inReplay(key(expression, invocation, this.input), delivery, replays) : null;
	}

	private static MessageKeys.Key inReplay(MessageKeys.Key key, MqttDelivery delivery,
			ToLongFunction<MqttDelivery> replays) {
		return key.inReplay(replays.applyAsLong(delivery), Replayable.replayOf(delivery) == Replayable.NO_REPLAY);
	}

	/**
	 * Computes the de-duplication key from the decompressed content. Compressed copies of
	 * a message can differ, since gzip has the time of compression in its header.
	 */
	private static MessageKeys.Key key(KeyExpression expression, HandlerInvocation invocation,
			StagedHandler.Input input) throws Exception {
		MqttDelivery content = invocation.content();
		Reinterpreted readings = invocation.reinterpreted();
		return (readings != null) ? expression.keyOfReadings(content, readings)
				: expression.key(content, input.takesPayload() ? input.payload() : content.payload());
	}

	StagedHandler.Input input() {
		return this.input;
	}

	MessageKeys.Key key() {
		return Objects.requireNonNull(this.key);
	}

	/**
	 * Calls a handler of single messages.
	 * @return the replies to send after the commit, or {@code null}
	 * @throws Exception if the transaction must roll back
	 */
	public @Nullable CompletionStage<?> call() throws Exception {
		CompletionStage<?> stage = ((StagedHandler.Call) this.input.element()).call();
		this.early.end();
		return finished(stage, (this.key != null) ? TransactionSetting.DEDUPLICATE_BY : TransactionSetting.SIZE);
	}

	/**
	 * Returns the handler's result. Throws if the result has failed or is unfinished.
	 * Unfinished work cannot commit with the transaction. This check is needed at run
	 * time, because a method that is declared to return {@code Object} may return a
	 * future.
	 */
	static @Nullable CompletionStage<?> finished(@Nullable CompletionStage<?> stage, TransactionSetting setting)
			throws Exception {
		if (stage == null) {
			return null;
		}
		CompletableFuture<@Nullable Object> result = ReturnValues.resolve(stage);
		try {
			if (result.isDone() && !(result.get() instanceof StreamedReplies)) {
				return result;
			}
		}
		catch (ExecutionException ex) {
			throw (ex.getCause() instanceof Exception cause) ? cause : ex;
		}
		throw setting.unfinishedWork();
	}

	/**
	 * The acknowledgement that a handler gets inside the transaction. Rejecting or
	 * failing the message, or asking for its redelivery, rolls the transaction back.
	 * Acknowledging takes effect only after the commit.
	 */
	private static final class EarlySettlement implements Acknowledgment {

		/**
		 * The outcome is {@code null} until the handler has used this acknowledgement or
		 * has returned. After that, it holds the exception that rolls the transaction
		 * back, or is empty if the transaction may commit.
		 */
		private final AtomicReference<@Nullable Optional<Throwable>> outcome = new AtomicReference<>();

		private final Acknowledgment target;

		EarlySettlement(Acknowledgment target) {
			this.target = target;
		}

		/**
		 * Refuses further calls, and throws if the handler has rejected or failed the
		 * message, or asked for its redelivery.
		 */
		void end() throws Exception {
			Optional<Throwable> outcome = this.outcome.compareAndExchange(null, Optional.empty());
			if (outcome != null && outcome.isPresent()) {
				Futures.rethrow(outcome.get());
			}
		}

		@Override
		public CompletableFuture<SettlementResult> acknowledge() {
			return settle(null, () -> CompletableFuture.completedFuture(SettlementResult.WRITTEN));
		}

		@Override
		public CompletableFuture<SettlementResult> reject(String reason) {
			return settle(new GivenBackException(), () -> this.target.reject(reason));
		}

		@Override
		public CompletableFuture<SettlementResult> redeliver() {
			return settle(new GivenBackException(), this.target::redeliver);
		}

		@Override
		public CompletableFuture<SettlementResult> fail(Throwable failure) {
			return settle(Futures.unwrap(failure), () -> CompletableFuture.completedFuture(SettlementResult.STALE));
		}

		private CompletableFuture<SettlementResult> settle(@Nullable Throwable rollsBack,
				Supplier<CompletableFuture<SettlementResult>> how) {
			return this.outcome.compareAndSet(null, Optional.ofNullable(rollsBack)) ? how.get()
					: Settled.INSTANCE.acknowledge();
		}

	}

	/**
	 * Thrown to roll back the transaction when a handler has rejected its message or
	 * asked for its redelivery.
	 */
	static final class GivenBackException extends Exception {

		private static final long serialVersionUID = 1L;

	}

}
