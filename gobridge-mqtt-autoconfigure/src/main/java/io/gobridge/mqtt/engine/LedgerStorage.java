package io.gobridge.mqtt.engine;

/**
 * Where the history of subscriptions is kept.
 */
public enum LedgerStorage {

	/** In the embedded store. */
	EMBEDDED,

	/** In the application's database. */
	JDBC

}
