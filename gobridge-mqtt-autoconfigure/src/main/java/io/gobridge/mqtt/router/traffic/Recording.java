package io.gobridge.mqtt.router.traffic;

/**
 * The settings for recording a session's recent messages and topics.
 *
 * @param maxBytes the heap for all its routes; with 0, only the time of each route's last
 * message is recorded
 * @param payloads whether the first bytes of payloads are kept
 */
public record Recording(long maxBytes, boolean payloads) {

	static final Recording OFF = new Recording(0, false);

	/**
	 * The bytes for recent messages. Topics get the larger part of {@code maxBytes}. Old
	 * messages are dropped to make room for new messages, but topics are never dropped,
	 * so a full list of topics records no further topic.
	 */
	long messageBytes() {
		return this.maxBytes / 4;
	}

	long topicBytes() {
		return this.maxBytes - messageBytes();
	}

}
