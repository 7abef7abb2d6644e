package io.gobridge.mqtt.engine;

/**
 * Where durable messages are kept until the broker has confirmed them.
 */
public enum OutboxStorage {

	/** Nowhere: durable messages are refused. */
	NONE,

	/** In the embedded store. */
	EMBEDDED,

	/** In the application's database. */
	JDBC

}
