package io.gobridge.mqtt.engine;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Stores, for each provided session, the client identifier and the broker with which the
 * session last connected successfully. These records decide which of two sessions may
 * keep a client identifier that both want. No method blocks.
 */
public interface AcceptedClients {

	/**
	 * Reads the records, by the name of their session. The future stays incomplete for as
	 * long as the store cannot be read.
	 */
	CompletableFuture<Map<String, BrokerClient>> read();

	/**
	 * Deletes the record of a session that no longer wants this client identifier at this
	 * broker.
	 */
	void release(String session, BrokerClient client);

}
