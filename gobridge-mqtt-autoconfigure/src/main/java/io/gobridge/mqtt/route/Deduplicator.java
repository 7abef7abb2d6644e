package io.gobridge.mqtt.route;

import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.IgnoredPublishes;
import io.gobridge.mqtt.route.key.KeyExpression;
import io.gobridge.mqtt.route.key.KeyScope;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.route.key.MissingKeyException;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.Settled;
import io.gobridge.mqtt.runtime.AbandonableCall;

/**
 * Calls the handler of a route with the messages that it has not handled before, in the
 * transaction that records their keys. Thread-safe.
 */
public final class Deduplicator {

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
		return TransactionSetting.DEDUPLICATE_BY.checkedHandler(route);
	}

	/**
	 * Converts a message and computes its key. Needs no database.
	 * @throws Exception if it cannot be converted, or has no key
	 */
	public TransactedMessage read(MqttDelivery delivery, Acknowledgment acknowledgment) throws Exception {
		try {
			return new TransactedMessage(this.handler, delivery, acknowledgment, this.expression);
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
		catch (TransactedMessage.GivenBackException ex) {
			return null;
		}
		return conclude(committed, duplicate);
	}

	/** Acts on the verdict of a single message, and returns its replies. */
	@Nullable CompletionStage<?> conclude(Committed committed, Runnable duplicate) {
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
	public Committed handle(List<TransactedMessage> messages, boolean redriven) throws Exception {
		return transact(messages, redriven, (verdicts) -> {
			CompletionStage<?> replies = call(messages, verdicts);
			awaitPublishes();
			return new Committed(verdicts, replies);
		});
	}

	<T> T transact(List<TransactedMessage> messages, boolean redriven, MessageKeys.Work<T> work) throws Exception {
		return store(messages).transact(keys(messages), redriven, work);
	}

	<T> T transactShared(List<TransactedMessage> messages, MessageKeys.Work<T> work) throws Exception {
		return store(messages).transactShared(keys(messages), work);
	}

	private MessageKeys store(List<TransactedMessage> messages) {
		return Objects.requireNonNull(this.stores.get(messages.get(0).input().method()));
	}

	private static List<MessageKeys.Key> keys(List<TransactedMessage> messages) {
		return messages.stream().map(TransactedMessage::key).toList();
	}

	/**
	 * Waits until the calling handler's durable publishes outside its transaction are
	 * stored. A store repeats this after its before-commit callbacks.
	 * @throws Exception if one was not, or if the call was abandoned, so that the key
	 * must not commit
	 */
	public static void awaitPublishes() throws Exception {
		IgnoredPublishes.awaitIndependent();
		if (AbandonableCall.isCurrentAbandoned()) {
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

	private @Nullable CompletionStage<?> call(List<TransactedMessage> messages, List<Verdict> verdicts)
			throws Exception {
		int[] fresh = IntStream.range(0, messages.size()).filter((i) -> verdicts.get(i) == Verdict.NEW).toArray();
		if (fresh.length == 0) {
			return null;
		}
		if (this.handler instanceof BatchRouteHandler batch) {
			try {
				List<Object> elements = Arrays.stream(fresh)
					.mapToObj((i) -> messages.get(i).input().element())
					.toList();
				return TransactedMessage.finished(batch.handle(elements), TransactionSetting.DEDUPLICATE_BY);
			}
			catch (MqttBatchException ex) {
				int index = (ex.index() < fresh.length) ? fresh[ex.index()] : messages.size();
				throw (index == ex.index()) ? ex : new MqttBatchException(String.valueOf(ex.getMessage()), index,
						Objects.requireNonNullElse(ex.getCause(), ex));
			}
		}
		return messages.get(0).call();
	}

	/**
	 * A transaction that has committed.
	 *
	 * @param verdicts one for each message; the handler got those that are new
	 * @param replies what the router has yet to send, or {@code null}
	 */
	public record Committed(List<Verdict> verdicts, @Nullable CompletionStage<?> replies) {
	}

}
