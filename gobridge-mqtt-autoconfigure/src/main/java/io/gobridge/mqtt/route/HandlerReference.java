package io.gobridge.mqtt.route;

import java.util.Objects;

import org.jspecify.annotations.Nullable;

/**
 * Holds the handler and failure handler of a registered route. They are read for each
 * call, so that they can be swapped without touching the route's queues, converters or
 * retries.
 */
final class HandlerReference {

	private volatile @Nullable Object function;

	private volatile @Nullable MqttFailureHandler failureHandler;

	private volatile @Nullable HandlerReference successor;

	HandlerReference(MqttRouteDefinitionBuilder route) {
		swap(route);
	}

	/**
	 * Replaces the handlers with those of a route that has the same handler signature.
	 */
	void swap(MqttRouteDefinitionBuilder route) {
		this.function = route.function;
		this.failureHandler = route.failureHandler;
	}

	/**
	 * Makes this reference return the handlers of the route's next version from now on.
	 */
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
