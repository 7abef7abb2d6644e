package io.gobridge.mqtt.route;

import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;

import org.springframework.core.ResolvableType;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.publish.IgnoredPublishes;
import io.gobridge.mqtt.route.key.KeyExpression;
import io.gobridge.mqtt.route.key.KeyScope;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.route.key.MissingKeyException;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.route.method.Settled;
import io.gobridge.mqtt.route.result.ReturnValues;
import io.gobridge.mqtt.route.result.StreamedReplies;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.HandlerShift;

/**
 * Calls the handler of a route with the messages that it has not handled before, in the
 * transaction that records their keys. Thread-safe.
 */
public final class Deduplicator {

	private static final String SYNCHRONOUS = "Finish the work before the handler returns, or remove deduplicateBy.";

	private final StagedHandler handler;

	private final KeyExpression expression;

	/** By handler method, since each may name its own transaction manager. */
	private final Map<@Nullable HandlerMethod, MessageKeys> stores = new IdentityHashMap<>();

	private Deduplicator(StagedHandler handler, KeyExpression expression) {
		this.handler = handler;
		this.expression = expression;
	}

	/**
	 * Checks a route and finds the stores of its keys.
	 * @return {@code null} if the route does not de-duplicate
	 * @throws InvalidRouteException if it cannot
	 */
	static @Nullable Deduplicator of(MqttRouteDefinition route, String session, RouteConfiguration configuration,
			Supplier<HandlerMethodSettings> settings) {
		String expression = route.deduplicateBy();
		if (expression == null) {
			return null;
		}
		try {
			StagedHandler handler = checkedHandler(route);
			KeyScope scope = new KeyScope(route.id(), configuration.formerly(route.id()), route.templates(),
					new RouteTemplates(route.templates())::matching);
			Deduplicator created = new Deduplicator(handler, new KeyExpression(expression, scope, handler.payloadType(),
					() -> documentReader(route, settings.get())));
			MessageKeys.Factory factory = configuration.messageKeys();
			handler.methods().forEach((method) -> created.stores.put(method, factory.open(session, method.target())));
			if (handler.methods().isEmpty()) {
				created.stores.put(null, factory.open(session, null));
			}
			return created;
		}
		catch (InvalidHandlerException ex) {
			throw InvalidRouteException.of(route.description(), ex);
		}
	}

	private static KeyExpression.DocumentReader documentReader(MqttRouteDefinition route,
			HandlerMethodSettings settings) {
		HandlerArgument document = new PayloadArguments(settings, false, "MQTT route " + route.description())
			.reader(Map.class, null);
		return (delivery) -> document.resolve(new HandlerInvocation(delivery, Settled.INSTANCE));
	}

	private static StagedHandler checkedHandler(MqttRouteDefinition route) {
		if (!route.hasExplicitId()) {
			throw new InvalidHandlerException(
					"deduplicateBy needs an explicit id: it is part of every key, and renaming the bean or method would forget them",
					"Set the id of @MqttRoute.");
		}
		if (route.ackMode() == AckMode.MANUAL) {
			throw new InvalidHandlerException(
					"deduplicateBy commits when the handler returns, but with ackMode MANUAL it may finish outside that transaction",
					"Remove ackMode or deduplicateBy.");
		}
		if (!(route.handler() instanceof StagedHandler handler)) {
			throw outsideTransaction("an asyncHandler returns a future");
		}
		for (HandlerMethod method : handler.methods()) {
			MethodTarget target = method.target();
			ResolvableType result = ResolvableType.forMethodReturnType(target.declared(), target.type());
			if (target.isSuspending()) {
				throw outsideTransaction("a suspending function continues later");
			}
			if (ReturnValues.mayBeUnfinished(result)) {
				throw outsideTransaction("it returns a " + result + ", which stands for a future result");
			}
		}
		return handler;
	}

	private static InvalidHandlerException outsideTransaction(String why) {
		return new InvalidHandlerException(
				"deduplicateBy commits when the handler returns, but " + why + ", outside that transaction",
				SYNCHRONOUS);
	}

	/**
	 * Converts a message and computes its key. Needs no database.
	 * @throws Exception if it cannot be converted, or has no key
	 */
	public Keyed read(MqttDelivery delivery, Acknowledgment acknowledgment) throws Exception {
		EarlySettlement early = new EarlySettlement(acknowledgment);
		StagedHandler.Input input = this.handler.prepare(delivery, early);
		try {
			return new Keyed(input, this.expression.key(delivery, input.payload()), early);
		}
		catch (MissingKeyException ex) {
			throw MqttDeduplicationException.missing(ex);
		}
	}

	/**
	 * Handles one message, also of a batch route.
	 * @param redriven whether an operator has redriven it
	 * @param duplicate runs if it was handled before
	 * @return the replies to send, or {@code null}
	 * @throws Exception if it was not handled, or if that is unknown
	 */
	public @Nullable CompletionStage<?> handle(MqttDelivery delivery, Acknowledgment acknowledgment, boolean redriven,
			Runnable duplicate) throws Exception {
		Committed committed;
		try {
			committed = handle(List.of(read(delivery, acknowledgment)), redriven);
		}
		catch (MqttBatchException ex) {
			throw (this.handler instanceof BatchRouteHandler && ex.getCause() instanceof Exception cause) ? cause : ex;
		}
		catch (GivenBackException ex) {
			return null;
		}
		Verdict verdict = committed.verdicts().get(0);
		if (verdict == Verdict.REUSED) {
			throw keyReused();
		}
		if (verdict == Verdict.DUPLICATE) {
			duplicate.run();
		}
		return committed.replies();
	}

	/**
	 * Handles messages in one transaction.
	 * @param messages one, or a batch
	 * @param redriven whether an operator has redriven them
	 * @throws MqttBatchException with an index into these messages; none was handled
	 * @throws Exception if they were not handled, or if that is unknown
	 */
	public Committed handle(List<Keyed> messages, boolean redriven) throws Exception {
		MessageKeys store = Objects.requireNonNull(this.stores.get(messages.get(0).input.method()));
		return store.transact(messages.stream().map((message) -> message.key).toList(), redriven, (verdicts) -> {
			CompletionStage<?> replies = finished(call(messages, verdicts));
			awaitPublishes();
			return new Committed(verdicts, replies);
		});
	}

	/**
	 * Waits until the calling handler's durable publishes outside its transaction are
	 * stored. A store repeats this after its before-commit callbacks.
	 * @throws Exception if one was not, or if the call was abandoned, so that the key
	 * must not commit
	 */
	public static void awaitPublishes() throws Exception {
		IgnoredPublishes.awaitIndependent();
		if (HandlerShift.isRelieved()) {
			AbandonableCall.rollsBackCurrent();
			throw new AbandonableCall.AbandonedException();
		}
	}

	/**
	 * Returns whether the handler can return a reply, which a lambda cannot.
	 * @return whether one of its methods has a result
	 */
	public boolean mayReply() {
		return this.handler.methods()
			.stream()
			.anyMatch((method) -> method.target().declared().getReturnType() != void.class);
	}

	/** The failure of a message whose key is known with another payload. */
	public MqttDeduplicationException keyReused() {
		return MqttDeduplicationException.reused(this.expression.text());
	}

	private @Nullable CompletionStage<?> call(List<Keyed> messages, List<Verdict> verdicts) throws Exception {
		int[] fresh = IntStream.range(0, messages.size()).filter((i) -> verdicts.get(i) == Verdict.NEW).toArray();
		if (fresh.length == 0) {
			return null;
		}
		if (this.handler instanceof BatchRouteHandler batch) {
			try {
				return batch.handle(Arrays.stream(fresh).mapToObj((i) -> messages.get(i).input.element()).toList());
			}
			catch (MqttBatchException ex) {
				int index = (ex.index() < fresh.length) ? fresh[ex.index()] : messages.size();
				throw (index == ex.index()) ? ex : new MqttBatchException(String.valueOf(ex.getMessage()), index,
						Objects.requireNonNullElse(ex.getCause(), ex));
			}
		}
		Keyed message = messages.get(0);
		CompletionStage<?> stage = ((StagedHandler.Call) message.input.element()).call();
		if (message.early.end()) {
			throw new GivenBackException();
		}
		return stage;
	}

	/** A method that is declared to return {@code Object} may still return a future. */
	private static @Nullable CompletionStage<?> finished(@Nullable CompletionStage<?> stage) throws Exception {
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
		throw new IllegalStateException(
				"The handler returned unfinished work, which cannot commit with the key of its message. "
						+ SYNCHRONOUS);
	}

	/** A converted message with its key. */
	public static final class Keyed {

		private final StagedHandler.Input input;

		private final MessageKeys.Key key;

		private final EarlySettlement early;

		private Keyed(StagedHandler.Input input, MessageKeys.Key key, EarlySettlement early) {
			this.input = input;
			this.key = key;
			this.early = early;
		}

	}

	/**
	 * A transaction that has committed.
	 *
	 * @param verdicts one for each message; the handler got those that are new
	 * @param replies what the router has yet to send, or {@code null}
	 */
	public record Committed(List<Verdict> verdicts, @Nullable CompletionStage<?> replies) {
	}

	/**
	 * Lets a handler settle before it returns. A message that it gives back must not keep
	 * its key, and one that it acknowledges must still wait for the commit.
	 */
	private static final class EarlySettlement implements Acknowledgment {

		private final AtomicReference<@Nullable Boolean> givenBack = new AtomicReference<>();

		private final Acknowledgment target;

		EarlySettlement(Acknowledgment target) {
			this.target = target;
		}

		/** Refuses further calls, and returns whether the message was given back. */
		boolean end() {
			return Boolean.TRUE.equals(this.givenBack.compareAndExchange(null, false));
		}

		@Override
		public CompletableFuture<SettlementResult> acknowledge() {
			return settle(false, () -> CompletableFuture.completedFuture(SettlementResult.WRITTEN));
		}

		@Override
		public CompletableFuture<SettlementResult> reject(String reason) {
			return settle(true, () -> this.target.reject(reason));
		}

		@Override
		public CompletableFuture<SettlementResult> redeliver() {
			return settle(true, this.target::redeliver);
		}

		private CompletableFuture<SettlementResult> settle(boolean back,
				Supplier<CompletableFuture<SettlementResult>> how) {
			return this.givenBack.compareAndSet(null, back) ? how.get() : Settled.INSTANCE.acknowledge();
		}

	}

	/** Rolls back for a handler that has rejected its message or wants it again. */
	private static final class GivenBackException extends Exception {

		private static final long serialVersionUID = 1L;

	}

}
