package io.gobridge.mqtt.route;

import java.util.Objects;

import org.jspecify.annotations.Nullable;

/**
 * The application's code behind a registered route. It is read for each call, so that it
 * can be swapped without touching the route's lanes, converters or retries.
 */
final class HandlerReference {

	private volatile @Nullable Object function;

	private volatile @Nullable MqttFailureHandler failureHandler;

	private volatile @Nullable HandlerReference successor;

	HandlerReference(MqttRouteDefinitionBuilder route) {
		swap(route);
	}

	/** Takes the handlers of a route that has the same handler signature. */
	void swap(MqttRouteDefinitionBuilder route) {
		this.function = route.function;
		this.failureHandler = route.failureHandler;
	}

	/** From now on, gives the handlers of the route's next version. */
	void forwardTo(HandlerReference next) {
		this.successor = next;
	}

	private HandlerReference newest() {
		HandlerReference newest = this;
		for (HandlerReference next = this.successor; next != null; next = next.successor) {
			newest = next;
		}
		return newest;
	}

	/** The lambda, or the object whose method is the handler. */
	@SuppressWarnings({ "unchecked", "TypeParameterUnusedInFormals" })
	<F> F function() {
		return (F) Objects.requireNonNull(newest().function);
	}

	@Nullable MqttFailureHandler failureHandler() {
		return newest().failureHandler;
	}

}
