package io.gobridge.mqtt.route;

/** Who has added a route to the registry. */
enum RouteOrigin {

	/** An annotation, so the route exists at every start. */
	DECLARED,

	/** A call of {@link MqttRouteRegistry#register}. */
	REGISTERED,

	/** A topology provider, which alone may change or remove it. */
	PROVIDED

}
