package io.gobridge.mqtt.runtime;

/**
 * How the instances of an application elect the leader of a session. The advice in error
 * messages depends on it: a session with a leader cannot use a store that only one
 * instance can reach, and an exclusive session cannot have an inbox.
 */
public enum LeaderMode {

	/** There is no election. The session may still wait for its store directory. */
	NONE("embedded or jdbc", Remedies.INBOX, Remedies.QOS0_INBOX),

	/** The session is exclusive: its leader has a lock of the application's registry. */
	LOCK("jdbc", Remedies.REPLICATED, Remedies.REPLICATED),

	/** The session is replicated: its leader has a lease in the inbox's database. */
	LEASE("jdbc", Remedies.INBOX, Remedies.QOS0_INBOX);

	private final String stores;

	private final String inbox;

	private final String qos0Inbox;

	LeaderMode(String stores, String inbox, String qos0Inbox) {
		this.stores = stores;
		this.inbox = inbox;
		this.qos0Inbox = qos0Inbox;
	}

	public boolean hasLeader() {
		return this != NONE;
	}

	/** The stores that such a session can keep records in. */
	public String storeAdvice() {
		return this.stores;
	}

	/** The setting that gives such a session an inbox, without its prefix. */
	public String inboxAdvice() {
		return this.inbox;
	}

	/** The setting that takes QoS 0 messages through an inbox, without its prefix. */
	public String qos0Advice() {
		return this.qos0Inbox;
	}

}
