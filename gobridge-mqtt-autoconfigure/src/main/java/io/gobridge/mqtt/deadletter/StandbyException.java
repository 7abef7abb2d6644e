package io.gobridge.mqtt.deadletter;

/** Internal. A redrive was not begun, because this instance stands by for its session. */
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
