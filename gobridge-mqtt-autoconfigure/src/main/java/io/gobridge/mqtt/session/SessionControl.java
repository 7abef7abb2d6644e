package io.gobridge.mqtt.session;

import java.util.concurrent.CompletableFuture;

/**
 * Starts and stops a session together with the parts that it is made of. See
 * {@link MqttSession#start()} and {@link MqttSession#stop()}.
 */
public interface SessionControl {

	/**
	 * Starts the session and all that belongs to it.
	 * @return what {@link MqttSession#start()} returns
	 */
	CompletableFuture<Void> start();

	/**
	 * Stops the session and all that belongs to it.
	 * @return what {@link MqttSession#stop()} returns
	 */
	CompletableFuture<Void> stop();

}
