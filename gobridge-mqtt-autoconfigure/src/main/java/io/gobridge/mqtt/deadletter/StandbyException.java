package io.gobridge.mqtt.deadletter;

/**
 * Internal. Reports that a redrive was not begun, because this instance is a standby for
 * the session that the redrive needs.
 */
public final class StandbyException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String session;

	private final boolean replica;

	StandbyException(String session, boolean replica) {
		super("This instance stands by for session '" + session + "'. Redrive it on the instance that is active", null,
				false, false);
		this.session = session;
		this.replica = replica;
	}

	/** The session whose route or connection the redrive needs. */
	public String session() {
		return this.session;
	}

	/**
	 * Whether this instance is a replica, which can forward the redrive to the session's
	 * leader.
	 */
	public boolean isReplica() {
		return this.replica;
	}

}
