package io.gobridge.mqtt.chaos;

/** How the application is configured in a chaos test. */
enum Mode {

	BROKER("inbox.enabled=false", "-Dchaos.inbox=false"),

	INBOX("inbox.enabled=true", "-Dchaos.inbox=true"),

	/**
	 * The {@code resilient} preset. Its runs also have QoS 0 messages, replays, and
	 * processes that take over from each other.
	 */
	PRESET("preset=resilient", "-Dchaos.preset=true");

	final String property;

	/** The command-line option that runs only this mode. */
	final String option;

	Mode(String property, String option) {
		this.property = property;
		this.option = option;
	}

}
