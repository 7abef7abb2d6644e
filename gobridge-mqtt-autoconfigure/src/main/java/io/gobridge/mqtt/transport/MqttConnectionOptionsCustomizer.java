package io.gobridge.mqtt.transport;

import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;

/**
 * Has the last word on Paho's options before a connection is opened. Called once for
 * every connection attempt, on a thread of that attempt. Its time counts towards
 * {@code session.connect-timeout}, and an exception ends the attempt. It is called once
 * more before the first attempt, on the thread that starts the session: an exception then
 * fails the start.
 * <p>
 * What the engine depends on cannot be changed: the address, reconnecting, topic aliases,
 * subscription identifiers and the version of MQTT. Options of Paho's own client, such as
 * its executor's timeout, have no effect either. Beside an SSL bundle or a TLS socket
 * factory, only the cipher suites of the SSL properties apply. A warning names each
 * option that you set and the connection ignores.
 * <p>
 * Everything else is used as you leave it, even if that weakens a guarantee: with a
 * Session Expiry Interval of 0, for example, the session is not durable.
 */
@FunctionalInterface
public interface MqttConnectionOptionsCustomizer {

	/**
	 * Changes the options of one connection attempt.
	 * @param session the name of the session
	 * @param options the options, new for every attempt
	 */
	void customize(String session, MqttConnectionOptions options);

	/**
	 * Whether this bean also applies to a session of a topology provider. That session's
	 * broker may be anybody's, and could read what it sets.
	 * @param session the name of the provided session
	 * @return {@code false} by default
	 */
	default boolean appliesToProvidedSession(String session) {
		return false;
	}

}
