package io.gobridge.mqtt.route;

import io.gobridge.mqtt.route.method.InvalidHandlerException;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a route is invalid. The message names the route and, for
 * {@link MqttRoute}, the bean, the method and the attribute or parameter.
 */
public class InvalidRouteException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String route;

	private final String reason;

	private final String remedy;

	InvalidRouteException(String route, String reason, String remedy, @Nullable Throwable cause) {
		super("Invalid MQTT route " + route + ": " + reason + ". " + remedy, cause);
		this.route = route;
		this.reason = reason;
		this.remedy = remedy;
	}

	static InvalidRouteException of(String route, InvalidHandlerException failure) {
		return new InvalidRouteException(route, failure.reason(), failure.remedy(), failure.getCause());
	}

	/**
	 * Describes the route.
	 * @return the id of the route or where it was declared
	 */
	public String route() {
		return this.route;
	}

	/**
	 * Says what is wrong.
	 * @return the reason, without a full stop
	 */
	public String reason() {
		return this.reason;
	}

	/**
	 * Says what to do about it.
	 * @return the remedy, a sentence
	 */
	public String remedy() {
		return this.remedy;
	}

}
