package io.gobridge.mqtt.inbox.queue;

/** The callback of a QoS 0 message, which the broker never sends again. */
public interface Qos0Callback extends IntakeCallback {

	/** Called if the inbox has no room for the message. The message is lost. */
	void dropped();

	@Override
	default boolean isStale() {
		return false;
	}

	@Override
	default boolean claim() {
		return true;
	}

}
