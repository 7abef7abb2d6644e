package io.gobridge.mqtt.engine;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The stored record of the client that a broker has accepted for each provided session.
 * No method blocks.
 */
public interface AcceptedClients {

	/**
	 * Reads the records, by the name of their session. The future stays incomplete for as
	 * long as the store cannot be read.
	 */
	CompletableFuture<Map<String, BrokerClient>> read();

	/** Deletes the record of a session that no longer wants this client. */
	void release(String session, BrokerClient client);

}
