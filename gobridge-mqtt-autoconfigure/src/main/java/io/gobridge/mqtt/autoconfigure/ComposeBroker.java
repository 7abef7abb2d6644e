package io.gobridge.mqtt.autoconfigure;

/**
 * The connection details of a service in Docker Compose. Internal.
 */
public interface ComposeBroker extends MqttConnectionDetails {

	/**
	 * Returns the default for {@code cluster-id}. It has no port, since Docker may choose
	 * another one at each start.
	 */
	String clusterId();

}
