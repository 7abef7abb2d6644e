package io.gobridge.mqtt.inbox.queue;

/** The intake of a message that its source neither waits for nor sends again. */
public interface Qos0Callback extends IntakeCallback {

	/** The inbox has no room for the message, which is lost. */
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
