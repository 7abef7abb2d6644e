package io.gobridge.mqtt.route;

/** Who has added a route to the registry. */
enum RouteOrigin {

	/** Declared with an annotation, so the route exists at every start. */
	DECLARED,

	/** Added by a call of {@link MqttRouteRegistry#register}. */
	REGISTERED,

	/** Supplied by a topology provider, which alone may change or remove the route. */
	PROVIDED

}
