package io.gobridge.mqtt.route;

import java.util.List;
import java.util.concurrent.CompletionStage;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;

/**
 * A synchronous handler that works in two separate steps: converting a message, and
 * calling the application's code. De-duplication reads the message's key between the two
 * steps.
 */
interface StagedHandler {

	/** Returns the handler methods that may be called; empty for a lambda. */
	default List<HandlerMethod> methods() {
		return List.of();
	}

	/** The class of every converted payload, or {@code null} if it is unknown. */
	default @Nullable Class<?> payloadType() {
		return null;
	}

	/** Converts and validates a message. */
	Input prepare(HandlerInvocation invocation) throws Exception;

	/**
	 * A message that is ready for its handler.
	 *
	 * @param method the handler method that gets the message, or {@code null} for a
	 * lambda
	 * @param payload the converted payload, if the handler {@linkplain #takesPayload has
	 * a payload parameter}
	 * @param element for a batch handler, the result of {@link BatchRouteHandler#read};
	 * otherwise the {@link Call} that handles the message
	 */
	record Input(@Nullable HandlerMethod method, @Nullable Object payload, Object element) {

		static Input of(@Nullable HandlerMethod method, @Nullable Object payload, Call call) {
			return new Input(method, payload, call);
		}

		/**
		 * Whether the handler has a payload parameter. For a lambda, a non-null
		 * {@code payload} shows this, since a lambda is never passed a {@code null}
		 * payload.
		 */
		boolean takesPayload() {
			return (this.method != null) ? this.method.payloadType() != null : this.payload != null;
		}

	}

	/** Calls the handler of a single message. */
	@FunctionalInterface
	interface Call {

		@Nullable CompletionStage<?> call() throws Exception;

	}

	/** A lambda handler that gets the delivery without any conversion. */
	record Unconverted(MqttRouteDefinition.AcknowledgingHandler handler) implements MqttRouteHandler, StagedHandler {

		@Override
		public @Nullable CompletionStage<?> handle(MqttDelivery delivery, Acknowledgment acknowledgment)
				throws Exception {
			this.handler.handle(delivery, acknowledgment);
			return null;
		}

		@Override
		public Input prepare(HandlerInvocation invocation) {
			return Input.of(null, null, () -> handle(invocation.delivery(), invocation.acknowledgment()));
		}

	}

}
