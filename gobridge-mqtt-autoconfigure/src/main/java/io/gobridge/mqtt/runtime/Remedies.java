package io.gobridge.mqtt.runtime;

/**
 * Phrases for the advice in error messages.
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

	private static final String PRESETS = "preset=resilient or preset=replicated";

	/** The settings that give a session an inbox. */
	public static final String INBOX = PRESETS + " (without inbox.enabled=false)";

	/** The settings that take QoS 0 messages through an inbox. */
	public static final String QOS0_INBOX = PRESETS + " (which set inbox.min-qos=0)";

	private Remedies() {
	}

	/**
	 * The stores in which a session can keep records.
	 * @param shared whether replicas share the session
	 */
	public static String stores(boolean shared) {
		return shared ? "jdbc" : "embedded or jdbc";
	}

}
