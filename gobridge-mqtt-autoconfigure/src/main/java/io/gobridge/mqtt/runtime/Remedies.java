package io.gobridge.mqtt.runtime;

/**
 * Phrases for the advice in error messages. {@link LeaderMode} chooses among them, where
 * the kind of session is known.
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

	/** The settings that give a session an inbox, unless it is exclusive. */
	public static final String INBOX = PRESETS + " (without inbox.enabled=false)";

	/**
	 * The settings that take QoS 0 messages through an inbox, unless the session is
	 * exclusive.
	 */
	static final String QOS0_INBOX = PRESETS + " (which set inbox.min-qos=0)";

	private Remedies() {
	}

}
