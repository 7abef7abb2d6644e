package io.gobridge.mqtt.engine;

/**
 * Where dead letters are kept.
 */
public enum DeadLetterStorage {

	/** In the embedded store. */
	EMBEDDED,

	/** In the application's database. */
	JDBC,

	/** Published to a topic. */
	TOPIC,

	/** Nowhere: they are dropped. */
	NONE;

	/** Whether what is kept there can be read again. */
	public boolean isStore() {
		return this == EMBEDDED || this == JDBC;
	}

}
