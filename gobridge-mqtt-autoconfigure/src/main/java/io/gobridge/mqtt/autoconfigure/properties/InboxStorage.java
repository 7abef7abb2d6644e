package io.gobridge.mqtt.autoconfigure.properties;

/** Where the inbox of a session is. */
public enum InboxStorage {

	/** In files below {@code store.path}. */
	EMBEDDED,

	/** In a database, where replicas share it and elect their leader. */
	JDBC

}
