package io.gobridge.mqtt.session;

/**
 * The states of a session.
 */
public enum SessionState {

	/** Not started, or stopped. */
	STOPPED,

	/**
	 * Waiting to become the leader of a shared session, or for the store directory.
	 */
	STANDBY,

	/** Connecting for the first time since it was started. */
	CONNECTING,

	/** Connected, and bringing the subscriptions in line with the plan. */
	RECONCILING,

	/** Connected, and everything that is wanted is subscribed. */
	ACTIVE,

	/** Connected, but not everything works: the snapshot says what is missing. */
	DEGRADED,

	/** The connection was lost; connecting again. */
	RECONNECTING,

	/**
	 * What the broker holds for this client identifier is unknown or cannot be cleaned
	 * up; an operator has to decide.
	 */
	MIGRATION_REQUIRED,

	/** Ended by an error that does not go away by itself. */
	FAILED

}
