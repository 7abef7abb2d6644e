package io.gobridge.mqtt.engine;

/** What a process does if another process uses its store directory. */
public enum OnLocked {

	/** The start fails. */
	FAIL,

	/**
	 * The process starts as a standby, and takes over when the directory is free. If one
	 * session waits, all sessions of its directory do.
	 */
	WAIT

}
