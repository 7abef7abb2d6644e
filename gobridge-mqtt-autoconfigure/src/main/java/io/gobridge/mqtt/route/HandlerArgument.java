package io.gobridge.mqtt.route;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.message.MqttDelivery;

/**
 * How one parameter of a handler method gets its value. Chosen once, when the route is
 * created.
 */
@FunctionalInterface
interface HandlerArgument {

	/**
	 * Resolves the argument for one call.
	 * @param invocation the call
	 * @return the argument
	 * @throws Exception if there is none
	 */
	@Nullable Object resolve(HandlerInvocation invocation) throws Exception;

	/** Returns an argument that comes from the delivery alone. */
	static HandlerArgument of(OfDelivery argument) {
		return argument;
	}

	/**
	 * An argument that needs nothing but the delivery. Where all of a method are such, a
	 * call does without an invocation.
	 */
	@FunctionalInterface
	interface OfDelivery extends HandlerArgument {

		@Nullable Object resolve(MqttDelivery delivery) throws Exception;

		@Override
		default @Nullable Object resolve(HandlerInvocation invocation) throws Exception {
			return resolve(invocation.delivery());
		}

	}

}
