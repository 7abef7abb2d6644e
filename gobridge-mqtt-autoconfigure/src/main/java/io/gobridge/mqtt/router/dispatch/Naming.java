package io.gobridge.mqtt.router.dispatch;

/**
 * What a broker's subscription identifiers tell about a message that several filters of
 * the session match.
 */
public enum Naming {

	/** No such message has shown it yet. */
	UNKNOWN,

	/** Every filter is named, by one copy that names all or by a copy for each. */
	COMPLETE,

	/** There is one copy, and it leaves some of the filters out. */
	PARTIAL

}
