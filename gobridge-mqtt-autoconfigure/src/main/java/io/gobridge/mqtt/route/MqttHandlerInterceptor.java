package io.gobridge.mqtt.route;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Skips messages, or sets up a context such as a tenant for their handlers. Beans of this
 * type apply to all routes of all sessions, in the order of {@code @Order} or
 * {@code Ordered}.
 * <p>
 * All methods run on the thread of the handler, outside the conversion of the payload,
 * and outside any transaction that the engine or the handler begins. They may block, and
 * several threads may call them at once. An exception from any of them fails the attempt,
 * like an exception from the handler: retries, outages and {@code on-failure} apply.
 * <p>
 * After an exception from {@link #afterAttempt}, the attempt's reply is not sent. The
 * handler's work is repeated, unless that work has committed with a de-duplication key,
 * or the message was acknowledged manually. After the commit of a shared transaction, the
 * exception is only logged.
 */
public interface MqttHandlerInterceptor {

	/**
	 * Decides whether a route gets a message. If any interceptor refuses a message, the
	 * message is not converted, and is counted as skipped. It is acknowledged
	 * automatically, even on a route with manual acknowledgement. A dead letter or stored
	 * retry that is skipped is deleted.
	 * <p>
	 * This method is not called again for an ordinary retry. It is called again for a
	 * redelivery, a stored retry and the redrive of a dead letter.
	 * @param route the id of the route
	 * @param delivery the message
	 * @return {@code false} to skip the message
	 */
	@RunsOn(RunsOn.Kind.HANDLER)
	default boolean accepts(String route, MqttDelivery delivery) {
		return true;
	}

	/**
	 * Names the group of a message that all interceptors have accepted, such as its
	 * tenant. Messages share a batch or a transaction only if each interceptor gives them
	 * the same group.
	 * @param route the id of the route
	 * @param delivery the message
	 * @return the name that this interceptor gets as {@link MqttAttempt#group()}, or
	 * {@code null} for none
	 */
	@RunsOn(RunsOn.Kind.HANDLER)
	default @Nullable String group(String route, MqttDelivery delivery) {
		return null;
	}

	/**
	 * Sets up the thread before each attempt. If this throws, neither later interceptors
	 * nor the handler are called.
	 * @param attempt the route, the messages and their group
	 */
	@RunsOn(RunsOn.Kind.HANDLER)
	default void beforeAttempt(MqttAttempt attempt) {
	}

	/**
	 * Cleans up the thread's context after an attempt. This method follows every call of
	 * {@link #beforeAttempt}, even a call that threw. The interceptors are called in
	 * reverse order. The method runs as soon as the handler returns or suspends, so the
	 * handler's asynchronous work may still be running, and may yet fail.
	 * @param attempt the attempt that was passed to {@link #beforeAttempt}
	 * @param failure the exception from the conversion, the handler or an interceptor, or
	 * {@code null} if none has thrown
	 */
	@RunsOn(RunsOn.Kind.HANDLER)
	default void afterAttempt(MqttAttempt attempt, @Nullable Throwable failure) {
	}

}
