package io.gobridge.mqtt.chaos;

/** How the application of a run is configured. */
enum Mode {

	BROKER("inbox.enabled=false", "-Dchaos.inbox=false"),

	INBOX("inbox.enabled=true", "-Dchaos.inbox=true"),

	/** Also gets QoS 0 messages, and processes that take over from each other. */
	PRESET("preset=resilient", "-Dchaos.preset=true");

	final String property;

	/** The switch that runs only this. */
	final String option;

	Mode(String property, String option) {
		this.property = property;
		this.option = option;
	}

}
