package io.gobridge.mqtt.autoconfigure;

import java.util.List;

/**
 * The connection details of a service in Docker Compose. Internal.
 */
public interface ComposeBroker extends MqttConnectionDetails {

	/**
	 * Returns the default for {@code cluster-id}. It has no port, since Docker may choose
	 * another one at each start.
	 */
	String clusterId();

	/**
	 * A service whose image earlier releases did not recognize. Applications have
	 * configured their connections themselves, so this service is used only by an
	 * existing session that has no other details, and that does not reach it already.
	 */
	interface Fallback extends ComposeBroker {

		/** Returns all ports that the service publishes on its host. */
		List<Integer> ports();

	}

}
