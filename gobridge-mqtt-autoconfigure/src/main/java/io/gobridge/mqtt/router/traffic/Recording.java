package io.gobridge.mqtt.router.traffic;

/**
 * What a session records of its traffic.
 *
 * @param maxBytes the heap for all its routes; 0 records only when each last got a
 * message
 * @param payloads whether the first bytes of payloads are kept
 */
public record Recording(long maxBytes, boolean payloads) {

	static final Recording OFF = new Recording(0, false);

	/** The rest is for topics, since a full list of topics takes no new ones. */
	long messageBytes() {
		return this.maxBytes / 4;
	}

	long topicBytes() {
		return this.maxBytes - messageBytes();
	}

}
