package io.gobridge.mqtt.session.lifecycle;

import java.util.concurrent.CompletableFuture;

/**
 * Starts and stops a session together with the parts that it is made of. See
 * {@code MqttSession.start()} and {@code MqttSession.stop()}.
 */
public interface SessionControl {

	/**
	 * Starts the session and all that belongs to it.
	 * @return what {@code MqttSession.start()} returns
	 */
	CompletableFuture<Void> start();

	/**
	 * Stops the session and all that belongs to it.
	 * @return what {@code MqttSession.stop()} returns
	 */
	CompletableFuture<Void> stop();

}
