package io.gobridge.mqtt.runtime;

/**
 * Parts of remedies that depend on the session. An exclusive one refuses an inbox, and
 * whatever else only one instance could reach.
 */
public final class Remedies {

	/** Follows advice to use the embedded store, where the session is unknown. */
	public static final String UNLESS_SHARED = " (an exclusive or replicated session cannot use embedded)";

	/** Follows advice to start clean, which an elected session refuses. */
	public static final String UNLESS_ELECTED = " (an exclusive or replicated session takes another client-id instead, "
			+ "and ends the old one by gobridge.mqtt.retired)";

	/** What gives an exclusive session an inbox. */
	public static final String REPLICATED = "preset=replicated instead of session.mode=exclusive";

	private static final String PRESETS = "preset=resilient or preset=replicated";

	/** What takes QoS 0 messages through an inbox, unless the session is exclusive. */
	public static final String QOS0_INBOX = PRESETS + " (which set inbox.min-qos=0)";

	private Remedies() {
	}

	/**
	 * The setting that gives a session an inbox.
	 * @param prefix that of its keys, or empty
	 */
	public static String inbox(String prefix, boolean exclusive) {
		return prefix + (exclusive ? REPLICATED : PRESETS + " (without inbox.enabled=false)");
	}

	/**
	 * The stores that a session can keep records in.
	 * @param shared whether it is exclusive or replicated
	 */
	public static String stores(boolean shared) {
		return shared ? "jdbc" : "embedded or jdbc";
	}

}
