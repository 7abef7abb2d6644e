package io.gobridge.mqtt.runtime;

/**
 * Phrases for the advice in error messages, which depends on the kind of session. The
 * instances of an exclusive or replicated session elect a leader, and cannot use a store
 * that only one instance can reach. An exclusive session cannot have an inbox either.
 */
public final class Remedies {

	/**
	 * The caveat for a remedy that recommends the embedded store without knowing the kind
	 * of session.
	 */
	public static final String UNLESS_SHARED = " (an exclusive or replicated session cannot use embedded)";

	/**
	 * The caveat for a remedy that recommends a clean start. An exclusive or replicated
	 * session does not allow a clean start.
	 */
	public static final String UNLESS_ELECTED = " (an exclusive or replicated session takes another client-id instead, "
			+ "and ends the old one by gobridge.mqtt.retired)";

	/** The setting that gives an exclusive session an inbox. */
	public static final String REPLICATED = "preset=replicated instead of session.mode=exclusive";

	private static final String PRESETS = "preset=resilient or preset=replicated";

	/**
	 * The settings that take QoS 0 messages through an inbox, unless the session is
	 * exclusive.
	 */
	public static final String QOS0_INBOX = PRESETS + " (which set inbox.min-qos=0)";

	private Remedies() {
	}

	/**
	 * The setting that gives a session an inbox.
	 * @param prefix the prefix of the session's properties, or empty
	 */
	public static String inbox(String prefix, boolean exclusive) {
		return prefix + (exclusive ? REPLICATED : PRESETS + " (without inbox.enabled=false)");
	}

	/**
	 * The stores that a session can keep records in.
	 * @param shared whether the session is exclusive or replicated
	 */
	public static String stores(boolean shared) {
		return shared ? "jdbc" : "embedded or jdbc";
	}

}
