package io.gobridge.mqtt.route;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.route.key.KeyExpression;
import io.gobridge.mqtt.route.key.KeyScope;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.Settled;
import io.gobridge.mqtt.route.payload.RouteContent;

/**
 * Holds what a route needs to de-duplicate: the expression that computes a message's key,
 * and the stores that record keys. A store writes in the transaction of the route's
 * {@link TransactionalHandler}. Thread-safe.
 */
final class Deduplicator {

	private final KeyExpression expression;

	/**
	 * The store of keys for each handler method, since each method may name its own
	 * transaction manager. For a lambda handler, the map's key is {@code null}.
	 */
	private final Map<@Nullable HandlerMethod, MessageKeys> stores = new IdentityHashMap<>();

	private Deduplicator(KeyExpression expression) {
		this.expression = expression;
	}

	/**
	 * Checks a route and finds the stores of its keys.
	 * @return {@code null} if the route does not de-duplicate
	 * @throws InvalidRouteException if the route cannot de-duplicate as it is defined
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
			Deduplicator created = new Deduplicator(new KeyExpression(expression, scope, handler.payloadType(),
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
		HandlerArgument document = new PayloadArguments(settings, false, route.content()).reader(Map.class, null);
		// Pass RouteContent.NONE, because this delivery is already decompressed.
		return (content) -> document.resolve(new HandlerInvocation(content, Settled.INSTANCE, RouteContent.NONE));
	}

	private static StagedHandler checkedHandler(MqttRouteDefinition route) {
		if (!route.hasExplicitId()) {
			throw new InvalidHandlerException(
					"deduplicateBy needs an explicit id: it is part of every key, and renaming the bean or method would forget them",
					"Set the id of @MqttRoute.");
		}
		return TransactionSetting.DEDUPLICATE_BY.checkedHandler(route);
	}

	KeyExpression expression() {
		return this.expression;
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
	 * Returns the exception for a message whose key is already stored with another
	 * payload.
	 */
	MqttDeduplicationException keyReused() {
		return MqttDeduplicationException.reused(this.expression.text());
	}

}
