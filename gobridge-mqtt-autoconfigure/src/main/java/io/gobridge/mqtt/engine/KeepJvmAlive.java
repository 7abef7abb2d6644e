package io.gobridge.mqtt.engine;

/**
 * Whether the virtual machine lives for as long as the application context, although
 * nothing else, such as a web server, keeps it alive.
 */
public enum KeepJvmAlive {

	/** If there is a route or a declared subscription when the application is ready. */
	AUTO,

	/** Even if messages are only published. */
	ALWAYS,

	/** Not because of MQTT. */
	NEVER

}
